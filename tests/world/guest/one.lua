-- A cluster of one, for cores that can do no more: some writes, with a crash between them.
scenario "one member" {
  seeds = 1, limit = 10*min,
  cluster = { members = 1 },
  run = function(c)
    local cli = c:client { timeout = 2*s }
    for i = 1, 6 do
      eventually(function() return (cli:put("k" .. i, "v")) end, { within = 20*s })
      if i == 3 then
        c[1]:crash()
        c[1]:restart()
      end
    end
    for i = 1, 6 do expect(cli:get("k" .. i) == "v") end
  end,
}
