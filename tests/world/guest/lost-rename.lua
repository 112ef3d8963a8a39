-- The member crashes while its store is rewritten for a snapshot, votes again, and then loses power.
scenario "a store survives a crash after its rename, and a later power loss" {
  seeds = 20, cluster = { members = 1, snapshot_entries = 4 },
  run = function(c)
    local m, client = c:await_leader(), c:client { timeout = 100*ms }
    at("after:rename", { member = m, nth = 1 }, function() spawn(function() sleep(random() * 2*ms); m:crash() end) end)
    while m.alive do client:put("k", "v") end
    m:restart()
    c:await_leader()
    m:power_off()
    m:restart()
  end,
}
