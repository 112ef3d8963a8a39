-- Slow and stalled disks. One loop in each member ticks, sends and syncs, so a slow disk
-- delays a leader's heartbeats and can cause an election. A slow follower delays no other
-- member.
-- See https://etcd.io/docs/v3.5/tuning/

local common, guarantees = require "common", require "faultline.guarantees"
local H, E, STEP_DOWN = common.H, common.E, guarantees.latest_step_down(common.E)

-- Below E - H the first heartbeat after the stall comes before any timer can end; above
-- 2E + 2H each timer of the others has ended once, but for split votes.
local stalls = { 300*ms, 700*ms, 1*s, 1.5*s, 2.5*s, 5*s, 20*s }

local function verdict(stall)
  return stall < E - 2*H and "never" or stall > 2*E + 2*H and "always" or "at times"
end

for _, n in ipairs { 3, 5, 7 } do
  local figures = { "election_time" }
  for _, stall in ipairs(stalls) do figures[#figures + 1] = "replaced after " .. stall .. " s" end

  scenario("the leader's disk hangs, n=" .. n) {
    claims = { "disk.slow-leader" },
    measures = { ["disk.slow-leader"] = figures },
    note = "a stall shorter than the election timeout causes no leader change; with async_storage no stall does, and "
      .. "followers acknowledge entries before the leader has synced them",
    seeds = common.seeds(140),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      local l = common.load(c)
      sleep(2*s + random() * 1*s)
      local old, stall = c:leader(), choose(stalls)
      local t, term, new = now(), old.term, nil
      at("role:leader", {}, function(m)
        if m ~= old and not new then
          new = m
          record("election_time", now() - t)
        end
      end)
      old:disk { stall = stall }
      sleep(math.max(stall, 4*s))
      record("replaced after " .. stall .. " s", new and 1 or 0)
      if verdict(stall) == "never" then
        expect(not new and guarantees.still_leads(c, old, term), "the leader and term are unchanged")
        expect(l.failed + l.unknown == 0, "every request succeeds")
      elseif verdict(stall) == "always" then
        eventually(function() return new end, { within = 60*s })
      end
      c:await_healthy { within = 30*s }
      expect(not new or old.term > term, "the replaced leader adopts the new term")
    end,
  }

  -- Its own clients wait, and nobody else does.
  scenario("a follower's disk hangs, n=" .. n) {
    claims = { "disk.slow-follower" },
    measures = { ["disk.slow-follower"] = { "served", "latency_p99_before", "latency_p99_during" } },
    note = "writes sent through the slow follower wait for its disk",
    seeds = common.seeds(50),
    cluster = { members = n },
    run = function(c)
      local leader = c:await_leader { within = 10*s }
      sleep(1*s)
      local victims = shuffle(c:minority())
      local survivors = common.others(c, victims)
      local before = common.load(c, { endpoints = survivors })
      sleep(2*s)
      before:stop()
      record("latency_p99_before", before:latency(0.99))
      local term, elections = leader.term, 0
      at("role:pre-candidate", {}, function() elections = elections + 1 end)
      for _, m in ipairs(victims) do m:disk { stall = choose(stalls) } end
      local during = common.load(c, { endpoints = survivors })
      sleep(5*s)
      during:stop()
      record("served", during.ok / during.offered)
      record("latency_p99_during", during:latency(0.99))
      expect(during.failed + during.unknown == 0, "no request to the other members fails")
      expect(during.ok >= 0.95 * during.offered, "throughput keeps up with the offered load")
      expect(during:latency(0.99) < 5 * before:latency(0.99), "p99 latency stays within five times the baseline")
      expect(elections == 0 and guarantees.still_leads(c, leader, term), "the leader and term are unchanged")
    end,
  }

  -- A quorum's disks: nothing can be committed, and the leader hears of nobody.
  scenario("the disks of too many followers hang, n=" .. n) {
    claims = { "disk.slow-leader" },
    measures = { ["disk.slow-leader"] = { "step_down_time" } },
    seeds = common.seeds(50),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c)
      sleep(2*s + random() * 1*s)
      local leader, down = c:leader(), nil
      when(function(m) return m == leader and m.role ~= "leader" end, function() down = down or now() end)
      local victims = shuffle(c:followers())
      local t = now()
      for i = 1, n // 2 + 1 do
        if victims[i] then victims[i]:disk { stall = 10*s } end
      end
      sleep(5*s)
      expect(down and down - t <= STEP_DOWN + 2*H, "a leader without a responsive quorum steps down")
      record("step_down_time", down - t)
      expect(not c:leader(), "no other leader is elected")
      sleep(5*s)
      c:await_healthy { within = 30*s }
    end,
  }
end

-- A disk that is slow all the time: what counts is how long one sync takes.
for _, sync in ipairs { 50*ms, 400*ms, 3*s } do
  scenario("the leader's disk takes " .. sync .. " s for a sync") {
    claims = { "disk.slow-leader" },
    seeds = common.seeds(20),
    cluster = { members = 3 },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c)
      sleep(2*s)
      local old = c:leader()
      local term = old.term
      old:disk { sync = sync }
      sleep(10*s)
      local changed = not old.alive or old.role ~= "leader" or old.term ~= term
      record("replaced at " .. sync .. " s a sync", changed and 1 or 0)
      expect(changed == (sync > 2*E + 2*H), "the leader changes only if syncs delay its heartbeats too long")
      old:disk { sync = 1*ms }
      c:await_healthy { within = 60*s }
    end,
  }
end
