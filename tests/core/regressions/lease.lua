-- A question about a lease that was not confirmed in time was answered as if it had been,
-- by a leader that had not applied the lease's grant: it said that there is none. A
-- renewal would have been promised likewise by a leader that nobody follows.
scenario "lease: what is not confirmed in time is not answered" {
  tags = { "lease" }, seeds = 5,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local other = c:followers()[1]
    local cli = c:client { endpoints = { leader, other }, timeout = 30*s }
    c:cut(cli, leader)
    c:cut(leader, cli)
    leader:slow(1e6, "apply")
    for i = 1, 10 do cli:put("k" .. i, "v") end
    sleep(6*s) -- It has begun with these, and comes to nothing else for long.
    local lease = cli:grant(60*s) -- By the other member.
    expect(lease, "the lease is granted")
    c:heal()
    sleep(3*s)
    other:crash() -- From now on only the leader can be asked.
    local ttl = lease:ttl()
    expect(ttl or ttl == false, "a live lease is not reported as missing")
    expect(ttl == false or ttl > 0, "the TTL is positive, or the request fails")
  end,
}

-- A change of the membership that is refused leaves an empty entry in its place, like the
-- one a leader begins with, and the lessor was promoted by it anew: a revocation on its way
-- was then an early one. Found by swarm/beyond.lua, seeds 1076 and 1659.
scenario "lease: a refused change of the membership promotes nobody" {
  tags = { "lease", "membership" }, seeds = 5,
  -- With storage that holds up the leader's ticks the stalls would cost it its leadership.
  cluster = { members = 3, election = 500*ms, heartbeat = 50*ms, async_storage = true },
  network = { tcp = false },
  run = function(c)
    local cli, promoted = c:client(), {}
    at("promote", { every = 1 }, function(m) promoted[m.term] = (promoted[m.term] or 0) + 1 end)
    local leader = c:await_leader { within = 10*s }
    sleep(6*s) -- Connected for long enough that their number may change.
    local lease = cli:grant(2)
    for _, m in ipairs(c:followers()) do m:disk { stall = 1*s } end -- The first change takes a while.
    for _ = 1, 3 do
      spawn(function() c:add_member { learner = true, start = false } end)
    end
    sleep(10*s)
    expect(c:leader() == leader, "the leader is unchanged")
    expect(promoted[leader.term] == 1, "the lessor is promoted once per term")
    expect(not lease:alive(), "the lease expires on time")
  end,
}

-- The keepers of one client took turns with each other, and with all else it asked for.
-- Where the pace fitted, as with five of 3 s or with two reads between one question and
-- the next, a keeper came round to the same member each time; it hung, and the lease ran
-- out with a majority and a leader at hand.
local function are_alive(leases)
  for _, lease in ipairs(leases) do
    if not lease:alive() then return false end
  end
  return true
end

scenario "lease: a member hangs, and a client that keeps many asks others" {
  tags = { "lease", "pause" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli, leases = c:client { renew = "turn" }, {}
    for i = 1, 5 * random(3) do
      leases[i] = cli:grant(3*s)
      leases[i]:auto(true)
    end
    sleep(random() * 5*s)
    choose(c:followers()):pause()
    always(function() return are_alive(leases) end, { during = 20*s, every = 100*ms })
  end,
}

scenario "lease: a member hangs, and a client that reads besides asks others" {
  tags = { "lease", "pause" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli, ttl = c:client { renew = "turn" }, random(4, 6) * s
    local lease = cli:grant(ttl)
    lease:auto(true)
    spawn(function()
      for _ = 1, 120 do
        cli:async("get", "k")
        sleep(250*ms)
      end
    end)
    sleep(random() * 5*s)
    local m, t = choose(c:members()), now()
    local leads = m == c:leader()
    m:pause()
    if leads then c:await_leader { other_than = m, within = 20*s } end
    -- Two thirds of a TTL are left, and a leader is found within a second: who is asked
    -- a moment too early knows of none, and who is asked next hangs.
    local is_in_time = now() - t < ttl * 2 / 3 - 1.1*s
    sometimes("the next leader comes in time", leads and is_in_time)
    if is_in_time then
      always(function() return lease:alive() end, { during = 20*s, every = 100*ms })
    end
  end,
}

-- A lease whose grant took longer than its TTL, for want of a quorum, was counted from the
-- call on and believed dead: nobody renewed it, and whoever locked by it was told that there
-- is no such lease.
local function granted_late(c, cli, ttl)
  c:await_healthy { within = 10*s }
  for _, m in ipairs(c:followers()) do
    m:pause()
    spawn(function() sleep(ttl + 1*s) m:resume() end)
  end
  local asked = now()
  local lease = cli:grant(ttl)
  expect(lease and now() - asked > ttl, "the grant returns after its TTL")
  expect(lease:alive(), "the client considers the lease alive")
  return lease
end

scenario "lease: granted late, it is kept all the same" {
  tags = { "lease" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local cli = c:client { timeout = 1*min }
    local lease = granted_late(c, cli, 2*s)
    lease:auto(true)
    expect(cli:put("k", "v", { lease = lease }))
    sleep(10*s)
    expect(cli:get("k") == "v", "the client keeps its lease")
    expect(lease:alive(), "the client considers the lease alive")
  end,
}

scenario "lease: granted late, a lock is held by it for its time" {
  tags = { "lease", "lock" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local cli, other = c:client { timeout = 1*min }, c:client()
    local lease = granted_late(c, cli, 2*s)
    local lock = cli:lock("door", { lease = lease })
    expect(lock, "an uncontended lock is acquired")
    local t = now()
    expect(other:lock("door").revision > lock.revision, "the next holder has a greater token")
    expect(now() - t > 1.9*s, "the lock is held until its lease expires")
    expect(not lease:alive(), "the client considers the lease expired")
  end,
}

-- Leases that expire together are revoked 16 at a time, as etcd does: on a slow disk the last of
-- hundreds ends half a minute late, and that is no broken promise.
scenario "hundreds of leases expire at once on slow disks" {
  tags = { "judge" }, seeds = 3,
  cluster = { members = 3 }, disk = { sync = 200*ms },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local clients = {}
    for i = 1, 25 do clients[i] = c:client { timeout = 60*s } end
    for i = 1, 700 do
      spawn(function() clients[i % #clients + 1]:grant(10) end)
    end
    sleep(75*s)
    expect(#clients[1]:leases() == 0, "all leases have expired")
  end,
}

-- A revocation that was dropped, because leadership was being handed over, was tried again only after the time that a
-- request may take.
scenario "lease: who fails to hand over revokes soon after" {
  tags = { "regression", "lease" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local heir = c:followers()[1]
    local cli = c:client { endpoints = leader }
    local lease = cli:grant(5)
    expect(cli:put("k", "v", { lease = lease }), "the transaction succeeds")
    sleep(4.5*s)
    c:cut(leader, heir)
    cli:async("put", "other", "v") -- The heir lacks this.
    sleep(random(0.0, 0.4))
    spawn(function() c:move_leader(heir) end) -- An election timeout later it is given up; the lease has ended by then.
    sleep(3*s)
    expect(#cli:range("k", "l") == 0, "the lease is revoked")
  end,
}

-- A lease whose time is over can be renewed again once it is revoked, or somebody else leads: until then its leader
-- tries again. The time of the call began anew with each try, and where nothing was committed it had no end.
scenario "lease: a renewal is answered though nothing is committed" {
  tags = { "lease" }, seeds = 5, tolerance = "exceeded", cluster = { members = 3, async_storage = true },
  network = { tcp = false },
  run = function(c)
    local cli = c:client { endpoints = c:await_leader(), timeout = 1*min }
    local lease = cli:grant(5)
    for _, m in ipairs(c:followers()) do m:disk { stall = 90*s } end
    sleep(8*s)
    local done, err = lease:keepalive()
    expect(not done and err.code == "timeout", "the request times out")
  end,
}

-- A judge took a lease that an operator had revoked for one that its client had lost.
scenario "lease: an operator revokes a lease that its client keeps" {
  tags = { "regression", "lease" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local cli, operator, kept = c:client(), c:client(), {}
    for i = 1, 3 do
      kept[i] = cli:grant(3)
      kept[i]:auto(true)
    end
    sleep(10*s)
    local lease = operator:lease(kept[2].id)
    expect(not lease:alive(), "a lease looked up by id is not yet considered alive")
    expect(lease:ttl() >= 2, "a lease looked up by id reports its TTL")
    expect(lease:keepalive() == 3 and lease:alive() and lease:revoke(),
      "a lease looked up by id can be renewed and revoked")
    sleep(10*s)
    local left = operator:leases()
    expect(#left == 2 and kept[1]:ttl() and kept[3]:ttl(), "the other leases survive")
    expect(not operator:lease(4711):revoke(), "revoking an unknown lease fails")
    local other = operator:lease(kept[1].id)
    other:auto(true)
    kept[1]:auto(false)
    sleep(10*s)
    expect(other:ttl(), "another client can keep the lease alive")
    local lock = operator:lock("door", { lease = other, within = 5*s })
    expect(lock and not cli:lock("door", { within = 1*s }) and operator:unlock(lock),
      "another client can lock with the lease")
  end,
}
