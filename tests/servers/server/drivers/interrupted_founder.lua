scenario "Galera's first member dies before and after it has stored a state" {
  seeds = 1,
  cluster = { members = 2 },
  run = function(c)
    local m = c[1]
    for _, file in ipairs { "ibdata1", "gvwstate.dat", "tc.log" } do
      at("before:syscall openat " .. file, { member = m, nth = 1 }, function() m:crash() end)
      eventually(function() return not m.alive end)
      m:restart()
    end
    c:await_healthy()
    expect(c:client():put("k", "v"))
  end,
}
