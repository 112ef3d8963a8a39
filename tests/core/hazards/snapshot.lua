-- Snapshots under fire: who lags beyond the log that is kept is sent one in chunks,
-- and each step of making, sending and taking it in may be the last of a process.

local function work(c)
  return c:load { clients = 4, rate = 60, mix = { put = 1 }, keys = 50, value = 500 }
end

-- Let one member fall behind by more than the log keeps.
local function lag(c, m)
  m:crash()
  sleep(1*s)
  m:restart()
end

scenario "snapshot: a follower dies at each step of taking one in" {
  tags = { "snapshot", "crash" }, seeds = 20,
  cluster = { members = 3, snapshot_entries = 30, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    work(c)
    sleep(1*s)
    local steps = { "receive MsgSnap", "after:receive MsgSnap", "receive SnapshotChunk", "after:receive SnapshotChunk",
                    "before:sync snap", "after:sync snap", "before:rename snap", "after:rename snap",
                    "before:append Snapshot", "after:append Snapshot", "snapshot" }
    for _, step in ipairs(shuffle(steps)) do
      local victim, struck = choose(c:followers()), false
      at(step, { member = victim, nth = 1 }, function(m)
        if not struck then
          struck = true
          if random(2) == 1 then m:crash() else m:power_off() end
        end
      end)
      if victim.alive then lag(c, victim) end
      sleep(1*s)
      struck = true
      for _, m in ipairs(c:members()) do
        if not m.alive then m:restart() end
      end
      c:await_leader { within = 10*s }
    end
  end,
}

scenario "snapshot: the sender goes while it is on its way" {
  tags = { "snapshot", "leader" }, seeds = 20,
  cluster = { members = 5, snapshot_entries = 30, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    work(c)
    for round = 1, 4 do
      sleep(1*s)
      local victim, struck = choose(c:followers()), false
      at("send SnapshotChunk", { nth = random(1, 3) }, function(m)
        if not struck then
          struck = true
          m:crash()
        end
      end)
      lag(c, victim)
      sleep(2*s)
      struck = true
      for _, m in ipairs(c:members()) do
        if not m.alive then m:restart() end
      end
      c:await_leader { within = 10*s }
    end
  end,
}

-- Two laggards at once, and cuts that lose the second half of what was under way.
scenario "snapshot: two are under way and the network cuts them off" {
  tags = { "snapshot", "partition" }, seeds = 20,
  cluster = { members = 5, snapshot_entries = 30, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    work(c)
    for round = 1, 4 do
      sleep(500*ms)
      local a, b = c:followers()[1], c:followers()[2]
      a:crash()
      b:crash()
      sleep(1*s)
      a:restart()
      b:restart()
      sleep(random() * 50*ms)
      c:isolate(choose { a, b })
      sleep(random() * 2*s)
      c:heal()
      sleep(1*s)
    end
    c:await_converged { within = 30*s }
  end,
}

-- The next leader knows nothing of a snapshot that is being installed, and sends its own.
scenario "snapshot: another one comes while one is being installed" {
  tags = { "snapshot", "disk", "failover" }, seeds = 20,
  cluster = { members = 5, election = 300*ms, heartbeat = 50*ms, snapshot_entries = 20, catchup_entries = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    c:load { clients = 2, rate = 200, mix = { put = 1 }, keys = 20 }
    for _ = 1, 3 do
      local m = choose(c:followers())
      c:isolate(m)
      sleep(1*s)
      c:heal()
      local stalled = false
      at("after:receive SnapshotChunk", { member = m }, function()
        if stalled then return end
        stalled = true
        m:disk { stall = 4*s }
        spawn(function()
          sleep(random(0.0, 0.2))
          local old = c:leader()
          if not old then return end
          old:pause()
          sleep(2*s)
          old:resume()
        end)
      end)
      sleep(6*s)
      c:await_leader { within = 10*s }
    end
    eventually(function() return (cli:put("a", "1")) end, { within = 20*s, every = 100*ms })
  end,
}

-- Nothing is asked for here: the judges see that whoever was away follows from the log
-- again, although sending it a snapshot takes longer than making several.
scenario "snapshot: who was away catches up while the others write" {
  tags = { "snapshot", "network" }, seeds = 10,
  cluster = { members = 3, election = 300*ms, heartbeat = 50*ms, snapshot_entries = 40, catchup_entries = 10 },
  network = { tcp = false, bandwidth = 128*KiB },
  run = function(c)
    c:await_leader { within = 10*s }
    local away, up = choose(c:followers()), {}
    away:crash()
    for _, m in ipairs(c:members()) do
      if m ~= away then up[#up + 1] = m end
    end
    local cli = c:client { endpoints = up }
    for i = 1, 60 do expect(cli:put("k" .. i, ("x"):rep(8*KiB))) end
    c:load { clients = 4, rate = 40, mix = { put = 1 }, endpoints = up }
    away:restart()
    sleep(90*s)
  end,
}

-- The log in memory is cut every hundred entries, not only when a snapshot is made: who is
-- away for more than is kept behind needs a state, though none was made yet.
for away, needs in pairs { [300] = false, [700] = true } do
  scenario("snapshot: a follower is " .. away .. " entries behind, 500 are kept") {
    tags = { "snapshot" }, seeds = 10,
    needs = { "model" }, -- Another core keeps what it likes.
    cluster = { members = 3, catchup_entries = 500 },
    network = { tcp = false },
    run = function(c)
      local leader = c:await_leader { within = 10*s }
      local cli, m, taken = c:client { endpoints = { leader } }, choose(c:followers()), false
      at("receive MsgSnap", { member = m }, function() taken = true end)
      m:crash()
      for i = 1, away do cli:put("k" .. i % 10, tostring(i)) end
      m:restart()
      c:await_converged { within = 20*s }
      expect(taken == needs, needs and "a snapshot is sent" or "the log is enough")
    end,
  }
end

scenario "a member that returns to an idle cluster gets its snapshot" {
  seeds = 5, network = { tcp = false },
  cluster = { catchup_entries = 1 }, -- The leader cuts its log before its first snapshot.
  run = function(c)
    c:await_healthy()
    local follower, cli = c:followers()[1], c:client { endpoints = c:leader() }
    c:isolate(follower) -- A restart would propose an entry.
    for i = 1, 300 do expect(cli:put("k", tostring(i))) end
    sleep(2*s)
    c:heal()
    eventually(function() return follower.revision == c:leader().revision end, { within = 5*s })
  end,
}

-- No append may follow the snapshot, since it would replace the old tail by itself.
scenario "snapshot: it replaces a longer log, and the member restarts" {
  needs = { "model" },
  tags = { "snapshot", "crash" }, seeds = 3,
  cluster = { members = 3, snapshot_entries = 30, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local inside, outside = c:client { endpoints = old, timeout = 1*s }, c:client { endpoints = c:followers() }
    c:isolate(old)
    for i = 1, 200 do inside:async("put", "lost", tostring(i)) end
    c:await_leader { other_than = old }
    sleep(100*ms)
    for i = 1, 120 do expect(outside:put("k", tostring(i))) end
    local tail, applied = old.last_index, old.applied
    c:heal()
    c:inject("drop", { type = "MsgApp", to = old })
    eventually(function() return old.applied > applied end)
    expect(old.applied < tail, "the old log reached beyond the snapshot")
    sleep(100*ms)
    old:crash()
    old:restart()
    sleep(1*s)
    expect(old.alive and old.last_index < tail, "the member restarts without its old tail")
  end,
}

-- Only the snapshot's last write fails, and the log has room to record the snapshot.
scenario "snapshot: the disk fills up while one is received" {
  needs = { "model" },
  tags = { "snapshot", "full" }, seeds = 3,
  cluster = { members = 3, snapshot_entries = 30, catchup_entries = 5, preallocate = 64*KiB },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli, victim = c:client { endpoints = c:leader() }, c:followers()[1]
    victim:crash()
    expect(cli:put("k", string.rep("x", 2*KiB)))
    for _ = 1, 120 do expect(cli:delete("absent")) end
    victim:disk { full = victim.disk_used + 5*KiB } -- The snapshot's first block of 4 KiB fits, but not its last.
    victim:restart()
    sleep(2*s)
    if victim.alive then victim:crash() end
    victim:disk { full = 0 }
    victim:restart()
    sleep(1*s)
    expect(victim.alive, "the member restarts once there is space")
  end,
}

scenario "snapshot: a transfer that has lost a piece begins again" {
  tags = { "snapshot" }, seeds = 3,
  cluster = { snapshot_entries = 20, catchup_entries = 1 }, network = { tcp = false, bandwidth = 10*MiB },
  run = function(c)
    c:await_healthy()
    local leader, lagging = c:leader(), c:followers()[1]
    local cli = c:client { endpoints = leader }
    c:isolate(lagging)
    for i = 1, 25 do expect(cli:put("k" .. i, ("x"):rep(200*KiB))) end

    local has_begun = false
    at("after:receive SnapshotChunk", { member = lagging, nth = 1 }, function() has_begun = true end)
    c:heal()
    eventually(function() return has_begun end, { within = 30 * E, every = 1*ms })
    c:cut(leader, lagging)
    sleep(E / 10)
    c:heal()
    c:await_converged() -- No client writes, so the leader has no newer snapshot to send.
  end,
}
