-- Correct runs on which a checker raised a false alarm.

-- A follower outside the quorum accepts a stale leader's log. Raft allows this, since the follower has seen no
-- later term, and the committed entries remain on four of five members.
scenario "a late leader overwrites an entry that others have committed since" {
  tags = { "judges" }, seeds = 5,
  cluster = { members = 5, heartbeat = 50*ms, election = 300*ms, tick = 10*ms, pre_vote = false, check_quorum = false },
  network = { tcp = false, latency = 1*ms },
  run = function(c)
    c:await_healthy { within = 10*s }
    local old, followers = c:leader(), c:followers()
    local late, next_leader, others = followers[1], followers[2], { followers[3], followers[4] }
    local cli = c:client { endpoints = { old } }
    expect(cli:put("k", "1"))
    sleep(200*ms)
    for _, m in ipairs { next_leader, others[1], others[2] } do c:cut(old, m) end
    cli:async("put", "k", "2") -- On the old leader and the late follower only.
    sleep(20*ms)
    expect(late.last_index == old.last_index and others[1].last_index < old.last_index)
    -- The late follower hears only from the next leader, 10 s late, and does not campaign.
    late:stall { timer = 30*s }
    c:link(next_leader, late, { latency = 10*s })
    for _, m in ipairs { old, others[1], others[2] } do c:cut(m, late) end
    for _, m in ipairs(others) do m:stall { timer = 1*s } end
    at("role:leader", { member = next_leader, nth = 1 }, function()
      c:heal()
      for _, m in ipairs { old, others[1], others[2] } do
        c:cut(m, late)
        c:cut(next_leader, m) -- The new leader's first entry is in flight only to the late follower.
        c:cut(m, next_leader)
      end
    end)
    sleep(9*s)
    local last = old.commit - 1
    local committed = old:term_at(last)
    expect(late.last_index >= last and late:term_at(last) == committed, "the late member has the committed entries")
    sleep(3*s)
    expect(late:term_at(last) ~= committed, "the committed entry has been replaced")
  end,
}

-- The core is not at fault if a follower's disk is destroyed between its acknowledgement and the commit.
scenario "a follower loses its disk at a busy moment" {
  tags = { "judges" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    c:load { clients = 10, rate = 1500, mix = { put = 1 } }
    sleep(1*s + random() * 100*ms)
    local broken = c:followers()[1]
    broken:power_off()
    broken:wipe()
    sleep(1*s)
  end,
}

scenario "a drive of one follower lies about sync" {
  tags = { "judges" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local liar = choose(c:followers())
    liar:disk { lie = true }
    c:load { clients = 10, rate = 500, mix = { put = 1 } }
    sleep(1*s + random() * 100*ms)
    liar:power_off()
    sleep(1*s)
  end,
}

-- A restored directory image still holds its entries.
scenario "a follower comes back with an older copy of its directory" {
  tags = { "judges" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local follower = choose(c:followers())
    c:load { clients = 10, rate = 100, mix = { put = 1 } }
    sleep(1*s)
    local copy = follower:image()
    sleep(1*s + random() * 100*ms)
    follower:crash()
    follower:restart { image = copy }
    sleep(1*s)
  end,
}

-- With a slow client clock and a fast leader clock, both within the drift bound, a lease expires slightly before
-- its holder expects.
scenario "a lock passes on as its lease ends, by clocks that drift" {
  tags = { "judges" }, seeds = 20,
  cluster = { members = 1 }, network = { tcp = false, latency = 10*us }, disk = { sync = 0 },
  clock = { drift = 1000*ppm },
  run = function(c)
    c:await_healthy { within = 10*s }
    local holder, next_one = c:client(), c:client()
    expect(holder:lock("l", { lease = holder:grant(30) }))
    local lease = next_one:grant(60)
    expect(next_one:lock("l", { lease = lease, within = 40*s }))
  end,
}

-- A leader with an apply backlog starts a lease's TTL late, so the lease can outlive the deadline implied by other
-- members. Found by swarm/everything.lua, seed 100941.
scenario "judges: a leader that applied late lets a lease live longer" {
  tags = { "judges", "lease" }, seeds = 20,
  cluster = { members = 3, election = 80*ms, heartbeat = 10*ms },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local others = c:client { endpoints = c:followers() }
    sleep(1*s)
    leader:slow(1000000, "apply")
    others:grant(10)
    sleep(6*s)
    leader:slow(1, "apply")
    sleep(20*s)
  end,
}

-- The same name, address and token with a different member list give the same member id in another cluster. After
-- bootstrapping with the right list, the member counts toward this one.
scenario "a member that was of another cluster under the same id has changed over" {
  tags = { "judges", "bootstrap" }, seeds = 10,
  cluster = { members = 3, start = "none", token = "begun" },
  network = { tcp = false },
  run = function(c)
    c:bootstrap { only = { 2 }, member = { [2] = { peers = { 1, 2, 3, "m4" } } } }
    c:bootstrap { only = { 1, 3 } }
    c:await_leader { within = 20*s }
    sleep(2*s)
    c[2]:crash()
    c[2]:wipe()
    c:bootstrap { only = { 2 } }
    c:await_healthy { within = 20*s }
    for _ = 1, 4 do
      local old = c:leader()
      old:crash()
      c:await_leader { other_than = old, within = 20*s }
      old:restart()
      c:await_healthy { within = 20*s }
    end
  end,
}

-- Catching up with a large state takes time even in a fault-free period.
scenario "judges: a large state takes its time on the way" {
  tags = { "judges" }, seeds = 2,
  cluster = {
    members = 3, election = 300*ms, heartbeat = 50*ms, tick = 10*ms, snapshot_entries = 10, catchup_entries = 5,
  },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local m, value = choose(c:followers()), ("v"):rep(1*MiB)
    c:isolate(m)
    local cli = c:client { timeout = 5*s, endpoints = c:leader() }
    for i = 1, 40 do cli:put("k" .. i, value) end
    c:heal()
    local missing = c:leader().commit
    expect(m.applied < missing - 30)
    eventually(function()
      cli:put("other", "x")
      return m.applied >= missing
    end, { within = 30*s, every = 100*ms })
  end,
}

-- Found by swarm/beyond.lua, seed 31003716.
scenario "judges: whoever has stood in vain may keep its callers waiting, with a backoff" {
  tags = { "judges" }, seeds = 5,
  cluster = { members = 3, backoff = 8, pre_vote = false, check_quorum = false, heartbeat = 100*ms, election = 1*s },
  network = { tcp = false, latency = { 0.1*ms, 1*ms } },
  intends = { "failed_requests" },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local m = c:followers()[1]
    c:isolate(m)
    eventually(function() return m.term >= leader.term + 3 end, { within = 10*min })
    c:heal() -- The member stays cut off until it campaigns again.
    local cli = c:client { endpoints = m, timeout = 5*s }
    for _ = 1, 20 do cli:get("x") end
  end,
}

-- A client cancels a watch while partitioned from its member, and reconnect backoff delays the cancellation. Found
-- by swarm/beyond.lua, seed 86039172.
scenario "judges: a client that is out of touch cannot say what it wants no more" {
  tags = { "judges", "watch" }, seeds = 20,
  cluster = { members = 3, heartbeat = 20*ms, election = 100*ms },
  network = { tcp = false },
  run = function(c)
    local cli, watch = c:client { keepalive = { every = 1*s, timeout = 1*s, least = 1*s } }, nil
    spawn(function() watch = cli:watch("") end)
    sleep(2.8*s)
    c[3]:crash()
    c:partition({ c[1] }, { c[2], cli })
    sleep(1*s)
    watch:cancel()
    sleep(8*s)
    c:heal()
    c[3]:restart()
    sleep(5*s)
  end,
}

-- A forced cluster keeps its id and can have less data than an earlier backup. Found by swarm/everything.lua, seed
-- 90000392 with profile=disaster_recovery.
scenario "judges: a backup may know more than whatever was left of its cluster" {
  tags = { "judges" }, seeds = 2,
  -- Forcing the isolated member loses the writes that it missed, and the restore loses the forced cluster's write.
  checks = { durability = false },
  network = { tcp = false },
  run = function(c)
    local behind, cli = choose(c:followers()), c:client { timeout = 5*s }
    cli:put("k", "1")
    c:isolate(behind)
    for i = 2, 20 do cli:put("k", tostring(i)) end
    local backup = c:backup(c:leader())
    for _, m in ipairs(c:members()) do
      m:crash()
      if m ~= behind then m:wipe() end
    end
    c:heal()
    c:force_new_cluster(behind)
    expect(c:client { endpoints = behind, timeout = 5*s }:put("k", "other"))
    behind:crash()
    local members = c:restore(backup, { members = 1, bump_revision = 1000, mark_compacted = true })
    local _, err = c:client { endpoints = members, timeout = 5*s }:get("k", { rev = backup.revision })
    expect(err and err.code == "compacted")
  end,
}

-- Found by swarm/everything.lua, seed 90000156 with sequence=full_disk.
scenario "judges: a part of what found no room is on the disk all the same" {
  tags = { "judges", "disk" }, seeds = 20, cluster = { members = 3, max_message = 1 }, -- One entry at a time.
  network = { tcp = false },
  run = function(c)
    local m = choose(c:followers())
    c:isolate(m)
    local cli = c:client { timeout = 5*s }
    for i = 1, 50 do cli:put("k" .. i, ("v"):rep(100)) end
    m:disk { full = m.disk_used + random(10000) }
    c:heal()
    sleep(3*s)
    m:disk { full = 1024*MiB }
    if not m.alive then m:restart() end
    c:await_applied(c:leader().commit, { on = m, within = 30*s })
  end,
}

-- All disks are lost and the operator restores with the old token, the default of etcd's tools. The new cluster
-- has the old id and restarts at term 1.
scenario "judges: a cluster that is restored under its old token is another one" {
  tags = { "judges" }, seeds = 5, cluster = { members = 3, token = "old" },
  network = { tcp = false },
  run = function(c)
    local members = c:members()
    expect(c:client():grant(20*s))
    for i = 1, 2 do
      local cli = c:client { endpoints = members, timeout = 5*s }
      eventually(function() return (cli:put("k", tostring(i))) end, { within = 30*s })
      c:await_converged()
      local backup
      eventually(function()
        backup = c:backup(members[1])
        return backup
      end, { within = 30*s })
      for _, m in ipairs(members) do
        m:power_off()
        m:wipe()
      end
      members = c:restore(backup, { token = "old" })
      expect(members, "the restore succeeds")
    end
    sleep(40*s) -- Beyond the lease's TTL.
  end,
}
