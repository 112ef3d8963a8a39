-- A minority of followers fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "faultline.guarantees"

scenario "a follower fails and the others keep serving" {
  claims = { "minority.progress", "minority.disconnect" },
  measures = { ["minority.progress"] = { "served_share", "median_latency" },
               ["minority.disconnect"] = { "disconnected_after" } },
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term, followers = leader.term, shuffle(c:followers())
    local victims = common.minority_of(c, followers)
    if #victims == 0 then victims = { followers[1] } end
    local victim, survivor = victims[1], nil
    for place = #followers, 1, -1 do
      if not common.includes(victims, followers[place]) then survivor = followers[place] end
    end
    local pinned, bystander = common.pinned_to(c, victim, 2*s), common.client_of(c, leader)
    local load = c:load { rate = common.on_etcd(20) or 5 / common.scaled(1*s), clients = 2,
                          endpoints = { leader, survivor } }
    sleep(common.scaled(500*ms))
    local in_flight
    if common.is_etcd then -- The stall keeps a write open while the leader notices the failure.
      for _, m in ipairs(c:followers()) do m:disk { stall = common.heartbeat / 4 } end
      in_flight = bystander:async("put", "in flight", "v")
      sleep(common.heartbeat / 10)
    end
    for _, m in ipairs(victims) do m:crash() end
    local crashed = now()
    local is_disconnected = not pinned:put("k", "v")
    local disconnected_after = now() - crashed
    sleep(common.scaled(2*s))
    load:stop()
    sleep(common.scaled(100*ms))
    common.drain(load)
    if load.ok > 0 then
      record("served_share", load.ok / load.offered)
      record("median_latency", load:latency(0.5))
    end
    claim("minority.disconnect", function()
      expect(is_disconnected, "a client of the failed member gets an error")
      record("disconnected_after", disconnected_after)
      if in_flight then -- Whether it completes is a matter of progress.
        return expect(not in_flight.done or in_flight:await(), "a write in flight at another member is not interrupted")
      end
      common.await("a client of another member is still served", function() return bystander:get("k") ~= false end)
    end, common.FAULT_TOLERANT)
    claim("minority.progress", function()
      expect(load.ok == load.offered and (not in_flight or in_flight.done), "every request to a survivor succeeds")
      expect(common.still_leads(c, leader, term), "there is no election")
    end, common.FAULT_TOLERANT)
    common.expect_failover(c, victim)
  end,
}

scenario "reads move to the surviving members" {
  claims = { "minority.reads-hidden", "minority.load-shift" },
  measures = { ["minority.reads-hidden"] = { "slowest_read" }, ["minority.load-shift"] = { "load_ratio" } },
  note = common.on_etcd("the follower crashes, which resets its connections; after a power loss, as in "
    .. "scenarios/failures, a read waits 10 s for a ping"),
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local client, victim, slowest, failures = c:client { endpoints = common.all(c) }, choose(c:followers()), 0, 0
    common.put(client, "k", "v")
    sleep(common.scaled(100*ms))
    local has_share = common.is_etcd or common.pinned_to(c, victim):get("k")
    ---@return integer served by the leader
    local function read_30_times()
      local before = leader.requests_served
      for _ = 1, 30 do
        local began = now()
        if failures < 3 and client:get("k") ~= "v" then failures = failures + 1 end
        slowest = math.max(slowest, now() - began)
      end
      return leader.requests_served - before
    end
    local before = read_30_times()
    -- The follower dies with a read in flight.
    if common.is_etcd then
      at("send MsgReadIndex", { member = victim, nth = 1 }, function(m) m:crash() end)
    else
      spawn(function()
        sleep(random() * slowest)
        victim:crash()
      end)
    end
    local after = read_30_times()
    record("slowest_read", slowest)
    claim("minority.reads-hidden", function()
      expect(failures == 0, "the client hides the failure from reads")
    end, common.FAULT_TOLERANT)
    claim("minority.load-shift", function()
      expect(has_share and before > 0, "followers serve reads, instead of redirecting them")
      record("load_ratio", after / before)
      expect(after > (guarantees.load_ratio(#c, 1) - 0.2) * before, "a survivor takes over a share of the reads")
    end, common.FAULT_TOLERANT)
  end,
}

scenario "a follower's disk stalls" {
  claims = { "disk.slow-follower" },
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term, stall, least = leader.term, common.scaled(3*s), nil
    local writes = { rate = 30 / stall, mix = { put = 1 }, endpoints = { leader } }
    if not common.is_etcd then -- Another system may fall behind this load even without a fault.
      local control = c:load(writes)
      sleep(stall)
      -- One that does will slow down further, since a commit can no longer take the faster of two followers.
      local keeps_up = control.ok >= control.offered - 1
      least = keeps_up and control.offered - 5 or control.ok // 2 + 1
      control:stop()
      sleep(stall)
    end
    choose(c:followers()):disk { stall = stall }
    local load = c:load(writes)
    sleep(stall)
    if load.ok > 0 then record("median_latency", load:latency(0.5)) end
    claim("disk.slow-follower", function()
      expect(load.ok >= (least or load.offered - 1) and common.still_leads(c, leader, term),
        "writes continue under the same leader")
    end, common.FAULT_TOLERANT)
  end,
}
