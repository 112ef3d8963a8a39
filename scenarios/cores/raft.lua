-- Standard scenarios for an external core. They need only `propose`; membership changes and leadership
-- transfer are in membership.lua.
--
--   faultline run scenarios/cores/raft.lua --core ./mine.so
--
-- Each injects and heals a fault `rounds` times under load. Afterwards the cluster must make progress.

local sizes = { 3, 3, 5 }
local rounds = param("rounds", 4)

-- Drawn per seed. Snapshots range from frequent to never.
local function cluster()
  return {
    members = members_for_quorums(choose(sizes)),
    pre_vote = random(2) == 1,
    snapshot_entries = choose { 20, 200, 10000 },
    catchup_entries = choose { 5, 50 },
  }
end

local function work(c)
  return c:load { clients = random(1, 12), keys = 5, timeout = 2*s, mix = { put = 3, get = 2, txn = 1 } }
end

local function calm(c)
  c:await_leader()
  sleep(random(0.0, 1.5))
end

-- Define a scenario in which `strike` injects a fault and heals it, once per round.
local function trial(name, strike, options)
  local made = { tags = { "core" }, seeds = 200, limit = 10*min, cluster = cluster(), network = { tcp = false } }
  for key, value in pairs(options or {}) do made[key] = value end
  made.run = function(c)
    work(c)
    for _ = 1, rounds do
      calm(c)
      strike(c)
    end
  end
  scenario(name)(made)
end

local function restart(members)
  for _, m in ipairs(members) do
    if not m.alive then m:restart() end
  end
end

trial("a leader crashes, another one takes over", function(c)
  local old = c:leader() or c:await_leader()
  old:crash()
  if c:spare() > 0 then c:await_leader { other_than = old } end
  sleep(random(0.0, 2.0))
  old:restart()
end)

trial("a majority crashes and comes back", function(c)
  local down = shuffle(c:members())
  for _ = 1, c:spare() do down[#down] = nil end
  for _, m in ipairs(down) do
    m:crash()
    sleep(random(0.0, 0.2))
  end
  sleep(random(0.0, 3.0))
  restart(shuffle(down))
end)

trial("the power fails everywhere", function(c)
  for _, m in ipairs(shuffle(c:members())) do
    m:power_off()
    if random(3) == 1 then sleep(random(0.0, 0.1)) end
  end
  sleep(random(0.0, 2.0))
  restart(shuffle(c:members()))
end)

-- The isolated leader keeps appending entries that it cannot replicate.
trial("a leader is cut off and comes back", function(c)
  local old = c:leader() or c:await_leader()
  c:isolate(old)
  sleep(random(0.0, 4.0))
  c:heal()
end)

trial("the network falls apart, each time elsewhere", function(c)
  for _ = 1, random(2, 6) do
    local order, left, right = shuffle(c:members()), {}, {}
    local size = random(1, #order - 1)
    for i, m in ipairs(order) do
      local side = i <= size and left or right
      side[#side + 1] = m
    end
    c:partition(left, right)
    sleep(random(0.0, 2.5))
  end
  c:heal()
end)

trial("links fail in one direction", function(c)
  for _ = 1, random(1, 4) do
    local pair = shuffle(c:members())
    c:cut(pair[1], pair[2])
    sleep(random(0.0, 2.0))
  end
  c:heal()
end)

trial("messages get lost, and late", function(c)
  c:network { loss = random(0.0, 0.3), latency = { 1*ms, random(5, 400) * ms } }
  sleep(random(2.0, 8.0))
  c:network { loss = 0, latency = { 0.5*ms, 2*ms } }
end)

trial("disks are slow, and leaders fail meanwhile", function(c)
  for _, m in ipairs(c:members()) do
    if random(2) == 1 then m:disk { sync = { 1*ms, random(5, 300) * ms } } end
  end
  for _ = 1, random(1, 3) do
    sleep(random(0.0, 3.0))
    local leader = c:leader()
    if leader then
      leader:crash()
      sleep(random(0.0, 1.5))
      leader:restart()
    end
  end
  for _, m in ipairs(c:members()) do m:disk { sync = { 0.5*ms, 3*ms } } end
end)

-- Writes for one leader become durable only after the next is elected.
trial("disks are slow, and leaders change meanwhile", function(c)
  for _, m in ipairs(c:members()) do
    if random(3) > 1 then m:disk { sync = { 1*ms, random(20, 1500) * ms } } end
  end
  for _ = 1, random(2, 6) do
    local leader = c:leader()
    if leader then c:isolate(leader) end
    sleep(random(0.5, 2.5))
    c:heal()
    sleep(random(0.0, 0.5))
  end
  for _, m in ipairs(c:members()) do m:disk { sync = { 0.5*ms, 3*ms } } end
end)

-- The leader's first entry reaches only some disks.
trial("a new leader fails at once", function(c)
  local struck = 0
  when(function(m) return m.role == "leader" end, function(m)
    if struck >= 3 or random(2) == 1 then return end
    struck = struck + 1
    spawn(function()
      sleep(random(0.0, 0.02))
      if m.alive and random(2) == 1 then
        m:crash()
        sleep(random(0.0, 2.0))
        restart { m }
      else
        c:isolate(m)
        sleep(random(0.0, 3.0))
        c:heal()
      end
    end)
  end)
  local leader = c:leader()
  if leader then
    leader:pause()
    sleep(random(1.0, 3.0))
    if leader.paused then leader:resume() end
  end
  sleep(6*s)
end)

-- A vote must survive a restart.
trial("members die as they vote", function(c)
  at("after:send MsgVoteResp", { nth = random(1, 3) }, function(m)
    if random(2) == 1 then return end
    m:crash()
    spawn(function()
      sleep(random(0.0, 0.3))
      restart { m }
    end)
  end)
  local leader = c:leader()
  if leader then
    leader:crash()
    sleep(random(0.0, 3.0))
    restart { leader }
  end
  sleep(2*s)
end)

-- A stopping leader may transfer leadership while other members campaign.
trial("members are stopped in good order, over bad links", function(c)
  c:network { loss = random(0.0, 0.2), latency = { 1*ms, random(2, 300) * ms } }
  for _ = 1, random(1, 3) do
    local m = random(4) > 1 and c:leader() or choose(c:members())
    if m.alive then m:stop() end
    if random(2) == 1 then c:isolate(choose(c:members())) end
    sleep(random(0.5, 3.0))
    c:heal()
    restart(c:members())
  end
  c:network { loss = 0, latency = { 0.5*ms, 2*ms } }
end)

trial("all of it at once", function(c)
  c:nemesis { every = exponential(600*ms), heal_after = uniform(0, 3), during = random(5.0, 20.0),
              kinds = { "crash", "power_off", "pause", "partition", "isolate", "cut", "disk", "slow" } }
end)

-- A lagging member with a slow disk receives a snapshot. It must not campaign until the snapshot is
-- durable.
scenario "a leader fails while its snapshot is on the way to a disk" {
  tags = { "core" }, seeds = 50,
  cluster = { members = 3, pre_vote = random(2) == 1, snapshot_entries = random(1, 5), catchup_entries = 1 },
  -- Nothing may be lost. An early commit, which the other scenarios report, would end the run before this bug shows.
  checks = { commit = false },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader()
    if c:spare() == 0 then not_applicable("the quorums need all three members") end

    local behind = c:followers()[1]
    local cli = c:client { endpoints = { leader }, timeout = 2*s }
    c:isolate(behind)
    for i = 1, 20 do cli:put("k" .. i % 5, tostring(i)) end
    sleep(500*ms)
    behind:disk { sync = { 500*ms, random(1, 6) * s } }
    at("receive MsgSnap", {}, function(m)
      if m == behind and leader.alive then leader:crash() end
    end)
    c:heal()
    sleep(random(1.0, 8.0))
    restart { leader }
    behind:disk { sync = { 0.5*ms, 3*ms } }
  end,
}

-- A deposed leader rejoins with unreplicated entries during an election. If the new leader counts them as
-- replicas of its own, it acknowledges a write that is on one disk only.
scenario "what a client was told stays, though an old leader comes back" {
  tags = { "core" }, seeds = 20,
  cluster = { members = 3 },
  -- Nothing may be lost. These checkers would end the run before the client sees a loss, which the last line tests.
  checks = {
    commit = false, persisted = false, completeness = false, ["state-machine"] = false, ["log-matching"] = false,
    monotone = false, store = false, history = false, durability = false, progress = false, assertion = false,
    ["append-only"] = false, ["catch-up"] = false,
  },
  network = { tcp = false },
  run = function(c)
    local old, new = c:await_leader(), nil
    c:client():put("door", "open")
    if c:spare() == 0 then not_applicable("the quorums need all three members") end

    c:isolate(old)
    local isolated = c:client { endpoints = { old }, timeout = 1*s }
    for i = 1, 50 do spawn(function() isolated:put("lost", tostring(i)) end) end
    -- After the election, crash the third member and reconnect the old leader.
    at("role:leader", {}, function(m)
      if new or m == old then return end
      new = m
      for _, third in ipairs(c:members()) do
        if third ~= old and third ~= new then third:crash() end
      end
      c:heal()
      c:link(old, new, { latency = 30*ms })
    end)
    at("commit", {}, function(m) -- With the bug, only the new leader's disk has the write now.
      if m == new and old.alive then old:power_off() end
    end)
    eventually(function() return new end, { within = 20*s, every = 1*ms })
    local is_acknowledged = c:client { endpoints = { new }, timeout = 2*s }:put("door", "shut")
    new:power_off()

    for _, m in ipairs(c:members()) do
      if m ~= new and not m.alive then m:restart() end
    end
    local reader, found = c:client { endpoints = { old }, timeout = 2*s }, nil
    eventually(function()
      found = reader:get("door")
      return found
    end, { within = 30*s })
    expect(not is_acknowledged or found == "shut", "the acknowledged write survives")
  end,
}
