-- The fuzz campaign for members that are the services of a Compose file. servers.lua and drivers.lua supply the
-- workloads and the faults of their server.
--
-- A run measures the cluster under jitter, injects random faults, and ends with an outage of all machines under load.
-- Most mistakes in a deployment show only in that outage, so no seed goes without it. For a manifest, pods.lua
-- replaces the run.
local audits = require "audits"
local choices = require "choices"
local faults = require "faults"

local kinds = faults.kinds
local START_LIMIT, JOB_LIMIT, JITTER_MS = 30*s, 300*s, 30

---@class swarm.product
---@field faults string[] those that a seed draws from, besides the faults of deployments
---@field points table[] for triggered faults
---@field start_workloads fun(swarm: swarm.state)

-- Other services take part if Docker would start them again after a reboot.
---@param service faultline.compose_service
---@return boolean
local function is_hit_by_outage(service)
  return service.app.alive and (service.is_member or service.restart == "always" and not service.excluded.kill)
end

-- `up` runs the jobs that a service awaits again. One that awaits a running server is left out, as none is up yet.
---@param project faultline.project
---@param service faultline.compose_service
---@param has_run table<faultline.compose_service, boolean>
---@return boolean awaits_only_jobs
local function rerun_jobs(project, service, has_run)
  local awaits_only_jobs = true
  for _, dependency in ipairs(service.depends_on) do
    local job = project.by_name[dependency.service]
    if dependency.condition == "service_completed_successfully" and has_run[job] == nil then
      has_run[job] = rerun_jobs(project, job, has_run)
      if has_run[job] then
        project.start(job)
        project.await(JOB_LIMIT, function() return job.is_complete end)
      else
        project.note(("redeploy did not run %s again, since it depends on a running service"):format(job.name))
      end
    end
    if not has_run[job] then awaits_only_jobs = false end
  end
  return awaits_only_jobs
end

---@param project faultline.project
---@param method string
---@return fun(): function
local function outage(project, method)
  return function()
    local hit = {}
    for _, service in ipairs(project.services) do
      if is_hit_by_outage(service) then hit[#hit + 1] = service end
    end
    for _, service in ipairs(hit) do service.app[method](service.app) end
    return function()
      local has_run = {}
      for _, service in ipairs(method == "recreate" and hit or {}) do rerun_jobs(project, service, has_run) end
      for _, service in ipairs(hit) do project.start(service) end
    end
  end
end

-- A container cannot be replaced in the middle of its own step, and healing restarts only members.
---@param fault fun(c: faultline.cluster, m: faultline.member?): function?
---@return fun(swarm: swarm.state, m: faultline.member?, length: number)
local function as_task(fault)
  return function(swarm, m, length)
    spawn(function()
      local undo, ends_at = not swarm.is_over and fault(swarm.c, m), now() + length
      while undo and now() < ends_at and not swarm.is_over do sleep(50*ms) end
      if undo then undo() end
    end)
  end
end

---@param c faultline.cluster
---@param m faultline.member?
---@return function? undo
local function recreate(c, m)
  if not (m and m.alive) then return nil end
  return c:inject("recreate", { on = m }).undo
end

---@type table<string, string> the method that each outage applies to all machines
local OUTAGES = { blackout = "power_off", redeploy = "recreate" }

local function add_kinds()
  kinds.recreate = as_task(recreate)
  for name, method in pairs(OUTAGES) do
    kinds[name] = function(swarm, m, length) as_task(outage(swarm.project, method))(swarm, m, length) end
  end
  faults.add_plain("deployments")
end

-- As for other Compose files, --faults adds to the drawn kinds. `--param faults` replaces them.
---@param project faultline.project
---@param product swarm.product
---@return string[] kinds
---@return string[] requested by --faults; each is injected at least once
---@return string ending
local function draw_faults(project, product)
  local requested = choices.requested_faults(kinds) or {}
  if project.faults == "none" then return {}, {}, "none" end
  local c, by_name = project.c, { requested = true }
  local usual = faults.tolerated(c, { "recreate", "blackout", table.unpack(product.faults) })
  local chosen, is_drawn = choices.subset("faults", usual, 7, kinds)
  table.move(requested, 1, #requested, #chosen + 1, chosen)
  local endings = is_drawn and faults.tolerated(c, { "blackout", "redeploy" }) or {}
  local ending = param("ending", #endings > 0 and choose(endings) or "none")
  return faults.tolerated(c, chosen, by_name), faults.tolerated(c, requested, by_name), ending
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
  }, {})
  swarm.project = project
  product.start_workloads(swarm)
  for _, kind in ipairs(requested) do
    faults.inflict(swarm, choose(c:members()), false, kind, E)
    sleep(2 * E)
  end
  faults.run(swarm, E)
  return swarm
end

---@param project faultline.project
---@param ending string
local function end_with_outage(project, ending)
  insert(project.c, "faultline/last/", 300*ms)
  local undo = outage(project, OUTAGES[ending])()
  sleep(random() * s)
  undo()
  await_service(project.c)
end

---@param product swarm.product
---@return table scenario for the caller to declare, since a replay line names the declaring file
return function(product)
  add_kinds()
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

      local chosen, requested, ending = draw_faults(project, product)
      choices.check_faults(#c, {})
      local swarm = run_random_faults(project, product, network, chosen, requested)
      await_service(c)
      audits.run(c, audits.draw(true))
      if ending ~= "none" then end_with_outage(project, ending) end
      swarm.has_recovered = true
    end,
  }
  if not has_pods then
    choices.declare_faults(kinds) -- This refuses all others, so pods.lua does it after adding its own.
    return scenario
  end
  local shared = {
    as_task = as_task, await_service = await_service, insert = insert, outage = outage,
    run_random_faults = run_random_faults,
  }
  return require "pods" (product, shared, scenario)
end
