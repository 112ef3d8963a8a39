-- SPDX-License-Identifier: Apache-2.0
-- Edits that may make the best plan fail on more seeds. Each stays only if it does.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local roles = require "shrink.roles"
local selection = require "shrink.selection"
local candidate_runs = require "shrink.candidate_runs"
local with, with_field, MS, SECOND = plans.with, plans.with_field, plans.MS, plans.SECOND

local amplification = {}

local BUDGET = host.is_costly and 20000000 or 1500000 -- Estimated microseconds for one call of `edit_steps`.

-- A round of these leaves the cluster as healthy as it was, and a correct system tolerates any number of rounds.
local REPEATABLE = plans.set_of [[demand await_leader await_healthy client load put get range delete txn watch compact
  grant lease keepalive ttl revoke auto leases cancel progress status members crash power_off stop restart pause resume
  stall isolate partition cut hold release heal inject undo move_leader defrag hold_at disconnect reset slow]]

---@type fun(): boolean
local function is_reliable() return #selection.best.failing == #selection.best.seeds end

---Among many edits, one is bound to gain a failure by chance.
---@type fun(plan: shrink.plan?): boolean
local function try(plan)
  local best = selection.best
  if not plan or is_reliable() then return false end
  local wanted = math.min(#best.seeds, #best.failing + 1 + #best.seeds // 8)

  local probe = { table.unpack(best.seeds, 1, math.min(#best.seeds, 2 * #best.seeds // wanted)) }
  return #selection.score(plan, probe, 1).failing > 0 and selection.accept(plan, wanted)
end

---@type fun(step: shrink.step, key: string, value: tape.value): table
local function with_option(step, key, value) return { args = { with_field(step.args[1], key, value) } } end

---@alias shrink.edits fun(step: shrink.step, plan: shrink.plan): table[] returns changes of the step's fields

---@type shrink.edits
local function targets(step, plan)
  local edits = {}
  local endpoints = plans.field(step.args[1], "endpoints")
  if step.method == "client" and not plans.is(endpoints, "member") then
    for id = 1, plan.members do table.insert(edits, with_option(step, "endpoints", plans.member(id))) end
  end

  local rate = step.noun == "load" and plans.field(step.args[1], "rate")
  if rate and rate < 500 then table.insert(edits, with_option(step, "rate", 4 * rate)) end
  if step.noun == "load" then table.insert(edits, with_option(step, "keys", 1)) end
  if step.point and step.point.nth > 1 then table.insert(edits, { point = with(step.point, { nth = 1 }) }) end
  if step.previous and step.previous ~= step.leader then table.insert(edits, { excludes_previous = true }) end
  return edits
end

---@type shrink.edits
local function longer_waits(step)
  if step.delay == 0 then return {} end
  return { { delay = plans.round_up(3 * step.delay, 1) }, { delay = plans.round_up(step.delay + step.delay // 4, 2) } }
end

---@type shrink.edits
local function other_timing(step)
  local edits = {}
  if step.delay > 0 then
    for i, quarters in ipairs { 0, 1, 3 } do edits[i] = { delay = plans.round_up(step.delay * quarters // 4, 2) } end
  elseif not plans.is_passive(step) and not plans.is_wait(step) then
    edits = { { delay = SECOND }, { delay = 50 * MS }, { delay = 2 * MS } }
  end
  local is_request = step.waits and not step.point and not plans.is_wait(step)
  if is_request then table.insert(edits, { blocks = not step.blocks }) end
  return edits
end

---@type fun(edits_of: shrink.edits, stop: integer)
local function try_each_step(edits_of, stop)
  local steps = selection.best.plan.steps
  for i = #steps, 1, -1 do
    for _, changes in ipairs(edits_of(steps[i], selection.best.plan)) do
      if candidate_runs.spent >= stop or is_reliable() then return end
      try(plans.with_step(selection.best.plan, steps[i].id, changes))
    end
  end
end

function amplification.edit_steps()
  local stop = candidate_runs.spent + BUDGET
  repeat
    local before = selection.best
    for _, style in ipairs(roles.STYLES) do
      if candidate_runs.spent < stop then try(roles.rewrite(selection.best.plan, selection.best.failing[1], style)) end
    end

    try(with(selection.best.plan, { tail = plans.round_up(2 * selection.best.plan.tail + SECOND, 1) }))
    for _, edits_of in ipairs { targets, longer_waits, other_timing } do try_each_step(edits_of, stop) end
  until selection.best == before or is_reliable() or candidate_runs.spent >= stop
end

---A race that no timing makes likely gets several chances in each run.
function amplification.repeat_steps()
  local plan = selection.best.plan
  local obstacles = plans.ids_where(plan, function(step)
    local is_stall = step.method == "disk" and #step.args[1].keys == 1 and plans.field(step.args[1], "stall")
    return not (REPEATABLE[step.method] or is_stall) or (step.method == "restart" and step.args[1])
  end)
  if obstacles[1] or plan.members == 0 or #plan.steps == 0 then return end

  for _, rounds in ipairs(host.is_costly and { 5 } or { 5, 20 }) do
    if 4 * #selection.best.failing < 3 * #selection.best.seeds then try(with(plan, { rounds = rounds })) end
  end
end

return amplification
