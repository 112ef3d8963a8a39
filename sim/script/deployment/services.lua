-- SPDX-License-Identifier: Apache-2.0
-- What Compose and Docker do for services: start them in order, check their health and restart them.
--
-- Supervision outlasts the scenario's run function until every service is in its final state: healthy by a check that
-- began afterwards, and no longer restarting. sim/servers/server/exits/final.c decides whether one may stay down.
local require = ...
local native = require "native"
local ipairs, now, sleep, spawn = ipairs, now, sleep, native.spawn
local concat, format, max, min = table.concat, string.format, math.max, math.min

local TICK = 0.05
local SETUP_LIMIT, SDK_GRACE = 300, 5
local FIRST_BACKOFF, LONGEST_BACKOFF, STABLE_UPTIME = 0.1, 60, 10
local RECOVERY_LIMIT, LONGEST_PROBATION = 120, 60
local SHORTEST_ROUND = 1

---The settings of sim/servers/deployment/compose/compose.h, without mounts, and the state of one run.
---@class faultline.compose_service
---@field name string
---@field line integer
---@field depends_on {service: string, condition: string}[]
---@field health? {interval: number, timeout: number, retries: number, start_period: number, start_interval: number}
---@field post_start {command: string[], line: integer}[]
---@field is_in_hooks? boolean
---@field restart string
---@field restart_limit? integer
---@field stop_grace_period? number
---@field excluded table<string, boolean>
---@field commands {template: string, name: string, kind: string}[]
---@field is_member? boolean It runs the server of --server.
---@field app faultline.application|faultline.member
---@field started_at? number Of its current or last process.
---@field healthy_at? number When the last successful check of that process began.
---@field is_unhealthy? boolean
---@field is_complete? boolean It has ended, and stays down.
---@field is_held? boolean A fault has ended it, and will restart it.
---@field is_slow? boolean It exited during that fault.
---@field has_restarted? boolean After a fault.
---@field probation? number How long it must stay up to count as recovered.
---@field has_rounds? boolean It has done some work, exited with 0 and been restarted.
---@field is_resting? boolean It is between two such rounds.
---@field is_urgent? boolean Its health is awaited, so checks come at the rate of the start period.

---The second result of c:compose, for schedulers such as scenarios/compose/fuzzer.
---@class faultline.project
---@field c faultline.cluster
---@field services faultline.compose_service[]
---@field by_name table<string, faultline.compose_service>
---@field faults? string The value of --faults.
---@field await fun(duration: number, is_over: fun(): any): boolean
---@field start fun(service: faultline.compose_service)
---@field command fun(service: faultline.compose_service, name: string): integer? As a:command.
---@field is_quiet fun(): boolean $ANTITHESIS_STOP_FAULTS is in effect.
---@field await_recovery fun(healed_at: number, linger: number)
---@field note fun(text: string) Adds a line to the report's limits.
---@field give_up fun(text: string) Ends the run as not judged.
---@field count_pattern fun(name: string) The faults of this instant were a blackout, a partition or an isolation.
---@field refuse fun(text: string) Ends the run with a usage error.

---Waits until `is_over` returns true, the duration has passed or `may_wait` returns false.
---@param may_wait fun(): boolean
---@param duration number
---@param is_over fun(): any
---@return boolean is_over
local function await_while(may_wait, duration, is_over)
  local deadline = now() + duration
  while not is_over() do
    if now() >= deadline or not may_wait() then return false end
    sleep(min(TICK, max(deadline - now(), 1e-6)))
  end
  return true
end

---The same, at most until the scenario's run function returns.
---@param duration number
---@param is_over fun(): any
---@return boolean is_over
local function await_in_run(duration, is_over) return await_while(native.is_running, duration, is_over) end

-- Each call of c:compose loads this file again, so these belong to one project.
local is_concluded = false
local recovered_at = -math.huge -- When all services were last seen in their final state.

---A run function that ends with await_recovery has left nothing to check.
---@return boolean
local function is_supervising()
  if not native.is_running() and now() - recovered_at <= 2 * TICK then is_concluded = true end
  return not is_concluded
end

---The same, at most until supervision ends.
---@param duration number
---@param is_over fun(): any
---@return boolean is_over
local function await(duration, is_over) return await_while(is_supervising, duration, is_over) end

---@param service faultline.compose_service
local function start(service)
  if service.app.alive then return end
  service.app:restart()
  if service.is_slow then service.app:slow(1) end
  service.is_slow, service.is_resting = false, false
  service.started_at, service.healthy_at, service.is_unhealthy, service.is_complete = now(), nil, false, false
end

---Returns what the service still waits for, if anything.
---@param project faultline.project
---@param service faultline.compose_service
---@return string?
local function unmet_dependency(project, service)
  for _, dependency in ipairs(service.depends_on) do
    local other, condition = project.by_name[dependency.service], dependency.condition
    if not other.started_at or other.is_in_hooks then return other.name .. " to start" end
    if condition == "service_healthy" and (not other.healthy_at or other.is_unhealthy) then
      if other.is_unhealthy then
        native.note(format("`docker compose up` would have failed: %s was unhealthy while %s waited for it",
          other.name, service.name))
      end
      return other.name .. " to become healthy"
    end
    local has_completed = not other.app.alive and native.life(other.app).status == 0 and not other.is_held
    if condition == "service_completed_successfully" and not has_completed then
      return other.name .. " to complete"
    end
  end
end

---@param service faultline.compose_service
local function check_health(service)
  local health, app = service.health, service.app
  local failures, last, started_at = 0, now(), service.started_at
  local function is_due()
    if service.started_at ~= started_at then failures, last, started_at = 0, service.started_at, service.started_at end
    local is_starting = not service.healthy_at and now() < started_at + health.start_period
    local interval = is_starting and health.start_interval or health.interval
    return app.alive and not app.paused and now() >= last + (service.is_urgent and min(interval, 5) or interval)
  end
  while await(math.huge, is_due) do
    local began = now()
    local is_healthy
    if service.is_member then is_healthy = native.member_command(app) else is_healthy = app:health() end
    last = now()
    if service.started_at == started_at then
      local counts = service.healthy_at or began >= started_at + health.start_period
      failures = is_healthy and 0 or failures + (counts and 1 or 0)
      service.healthy_at = is_healthy and began or service.healthy_at
      service.is_unhealthy = failures >= health.retries
    end
    if not is_supervising() then return end
  end
end

---A worker may exit with 0 after each round of work, and rely on `restart: always`. A server that cannot start does the
---same, but at once, or much sooner than it ran before a fault.
---@param service faultline.compose_service
---@return boolean
local function has_finished_round(service)
  local life = native.life(service.app)
  if life.status ~= 0 then return false end
  if life.expected == "completed" or life.uptime >= STABLE_UPTIME then return true end
  if life.expected == "running" or life.uptime < SHORTEST_ROUND then return false end
  return service.has_rounds or life.uptime >= life.interrupted / 2
end

---A service that a scenario has ended stays down, as after `docker stop`.
---@param service faultline.compose_service
local function apply_restart_policy(service)
  local app, backoff, failures = service.app, FIRST_BACKOFF, 0
  local function has_exited()
    if app.alive then service.is_complete = false end -- The scenario may have restarted it.
    return not (app.alive or service.is_held or service.is_complete or native.life(app).was_ended)
  end
  while await(math.huge, has_exited) do
    local uptime, status = native.life(app).uptime, native.life(app).status
    if status ~= 0 then failures = failures + 1 end
    service.is_resting = service.restart == "always" and has_finished_round(service)
    if service.is_resting then
      native.note(service.name .. " exited with status 0, and its policy restarted it")
      service.has_rounds, service.probation = true, nil
    else
      service.probation = min(max(STABLE_UPTIME, 2 * native.life(app).uptime), LONGEST_PROBATION)
    end
    local may_retry = (service.restart_limit or 0) == 0 or failures <= service.restart_limit
    if service.restart == "always" or (service.restart == "on-failure" and status ~= 0 and may_retry) then
      backoff = uptime >= STABLE_UPTIME and FIRST_BACKOFF or backoff
      await(backoff, function() return app.alive end)
      backoff = min(2 * backoff, LONGEST_BACKOFF)
      if not is_supervising() then return end
      start(service)
    else
      service.is_complete, service.probation = true, nil
    end
  end
end

---@param project faultline.project
---@param service faultline.compose_service
local function run_hooks(project, service)
  service.is_in_hooks = true
  for _, hook in ipairs(service.post_start) do
    local status = project.c:exec(hook.command, { on = service.app, within = SETUP_LIMIT }).status
    if status ~= 0 then
      native.give_up(format("post_start of %s (line %d) ended with status %s", service.name, hook.line, status))
    end
  end
  service.is_in_hooks = false
end

---@param project faultline.project
---@param service faultline.compose_service
local function supervise(project, service)
  if not await(math.huge, function() return not unmet_dependency(project, service) end) then return end
  start(service)
  if service.health then spawn(check_health, service) end
  run_hooks(project, service) -- Compose runs them, so a restart by Docker does not.
  apply_restart_policy(service)
end

---@param project faultline.project
---@return string[]
local function pending(project)
  local list = {}
  for _, service in ipairs(project.services) do
    if not service.started_at then
      list[#list + 1] = format("%s waits for %s", service.name, unmet_dependency(project, service) or "its start")
    elseif service.is_in_hooks then
      list[#list + 1] = service.name .. " has not finished its post_start"
    elseif service.is_member then -- The checkers say more about its health than a failed set-up would.
      local has_tried = native.life(service.app).has_server or service.probation or service.is_complete
      if not has_tried then list[#list + 1] = service.name .. " has not started the server" end
    elseif service.health and not service.healthy_at and not service.is_complete then
      list[#list + 1] = service.name .. " has not passed its health check"
    end
  end
  return list
end

---A program that uses an SDK, but has not said so within SDK_GRACE, is taken for an ordinary one.
---@param project faultline.project
local function await_setup(project)
  local has_template, grace, ready_at = false, 0, nil
  for _, service in ipairs(project.services) do
    has_template = has_template or #service.commands > 0
    if not service.is_member then grace = SDK_GRACE end
  end
  local function is_set_up()
    local is_complete, has_record = native.sdk()
    if is_complete or has_template or has_record then return is_complete end
    ready_at = #pending(project) == 0 and (ready_at or now()) or nil
    return ready_at and now() >= ready_at + grace
  end
  if grace == 0 then sleep(1e-6) end -- Lets the members start, so that the scenario sees their first steps.
  if await(SETUP_LIMIT, is_set_up) then return end
  local causes, _, has_record = pending(project), native.sdk()
  if has_template or has_record then table.insert(causes, 1, "no program has called setup_complete") end
  native.give_up(format("the set-up has not ended after %d minutes: %s", SETUP_LIMIT // 60, concat(causes, "; ")))
end

---Returns why the service is not in its final state now, if it is not.
---@param service faultline.compose_service
---@param since number Earlier health checks do not count.
---@return string?
local function unrecovered(service, since)
  local life = native.life(service.app)
  if life.expected == "any" or life.was_ended or (service.is_complete and not service.app.alive) then return nil end
  if not service.started_at then return "has not started" end
  if life.expected == "completed" then
    if service.has_rounds and not service.probation then return nil end
    return "has not completed"
  end
  local may_rest = service.is_resting and life.expected ~= "running"
  if not service.app.alive and not may_rest then return "keeps restarting" end
  if service.probation and life.uptime < service.probation then return "keeps restarting" end
  if service.is_member and not life.is_ready then return "does not serve" end
  if service.health and (service.is_unhealthy or (service.healthy_at or -1) < since) then return "is not healthy" end
end

---Waits until all services are in their final state at once. Otherwise returns one that is not, and why.
---@param project faultline.project
---@param since number
---@param limit number
---@return faultline.compose_service?
---@return string?
local function await_final_states(project, since, limit)
  local late, why
  local function are_final()
    late, why = nil, nil
    for _, service in ipairs(project.services) do
      local reason = unrecovered(service, since)
      service.is_urgent = reason ~= nil
      if reason and not late then late, why = service, reason end
    end
    return not late
  end
  if await(limit, are_final) then return nil end
  -- A service that has just come up for good needs its probation to show that.
  local candidate, started_at = late, late.started_at
  if candidate.probation and candidate.app.alive then
    await(candidate.probation, function() return are_final() or candidate.started_at ~= started_at end)
  end
  return late, why
end

---@param service faultline.compose_service?
---@param why string?
local function fail_if_late(service, why)
  if not service then return end
  native.fail(format("the service %s %s 2 minutes after the last fault", service.name, why), service.app)
end

---Also gives a service that a fault has restarted the time to fail, and `linger` to workloads that run as services.
---@param project faultline.project
---@param healed_at number
---@param linger number
local function await_recovery(project, healed_at, linger)
  fail_if_late(await_final_states(project, healed_at, max(healed_at + RECOVERY_LIMIT - now(), STABLE_UPTIME)))
  if linger > 0 then sleep(linger) end
  fail_if_late(await_final_states(project, now(), RECOVERY_LIMIT))
  recovered_at = now()
end

---How long the services that the scenario has just restarted still need to show that they stay up.
---@param project faultline.project
---@return number
local function time_to_fail(project)
  local longest = 0
  for _, service in ipairs(project.services) do
    local life = native.life(service.app)
    if service.app.alive and life.interrupted > 0 and not service.is_member then
      longest = max(longest, STABLE_UPTIME - life.uptime)
    end
  end
  return longest
end

---Nothing heals a scenario's faults for services, so recovery can be demanded only if it has left none in effect.
---@param project faultline.project
local function conclude(project)
  await_in_run(math.huge, function() return false end)
  if not is_supervising() then return end
  if not await(time_to_fail(project), native.lasting_fault) then
    local late, why = await_final_states(project, now(), RECOVERY_LIMIT)
    if not native.lasting_fault() then fail_if_late(late, why) end -- Another task may have injected one.
  end
  local fault = native.lasting_fault()
  for _, service in ipairs(fault and project.services or {}) do
    local is_healed_later = service.is_member and service.app.alive
    if unrecovered(service, now()) and not is_healed_later then
      native.waive(format("the scenario ends with a fault in effect, so %s need not recover: %s", service.name, fault))
    end
  end
  is_concluded = true
end

---@param c faultline.cluster
---@param services faultline.compose_service[]
---@return table<string, faultline.application>
---@return faultline.project
return function(c, services)
  local apps, project = {}, {
    c = c, services = services, by_name = {}, await = await_in_run, start = start,
    note = native.note, give_up = native.give_up, refuse = native.refuse, count_pattern = native.count_pattern,
  }
  -- Reading the field counts as a use of --faults.
  setmetatable(project, { __index = function(_, key) return key == "faults" and native.faults() or nil end })
  function project.command(service, name)
    if service.is_member then return native.member_command(service.app, name) end
    return service.app:command(name)
  end
  function project.is_quiet() return now() < select(3, native.sdk()) end
  function project.await_recovery(healed_at, linger) await_recovery(project, healed_at, linger) end
  for _, service in ipairs(services) do
    service.app = c:service(service.name)
    project.by_name[service.name], apps[service.name] = service, service.app
  end
  for _, service in ipairs(services) do spawn(supervise, project, service) end
  await_setup(project)
  spawn(conclude, project)
  return apps, project
end
