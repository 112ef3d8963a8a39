-- SPDX-License-Identifier: Apache-2.0
-- Prints the best plan, confirms that this very text fails on the original seed, and measures it on unused seeds.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local printer = require "shrink.printer"
local robustness = require "shrink.robustness"
local selection = require "shrink.selection"
local candidate_runs = require "shrink.candidate_runs"

local result = {}

local SURE_ATTEMPTS = 6
local OF_MESSAGES = plans.set_of "campaign drop duplicate hold"

---@type shrink.guards
local guards = { refused = {}, skipped = {}, late = {} }
local is_refused_by_strict_rules = false

---@type fun(plan: shrink.plan, seeds: integer[]): shrink.score
local function learn_guards(plan, seeds)
  local score = selection.score(plan, seeds, 0)
  for _, run in ipairs(score.runs) do
    for kind, steps in pairs(guards) do
      for id in pairs(run[kind]) do steps[id] = true end
    end
  end
  return score
end

---Only the bug may cause an election, reach a point, give a fault something to hit, or let a request or a start
---succeed. A fixed build must hold without.
---@type fun(plan: shrink.plan): shrink.plan
local function with_intents(plan)
  local is_needed, has_acted = {}, false
  for _, step in ipairs(plan.steps) do
    if has_acted and (plans.is_wait(step) or step.method == "await_converged") then is_needed.expired_wait = true end
    if step.point or (step.method == "inject" and OF_MESSAGES[step.args[1]]) then is_needed.idle_trigger = true end
    if step.is_fault then is_needed.idle_fault = true end
    if step.method == "start" then is_needed.refused_start = true end
    if step.method == "client" or step.method == "load" then is_needed.failed_requests = true end
    has_acted = has_acted or not plans.is_wait(step)
  end

  local names = { table.unpack((plans.field(plan.options, "intends") or plans.list()).items) }
  for _, name in ipairs(names) do is_needed[name] = nil end
  for _, name in ipairs { "expired_wait", "failed_requests", "idle_fault", "idle_trigger", "refused_start" } do
    if is_needed[name] then table.insert(names, name) end
  end
  local intents = names[1] and plans.list(table.unpack(names))
  return plans.with(plan, { options = plans.with_field(plan.options, "intends", intents) })
end

---A run without the failure goes through all sleeps and rounds, which may now take longer than the author allowed.
---@type fun(plan: shrink.plan): shrink.plan
local function with_enough_time(plan)
  local limit = plans.field(plan.options, "limit")
  local needed = plans.round_up(2 * candidate_runs.time_limit(plan), 1) // plans.SECOND
  if type(limit) ~= "number" or limit >= needed then return plan end
  return plans.with(plan, { options = plans.with_field(plan.options, "limit", needed) })
end

---@type fun(plan: shrink.plan): string
local function text_of(plan)
  local declared = with_enough_time(with_intents(plan))
  if is_refused_by_strict_rules then
    declared = plans.with(declared, { options = plans.with_field(declared.options, "strict", false) })
  end
  return printer.scenario(declared, printer.lines(plan, guards), "shrunk: " .. host.name)
end

---The search may have lost the original seed. A short wait before the first action gives that seed other timings.
---@type fun(plan: shrink.plan): shrink.plan?
local function regain_seed(plan)
  local first = plans.ids_where(plan, function(step) return not plans.is_wait(step) end)[1]
  local candidates, found = { plan }, nil
  for number = 1, first and (host.is_costly and 20 or 300) or 0 do
    candidates[number + 1] = plans.map_steps(plan, function(step)
      return step.id == first and plans.with(step, { delay = step.delay + number * 10 * plans.MS })
    end)
  end

  -- Without that seed, much of the search is lost. So a few attempts may exceed the time limit.
  for _, count in ipairs { math.min(#candidates, SURE_ATTEMPTS), #candidates } do
    host.ignore_time(count <= SURE_ATTEMPTS)
    candidate_runs.run(count, function(number) return candidates[number], host.seed end, function(run, number)
      found = run.fails and candidates[number] or nil
      return run.fails
    end)
  end
  host.ignore_time(false)
  return found
end

---@type fun(plan: shrink.plan?): shrink.run?
local function confirm(plan)
  if not plan then return nil end
  host.ignore_time(true)
  learn_guards(plan, { host.seed })
  local run = candidate_runs.confirm(text_of(plan))
  if run or is_refused_by_strict_rules then return run end

  -- The text has values where the script had expressions, so a rule may take data for a duration without a unit.
  is_refused_by_strict_rules = true
  run = candidate_runs.confirm(text_of(plan))
  is_refused_by_strict_rules = run ~= nil
  return run
end

---Guards change no run that could do without them, so the seeds that reveal the need for one still count as unused.
---@type fun(plan: shrink.plan, cost: integer): integer
local function measure(plan, cost)
  local seeds, per_boot = candidate_runs.unused_seeds(plan, cost)
  local count, text = #seeds, text_of(plan)
  local function is_fault(step) return step.is_fault end
  local without = plans.ids_where(plan, is_fault)[1] and plans.remove(plan, is_fault)
  local control_text = without and printer.scenario(without, printer.lines(without))
  local needed, failing_otherwise = host.measure(seeds, text, control_text, math.max(3, count // 5))
  local broken = learn_guards(plan, failing_otherwise).broken
  if text_of(plan) ~= text then needed = host.measure(seeds, text_of(plan)) end

  -- If a plain run would probably fail in one of its own waits, it could not show a fix.
  return 2 * broken * needed < count and needed * per_boot or 0
end

---@param plan shrink.plan
---@param run shrink.run of its original seed
---@return shrink.plan
---@return shrink.run
local function make_robust(plan, run)
  local runs = { run }
  if plan ~= selection.fallback then table.move(selection.best.failing, 1, #selection.best.failing, 2, runs) end
  local has_demands = plans.ids_where(plan, function(step) return step.method == "demand" end)[1]
  local demanding = plans.with(plan, { demands = not has_demands and robustness.demands(runs) or nil })
  local varying = robustness.with_extra_writes(demanding, run)
  if varying then learn_guards(varying, selection.best.seeds) end

  local varying_run = confirm(varying)
  if varying_run then return varying, varying_run end
  return demanding, run
end

---Adds nothing to the report if no text fails on the original seed.
---@param report table
function result.write(report)
  host.allow_time(0.9)
  learn_guards(selection.best.plan, selection.best.seeds)
  local plan = regain_seed(selection.best.plan)
  local run = confirm(plan)
  if not run then plan, run = selection.fallback, confirm(selection.fallback) end
  if not run then return end

  host.allow_time(1)
  local minimal = plan
  plan, run = make_robust(plan, run)
  report.seeds = measure(plan, run.cost)
  if report.seeds > 0 and plan.minimal_seed then report.seeds = math.max(report.seeds, robustness.SEEDS_MIN) end
  if report.seeds > 0 then
    plan = plans.with(plan, { options = plans.with_field(plan.options, "seeds", report.seeds) })
  end

  report.text, report.plan, report.run = text_of(plan), plan, run
  report.actions = plans.action_count(minimal)
end

return result
