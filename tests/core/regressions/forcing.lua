-- A recovery that loses nothing inherits a lease, and lasts until the checkers have seen it expire.
local TTL = 20*s

-- A single member loses its quorum by adding a member that never starts. Forcing a new cluster is the usual repair.
scenario "a cluster is forced after a mistaken addition" {
  seeds = 20, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    expect(c:client():grant(TTL))
    assert(c:add_member { start = false })
    sleep(5*s)
    c[1]:power_off()
    expect(c:force_new_cluster(c[1]))
    sleep(5*s)
    expect(c:client { endpoints = c[1] }:put("k", "v"))
    sleep(2 * TTL)
  end,
}

scenario "a cluster is forced with an uncommitted addition" {
  seeds = 20, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    expect(c:client():grant(TTL))
    c:await_converged()
    local is_armed = true
    at("after:sync", { nth = 1 }, function(m) if is_armed then m:power_off() end end)
    expect(not c:add_member { start = false })
    is_armed = false

    expect(c:force_new_cluster(c[1]))
    sleep(5*s)
    local members = c:client { endpoints = c[1] }:members()
    expect(members and #members == 1)
    sleep(2 * TTL)
  end,
}

-- A member that joins later replays the entry that kept the survivor, and so does the survivor at each restart.
scenario "the only survivor is a member that a joint change is removing" {
  seeds = 20, cluster = { members = 5, strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    expect(c:client():grant(TTL))
    c:await_converged()
    local survivor, other = table.unpack(c:followers())
    at("after:apply ConfChange", { member = survivor, nth = 1 }, function()
      for _, m in ipairs(c:members()) do m:crash() end
    end)
    spawn(function() c:change_members { remove = { survivor, other } } end)
    sleep(60*s)
    expect(c:force_new_cluster(survivor))
    expect(c:add_member())
    survivor:crash()
    survivor:restart()
    c:await_healthy()
    expect(#c:client { endpoints = survivor }:members() == 2)
    sleep(2 * TTL)
  end,
}

scenario "a sole voter that is forced keeps a write whose commit index it had not synced" {
  seeds = 10, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    expect(c:client():put("k", "v"))
    sleep(100*ms)
    c[1]:power_off()
    expect(c:force_new_cluster(c[1]))
    expect(c:client():get("k") == "v")
  end,
}

-- Healing restarts that member, and the survivor cannot tell it to stop.
scenario "the survivor has missed the addition of a member" {
  seeds = 5, cluster = { strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    expect(c:client():grant(TTL))
    c:await_converged()
    local survivor = c:followers()[1]
    survivor:crash()
    expect(c:add_member { learner = true })
    for _, m in ipairs(c:members()) do
      if m.alive then m:crash() end
    end
    expect(c:force_new_cluster(survivor))
    expect(c:client { endpoints = survivor }:put("k", "v"))
    sleep(2 * TTL)
  end,
}

-- A leader that lags logs the change without validating it, and every member rejects it when it is applied.
scenario "a cluster is forced after a rejected joint change" {
  seeds = 6, cluster = { strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, first, second = c:leader(), table.unpack(c:followers())
    leader:slow(1000, "apply")
    local load = c:load { clients = 10, mix = { put = 1 } }
    sleep(200*ms)
    expect(not c:change_members { remove = { first }, promote = { second } })
    load:stop()
    leader:slow(1, "apply")
    sleep(3*s)
    if random(2) == 1 then expect(c:add_member { learner = true }) end

    for _, m in ipairs(c:members()) do m:crash() end
    expect(c:force_new_cluster(leader))
    expect(#c:client { endpoints = leader }:members() == 1)
  end,
}
