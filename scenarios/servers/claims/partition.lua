-- The network partitions. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "guarantees"

scenario "the leader is on the majority side" {
  claims = { "partition.majority-side", "partition.heal" },
  measures = { ["partition.majority-side"] = { "median_latency" }, ["partition.heal"] = { "catch_up_time" } },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term, isolated = leader.term, choose(c:followers())
    local client = common.client_of(c, isolated, 3*s)
    c:isolate(isolated)
    local load = c:load { rate = 10, endpoints = { leader } }
    expect(client:get("k") == false, "the minority serves no linearizable read")
    load:stop()
    expect(common.client_of(c, leader):put("k", "v") and load.ok == load.offered, "the majority keeps serving")
    record("median_latency", load:latency(0.5))
    c:heal()
    local healed = now()
    eventually(function() return client:get("k", { serializable = true }) == "v" end, { every = 50*ms })
    record("catch_up_time", now() - healed)
    if common.pre_vote then
      expect(guarantees.still_leads(c, leader, term), "with PreVote the returning member causes no election")
    end
  end,
}

scenario "the leader is on the minority side" {
  claims = { "partition.minority-side", "partition.heal" },
  measures = { ["partition.minority-side"] = { "step_down_time" }, ["partition.heal"] = { "rejoin_time" } },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client = common.client_of(c, old, 1*s)
    c:isolate(old)
    local cut = now()
    eventually(function() return old.role ~= "leader" end, { within = guarantees.latest_step_down(E) + 200*ms })
    record("step_down_time", now() - cut)
    local new = c:await_leader { other_than = old }
    expect(common.client_of(c, new):put("k", "new"), "the majority accepts writes")
    expect(client:get("k") == false, "the old leader serves no stale read")
    c:heal()
    local healed = now()
    eventually(function() return old.leader == new end)
    record("rejoin_time", now() - healed)
    eventually(function() return client:get("k") == "new" end)
  end,
}

scenario "no partition gives two sides that accept writes" {
  claims = { "partition.shapes" },
  arms = { "election", "history" },
  seeds = common.SEEDS,
  cluster = common.cluster { members = 4 },
  run = function(c)
    common.settle(c)
    local m, clients = shuffle(c:members()), {}
    for i = 1, 4 do clients[i] = common.client_of(c, m[i], 1*s) end
    ---@return integer count of the members that acknowledge a write
    local function writable()
      local calls, count = {}, 0
      for i = 1, 4 do calls[i] = clients[i]:async("put", "k", now() .. "/" .. i) end
      for i = 1, 4 do count = count + (calls[i]:await() and 1 or 0) end
      return count
    end
    c:partition({ m[1], m[2] }, { m[3], m[4] })
    sleep(math.max(guarantees.latest_step_down(E), 2*s))
    local even = writable()
    expect(even == 0 and c:leader() == nil, "neither half of an even split has a quorum")
    record("writable_of_2+2", even)
    c:partition({ m[1] }, { m[2], m[3], m[4] })
    for i = 2, 4 do common.time_to_write(c, { m[i] }) end
    record("writable_of_1+3", writable())
    expect(not clients[1]:put("k", "minority"), "the minority accepts no write")
  end,
}
