-- SPDX-License-Identifier: Apache-2.0
-- Turns the events of the failing run's tape into an exact plan.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local lua_text = require "tape.lua_text"

local recording = {}

---@type fun(node: tape.node): string
local function plain_name(node) return node.id and "m" .. node.id or "r" .. node.action end

---Tells each repair which faults it ends.
---@param steps shrink.step[] in the order in which they were performed
local function pair_repairs(steps)
  local open = {}
  for _, step in ipairs(steps) do
    local object, method = step.object, step.method
    if method == "start" then object, method = step.args[1] or object, "restart" end
    local name = step.form == "call" and lua_text.value(object, plain_name) .. ":" or ""
    local undo = step.is_fault and host.undo_methods[method]

    if method == "slow" and step.args[1] == 1 then step.is_fault = false end
    if method == "undo" then
      step.repairs = { object.action }
    elseif method == "release" then -- Other links may still be held.
      step.repairs = open[name .. "heal"]
    elseif (undo and undo ~= method) or (step.is_fault and method == "inject") then
      step.undo = (undo == "release" or not undo) and "heal" or undo
      open[name .. step.undo] = open[name .. step.undo] or {}
      table.insert(open[name .. step.undo], step.id)
    else
      step.repairs, open[name .. method] = open[name .. method], nil
    end
  end
end

---@type fun(actions: table[]): shrink.step[]
local function select_steps(actions)
  local steps = {}
  for _, action in ipairs(actions) do
    action.waits = action.mode == "call"
    if not (action.is_void or action.why) then table.insert(steps, action) end
  end
  return steps
end

---A value stays a literal if the call that gave it is no step.
---@type fun(steps: shrink.step[])
local function replace_missing_origins(steps)
  local is_step = {}
  for _, step in ipairs(steps) do is_step[step.id] = true end
  for i, step in ipairs(steps) do
    steps[i] = plans.map_values(step, function(value)
      return plans.is(value, "result") and not is_step[value.action] and value.literal or nil
    end)
  end
end

---A reduction may remove the release of a lock. A run without the failure must end even so.
---@type fun(steps: shrink.step[], summary: table)
local function limit_waits(steps, summary)
  for _, step in ipairs(steps) do
    if (step.method == "lock" or step.method == "elect") and not plans.field(step.args[2], "within") then
      local took = (step.ended_at or summary.time / plans.SECOND) - step.began_at
      step.args[2] = plans.with_field(step.args[2], "within", (took // 30 + 1) * 30)
    end
  end
end

---@type fun(events: table[], summary: table): shrink.plan
function recording.read(events, summary)
  local options, actions, by_id = plans.list(), {}, {}
  for _, event in ipairs(events) do
    if event.event == "option" then
      options = plans.with_field(options, event.name, event.value)
    elseif event.event == "action" then
      actions[#actions + 1], by_id[event.id] = event, event
    elseif event.event == "update" then
      local action = by_id[event.id]
      for key, value in pairs(event) do action[key] = value end
    end
  end

  local steps = select_steps(actions)
  replace_missing_origins(steps)
  limit_waits(steps, summary)
  pair_repairs(steps)
  table.sort(steps, function(a, b)
    if a.time ~= b.time then return a.time < b.time end
    if a.order ~= b.order then return a.order < b.order end
    return a.id < b.id
  end)

  local time = 0
  for _, step in ipairs(steps) do step.delay, time = step.time - time, step.time end
  local plan = { options = options, steps = steps, tail = math.max(summary.end_time - time, 1), took = {},
    members = summary.members, recorded_ids = summary.act_count, recorded_options = options, is_exact = true }
  return plans.remove(plan, function() return false end)
end

---@class shrink.inputs what the seed and the command line gave the script
---@field faults integer[] the numbers of its random faults
---@field steps string[][] for each fault of --exhaust, the names of the steps up to it
---@field data? string the path of a snapshot
---@field assertion? string the call that failed
---@field caller? string the outermost call that led to it
---@field has_draws? boolean
---@field are_draws_pinned? boolean by an earlier `shrink`
---@field has_nemesis? boolean

---@type fun(events: table[]): shrink.inputs
function recording.inputs(events)
  local inputs, names, seen = { faults = {}, steps = {} }, {}, {}
  for _, event in ipairs(events) do
    seen[event.event] = true
    if event.event == "random_fault" then table.insert(inputs.faults, event.number) end
    if event.event == "step" then table.insert(names, event.name) end
    if event.event == "failed_assertion" and events[#events].is_expectation then
      inputs.assertion, inputs.caller = event.assertion, event.caller
    end
    if event.is_hit then inputs.steps[#inputs.steps + 1], names = names, {} end
    if event.name == "data" and type(event.value) == "string" then inputs.data = event.value end
  end

  inputs.has_draws, inputs.are_draws_pinned = seen.draw or seen.random_fault, seen.pinned_draws
  inputs.has_nemesis = seen.nemesis
  return inputs
end

return recording
