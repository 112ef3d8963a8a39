-- SPDX-License-Identifier: Apache-2.0
-- The search for a checker's finding takes these steps in order:
--
-- 1. Repeat the recording exactly, on its seed.
-- 2. Remove unrelated keys, all faults, the beginning of the run, and whole methods. That makes later candidates
--    cheap.
-- 3. Name members by their roles, such as the leader, as soon as such a plan fails. An exact plan loses its failure
--    whenever a removal moves an election.
-- 4. Remove single steps, members and options; raise the failure rate; replace loads; and round the waits.
--
-- kept.lua takes all other failures: an assertion, a fault of --exhaust, a script that adapts to the server, and a
-- finding that the recording does not reproduce.
local require = ...
local host = require "native"
local amplification = require "shrink.amplification"
local kept = require "shrink.kept"
local loads = require "shrink.loads"
local plans = require "shrink.plan"
local recording = require "shrink.recording"
local removals = require "shrink.removals"
local result = require "shrink.result"
local roles = require "shrink.roles"
local selection = require "shrink.selection"
local simplifications = require "shrink.simplifications"
local candidate_runs = require "shrink.candidate_runs"
local run_pass, with, SECOND = selection.run_pass, plans.with, plans.SECOND

local SHIFTS, LONG_PLAN, LATE_WRITES = 16, 30, 12

---@type fun(): integer
local function action_count() return plans.action_count(selection.best.plan) end

-- --- from one seed to several ---

---@type fun(score: shrink.score?): integer
local function merit(score) return score and 2 * #score.failing - score.broken or 0 end

---The best of the candidates that fail at all. A server's runs are too expensive to look beyond a good one.
---@type fun(candidates: shrink.plan[], seeds: integer[]): shrink.score?
local function best_of(candidates, seeds)
  local best
  for _, plan in ipairs(candidates) do
    local score = selection.score(plan, seeds, merit(best) // 2 + 1)
    if merit(score) > merit(best) then best = score end
    if merit(best) >= (host.is_costly and #seeds or 2 * #seeds) then break end
  end
  return best
end

---Replaces an exact plan by one with roles, if that fails.
---@param style_count integer
local function generalize(style_count)
  local exact, seeds, candidates = selection.best, selection.affordable_seeds(), {}
  if not exact.plan.is_exact then return end
  for i = 1, style_count do candidates[i] = roles.rewrite(exact.plan, exact.runs[1], roles.STYLES[i]) end

  local score = best_of(candidates, seeds)
  if score then selection.adopt(score) end
end

---Most of a fuzzer's run precedes the cause. With roles, its end can run alone, which makes all later candidates cheap.
local function skip_beginning()
  local run = selection.best.runs[1]
  local whole, seeds = roles.rewrite(selection.best.plan, run, {}), selection.affordable_seeds()
  local span, last = 2 * SECOND, 0
  for _, step in ipairs(whole.steps) do last = math.max(last, step.fired or 0) end

  while span < last // 2 do
    local score = best_of({ removals.suffix(whole, last - span) }, seeds)
    if score then return selection.adopt(score) end
    span = 3 * span
  end
end

---Recording moves actions by nanoseconds, which changes a server's thread schedule and can lose a race. Moving them a
---little more gives it further chances.
---@type fun(plan: shrink.plan): boolean
local function reproduce(plan)
  host.ignore_time(true)
  selection.adopt(selection.score(plan, { host.seed }, 0))
  host.ignore_time(false)
  if selection.best.failing[1] then return true end

  local first = plans.ids_where(plan, function(step) return step.delay > 0 end)[1]
  selection.first(host.is_costly and SHIFTS or 0, function(number)
    return plans.map_steps(plan, function(step)
      return step.id == first and with(step, { delay = step.delay + number * plans.US })
    end)
  end)
  if not selection.best.failing[1] and selection.best.runs[1] then generalize(2) end
  return selection.best.failing[1] ~= nil
end

-- --- reduction ---

---Removals change which calls overlap, and which elections occur.
local function rewrite_again()
  local best = selection.best
  if best.plan.is_exact then return generalize(#roles.STYLES) end
  local styles = { { points = "untie", keeps_clients = true }, { keeps_clients = true } }
  selection.first(#styles, function(number) return roles.rewrite(best.plan, best.failing[1], styles[number]) end)
end

local function amplify()
  local best = selection.best
  if best.plan.is_exact then return end
  selection.widen(#selection.affordable_seeds())

  -- At a low rate, a few seeds cannot tell a better plan from a lucky one.
  local failures, seeds = #selection.best.failing, #selection.best.seeds
  if not host.is_costly and failures < seeds then
    selection.widen(16)
  elseif 2 * failures <= seeds and action_count() <= LONG_PLAN then
    selection.widen(8)
  end
  amplification.edit_steps()
end

local function remove_coarsely()
  local passes = { removals.unrelated }
  -- On a server, one candidate of the whole run can cost more than all candidates of its end.
  table.insert(passes, host.is_costly and 1 or 2, skip_beginning)
  for _, pass in ipairs(passes) do
    if action_count() > LONG_PLAN then pass() end
  end

  generalize(action_count() > LONG_PLAN and 1 or #roles.STYLES)
  run_pass(removals.kinds)
  run_pass(function() removals.steps(8) end)
  generalize(2)
  run_pass(simplifications.long_waits)
  run_pass(function() simplifications.options(2) end)
end

local function remove_finely()
  run_pass(removals.steps)
  rewrite_again()
  run_pass(function()
    removals.members()
    removals.clients()
    simplifications.long_waits()
    simplifications.options(host.is_costly and 8 or nil)
  end)
  generalize(#roles.STYLES)
  amplify()
end

---The explicit calls must be reduced before they can compete with the load.
local function expand_loads()
  local loaded, fallback, wanted = selection.best, selection.fallback, selection.failures_wanted()
  if not plans.ids_where(loaded.plan, function(step) return step.noun == "load" end)[1] then return end
  local run = candidate_runs.run_with_requests(loaded.plan, loaded.seeds[1])
  if not (run and run.fails) then return end

  local candidates = {}
  for _, count in ipairs(run.witness[1] and { 0, 1, 8 } or { 1, 8 }) do
    local entries = loads.expand(loaded.plan, run, count)
    for i = 1, 2 do table.insert(candidates, roles.plan_of(loaded.plan, entries, run, roles.STYLES[i])) end
  end
  local score = best_of(candidates, loaded.plan.is_exact and selection.affordable_seeds() or loaded.seeds)
  if not score then return end

  selection.adopt(score)
  remove_finely()
  local explicit = selection.best
  local is_rarer = not loaded.plan.is_exact and #explicit.failing * #loaded.seeds < wanted * #explicit.seeds
  if is_rarer or action_count() > plans.action_count(loaded.plan) + 8 then
    selection.best, selection.fallback = loaded, fallback
  end
end

local function polish()
  run_pass(simplifications.blocking_calls)
  run_pass(simplifications.needless_waits)
  run_pass(function()
    removals.dependent_steps()
    simplifications.arguments()
    simplifications.operations()
    simplifications.values()
  end)
  run_pass(removals.steps)
end

local function reduce()
  host.allow_time(0.4)
  remove_coarsely()
  host.allow_time(0.6)
  remove_finely()
  host.allow_time(0.75)
  generalize(#roles.STYLES)
  expand_loads()
  for _ = 1, 3 do
    local count = action_count()
    polish()
    if action_count() == count or (host.is_costly and action_count() <= 12) then break end
    remove_finely()
  end

  host.allow_time(0.85)
  run_pass(simplifications.tail)
  run_pass(simplifications.round_waits)
  if not selection.best.plan.is_exact then amplification.repeat_steps() end
end

---A script that adapts to the server writes until it sees a compaction. If the failure needs those writes, a recording
---of them fits only this server's threshold, and the script must stay.
---@type fun(plan: shrink.plan): shrink.plan
local function without_early_writes(plan)
  local writes = plans.ids_where(plan, function(step) return step.method == "put" end)
  local is_early = {}
  for place = 1, #writes - LATE_WRITES do is_early[writes[place]] = true end
  return plans.remove(plan, function(step) return is_early[step.id] end)
end

---@param events table[] of the failing run's tape
---@return table see read_result in shrink.c
return function(events)
  local summary = events[#events]
  local plan = recording.read(events, summary)
  local report = { recorded = #plan.steps }
  candidate_runs.slack = summary.slack + 2 * math.max(0, summary.time - summary.end_time)

  host.allow_time(1 / 3) -- The rest is for keeping the script instead.
  local may_rewrite = not (summary.is_expectation or host.script.trial)
  if may_rewrite and reproduce(host.is_adaptive and without_early_writes(plan) or plan) then
    reduce()
    result.write(report)
  end
  if not report.text then kept.write(report, plan, events) end
  if not report.text then return report end

  local run = report.run
  report.actions, report.members = report.actions or plans.action_count(report.plan), report.plan.members
  report.time, report.checker, report.sentence = run.time, run.checker, run.sentence
  return report
end
