-- Minimal scenarios for the bugs found in libraft 0.15.0, numbered as in README.md. Each passes on a
-- release that fixes its bug.
--
--   faultline run findings.lua --core ./libraft.so

-- replicationQuorum() counts replicas without comparing terms (§5.4.2).
scenario "1: a new leader commits entries of earlier terms by counting copies" {
  seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader()
    sleep(500*ms)
    at("after:send MsgAppResp", { member = c:followers()[1], nth = 1 }, function() old:crash() end)
    c:client { endpoints = { old }, timeout = 1*s }:put("a", "1")
    sleep(3*s)
  end,
}

-- recvAppendEntries() responds to a heartbeat with its last log index, which includes 50 entries of a
-- deposed leader. replicationUpdate() counts them as replicas of the new leader's entries.
scenario "2: what an old leader has left in its log counts as a copy" {
  seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local old, new = c:await_leader(), nil
    c:isolate(old)
    local isolated = c:client { endpoints = { old }, timeout = 1*s }
    for i = 1, 50 do spawn(function() isolated:put("a", tostring(i)) end) end
    at("role:leader", { nth = 1 }, function(m)
      new = m
      for _, third in ipairs(c:members()) do
        if third ~= old and third ~= new then third:crash() end
      end
      c:heal()
      c:link(old, new, { latency = 30*ms }) -- Leaves time for a write before the response.
    end)
    eventually(function() return new end, { every = 1*ms })
    c:client { endpoints = { new }, timeout = 1*s }:put("b", "1")
  end,
}

-- replicationInstallSnapshot() replaces the in-memory log before the snapshot is durable, and
-- tickFollower() does not wait for the write.
scenario "3: a member stands for election with a snapshot that is not on its disk" {
  seeds = 20,
  cluster = { members = 3, snapshot_entries = 1, catchup_entries = 1 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader()
    local behind = c:followers()[1]
    behind:disk { sync = 3*s }
    c:isolate(behind)
    for i = 1, 5 do c:client { endpoints = { leader } }:put("a", tostring(i)) end
    at("receive MsgSnap", { member = behind, nth = 1 }, function() leader:crash() end)
    c:heal()
    sleep(4*s)
  end,
}

-- convertToCandidate() makes a sole voter leader without incrementing its term.
scenario "4: a lone voter leads the same term again after a crash, with other entries" {
  seeds = 20,
  cluster = { members = 1 },
  -- It would end the run at the first election, before the logs diverge.
  checks = { persisted = false },
  network = { tcp = false },
  run = function(c)
    c:await_leader()
    local _ = c:add_member { learner = true, within = 60*s }
    c:load { clients = 4 }
    c[1]:disk { sync = 50*ms }
    sleep(1*s)
    c[1]:power_off()
    c[1]:restart()
    sleep(1*s)
  end,
}

-- membershipRollback() reads the previous configuration entry, which has been compacted.
scenario "5: to take back a change of members after a snapshot ends the process" {
  seeds = 20,
  cluster = { members = 3, snapshot_entries = 5, catchup_entries = 1 },
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader()
    local cli = c:client { endpoints = { old } }
    for i = 1, 10 do cli:put("a", tostring(i)) end
    for _, m in ipairs(c:followers()) do c:cut(old, m) end
    spawn(function() c:add_member { start = false } end)
    c:await_leader { other_than = old }
    c:heal()
    c:client():put("b", "1")
    sleep(2*s)
  end,
}

-- electionVote() grants a vote to the transfer target even after voting for another candidate.
scenario "6: a leader that hands over votes twice in a term, and two are elected" {
  seeds = 100,
  cluster = { members = 3, pre_vote = false },
  checks = { vote = false }, -- It would end the run before the second leader appears.
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader()
    local since = now()
    sleep(500*ms)
    local target, rival = c:followers()[1], c:followers()[2]
    for _, link in ipairs { { rival, old }, { old, rival }, { target, old }, { target, rival }, { rival, target } } do
      c:hold(link[1], link[2])
    end
    when(function(m) return m == old and m.role ~= "leader" end, function()
      c:release(old, rival)
      c:release(rival, old)
    end)
    at("after:send MsgVoteResp", { member = old, nth = 1 }, function() c:release(target, old) end)
    sleep(since + random(1.5, 2.0) - now())
    spawn(function() c:move_leader(target) end)
    sleep(3*s)
  end,
}

-- electionVote() refuses its vote while the member takes itself for a learner. The other voter has the longest log and
-- knows of the promotion, so it could win.
scenario "10: a learner that has missed its promotion never votes, and no leader is elected" {
  seeds = 10,
  cluster = { members = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local leader, learner = c:leader(), assert(c:add_member { learner = true })
    sleep(6*s)
    c:cut(leader, learner)
    expect(c:promote(learner))
    expect(c:client { endpoints = leader }:put("k", "v"))
    sleep(3*s)

    leader:crash()
    leader:wipe()
    c:heal()
  end,
}
