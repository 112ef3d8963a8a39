-- A member creates a transaction log before it writes the header, and cannot start with an empty one.
-- https://issues.apache.org/jira/browse/ZOOKEEPER-2332
scenario "a member crashes while it starts a new transaction log" {
  seeds = 1,
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local m, client = c[1], c:client { timeout = 2*s }
    expect(client:put("k", 1))
    m:crash()
    at("before:syscall write /log.", { nth = 1 }, function() m:crash() end)
    m:restart()
    while m.alive do client:put("k", 2) end
    m:restart()
    c:await_healthy()
  end,
}
