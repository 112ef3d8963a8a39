-- A founding member heard of a leader and gave its name away before its disk had taken its
-- log. It died, came back with nothing, and was refused for good: the others knew the name.
-- Found by swarm/everything.lua, seed 19985.
scenario "bootstrap: nobody has a name before it has a log" {
  tags = { "bootstrap", "disk" }, seeds = 20,
  -- Whoever waits for its disk tells nobody anything.
  cluster = { members = 3, start = "none", async_storage = true },
  network = { tcp = false },
  run = function(c)
    local slow = c[3]
    slow:disk { stall = 20*s }
    spawn(function() c:bootstrap() end)
    c:await_leader { within = 20*s }
    sleep(random(2.0, 8.0))
    slow:crash()
    sleep(1*s)
    slow:restart()
    eventually(function() return slow.commit > 3 end, { within = 30*s })
    c:await_healthy { within = 1*min }
    expect(slow.alive, "the slow member keeps running")
  end,
}

-- The first log holds term 1 and no vote. While it is synced others may stand for election:
-- whoever gave its vote then said so without having it on its disk.
scenario "bootstrap: votes are asked for while the first log is synced" {
  tags = { "bootstrap", "disk" }, seeds = 20,
  cluster = { members = 3 },
  disk = { sync = { 0.5*ms, 800*ms } },
  network = { tcp = false },
  run = function(c) c:await_leader { within = 30*s } end,
}

-- Who has just begun hears its leader, and before its disk has said so, somebody else. That took most
-- of its first election timeout as passed.
-- Found by swarm/beyond.lua.
scenario "bootstrap: who has just begun gives a leader that it hears all of its time" {
  tags = { "bootstrap", "election" }, seeds = 20,
  cluster = { members = 7, heartbeat = 50*ms, election = 1*s, pre_vote = false },
  network = { tcp = false, latency = 0.1*ms },
  run = function(c)
    c:await_healthy { within = 10*s }
    local leader, followers = c:leader(), c:followers()
    local late, heard, stood = followers[1], nil, nil
    late:crash()
    c:cut(leader, { followers[2], followers[3] }) -- They stand again and again.
    sleep(3*s)
    late:disk { sync = 100*ms }
    late:restart()
    at("after:receive MsgHeartbeat", { member = late, nth = 1 }, function()
      heard = late.leader == leader and now() -- Or somebody was there first, with a later term.
      c:cut(leader, late)
    end)
    at("role:candidate", { member = late, nth = 1 }, function() stood = now() end)
    sleep(4*s)
    sometimes("the member hears from its leader first", heard)
    expect(not heard or not stood or stood - heard > 0.9 * E, "the member waits a full election timeout")
    c:heal()
  end,
}

-- Found by swarm/everything.lua, seed 6001163.
scenario "bootstrap: whoever begins anew is of no cluster before it has found one" {
  tags = { "bootstrap" }, seeds = 2,
  cluster = { members = 3 },
  network = { tcp = false },
  intends = { "refused_start" },
  run = function(c)
    c:await_healthy { within = 10*s }
    local m = choose(c:members())
    local known = m.member_id
    expect(m.cluster_id)
    m:crash()
    m:wipe()
    c:isolate(m)
    c:bootstrap { only = { m } }
    expect(m.alive and not m.cluster_id)
    expect(m.member_id == known, "the member id remains available for removal")
    sleep(100*ms)
    c:heal()
    eventually(function() return not m.alive end, { within = 30*s }) -- Refused: the others know its name.
  end,
}

-- As on etcd, a member that is told to join starts only if a peer's cluster has had a leader.
local JOINS = { state = "existing" }

for name, start in pairs {
  ["beside the founders"] = function(c) c:bootstrap { member = { [3] = JOINS } } end,
  ["before the founders"] = function(c)
    c:bootstrap { only = { 3 }, member = { [3] = JOINS } }
    sleep(2*s)
    for id = 1, 2 do c:start(c[id]) end
  end,
} do
  scenario("bootstrap: a member that joins " .. name .. " exits") {
    tags = { "bootstrap" }, seeds = 5, cluster = { members = 3, start = "none" },
    network = { tcp = false },
    run = function(c)
      start(c)
      c:await_leader { within = 20*s }
      sleep(3*s)
      expect(not c[3].alive, "it has found no cluster with a leader")

      c[3]:restart()
      c:await_healthy()
    end,
  }
end
