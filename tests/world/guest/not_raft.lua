-- For a core with FL_NOT_RAFT and FL_UNORDERED.

scenario "leases are renewed and expire without Raft terms" {
  seeds = 3, cluster = { members = 3, snapshot_entries = 2 },
  run = function(c)
    local old, cli = c:await_leader(), c:client()
    local lease = cli:grant(5)
    expect(cli:put("k", "v", { lease = lease }))
    lease:auto(true)
    old:crash()
    sleep(20*s)
    old:restart()
    expect(cli:get("k") == "v")
    lease:auto(false)
    sleep(10*s)
    expect(cli:get("k") == nil)
  end,
}

scenario "messages are duplicated on request" {
  seeds = 1, cluster = { members = 3 }, network = { duplicate = 0.5, reorder = 0.5 },
  run = function(c)
    local sent, received = 0, 0
    at("after:send MsgHeartbeat", {}, function() sent = sent + 1 end)
    at("after:receive MsgHeartbeat", {}, function() received = received + 1 end)
    sleep(10*s)
    expect(received > sent)
  end,
}
