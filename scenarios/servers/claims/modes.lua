-- What clients see in each of the five failures. These scenarios measure; the checkers decide their verdicts.
local common, guarantees = require "common", require "guarantees"

---Faults last 8 s, or eight election timeouts if those are longer.
local function outlast_election() sleep(8 * math.max(E, common.longest_election)) end

---A liveness probe that needs a quorum kills after its threshold, and back-off follows its second kill.
---@param c faultline.cluster
local function outlast_probes(c)
  local began, threshold = now(), common.has_pods and select(2, c:compose()).threshold_time("liveness") or 0
  outlast_election()
  local rest = began + math.min(threshold * (threshold <= 60*s and 2.3 or 1), 900*s) - now()
  if rest > 0 then sleep(rest) end
end

---@param mode string
---@param name string
---@param options { fault: fun(c: faultline.cluster), note: string? }
local function measure(mode, name, options)
  scenario(name) {
    failure_mode = mode,
    note = options.note,
    needs = common.needs(),
    seeds = common.is_etcd and 5 or common.SEEDS,
    cluster = common.cluster(),
    network = { tcp = true },
    run = function(c)
      common.settle(c)
      c:measure_failure(function() options.fault(c) end)
    end,
  }
end

measure("follower", "a follower crashes, and restarts later", {
  fault = function(c)
    local follower = choose(c:followers())
    follower:crash()
    outlast_election()
    follower:restart()
  end,
})

measure("leader", offers("power_loss") and "the leader loses power for a while" or "the leader crashes for a while", {
  note = guarantees.causes.leader,
  fault = function(c)
    local leader = c:await_leader()
    common.power_off(leader)
    outlast_election()
    leader:restart()
  end,
})

measure("majority", "most members fail, and restart later", {
  note = guarantees.causes.majority,
  fault = function(c)
    local failed = { table.unpack(c:followers(), 1, #c - #c // 2) }
    for _, m in ipairs(failed) do common.interrupt(m) end
    outlast_probes(c)
    common.restart(failed)
  end,
})

measure("partition", "the leader is cut off for a while", {
  note = guarantees.causes.partition,
  fault = function(c)
    c:isolate(c:await_leader())
    outlast_probes(c)
    c:heal()
  end,
})

local can_bootstrap = not deployment() and (common.is_etcd or offers("bootstrap"))

scenario "one member starts long before the others" {
  failure_mode = "bootstrap",
  needs = common.needs(),
  seeds = common.is_etcd and 5 or common.SEEDS,
  tolerance = deployment() and not common.has_pods and "lossy" or nil,
  cluster = common.cluster { start = (can_bootstrap or common.has_pods) and "none" or nil },
  network = { tcp = true },
  run = function(c)
    -- A Compose file has booted by now, so it starts again on empty volumes.
    if deployment() and not common.has_pods then common.wipe(c:members()) end
    c:measure_failure(function()
      if can_bootstrap then
        c:bootstrap { only = { c[1] } }
      elseif deployment() then
        c[1]:restart()
      else -- No program has run yet. m1 stays, since such a driver may found the cluster only in its first start.
        for i = 2, #c do c[i]:crash() end
      end
      outlast_election()
      for i = 2, #c do c:start(c[i]) end
    end)
  end,
}
