-- The fuzz campaign for members that are the pods of a Kubernetes manifest. deployment.lua supplies what it has in
-- common with that for Compose files. A run has five phases, and every pod must be ready after each:
--
-- 1. The bootstrap, with a fault in every third seed.
-- 2. In half of the seeds, a rollout or an eviction, without any other fault.
-- 3. In every third seed, a loss of the quorum that outlasts the thresholds of the manifest's probes.
-- 4. Random faults under load.
-- 5. An outage of all members.
local audits = require "audits"
local choices = require "choices"
local faults = require "faults"
local kit = require "toolkit"
local services = require "faults.services"

local LONGEST_OUTAGE, LONGEST_BOOTSTRAP_FAULT = 900*s, 15*s
local SETTLING_TIME = 6*s -- etcd refuses a hook's change of membership until its peers have been connected for 5 s.

---@alias swarm.deployment table<string, function> the functions that deployment.lua lends

---@param m faultline.member
local function restart(m)
  if not m.alive then m:restart() end
end

---@param c faultline.cluster
---@param m faultline.member
local function take_down(c, m) c:inject(c:tolerates("power_off") and "power_off" or "crash", { on = m }) end

---@param c faultline.cluster
---@param kind string
local function bootstrap(c, kind)
  local members, length = shuffle(c:members()), random() * LONGEST_BOOTSTRAP_FAULT
  local late_count = kind == "late" and random(math.max(#c - 1, 1)) or 0
  for i = late_count + 1, #c do c:start(members[i]) end
  local victim = members[#c]
  if kind ~= "none" then sleep(random() * 2 * E) end
  local fault
  if kind == "isolate" or kind == "crash" then
    fault = c:inject(kind, { on = victim })
  elseif kind == "delete" then
    victim:delete()
  elseif kind == "power_off" then
    take_down(c, victim)
  end
  if kind ~= "none" then sleep(length) end
  if fault then fault:undo() end
  for _, m in ipairs(members) do restart(m) end
end

---@param project faultline.project
---@param kind "majority"|"partition"
local function lose_quorum(project, kind)
  local c, members = project.c, shuffle(project.c:members())
  local length = math.max(project.threshold_time("liveness"), project.threshold_time("readiness")) + 3 * E
  if length > LONGEST_OUTAGE then
    project.note(("outages of at most %d s were too short for the probes' thresholds"):format(LONGEST_OUTAGE))
  end
  local isolation = kind == "partition" and c:inject("isolate", { on = members[1] })
  if kind == "majority" then
    local enough_to_lose_quorum = #kit.minority(c, members) + 1
    for i = 1, enough_to_lose_quorum do take_down(c, members[i]) end
  end
  sleep(math.min(length, LONGEST_OUTAGE))
  if isolation then isolation:undo() end
  for _, m in ipairs(members) do restart(m) end
end

---A parameter overrides the draw. Labels and --faults none rule kinds out.
---@param name string
---@param values string[]
---@param is_allowed fun(choice: string): boolean
---@return string
local function draw(name, values, is_allowed)
  local choice = choose_evenly(name, values)
  return param(name, choice ~= "none" and is_allowed(choice) and choice or "none")
end

local PHASES = {
  bootstrap = { "none", "late", "crash", "power_off", "isolate", "delete" },
  operation = { "none", "rollout", "evict" },
  outage = { "none", "majority", "partition" },
  ending = { "none", "blackout", "redeploy" },
}
local KIND_OF = { late = "crash", majority = "crash", partition = "isolate" }

---@param project faultline.project
---@param product swarm.product
---@param shared swarm.deployment
---@return table plan
local function draw_plan(project, product, shared)
  local c = project.c
  local usual = { "blackout", c:tolerates("node_loss") and "node_loss" or "crash", table.unpack(product.faults) }
  local kinds, requested, is_drawn = shared.draw_faults(project, usual, { "delete", "delete" })
  local function is_allowed(choice, options)
    local kind = KIND_OF[choice] or choice
    local needs_peer = choice == "late" or choice == "majority" or kind == "isolate"
    return is_drawn and c:tolerates(kind, options) and not (needs_peer and #c == 1)
  end
  local has_fault = choose_evenly("bootstrap fault", { true, false, false })
  return {
    kinds = kinds, requested = requested,
    bootstrap = draw("bootstrap", { table.unpack(PHASES.bootstrap, 2) }, function(choice)
      return has_fault and is_allowed(choice, { bootstrap = choice ~= "late" })
    end),
    operation = draw("operation", { "none", table.unpack(PHASES.operation) }, is_allowed),
    outage = draw("outage", { "none", "none", "none", table.unpack(PHASES.outage) }, is_allowed),
    ending = draw("ending", { "blackout", "redeploy" }, is_allowed),
  }
end

---@param product swarm.product
---@param scenario table that for a Compose file
---@param shared swarm.deployment
---@return table scenario
return function(product, scenario, shared)
  for name, values in pairs(PHASES) do
    if name ~= "ending" then declare_param(name, { values = values }) end
  end
  scenario.cluster.start, scenario.limit = "none", 4*hour
  function scenario.run(c)
    local _, project = c:compose()
    audits.announce(c)
    local plan = draw_plan(project, product, shared)
    local function await_recovery()
      project.await_recovery(now(), 0)
      shared.await_service(c)
    end
    choices.check_faults(#c, {})
    bootstrap(c, plan.bootstrap)
    await_recovery()
    shared.insert(c, "faultline/first/", 300*ms)

    for _, pod in ipairs(project.services) do
      if pod.hooks.pre_stop then sleep(math.max(pod.started_at + SETTLING_TIME - now(), 0)) end
    end
    if plan.operation ~= "none" then
      faults.kinds[plan.operation].act { c = c }
      await_recovery()
    end
    if plan.outage ~= "none" then
      lose_quorum(project, plan.outage)
      await_recovery()
    end

    local swarm = shared.run_random_faults(project, product, scenario.network, plan.kinds, plan.requested)
    sleep(2 * services.HOOK_TIME) -- A deletion may still get its second fault.
    swarm:heal()
    for _, m in ipairs(c:members()) do restart(m) end
    await_recovery()
    audits.run(c, audits.draw(true))

    if plan.ending ~= "none" then shared.end_with_outage(project, plan.ending) end
    await_recovery()
    swarm.has_recovered = true
  end
  return scenario
end
