-- Who joins is needed for the quorum at once. The newest snapshot is from before it was
-- a member and does not name it, the log begins after that one, and nothing more can be
-- committed without it: the leader must have a newer snapshot for it.
scenario "membership: the second member joins behind a snapshot" {
  tags = { "membership", "snapshot" }, seeds = 20,
  cluster = { members = 1, snapshot_entries = 10, catchup_entries = 2 },
  network = { tcp = false },
  run = function(c)
    local cli = c:client()
    for i = 1, 25 + random(10) do expect(cli:put("k" .. i, "v"), "a single member accepts writes") end
    local two = c:add_member { within = 30*s }
    expect(two, "the second member is added")
    eventually(function() return two.applied >= c:leader().commit end, { within = 10*s })
    expect(c:client():put("k", "both"), "the two members accept writes")
  end,
}

-- One votes and two learn. What a founding member finds in its log after a restart it
-- applies from the first entry on, and without a voter there is no configuration.
scenario "membership: learners of a new cluster start again" {
  tags = { "membership", "learner" }, seeds = 20,
  cluster = { members = 1, learners = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    for _, m in ipairs(c:members { removed = true }) do
      m:crash()
      m:restart()
    end
    c:await_healthy { within = 20*s }
    expect(c:client():put("k", "v"), "the cluster accepts writes")
  end,
}

-- An address that nobody has: what is sent there is lost, and no more.
scenario "membership: a member's new address is nobody's" {
  tags = { "membership", "update" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local m = choose(c:followers())
    expect(c:update_member(m, "http://nowhere:1"), "an update to a wrong URL is accepted")
    sleep(3*s)
    local others = {}
    for _, other in ipairs(c:members { removed = true }) do
      if other ~= m then others[#others + 1] = other end
    end
    expect(c:client { endpoints = others }:put("k", "v"), "two of three members accept writes")
    -- Whoever asks the one that nobody reaches is not answered: ask again.
    local is_right = false
    while not is_right do is_right = c:update_member(m, "http://m" .. m.id .. ":2380") end
    c:await_healthy { within = 20*s }
  end,
}

-- A snapshot that names who joined is made when it is asked for, and not for every change.
scenario "membership: who leaves needs no snapshot" {
  tags = { "membership", "snapshot" }, seeds = 20,
  cluster = { members = 4, snapshot_entries = 50, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    local cli = c:client()
    for i = 1, 60 do expect(cli:put("k" .. i, "v"), "the write succeeds") end
    sleep(6*s)
    local made = 0
    at("snapshot", function() made = made + 1 end)
    expect(c:remove_member(c:followers()[1]), "a follower is removed")
    sleep(2*s)
    expect(made == 0, "a removal triggers no snapshot")
    expect(c:add_member { within = 20*s }, "a member absent from every snapshot can join")
    sometimes("a snapshot is created on demand", made > 0)
  end,
}

-- The only member died with the change in its log and answered nobody. Back again it makes
-- the change, which takes away its quorum: whoever asked has to learn that from a member
-- that cannot confirm it, and start the second. Found by swarm/everything.lua, seed 5682.
scenario "membership: the second member of a cluster whose first died before it answered" {
  tags = { "membership" }, seeds = 20,
  cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    local only = c:await_leader { within = 10*s }
    expect(c:client():put("k", "v"))
    local two
    spawn(function() two = c:add_member {} end)
    at("after:sync", { member = only, nth = 1 }, function()
      only:crash()
      spawn(function()
        sleep(random(10.0, 40.0))
        only:restart()
      end)
    end)
    eventually(function() return two end, { within = 5*min })
    expect(c:client():put("k", "both"), "the two members accept writes")
  end,
}

-- Whoever led before the removal, and does not know of it, tells the machine that comes in
-- place of the removed one its old id.
scenario "membership: a replaced machine asks a leader of the past" {
  tags = { "membership", "partition" }, seeds = 20,
  cluster = { members = 5, check_quorum = false },
  network = { tcp = false },
  run = function(c)
    local old = c:await_leader { within = 10*s }
    c:isolate(old)
    local new = c:await_leader { other_than = old, within = 10*s }
    local m
    for _, other in ipairs(c:members { removed = true }) do
      if other ~= old and other ~= new then m = other end
    end
    sleep(6*s)
    expect(c:remove_member(m), "the member is removed")
    eventually(function() return not m.alive end, { within = 20*s })
    m:wipe()
    spawn(function()
      sleep(random() * 50*ms)
      c:heal()
    end)
    repeat sleep(10*ms) until c:add_member { on = m }
    sleep(1*s)
    expect(m.alive, "the member is running")
  end,
}

-- Both are needed for the quorum: neither can wait for what one, or the other, confirms.
scenario "membership: two join two at once" {
  tags = { "membership", "joint" }, seeds = 10,
  cluster = { members = 2, strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    expect(c:change_members { add = 2 }, "the change succeeds")
    c:await_healthy { within = 10*s }
    expect(#c:members { removed = true } == 4, "the cluster has four members")
    expect(c:client():put("k", "v"), "the cluster accepts writes")
  end,
}

-- What was asked by a process that is gone is not answered to the one after it, which would
-- take a list of members for the hash of a store, and stop.
scenario "membership: an answer to the process before" {
  tags = { "membership", "restart" }, seeds = 20,
  cluster = { members = 3, initial_corrupt_check = true },
  network = { tcp = false },
  run = function(c)
    local asker, asked = c[1], c[3]
    at("bootstrap:raft", { member = asker, nth = 1 }, function() c:hold(asker, { asked }) end)
    sleep(random(2.5, 4.0)) -- A second for each that does not answer yet.
    asker:crash()
    asker:restart()
    sleep(random(0.0, 0.1))
    c:release(asker, { asked })
    c:await_healthy { within = 20*s }
  end,
}

-- Whoever leads at a new address hears of a change that another member was asked for, as of any
-- proposal: it could not be told where it lives. Found by swarm/everything.lua, seed 1459.
scenario "membership: a leader that has moved is told where it lives" {
  tags = { "membership", "address" }, seeds = 20, needs = { "model" },
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local m = c:await_leader { within = 10*s }
    m:move()
    c:await_healthy { within = 20*s }
    if c:leader() ~= m then eventually(function() return c:move_leader(m) end, { within = 20*s }) end
    local began = now()
    expect(c:update_member(m), "the URL update succeeds through any member")
    expect(now() - began < 1*s, "the change completes without delay")
  end,
}

-- Its leader had not applied all that was committed, and then nobody looked how the others were.
local function lag(c, leader)
  local cli = c:client { endpoints = { leader } }
  for i = 1, 300 do cli:put("k" .. i % 10, tostring(i)) end
  c:load { clients = 20, rate = 500, mix = { put = 1 }, endpoints = { leader } }
  leader:slow(200, "apply")
  sleep(500*ms)
end

scenario "membership: a learner that is away is not promoted by a leader that lags" {
  needs = { "model" },
  tags = { "membership", "learner" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local m = c:add_member { learner = true }
    expect(m, "the member is added")
    m:crash()
    lag(c, leader)
    local done, err = c:promote(m)
    expect(not done and err.code == "learner not ready", "a lagging learner is not promoted")
  end,
}

scenario "membership: a leader that lags adds nobody while a member is away" {
  needs = { "model" },
  tags = { "membership" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    sleep(6*s) -- Members count as healthy once they were connected for five seconds.
    choose(c:followers()):crash()
    sleep(2*s)
    lag(c, leader)
    local done, err = c:add_member { within = 100*ms }
    expect(not done and err.code == "unhealthy cluster", "an addition that endangers the quorum is rejected")
  end,
}

-- Whoever passes a change on dies, begins anew, and passes on the next one before the first is answered.
scenario "membership: an answer to an earlier life is nobody's" {
  needs = { "model" },
  tags = { "membership" }, seeds = 100,
  limit = 1*hour, cluster = { members = 3, max_learners = 4 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 30*s }
    sleep(6*s)
    local left = 12
    at("after:send ChangeForward", {}, function(m)
      if left == 0 then return end
      left = left - 1
      spawn(function()
        sleep(random(0.0, 0.5))
        m:crash()
        m:restart()
      end)
    end)
    c:leader():slow(200000, "apply") -- Answers take seconds.
    local done = 0
    for _ = 1, 6 do
      spawn(function()
        for _ = 1, 3 do
          sleep(random(0.0, 0.3))
          local m = c:add_member { learner = true, start = false }
          if m then c:remove_member(m) end
        end
        done = done + 1
      end)
    end
    eventually(function() return done == 6 end, { within = 50*min })
  end,
}

-- Found by swarm/beyond.lua, seed 7023272.
scenario "membership: a learner that has slept does not say who is a member" {
  tags = { "membership" }, seeds = 10,
  cluster = { members = 1, max_learners = 2 },
  network = { tcp = false },
  intends = { "no_quorum", "refused_start" },
  run = function(c)
    c:await_healthy { within = 10*s }
    local first, learner = c[1], c:add_member { learner = true, within = 30*s }
    local second
    at("after:apply ConfChange", { member = learner, nth = 1 }, function() -- It never hears the second one's name.
      c:isolate(learner)
    end)
    second = c:add_member { within = 30*s }
    local old = second.member_id
    expect(c:remove_member(second))
    eventually(function() return not second.alive end, { within = 10*s })
    second:wipe()
    c:add_member { on = second, start = false }
    c:heal()
    c:cut(first, { second, learner })
    c:cut({ second, learner }, first)
    c:start(second)
    sleep(20*s)
    expect(second.member_id ~= old or not second.alive, "no member runs under a removed id")
  end,
}

-- Each word to stop let a leader wait anew for an heir. Found by swarm/everything.lua, seed 19006085.
scenario "membership: a leader that is told to stop again stops no later" {
  tags = { "membership" }, seeds = 5,
  cluster = { members = 3, check_quorum = false },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local function lose(part)
      for _, m in ipairs(c:members { removed = true }) do
        if m ~= leader then c:link(leader, m, { loss = part }) end
      end
    end
    at("before:send MsgTimeoutNow", { member = leader }, function() -- All are heard, and nobody takes over.
      lose(1)
      spawn(function()
        sleep(0.1*ms)
        lose(0)
      end)
    end)
    leader:stop()
    for _ = 1, 9 do
      sleep(1*s)
      if not leader.alive then break end
      leader:stop()
    end
    expect(not leader.alive, "the leader stops by its deadline")
  end,
}
