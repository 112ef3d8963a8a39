-- A minority of followers fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "guarantees"

scenario "a follower fails and the others keep serving" {
  claims = { "minority.progress", "minority.disconnect" },
  measures = { ["minority.progress"] = { "served_share", "median_latency" },
               ["minority.disconnect"] = { "disconnected_after" } },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term, victim, survivor = leader.term, table.unpack(shuffle(c:followers()))
    local pinned = common.client_of(c, victim, 2*s)
    local load = c:load { rate = 20, clients = 2, endpoints = { leader, survivor } }
    sleep(500*ms)
    victim:crash()
    local crashed = now()
    expect(not pinned:put("k", "v"), "a client of the failed member gets an error")
    record("disconnected_after", now() - crashed)
    sleep(2*s)
    load:stop()
    sleep(100*ms)
    expect(load.ok == load.offered, "every request to a survivor succeeds")
    expect(guarantees.still_leads(c, leader, term), "there is no election")
    record("served_share", load.ok / load.offered)
    record("median_latency", load:latency(0.5))
  end,
}

scenario "reads move to the surviving members" {
  claims = { "minority.reads-hidden", "minority.load-shift" },
  measures = { ["minority.reads-hidden"] = { "slowest_read" }, ["minority.load-shift"] = { "load_ratio" } },
  note = "the follower crashes, which resets its connections; after a power loss, as in scenarios/failures, a read "
    .. "waits 10 s for a ping",
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local client, slowest = c:client(), 0
    expect(client:put("k", "v"))
    sleep(100*ms)
    ---@return integer served by the leader
    local function read_30_times()
      local before = leader.requests_served
      for _ = 1, 30 do
        local began = now()
        expect(client:get("k") == "v", "the client hides the failure from reads")
        slowest = math.max(slowest, now() - began)
      end
      return leader.requests_served - before
    end
    local before = read_30_times()
    -- The follower dies with a read in flight.
    at("send MsgReadIndex", { member = choose(c:followers()), nth = 1 }, function(m) m:crash() end)
    local after = read_30_times()
    expect(after > (guarantees.load_ratio(#c, 1) - 0.2) * before, "a survivor takes over a share of the reads")
    record("slowest_read", slowest)
    record("load_ratio", after / before)
  end,
}

scenario "a follower's disk stalls" {
  claims = { "disk.slow-follower" },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term = leader.term
    choose(c:followers()):disk { stall = 3*s }
    local load = c:load { rate = 10, mix = { put = 1 }, endpoints = { leader } }
    sleep(3*s)
    expect(load.ok >= load.offered - 1 and leader.term == term, "writes continue under the same leader")
    record("median_latency", load:latency(0.5))
  end,
}
