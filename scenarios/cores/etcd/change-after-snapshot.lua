-- etcd#11510. A follower has a change in its Ready, steps a newer snapshot, and then applies the change on top of the
-- snapshot's configuration. Run it with --core-options plain,early-snapshots.
scenario "a snapshot overtakes a change of the configuration" {
  -- Nothing may be lost. The bound of catch-up assumes the built-in core's batching.
  seeds = 5, checks = { ["catch-up"] = false },
  cluster = { members = 5, snapshot_entries = 20, catchup_entries = 1, election = 3*s },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, slow = c:leader(), c:followers()[1]
    local client = c:client { endpoints = leader }
    sleep(6*s)
    c:link(leader, slow, { loss = 1 })
    local added = assert(c:add_member())
    sleep(100*ms)

    -- Its late responses to heartbeats make the leader send the change, and later the snapshot.
    slow:disk { stall = 5*s }
    c:link(slow, leader, { latency = 1*s })
    c:link(leader, slow, { loss = 0 })
    sleep(2.3*s)
    spawn(function() c:remove_member(added) end)
    sleep(50*ms)
    for i = 1, 25 do client:async("put", "k", i) end
    sleep(10*s)
    if added.alive then added:crash() end

    c:link(slow, leader, { latency = 1*ms })
    expect(c:move_leader(slow))
    sleep(E)
    for _, m in ipairs(c:minority()) do m:crash() end
    expect(c:client { endpoints = slow, timeout = E / 2 }:put("k", "last"), "three of five voters commit")
  end,
}
