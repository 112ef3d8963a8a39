-- The rules of core/member/README.md §2.9, by which a member's configuration survives a restart.

---@param m faultline.member
local function tear(m)
  at("before:sync Entry", { member = m, nth = 1 }, function() m:power_off { tear = "head" } end)
end

-- The victim logs two changes in one write, and a power loss tears off its end, which has the commit index.
scenario "a power loss keeps two changes, but not their commit index" {
  seeds = 20, cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, voter, victim = c[1], c[2], c[3] -- A new member takes its list of peers from the first.
    if c:leader() ~= leader then expect(c:move_leader(leader)) end
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local fourth = assert(c:add_member { learner = true })
    sleep(6*s)

    local client = c:client { endpoints = leader }
    victim:disk { stall = 1*s }
    expect(client:put("k", "first"))
    expect(c:promote(fourth))
    local fifth = assert(c:add_member())
    c:isolate(voter)
    expect(client:put("k", ("x"):rep(8*KiB)))

    tear(victim)
    eventually(function() return not victim.alive end)

    c:partition({ leader, fourth, fifth }, { victim, voter })
    victim:restart()
    sleep(4 * E)
    c:heal()
  end,
}

-- In the next two, a follower with two unapplied changes has the longest log. If it merely refused to campaign, no
-- member could be elected, because it also refuses its vote.
scenario "the leader fails, and the follower with the longer log has lost its commit index" {
  seeds = 20, cluster = { members = 3, strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, short, long = c:leader(), table.unpack(c:followers())
    local client = c:client { endpoints = leader }
    long:disk { stall = 500*ms }
    expect(client:put("k", "first"))
    expect(c:remove_member(assert(c:add_member { learner = true, start = false })))
    c:isolate(short)
    spawn(function() client:put("k", "second") end)
    sleep(20*ms)
    spawn(function() client:put("k", ("x"):rep(8*KiB)) end)
    tear(long)
    eventually(function() return not long.alive end)

    leader:power_off()
    c:heal()
    long:restart()
    c:await_leader { within = 5*min }
  end,
}

scenario "all members return after a blackout, and both followers have lost their commit index" {
  seeds = 20, cluster = { members = 3, strict_reconfig = false, async_storage = true },
  network = { tcp = false },
  run = function(c)
    c:await_converged()
    local leader, followers = c:leader(), c:followers()
    local client = c:client { endpoints = leader }
    expect(client:put("k", "first"))
    local before = leader.commit
    local news = c:inject("drop", { on = leader, where = function(message) return message.commit > before end })
    local learner = assert(c:add_member { learner = true, start = false })
    leader:disk { stall = 1*s }
    spawn(function() local _ = c:remove_member(learner, { within = E }) end)
    sleep(50*ms)
    spawn(function() client:put("k", ("x"):rep(8*KiB)) end)
    sleep(50*ms)
    for _, m in ipairs(followers) do tear(m) end
    news:undo()
    spawn(function() client:put("k", "last") end)
    eventually(function() return not followers[1].alive and not followers[2].alive end)

    leader:power_off()
    c:heal()
    for i = 1, 3 do c[i]:restart() end
    c:await_leader { within = 5*min }
  end,
}

-- No write follows the removal, and in half of the seeds the power fails before an idle member's sync.
scenario "the last member restarts after an acknowledged removal" {
  seeds = 20, cluster = { members = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local survivor, removed = c:leader(), c:followers()[1]
    expect(c:remove_member(removed))
    eventually(function() return not removed.alive end)
    expect(#c:client { endpoints = survivor }:members() == 1)
    sleep(choose { 100*ms, 3*s })

    survivor:power_off()
    survivor:restart()
  end,
}

scenario "two of three members return, after the fourth was removed" {
  seeds = 20, cluster = { members = 4 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local leader, removed, second, third = c:leader(), table.unpack(c:followers())
    expect(c:remove_member(removed))
    sleep(3*s)

    for _, m in ipairs { leader, second, third } do m:power_off() end
    leader:restart()
    second:restart()
    c:await_leader { within = 60*s }
  end,
}

-- The late member gets the founding entries one by one, and the first may name only itself.
scenario "a founder starts late, as an existing member" {
  seeds = 20, cluster = { members = 3, start = "none", max_message = 64 },
  network = { tcp = false },
  run = function(c)
    local late = choose(c:members())
    local others = {}
    for _, m in ipairs(c:members()) do if m ~= late then others[#others + 1] = m end end
    c:bootstrap { only = others, member = { [late.id] = { state = "existing" } } }
    c:await_leader()
    expect(c:client { endpoints = others }:put("k", "v"))
    at("commit", { member = late, nth = 1 }, function(m) c:isolate(m) end)
    late:start()
    sleep(5 * E)
    c:heal()
  end,
}

scenario "a deposed leader proposes a change beyond one that its successor has committed" {
  seeds = 3, cluster = { check_quorum = false, strict_reconfig = false },
  network = { tcp = false },
  intends = { "failed_requests" },
  run = function(c)
    c:await_converged()
    local deposed = c:leader()
    c:isolate(deposed)
    deposed:pause()
    c:await_leader { other_than = deposed }
    expect(c:add_member { learner = true })
    for _, m in ipairs(c:members()) do
      if m ~= deposed then m:crash() end
    end
    deposed:resume()

    local client = c:client { endpoints = deposed }
    for i = 1, 8 do client:async("put", "k", i) end
    sleep(100*ms)
    expect(not c:add_member { learner = true, start = false })
  end,
}

scenario "a leader with a slow disk answers its own removal, although its peers already refuse it" {
  seeds = 6, cluster = { async_storage = true, strict_reconfig = false, commit_interval = 0 },
  network = { tcp = false },
  run = function(c)
    c:await_converged()
    local leader, began = c:leader(), now()
    leader:disk { sync = 300*ms }
    expect(c:remove_member(leader))
    expect(now() - began < 1*s)
  end,
}
