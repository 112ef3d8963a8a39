-- Scenarios for external cores with membership changes or leadership transfer. A scenario does not apply
-- to a core that lacks its capability.
--
--   faultline run scenarios/cores/membership.lua --core ./mine.so

local function cluster(members, learners)
  return {
    members = members, learners = learners or 0, pre_vote = random(2) == 1,
    snapshot_entries = choose { 20, 200, 10000 }, catchup_entries = choose { 5, 50 },
  }
end

local function work(c)
  return c:load { clients = random(1, 8), keys = 5, timeout = 2*s, mix = { put = 3, get = 2 } }
end

local function restart(members)
  for _, m in ipairs(members) do
    if not m.alive then m:restart() end
  end
end

-- A transfer target campaigns immediately, possibly at the same time as other candidates.
scenario "leaders hand over while others call elections" {
  tags = { "core", "transfer" }, seeds = 500, limit = 10*min, cluster = cluster(choose { 3, 3, 5 }),
  network = { tcp = false },
  run = function(c)
    work(c)
    c:await_leader()
    for _ = 1, 8 do
      for _, a in ipairs(c:members()) do
        for _, b in ipairs(c:members()) do
          if a ~= b then c:link(a, b, { latency = { 1*ms, random(2, 600) * ms }, loss = random(0.0, 0.1) }) end
        end
      end
      sleep(random(0.0, 2.0))
      local target = choose(c:members())
      spawn(function() c:move_leader(target) end)
      sleep(random(0.0, 1.0))
    end
    c:network { loss = 0, latency = { 0.5*ms, 2*ms } }
    for _, a in ipairs(c:members()) do
      for _, b in ipairs(c:members()) do
        if a ~= b then c:link(a, b, { latency = { 0.5*ms, 2*ms }, loss = 0 }) end
      end
    end
  end,
}

scenario "members come and go while others fail" {
  tags = { "core", "change" }, seeds = 200, limit = 10*min, cluster = cluster(3),
  network = { tcp = false },
  run = function(c)
    work(c)
    c:await_leader()
    for _ = 1, 3 do
      spawn(function()
        sleep(random(0.0, 1.0))
        local leader = c:leader()
        if not leader then return end
        if random(2) == 1 then c:isolate(leader) else leader:crash() end
        sleep(random(0.0, 2.0))
        c:heal()
        restart { leader }
      end)
      local _ = c:add_member { within = 60*s }
      sleep(random(0.0, 2.0))
    end
  end,
}

-- A new member knows only the initial members, but must respond to a leader that is not one of them.
scenario "a newcomer follows a leader that came later" {
  tags = { "core", "change", "transfer" }, seeds = 20, cluster = cluster(3),
  network = { tcp = false },
  run = function(c)
    work(c)
    c:await_leader()
    local later
    eventually(function()
      later = c:add_member { within = 60*s }
      return later
    end, { within = 60*s, every = 500*ms })
    eventually(function()
      if c:leader() ~= later then c:move_leader(later) end
      return c:leader() == later
    end, { within = 60*s, every = 500*ms })
    local _ = c:add_member { within = 60*s }
  end,
}

-- A sole voter needs no votes, but still needs a new term after a restart: it may have lost entries that
-- its learner holds.
scenario "the only voter crashes, a learner goes on following" {
  tags = { "core", "change" }, seeds = 50, limit = 10*min, cluster = cluster(1),
  network = { tcp = false },
  run = function(c)
    c:await_leader()
    local _ = c:add_member { learner = true, within = 60*s }
    work(c)
    for _ = 1, 5 do
      c:await_leader()
      sleep(random(0.0, 1.0))
      c[1]:disk { sync = { 1*ms, random(2, 200) * ms } }
      sleep(random(0.0, 0.5))
      c[1]:power_off()
      sleep(random(0.0, 1.0))
      c[1]:restart()
    end
    c[1]:disk { sync = { 0.5*ms, 3*ms } }
  end,
}

-- The next leader overwrites an unreplicated membership change. The entry with the previous configuration
-- may have been compacted by then.
scenario "a change of members is taken back" {
  tags = { "core", "change" }, seeds = 50,
  cluster = {
    members = 3, pre_vote = random(2) == 1,
    snapshot_entries = choose { 5, 20, 10000 }, catchup_entries = choose { 1, 5 },
  },
  -- Nothing may be lost. An early commit, which the other scenarios report, would end the run before this bug shows.
  checks = { commit = false },
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader()
    local cli = c:client { endpoints = { old }, timeout = 2*s }
    for i = 1, 30 do cli:put("k" .. i % 5, tostring(i)) end
    for _, m in ipairs(c:followers()) do c:cut(old, m) end
    spawn(function() c:add_member { start = false } end)
    c:await_leader { other_than = old }
    sleep(random(0.0, 2.0))
    c:heal()
    sleep(5*s)
  end,
}

-- The leader starts a transfer, loses its quorum and steps down. A rival requests its vote, then the
-- transfer target does. A core that still favours the target votes twice and gets two leaders in one
-- term.
scenario "a leader that hands over gives one vote in a term" {
  tags = { "core", "transfer" }, seeds = 200,
  cluster = { members = 3, pre_vote = false },
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader()
    local since = now()
    c:client():put("a", "1")
    sleep(500*ms)
    local target, rival = c:followers()[1], c:followers()[2]
    when(function(m) return m == old and m.role ~= "leader" end, function()
      c:release(old, rival)
      c:release(rival, old)
    end)
    at("after:send MsgVoteResp", {}, function(m)
      if m == old then c:release(target, old) end
    end)
    -- Only the link from the old leader to the target delivers messages.
    for _, link in ipairs { { old, rival }, { rival, old }, { target, old }, { rival, target }, { target, rival } } do
      c:hold(link[1], link[2])
    end
    -- The leader checks its quorum once per election timeout; the second check fails.
    sleep(since + random(1.5, 2.0) - now())
    spawn(function() c:move_leader(target) end)
    sleep(5*s)
    for _, link in ipairs { { target, old }, { rival, target }, { target, rival } } do
      c:release(link[1], link[2])
    end
  end,
}
