-- two-additions, in which the leader also wins an election before it has applied the changes.
scenario "a leader commits with an old quorum, and is elected by it" {
  seeds = 2, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local leader, near, far = c:leader(), table.unpack(c:followers())
    local client = c:client { endpoints = leader, timeout = 200*ms }

    at("before:func (*EtcdServer).applyConfChange", { member = leader, nth = 1, hold = 15*s }, function() end)
    for _ = 1, 2 do
      spawn(function() c:add_member { start = false } end)
      sleep(250*ms)
    end
    c:partition({ leader, near }, { far })
    client:put("k", "v")

    c:isolate(leader)
    sleep(3 * E)
    c:heal()
    c:partition({ leader, near }, { far })
    sleep(8 * E)
    c:heal()
  end,
}
