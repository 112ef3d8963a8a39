-- A member that has skipped over 5,000 entries by snapshot believes that it has yet to apply them. It refuses writes
-- until one arrives through another member. Found by mit-pdos/etcd-grove.
scenario "a member catches up by snapshot in a quiet cluster" {
  seeds = 1, cluster = { snapshot_entries = 100 },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    c:isolate(m)
    local client, done = c:client { endpoints = c:leader() }, 0
    for i = 1, 200 do
      spawn(function()
        for j = 1, 27 do client:put("k" .. i, j) end
        done = done + 1
      end)
    end
    eventually(function() return done == 200 end)
    sleep(6*s)

    c:reset(m)
    c:heal()
    c:await_healthy()
    local through = c:client { endpoints = m }
    for i = 1, param("writes", 8) do
      sleep(5*s)
      through:put("after", i)
    end
  end,
}
