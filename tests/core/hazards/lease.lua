-- Leases where clocks, stages and leaders disagree. No promise about them is checked
-- here: the judge of leases holds every run to both bounds, in true time.

local E = 1*s

-- Something that takes a leader out of the others' sight, or slows one stage of it,
-- for so long. Answers what ends it.
local troubles = {
  function(c, m) m:pause() return function() if m.paused then m:resume() end end end,
  function(c, m) c:isolate(m) return function() c:heal() end end,
  function(c, m, d) m:stall { timer = d } end,
  function(c, m, d) m:disk { stall = d } end,
  function(c, m)
    local stage = choose { "raft", "storage", "apply", "lessor", "reads" }
    m:slow(10 ^ random(3, 5), stage)
    return function() m:slow(1, stage) end
  end,
  function(c, m) m:crash() return function() if not m.alive then m:restart() end end end,
  function(c, m)
    for _, other in ipairs(c:members()) do
      if other ~= m then c:cut(other, m) end
    end
    return function() c:heal() end
  end,
}

-- Clients that stay with one member keep renewing at an old leader while it lasts.
local function holders(c, ttl)
  for i, m in ipairs(c:members()) do
    local cli = c:client { endpoints = { m }, timeout = 4*s }
    spawn(function()
      for round = 1, 8 do
        local lease = cli:grant(ttl)
        if lease then
          cli:put("held" .. i, "round " .. round, { lease = lease })
          if random(3) == 1 then
            lease:auto(true)
            sleep(random() * 6*s)
            lease:auto(false)
          else
            for renewal = 1, random(0, 5) do
              sleep(random() * ttl / 2)
              lease:keepalive()
            end
          end
        end
        sleep(random() * 3*s)
      end
    end)
  end
end

for _, n in ipairs { 3, 5 } do
  scenario("lease: the leader falls behind while leases run out, n=" .. n) {
    tags = { "lease", "failover", "pause", "partition" }, seeds = 20,
    cluster = { members = n },
    network = { tcp = false },
    run = function(c)
      c:await_leader { within = 10*s }
      holders(c, random(2, 4) * s)
      c:load { clients = 4, rate = 40, mix = { lease = 4, put = 1, delete = 1 }, keys = 20 }
      for round = 1, 5 do
        sleep(random() * 3*s)
        local m = c:leader()
        if m then
          local length = random() * 5*s
          local heal = choose(troubles)(c, m, length)
          sleep(length)
          if heal then heal() end
        end
      end
      sleep(2*s)
    end,
  }
end

scenario "lease: clocks run fast, slow, stand still and jump" {
  tags = { "lease", "clock" }, seeds = 20,
  cluster = { members = 3 }, clock = { drift = 0.001 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    holders(c, random(2, 5) * s)
    c:load { clients = 4, rate = 40, mix = { lease = 4, put = 1 }, keys = 20 }
    for round = 1, 6 do
      sleep(random() * 2*s)
      local m = choose(c:members())
      local what = random(4)
      if what == 1 then m:clock { drift = random(-0.3, 0.5) }
      elseif what == 2 then m:clock { freeze = random() * 2*s }
      elseif what == 3 then m:clock { jump = random(-100.0, 100.0) }
      elseif c:leader() then c:leader():crash() sleep(2*s) end
      for _, other in ipairs(c:members()) do
        if not other.alive then other:restart() end
      end
    end
    sleep(8*s)
  end,
}

-- What one member has granted another does not know of yet.
scenario "lease: a member that applies late is asked at once" {
  tags = { "lease", "apply" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    leader:slow(10 ^ random(3, 5), "apply")
    local there = c:client { endpoints = { c:followers()[1] } }
    local here = c:client { endpoints = { leader } }
    for i = 1, 12 do
      local lease = there:grant(random(2, 9) * s)
      if lease then
        -- Through a member that may not have come as far.
        local ttl, err = choose { here, there }:async("put", "k" .. i, "v", { lease = lease.id }):await()
        lease:keepalive()
      end
      sleep(random() * 200*ms)
    end
    leader:slow(1, "apply")
  end,
}

-- Without checkpoints each change of leader gives a lease its whole time again; with
-- them, what is left of it is in the log, and an unattended lease goes in the end.
scenario "lease: leaders come and go faster than a long lease" {
  tags = { "lease", "checkpoint" }, seeds = 10,
  cluster = { members = 3, lease_checkpoint = true },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    local t = now()
    for i = 1, 3 do
      cli:put("long" .. i, "v", { lease = cli:grant(random(600, 1000) * s) })
    end
    c:load { clients = 1, rate = 1, mix = { put = 1 } }
    for change = 1, 5 do
      sleep(random(310, 420) * s)
      local old = c:leader()
      if old then
        old:crash()
        sleep(3*s)
        old:restart()
      end
    end
    sleep(60*s)
    record("leases_left", #(cli:leases() or {}))
  end,
}

-- What was written down of a long lease is its rest until it is renewed.
scenario "lease: a long lease is renewed after it was written down" {
  tags = { "lease", "failover" }, seeds = 20, limit = 60*min,
  cluster = { members = 3, lease_checkpoint = true },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    local leases = {}
    for i = 1, 5 do leases[i] = cli:grant(20*min) end
    sleep(random(6, 14) * min)
    for i = 1, 4 do
      local ttl = leases[i]:keepalive()
      expect(ttl == 20*min, "the renewal returns the full TTL")
    end
    sleep(random(0, 4) * min)
    leases[5]:ttl() -- What it says is a promise.
    local old = c:leader()
    old:crash()
    c:await_leader { within = 10*s, other_than = old }
    old:restart()
    local left = leases[choose { 1, 2, 3, 4 }]:ttl()
    expect(left and left > 15*min, "a stale checkpoint does not shorten the lease")
    sleep(25*min)
  end,
}

scenario "lease: a new leader's leases came with a snapshot" {
  tags = { "lease", "snapshot" }, seeds = 20,
  cluster = { members = 3, snapshot_entries = 10, catchup_entries = 5 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    c:load { clients = 4, rate = 60, mix = { lease = 3, put = 1 }, keys = 20 }
    holders(c, random(3, 6) * s)
    for round = 1, 4 do
      sleep(random() * 1*s)
      local late = choose(c:followers())
      if late then
        late:crash()
        sleep(1*s + random() * 2*s)
        late:restart()
        sleep(random() * 2*s)
        local old = c:leader()
        if old and random(2) == 1 then
          old:crash()
          sleep(random() * 4*s)
          old:restart()
        end
      end
      c:await_leader { within = 20*s }
    end
  end,
}

-- Hundreds at once, long ones among short ones, granted in any order.
scenario "lease: many of all lengths" {
  tags = { "lease" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    for i = 1, 200 do
      cli:async("grant", random(1, 30) * s)
      if i % 20 == 0 then sleep(50*ms) end
    end
    c:load { clients = 2, rate = 10, mix = { lease = 1, put = 1 } }
    sleep(random() * 5*s)
    if random(2) == 1 then
      local old = c:leader()
      old:crash()
      sleep(3*s)
      old:restart()
    end
    sleep(65*s)
    expect(#cli:leases() < 20, "only the workload's leases remain")
  end,
}

-- What was asked for in vain is found again: proposals of revocations are lost with
-- the leader's links, again and again.
scenario "lease: revocations are lost on their way" {
  tags = { "lease", "partition" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    for i = 1, 6 do cli:grant(random(2, 6) * s) end
    local stop = now() + 8*s
    while now() < stop do
      sleep(random() * 300*ms)
      local leader = c:leader()
      if leader then
        for _, m in ipairs(c:followers()) do
          c:cut(m, leader)
          c:cut(leader, m)
        end
        sleep(random() * 600*ms)
        c:heal()
      end
    end
    -- A leader that applies too late to be confirmed gives up what it has found.
    for i = 1, 6 do cli:grant(random(2, 6) * s) end
    local leader = c:await_leader { within = 20*s }
    leader:slow(1e6, "apply")
    sleep(15*s)
    leader:slow(1, "apply")
    c:load { clients = 1, rate = 5, mix = { put = 1 } }
    sleep(40*s)
    expect(#cli:leases() == 0, "every lease eventually expires")
  end,
}

-- A TTL that no client could renew in time across an election is raised.
scenario "lease: a short one gets the least there is" {
  tags = { "lease" }, seeds = 5,
  cluster = { members = 3, election = 3*s },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 30*s }
    local cli = c:client()
    local lease = cli:grant(1*s)
    expect(lease:ttl() >= 4, "the minimum TTL is 1.5 election timeouts, rounded up")
    lease:auto(true)
    cli:put("kept", "v", { lease = lease })
    local old, t = c:leader(), now()
    old:crash()
    c:await_leader { other_than = old, within = 60*s }
    -- A keeper gives up what it could not renew within a TTL.
    local is_in_time = now() - t < 3.5*s
    sometimes("the next leader comes in time", is_in_time)
    sleep(20*s)
    if is_in_time then
      expect(cli:get("kept") == "v", "the lease is renewed in time")
      expect(lease:alive(), "the client considers the lease alive")
    end
    old:restart()
  end,
}

-- A leader whose Raft stands still while its lessor goes on does not hear that another
-- leads and renews. Fenced, what it has found expired is asked for in vain; unfenced
-- (etcd's own behaviour, its issue 15247), living leases are revoked.
for _, is_fenced in ipairs { true, false } do
  scenario("lease: a stuck leader finds what others renew expired, fencing=" .. tostring(is_fenced)) {
    tags = { "lease", "slow" }, seeds = 20,
    cluster = { members = 3, lease_fencing = is_fenced },
    shows = not is_fenced and { "lease" } or nil,
    network = { tcp = false },
    run = function(c)
      c:await_healthy { within = 20*s }
      for round = 1, 3 do
        local old = c:await_leader { within = 20*s }
        local cli = c:client { endpoints = c:followers() }
        for i = 1, 4 do
          local lease = cli:grant(random(3, 5) * s)
          if lease then
            lease:auto(true)
            cli:put("held" .. i, "v", { lease = lease })
          end
        end
        old:slow(1e6, "raft")
        sleep(random(6, 10) * 1*s)
        old:slow(1, "raft")
        sleep(3*s)
      end
    end,
  }
end

-- One member does not answer: whoever asks each member in turn keeps its lease. (etcd's
-- client does not: hazards/client.lua.)
scenario "lease: a keeper asks again, and somebody else" {
  tags = { "lease", "pause" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client { renew = "turn" }
    local lease = cli:grant(random(3, 6))
    lease:auto(true)
    sleep(2*s)
    local m = choose(c:followers())
    m:pause()
    always(function() return lease:alive() end, { during = 20*s, every = 100*ms })
    m:resume()
  end,
}

-- What hangs on a lease: also through a member that has to ask the leader.
scenario "lease: it tells which keys it has" {
  tags = { "lease" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client { endpoints = choose(c:members()) }
    local lease, other = cli:grant(60), cli:grant(60)
    for _, key in ipairs { "b", "a", "c", "d" } do cli:put(key, "v", { lease = lease }) end
    cli:put("b", "v")
    cli:put("c", "v", { lease = other })
    cli:put("d", "v", { ignore_lease = true })
    local left, keys = lease:ttl { keys = true }
    expect(left and left >= 55, "the lease has its granted TTL")
    expect(table.concat(keys, " ") == "a d", "a key belongs to the lease of its latest put")
    cli:delete("a")
    left, keys = lease:ttl { keys = true }
    expect(left and #keys == 1 and keys[1] == "d", "a deleted key is detached from its lease")
    expect(lease:revoke(), "the lease is revoked")
    left, keys = lease:ttl { keys = true }
    expect(left == nil and keys == nil, "a revoked lease has no TTL or keys")
  end,
}
