-- A leader announced a snapshot and was deposed before its state came. Who waited for the
-- rest made no snapshot of its own any more: as a leader it had none to send, and whoever
-- joined stayed empty for ever. Found by swarm/everything.lua, seed 2808.
scenario "snapshot: nobody waits for one of a leader that is deposed" {
  tags = { "snapshot" }, seeds = 10,
  cluster = {
    members = 3, election = 500*ms, heartbeat = 50*ms, check_quorum = false,
    member = {
      [1] = { snapshot_entries = 10, catchup_entries = 1 },
      [3] = { snapshot_entries = 20, catchup_entries = 1 },
    },
  },
  network = { tcp = false },
  run = function(c)
    local cli, stale, behind = c:client { endpoints = { 1, 2 } }, c[1], c[3]
    if c:await_leader { within = 10*s } ~= stale then expect(c:move_leader(stale),
      "leadership transfers to the first member") end
    expect(cli:put("k", "0"))
    c:isolate(behind)
    for i = 1, 50 do expect(cli:put("k", "1")) end
    sleep(100*ms)
    local is_announced, made = false, 0
    at("receive MsgSnap", { member = behind, nth = 1 }, function()
      is_announced = true
      c:partition({ stale }, { c[2], behind })
    end)
    c:partition({ stale, behind }, { c[2] })
    eventually(function() return is_announced end, { within = 10*s })
    -- The others' leader has all entries: no snapshot is needed any more.
    local new = c:await_leader { other_than = stale, within = 20*s }
    eventually(function() return behind.applied == new.applied end, { within = 10*s })
    c:heal()
    at("snapshot", { member = behind }, function() made = made + 1 end)
    local other = c:client { endpoints = { new, behind } }
    for _ = 1, 60 do expect(other:put("k", "2")) end
    sleep(1*s)
    expect(made > 0, "the member takes its own snapshots")
  end,
}

-- More pieces than the link has room for: whoever is behind must get them all the same.
-- Found by swarm/everything.lua, seed 4681.
scenario "snapshot: larger than a link's queue" {
  tags = { "snapshot", "network" }, seeds = 10,
  cluster = { members = 3, snapshot_entries = 20, catchup_entries = 1 },
  network = { tcp = false, queue = 16 },
  run = function(c)
    local cli, behind = c:client(), choose(c:members())
    c:await_leader { within = 10*s }
    behind:crash()
    for i = 1, 50 do expect(cli:put("k" .. i, ("x"):rep(64*KiB))) end
    behind:restart()
    eventually(function() return behind.alive and behind.applied >= c:leader().commit end, { within = 20*s })
    expect(behind.revision == c:leader().revision, "the lagging member catches up")
  end,
}

-- One member is away while the others write, and comes back while they go on.
local function return_behind(c, writes, value, rate)
  c:await_leader { within = 10*s }
  local behind, up = choose(c:followers()), {}
  behind:crash()
  for _, m in ipairs(c:members()) do
    if m ~= behind then up[#up + 1] = m end
  end
  local cli = c:client { endpoints = up }
  for i = 1, writes do expect(cli:put("k" .. i, ("x"):rep(value))) end
  c:load { clients = 4, rate = rate, mix = { put = 1 }, endpoints = up }
  return behind
end

-- Sending takes as long as several newer snapshots: the one under way stays, and so does
-- the log behind it.
scenario "snapshot: slower to send than the next ones are made" {
  tags = { "snapshot", "network" }, seeds = 10,
  cluster = { members = 3, snapshot_entries = 100, catchup_entries = 50 },
  network = { tcp = false, bandwidth = 256*KiB },
  run = function(c)
    local behind, announced = return_behind(c, 100, 8*KiB, 100), 0
    at("receive MsgSnap", { member = behind }, function() announced = announced + 1 end)
    behind:restart()
    eventually(function() return behind.alive and behind.applied + 50 >= c:leader().commit end, { within = 20*s })
    expect(announced == 1, "one snapshot is enough")
  end,
}

-- A chunk takes longer than silence is borne: a slow link is no silence.
scenario "snapshot: over a link that brings a piece in ten seconds" {
  tags = { "snapshot", "network" }, seeds = 5,
  cluster = { members = 3, election = 5*s, heartbeat = 500*ms, snapshot_entries = 50, catchup_entries = 10 },
  network = { tcp = false },
  run = function(c)
    local behind = return_behind(c, 80, 4*KiB, 2)
    for _, m in ipairs(c:members()) do
      if m ~= behind then c:link(m, behind, { bandwidth = 7*KiB }) end
    end
    behind:restart()
    eventually(function() return behind.alive and behind.applied + 50 >= c:leader().commit end, { within = 3*min })
  end,
}

-- Whoever takes a snapshot in needs as long as its disk does, and is not sent another.
-- Store commits are free here, because on so slow a disk they would keep the apply behind for good.
scenario "snapshot: slow to take in" {
  tags = { "snapshot", "disk" }, seeds = 10,
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 10, commit_interval = 0 },
  network = { tcp = false },
  run = function(c)
    local behind, announced = return_behind(c, 300, 1*KiB, 20), 0
    behind:disk { sync = 3*s }
    at("receive MsgSnap", { member = behind }, function() announced = announced + 1 end)
    behind:restart()
    eventually(function() return behind.alive and behind.applied + 150 >= c:leader().commit end, { within = 60*s })
    expect(announced == 1, "one snapshot is enough")
  end,
}

-- A cut loses pieces, the last one among them: whoever lacks them says so.
scenario "snapshot: pieces are lost on the way" {
  tags = { "snapshot", "partition" }, seeds = 20,
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 10 },
  network = { tcp = false, bandwidth = 1*MiB },
  run = function(c)
    local behind, cut = return_behind(c, 100, 4*KiB, 20), false
    at("receive SnapshotChunk", { member = behind, nth = random(1, 6) }, function()
      if cut then return end
      cut = true
      local leader = c:leader()
      c:cut(leader, behind)
      spawn(function()
        sleep(random() * 300*ms)
        c:heal()
      end)
    end)
    behind:restart()
    eventually(function() return behind.alive and behind.applied + 50 >= c:leader().commit end, { within = 20*s })
    expect(cut, "a snapshot transfer was interrupted")
  end,
}

-- While a snapshot travels more is written than the log holds for its receiver: it is taken
-- in, the log does not go on behind it any more, and the next one must follow.
scenario "snapshot: more is written than is held" {
  tags = { "snapshot" }, seeds = 3,
  cluster = { members = 3, snapshot_entries = 10, catchup_entries = 1 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local behind, up = choose(c:followers()), {}
    behind:crash()
    for _, m in ipairs(c:members()) do
      if m ~= behind then up[#up + 1] = m end
    end
    local cli, large = c:client { endpoints = up }, ("x"):rep(1400*KiB)
    local function write(count)
      for _ = 1, count do
        local revision = cli:put("k", large)
        expect(revision and cli:compact(revision), "the write and compaction succeed")
      end
    end
    write(12)
    for _, m in ipairs(up) do c:link(m, behind, { bandwidth = 256*KiB }) end
    local announced = 0
    at("receive MsgSnap", { member = behind }, function() announced = announced + 1 end)
    behind:restart()
    eventually(function() return announced > 0 end, { within = 10*s })
    write(80)
    eventually(function() return behind.alive and behind.applied >= c:leader().commit end, { within = 60*s })
    expect(announced > 1, "a second snapshot is sent")
  end,
}

-- Who was paused hears all at once: entries that are committed, and then a snapshot that goes
-- further. While its disk was at the entries Raft had taken the snapshot already, and what was
-- still to be applied was gone. Found by swarm/everything.lua.
scenario "snapshot: it comes while entries are written and others wait to be applied" {
  tags = { "snapshot", "pause" }, seeds = 60, limit = 10*min,
  cluster = { members = 3, snapshot_entries = 5, catchup_entries = 1, heartbeat = 200*ms, election = 2*s },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 20*s }
    c:load { clients = 3, rate = 30, mix = { put = 1 } }
    for _ = 1, 20 do
      local m = choose(c:followers())
      if m then
        c:network { latency = { 0, 0.8 }, loss = choose { 0, 0.3 } }
        m:pause()
        sleep(random(0.3, 1.5))
        c:network { latency = 1*ms }
        sleep(random(0.0, 0.5))
        m:resume()
      end
      sleep(random(0.1, 0.5))
    end
  end,
}

-- The answer to the last piece is lost, once. The leader sent nothing more to its follower for a
-- whole second, ten elections long here. Found by swarm/everything.lua, seed 942.
scenario "snapshot: its answer is lost" {
  tags = { "snapshot", "network" }, seeds = 20,
  cluster = { members = 3, election = 100*ms, heartbeat = 10*ms, snapshot_entries = 20, catchup_entries = 1 },
  network = { tcp = false },
  run = function(c)
    local cli, leader = c:client(), c:await_leader { within = 10*s }
    local behind = choose(c:followers())
    c:isolate(behind)
    for i = 1, 60 do expect(cli:put("k" .. i, "v")) end
    local is_lost = false
    at("receive SnapshotChunk", { member = behind, nth = 1 }, function()
      is_lost = true
      c:link(behind, leader, { loss = 1 })
      spawn(function()
        sleep(30*ms)
        c:link(behind, leader, { loss = 0 })
      end)
    end)
    c:heal()
    eventually(function() return is_lost end, { within = 2*s })
    eventually(function() return behind.applied >= leader.commit end, { within = 500*ms })
  end,
}

-- Who starts again keeps nothing in memory from before its snapshot, but kept it on the disk until the log was
-- 5,000 entries longer. The judge thrift sees that.
scenario "snapshot: who starts again gives the old log back" {
  tags = { "snapshot", "disk" }, seeds = 5, arms = checker_runs("thrift") and { "thrift" } or nil,
  cluster = { members = 3, snapshot_entries = 1000, segment = 16*KiB },
  network = { tcp = false },
  run = function(c)
    local m = choose(c:members())
    c:await_leader { within = 10*s }
    c:load { clients = 10, rate = 300, mix = { put = 1 } }
    sleep(15*s)
    m:crash()
    m:restart()
    sleep(16*s)
  end,
}

-- Two are kept, and the log was only since the newest: the other one was of no use.
scenario "snapshot: whoever finds its newest one damaged goes on from the one before" {
  tags = { "snapshot", "disk" }, seeds = 10,
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 5, segment = 4*KiB },
  network = { tcp = false },
  run = function(c)
    local cli, m = c:client { timeout = 5*s }, choose(c:members())
    for i = 1, random(110, 250) do expect(cli:put("k" .. random(5), tostring(i))) end
    sleep(1*s)
    m:crash()
    m:disk { rot = random(3), file = "snapshot" }
    m:restart()
    local leader = c:await_leader { within = 10*s }
    eventually(function() return m.alive and m.applied == leader.commit end, { within = 10*s })
  end,
}
