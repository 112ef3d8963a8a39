-- The rows of faults/kinds.lua for members that are containers or pods.

local kit = require "toolkit"

local services = { kinds = {}, HOOK_TIME = 60*ms } -- About what a hook needs to reach the cluster.

local JOB_LIMIT = 300*s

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

-- Ends all machines at once. Other services take part if Docker would start them again after a reboot.
---@param project faultline.project
---@param name "blackout"|"redeploy"
---@return function? repair nil if Kubernetes does that
function services.outage(project, name)
  if name == "redeploy" and project.has_pods then
    for _, m in ipairs(shuffle(project.c:members())) do m:delete() end
    return nil
  end

  local hit = kit.filter(project.services, function(service)
    return service.app.alive and (service.is_member or service.restart == "always" and not service.excluded.kill)
  end)
  for _, service in ipairs(hit) do service.app[name == "blackout" and "power_off" or "recreate"](service.app) end
  return function()
    local has_run = {}
    for _, service in ipairs(name == "redeploy" and hit or {}) do rerun_jobs(project, service, has_run) end
    for _, service in ipairs(hit) do project.start(service) end
  end
end

-- A container cannot be replaced in the middle of its own step, and healing restarts only members.
---@type fun(act: fuzz.act): fuzz.step
local function as_task(act)
  return { act = function(swarm, m, length)
    spawn(function()
      local repair, ends_at = not swarm.is_over and act(swarm, m), now() + length
      while repair and now() < ends_at and not swarm.is_over do sleep(50*ms) end
      if repair then repair() end
    end)
  end }
end

local kinds = services.kinds

kinds.recreate = as_task(function(swarm, m) return m and m.alive and swarm.c:inject("recreate", { on = m }).undo end)

for _, name in ipairs { "blackout", "redeploy" } do
  kinds[name] = as_task(function(swarm) return services.outage(swarm.project, name) end)
end

-- A hook that is interrupted leaves its work half done, so most deletions meet a second fault.
kinds.delete = as_task(function(swarm, m)
  if not m then return nil end
  local second, delay = choose { "none", "isolate", "isolate", "node_loss" }, random() * services.HOOK_TIME
  m:delete()
  if second == "none" or (second == "isolate" and #swarm.c == 1) then return nil end
  sleep(delay)
  local fault = swarm.c:tolerates(second, { on = m }) and swarm.c:inject(second, { on = m })
  return fault and fault.undo
end)

kinds.rollout = { act = function(swarm) swarm.c:rollout() end }

kinds.evict = { act = function(swarm) swarm.c:evict(shuffle(swarm.c:members())) end }

return services
