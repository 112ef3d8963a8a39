-- SPDX-License-Identifier: Apache-2.0
-- Schedules the commands of a test template by the rules that Antithesis documents.
--
--   one first_ ─▶ drivers and anytime_, with faults ─┬─ kill them ─▶ one eventually_
--                                                    └─ await them ─▶ one finally_
local faults = require "faults"
local generator = require "generator"
local format = string.format

local PARALLEL_MAX, BATCH_MAX, LONGEST_PAUSE = 4, 8, 0.5
local PATIENCE, COMMAND_LIMIT, TICK = 120, 600, 0.05
local KINDS = { "first", "parallel_driver", "serial_driver", "singleton_driver", "anytime", "eventually", "finally" }

---@alias faultline.command {service: faultline.compose_service, name: string, demand: string}
---@alias faultline.template table<string, faultline.command[]> By kind.

---@class faultline.schedule
---@field project faultline.project
---@field template faultline.template
---@field running faultline.command[]
---@field may_start boolean Drivers and anytime_ commands.
---@field has_driven boolean
---@field was_killed boolean

local module = {}

---@param project faultline.project
---@param wanted string "" for all.
---@return faultline.template[]
function module.find(project, wanted)
  local list, by_name, names = {}, {}, {}
  for _, service in ipairs(project.services) do
    for _, command in ipairs(service.commands) do
      local template = by_name[command.template]
      if not template then
        template = {}
        for _, kind in ipairs(KINDS) do template[kind] = {} end
        by_name[command.template], names[#names + 1] = template, command.template
        if wanted == "" or wanted == command.template then list[#list + 1] = template end
      end
      local demand = format("%s in %s exits with 0", command.name, service.name)
      table.insert(template[command.kind], { service = service, name = command.name, demand = demand })
      if wanted == "" or wanted == command.template then sometimes(demand, false) end
    end
  end
  if wanted ~= "" and #list == 0 then
    project.refuse(format('--param template: found "%s", expected one of: %s', wanted, table.concat(names, ", ")))
  end
  return list
end

---@param schedule faultline.schedule
---@param command faultline.command
local function run(schedule, command)
  local service, running = command.service, schedule.running
  if service.is_complete then
    schedule.project.give_up(format("%s has exited, but a container with test commands must stay up", service.name))
  end
  if not service.app.alive then return sleep(TICK) end
  running[#running + 1] = command
  schedule.has_driven = schedule.has_driven or command.name:find "/%a+_driver_" ~= nil
  local status = schedule.project.command(service, command.name)
  for i, other in ipairs(running) do
    if other == command then
      table.remove(running, i)
      break
    end
  end
  schedule.was_killed = schedule.was_killed or status == nil
  sometimes(command.demand, status == 0)
end

---@param schedule faultline.schedule
local function await_commands(schedule)
  if schedule.project.await(COMMAND_LIMIT, function() return #schedule.running == 0 end) then return end
  local command = schedule.running[1]
  schedule.project.give_up(format("the command %s in %s has not ended after %d minutes without faults",
    command.name, command.service.name, COMMAND_LIMIT // 60))
end

---Runs one of the commands, if there is any, with nothing beside it.
---@param schedule faultline.schedule
---@param commands faultline.command[]
---@param draw fun(n?: integer): number
local function run_alone(schedule, commands, draw)
  local command = commands[draw(#commands)]
  if not command then return end
  local service = command.service
  if not schedule.project.await(COMMAND_LIMIT, function() return service.app.alive or service.is_complete end) then
    schedule.project.give_up(format("%s cannot run, because %s is down", command.name, service.name))
  end
  spawn(run, schedule, command)
  sleep(TICK)
  await_commands(schedule)
end

---@param schedule faultline.schedule
---@param commands faultline.command[]
---@param draw fun(n?: integer): number
---@param count number
local function run_in_turn(schedule, commands, draw, count)
  while count > 0 do
    local command, pause = commands[draw(#commands)], draw() ^ 2 * LONGEST_PAUSE
    sleep(pause)
    if not schedule.may_start then return end
    run(schedule, command)
    count = count - 1
  end
end

---A serial driver needs all others to have ended, so the parallel ones run in batches if there is one.
---@param schedule faultline.schedule
---@param draw fun(n?: integer): number
local function drive(schedule, draw)
  local parallel, serial = schedule.template.parallel_driver, schedule.template.serial_driver
  while schedule.may_start do
    if draw(#parallel + #serial) > #parallel then
      run_in_turn(schedule, serial, draw, 1)
    else
      local width, count = draw(PARALLEL_MAX), #serial > 0 and draw(BATCH_MAX) or math.huge
      for _ = 1, width do
        spawn(function(own)
          run_in_turn(schedule, parallel, own, count)
          width = width - 1
        end, generator())
      end
      schedule.project.await(math.huge, function() return width == 0 end)
    end
  end
end

---Returns a function that says whether the drivers have nothing more to do.
---@param schedule faultline.schedule
---@param draw fun(n?: integer): number
---@return fun(): boolean
local function start_drivers(schedule, draw)
  local template, is_done = schedule.template, false
  local singletons, others = template.singleton_driver, #template.parallel_driver + #template.serial_driver
  if #singletons > 0 and draw(#singletons + others) <= #singletons then
    spawn(function(command)
      local service = command.service
      local function is_due() return service.app.alive or service.is_complete or not schedule.may_start end
      schedule.project.await(math.huge, is_due)
      if schedule.may_start then run(schedule, command) end
      is_done = true
    end, singletons[draw(#singletons)])
  elseif others > 0 then
    spawn(drive, schedule, generator())
  end
  if #template.anytime > 0 then spawn(run_in_turn, schedule, template.anytime, generator(), math.huge) end
  return function() return is_done end
end

---Returns when the last fault ended.
---@param project faultline.project
---@param template faultline.template
---@param lanes table[][]
---@param duration number
---@return number
function module.run(project, template, lanes, duration)
  local schedule = { project = project, template = template, running = {}, may_start = true }
  local await, draw = project.await, generator()
  local kills = draw() < 0.5
  run_alone(schedule, template.first, draw)
  local heal = faults.begin(project, lanes, duration)
  await(duration, start_drivers(schedule, draw))
  schedule.may_start = false
  local driver_count = #template.parallel_driver + #template.serial_driver + #template.singleton_driver
  local may_end = schedule.has_driven or driver_count == 0
  local may_kill = may_end and #template.eventually > 0
  if kills and may_kill then project.c:kill_commands() end
  local healed_at = heal()
  if may_kill and not await(PATIENCE, function() return #schedule.running == 0 end) then project.c:kill_commands() end
  await_commands(schedule)
  local is_final = not (kills and may_kill) and not schedule.was_killed and #template.finally > 0
  run_alone(schedule, is_final and template.finally or may_end and template.eventually or {}, draw)
  return healed_at
end

return module
