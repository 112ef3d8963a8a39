-- Each scenario lets two rare events of the built-in core overlap.

scenario "a cluster is forced over a joint change that has ended" {
  tags = { "regression" }, seeds = 3, needs = { "model", "joint" }, cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    expect(c:change_members { learners = 1, start = false })
    expect(c:client():put("k", "v"))
    sleep(2*s)

    local survivor = c[1]
    for _, member in ipairs(c:members()) do
      if member.alive then member:crash() end
      if member ~= survivor then member:wipe() end
    end
    expect(c:force_new_cluster(survivor))

    local client = c:client { endpoints = survivor }
    eventually(function() return (client:put("k", "w")) end)
    expect(#client:members() == 1, "the survivor is the only member")
  end,
}

scenario "two renewals of a lease wait for one checkpoint" {
  tags = { "regression", "lease" }, seeds = 3, needs = { "model" },
  cluster = { members = 3, lease_checkpoint = true, lease_checkpoint_interval = 2*s },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local lease = c:client { endpoints = leader, timeout = 5*s }:grant(60)
    sleep(3*s)

    -- Heartbeats still confirm the leader, so both renewals get as far as the checkpoint.
    local fault = c:inject("drop", { type = "MsgApp" })
    local first, renewals = leader.last_index, {}
    for slot = 1, 2 do
      renewals[slot] = spawn(function() return lease:keepalive() end)
      sleep(100*ms)
    end
    sleep(500*ms)
    expect(leader.last_index == first + 1, "the renewals share one entry")

    fault:undo()
    for _, renewal in ipairs(renewals) do expect(renewal:await()) end
  end,
}

scenario "a renewal right after an election keeps the new leader's extension" {
  tags = { "regression", "lease" }, seeds = 3, needs = { "model" }, checks = { client = true },
  cluster = { members = 3, election = 3*s },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local lease = c:client():grant(10)
    expect(c:move_leader(c:followers()[1]))
    expect(lease:keepalive())
    expect(lease:ttl() > 10, "the renewal has not shortened the lease")
  end,
}
