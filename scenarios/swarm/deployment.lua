-- The fuzz campaign for members that are the services of a Compose file. servers.lua and drivers.lua supply the
-- workloads and the faults of their server.
--
-- A run measures the cluster under jitter, injects random faults, and ends with an outage of all machines under load.
-- Most mistakes in a deployment show only in that outage, so no seed goes without it. For a manifest, pods.lua
-- replaces the run.
local audits = require "audits"
local choices = require "choices"
local faults = require "faults"
local kit = require "toolkit"
local services = require "faults.services"

local START_LIMIT, JITTER_MS = 30*s, 30

---@class swarm.product
---@field faults string[] those that a seed draws from, besides the faults of deployments
---@field points table[] for triggered faults
---@field start_workloads fun(swarm: swarm.state)

-- As for other Compose files, --faults adds to the drawn kinds. `--param faults` replaces them.
---@param project faultline.project
---@param usual string[] the kinds to draw from
---@param constant string[] those that every seed has
---@return string[] kinds
---@return string[] requested by --faults; each is injected at least once
---@return boolean is_drawn
local function draw_faults(project, usual, constant)
  local c, requested, by_name = project.c, choices.requested_faults(faults.kinds) or {}, { requested = true }
  if project.faults == "none" then return {}, {}, false end

  local chosen, is_drawn = choices.subset("faults", kit.tolerated(c, usual), 7, faults.kinds)
  chosen = kit.join(kit.join(chosen, is_drawn and constant or {}), requested)
  return kit.tolerated(c, chosen, by_name), kit.tolerated(c, requested, by_name), is_drawn
end

---@param c faultline.cluster
local function await_service(c) c:await_healthy { within = START_LIMIT + 30 * E } end

-- Writes keys that nothing overwrites, so that the final reads show each lost one.
---@param c faultline.cluster
---@param prefix string
---@param duration number
---@return integer failed
local function insert(c, prefix, duration)
  local client, ends_at, failed, count = c:client { timeout = 1*s, reconnect = 1*s }, now() + duration, 0, 0
  while now() < ends_at do
    sleep(50*ms)
    count = count + 1
    if offers("registers") and not client:put(prefix .. count, unique_value()) then failed = failed + 1 end
  end
  return failed
end

-- Timeouts that are too short for a busy network break no guarantee, but an operator must hear of them.
---@param project faultline.project
---@param network table the usual one
local function measure_stability(project, network)
  local c, changes = project.c, 0
  at("role:leader", { every = 1 }, function() changes = changes + 1 end)
  c:network { latency = { 0, JITTER_MS * ms } }
  local failed = insert(c, "faultline/steady/", 1*s)
  c:network(network)
  await_service(c)
  record("leader_changes_from_jitter", changes)
  record("failed_requests_from_jitter", failed)
  local cause = ("message delays of at most %d ms "):format(JITTER_MS)
  if changes > 0 and not offers("several_leaders") then project.note(cause .. "caused elections") end
  if failed > 0 then project.note(cause .. "made requests fail") end
end

---@param project faultline.project
---@param product swarm.product
---@param network table the usual one
---@param chosen string[]
---@param requested string[] each is injected once before the others
---@return swarm.state
local function run_random_faults(project, product, network, chosen, requested)
  local c = project.c
  local swarm = faults.begin(c, {
    cluster = { members = #c, election = E, snapshot_entries = math.huge }, network = network, fault_scale = E,
    kinds = chosen, has_pinned_faults = true, points = product.points,
    triggered = #chosen > 0 and param("triggered", random(2) == 1),
  })
  swarm.project = project
  product.start_workloads(swarm)
  for _, kind in ipairs(requested) do
    swarm:inflict(choose(c:members()), false, kind, E)
    sleep(2 * E)
  end
  swarm:run(E)
  return swarm
end

---@param project faultline.project
---@param ending string
local function end_with_outage(project, ending)
  insert(project.c, "faultline/last/", 300*ms)
  local repair = services.outage(project, ending)
  if not repair then return end
  sleep(random() * s)
  repair()
end

---@param product swarm.product
---@return table scenario for the caller to declare, since a replay line names the declaring file
return function(product)
  choices.declare_faults(faults.kinds)
  audits.declare()
  declare_param("ending", { values = { "none", "blackout", "redeploy" } })
  local latency, date = param("latency", choose { 1*ms, 5*ms }), param("date", "auto")
  local network = { latency = { math.min(0.1*ms, latency / 4), latency }, loss = 0, reorder = 0 }
  local has_pods = deployment().has_pods
  local scenario = {
    tags = { "swarm" }, seeds = 100, seeds_per_boot = not has_pods and param("seeds_per_boot", 5) or nil,
    limit = 2*hour,
    cluster = { date = date ~= "auto" and date or nil },
    network = network, disk = { sync = { 0.5*ms, param("sync_time", 10*ms) } },
    run = function(c)
      local _, project = c:compose()
      audits.announce(c)
      await_service(c)
      if project.faults ~= "none" then measure_stability(project, network) end
      c:end_boot()

      local chosen, requested, is_drawn = draw_faults(project, kit.join({ "recreate", "blackout" }, product.faults), {})
      local endings = is_drawn and kit.tolerated(c, { "blackout", "redeploy" }) or {}
      local ending = param("ending", #endings > 0 and choose(endings) or "none")
      choices.check_faults(#c, {})
      local swarm = run_random_faults(project, product, network, chosen, requested)
      await_service(c)
      audits.run(c, audits.draw(true))
      if ending ~= "none" then
        end_with_outage(project, ending)
        await_service(c)
      end
      swarm.has_recovered = true
    end,
  }
  if not has_pods then return scenario end
  return require "pods" (product, scenario, {
    await_service = await_service, draw_faults = draw_faults, end_with_outage = end_with_outage, insert = insert,
    run_random_faults = run_random_faults,
  })
end
