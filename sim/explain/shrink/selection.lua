-- SPDX-License-Identifier: Apache-2.0
-- Keeps the best plan, and decides whether a candidate replaces it: it must fail on as many of a few seeds.
--
-- Most candidates have lost the failure, so each first runs on the seeds where the best plan fails. The number of seeds
-- follows from the simulated size of a run, and never from real time.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local candidate_runs = require "shrink.candidate_runs"

---@class shrink.score
---@field plan shrink.plan
---@field runs shrink.run[]
---@field failing shrink.run[]
---@field broken integer
---@field seeds integer[] all that it is judged on, the failing ones first
---@field peak integer the most failures of any best plan on these seeds, so that small losses do not add up

local selection = {}

---@type shrink.score
selection.best = nil
---@type shrink.plan the latest best plan that failed on the original seed
selection.fallback = nil

local SHORT_PLAN = 12

---@type fun(): integer[]
function selection.affordable_seeds()
  local is_long = plans.action_count(selection.best.plan) > 5 * SHORT_PLAN
  return candidate_runs.affordable_seeds(selection.best.runs[1].cost, is_long and 2 or 4)
end

---Gives up once `wanted` failures are out of reach.
---@type fun(plan: shrink.plan, seeds: integer[], wanted: integer): shrink.score
function selection.score(plan, seeds, wanted)
  local score, has_failed = { plan = plan, runs = {}, failing = {}, broken = 0, seeds = {} }, {}
  candidate_runs.run(#seeds, function(number) return plan, seeds[number] end, function(run, number)
    table.insert(score.runs, run)
    if run.fails then
      table.insert(score.failing, run)
      table.insert(score.seeds, run.seed)
      has_failed[run.seed] = true
    end
    if run.is_broken then score.broken = score.broken + 1 end
    return #score.failing + #seeds - number < wanted
  end)

  for _, seed in ipairs(seeds) do
    if not has_failed[seed] then table.insert(score.seeds, seed) end
  end
  score.peak = #score.failing
  return score
end

---Removes the steps that no failing run has performed.
---@type fun(plan: shrink.plan, runs: shrink.run[]): shrink.plan
local function without_idle_steps(plan, runs)
  local steps, tail, is_idle, took = {}, plan.tail, {}, {}
  local whole, is_left = plans.with(plan, { took = took }), {}
  for _, step in ipairs(plan.steps) do
    local id, is_reached = step.id, false
    is_idle[id] = true
    for _, run in ipairs(runs) do
      is_reached = is_reached or run.began[id] or run.armed[id] or run.skipped[id]
      if run.began[id] and not run.refused[id] then
        is_idle[id], took[id] = false, took[id] or (run.ended[id] or run.time) - run.began[id]
      end
    end

    if not is_reached and not (step.waits and not step.blocks and step.delay == 0) then
      tail = step.delay + (plan.is_exact and 1 or 0)
      break
    end
    steps[#steps + 1], is_left[id] = step, true
  end

  plan = plans.with(plan, { steps = steps, tail = tail, took = took })
  if plan.is_exact then return plans.remove(plan, function(step) return is_idle[step.id] end) end

  for _, step in ipairs(steps) do -- A callback may use the result of a step that was cut off.
    for _, result in ipairs(plans.references(step).results) do
      if not is_left[result.action] then return whole end
    end
  end
  return plan
end

---@type fun(score: shrink.score)
function selection.adopt(score)
  for _, run in ipairs(score.failing) do
    if run.seed == host.seed then selection.fallback = score.plan end
  end
  if #score.failing > 0 and not score.plan.rounds then
    score.plan = without_idle_steps(score.plan, score.failing)
    candidate_runs.inherit(score.plan, score.failing)
  end
  selection.best = score
  host.progress(plans.action_count(score.plan))
end

---Judges the best plan on at least that many seeds from now on.
---@type fun(count: integer)
function selection.widen(count)
  if count <= #selection.best.seeds then return end
  local score = selection.score(selection.best.plan, candidate_runs.first_seeds(count), 0)
  if #score.runs == count and #score.failing > 0 then selection.adopt(score) end
end

---A lucky score must not block every removal, least of all from a long plan.
---@type fun(): integer
function selection.failures_wanted()
  local best = selection.best
  local deviation = math.sqrt(best.peak * (#best.seeds - best.peak) / #best.seeds)
  local tolerance = #best.seeds >= 10 and math.floor(deviation) or 0
  if plans.action_count(best.plan) > SHORT_PLAN then tolerance = math.max(tolerance, (best.peak + 2) // 4) end
  return math.max(1, math.min(#best.failing, best.peak - tolerance))
end

---@type fun(plan: shrink.plan?, wanted: integer): boolean
function selection.accept(plan, wanted)
  if not plan then return false end
  local best = selection.best
  local score = selection.score(plan, best.seeds, wanted)
  if #score.failing < wanted or score.broken > best.broken then return false end

  score.peak = math.max(score.peak, best.peak)
  selection.adopt(score)
  return true
end

---Adopts the first candidate that is as good as the best plan, and returns its number.
---@type fun(count: integer, make: fun(number: integer): shrink.plan?): integer?
function selection.first(count, make)
  local seeds, wanted, made = selection.best.seeds, selection.failures_wanted(), {}
  local chances = math.min(#seeds - wanted + 1, 2 * #seeds // wanted, host.is_costly and 2 or 6)
  local tried = 0
  while tried < count do
    local found
    candidate_runs.run((count - tried) * chances, function(number)
      local candidate = tried + (number - 1) // chances + 1
      if made[candidate] == nil then made[candidate] = make(candidate) or false end
      return made[candidate], seeds[(number - 1) % chances + 1]
    end, function(run, number)
      local candidate = tried + (number - 1) // chances + 1
      made[candidate - 1] = nil
      found = run.fails and candidate
      return found
    end)

    if not found then return nil end
    if selection.accept(made[found], wanted) then return found end
    tried = found
  end
end

---@type fun(plan: shrink.plan?): boolean
function selection.try(plan) return selection.first(1, function() return plan end) ~= nil end

---Delta debugging: applies an edit to all items, then to halves, quarters and so on. The last items come first, since
---editing a step changes only what follows it.
---@generic T
---@param list fun(plan: shrink.plan): T[] the items that are left
---@param edit fun(plan: shrink.plan, is_chosen: table<T, true>): shrink.plan? returns nil if nothing changes
---@param parts_max? integer stops before there are more parts
function selection.minimize(list, edit, parts_max)
  local size = math.maxinteger
  while not host.is_late() do
    local items = list(selection.best.plan)
    size = math.min(size, #items)
    if size == 0 or #items > size * (parts_max or #items) then return end

    local left = #items
    while left > 0 do
      local plan = selection.best.plan
      local found = selection.first((left + size - 1) // size, function(number)
        local is_chosen = {}
        for i = math.max(1, left - number * size + 1), left - (number - 1) * size do is_chosen[items[i]] = true end
        return edit(plan, is_chosen)
      end)
      left = found and left - found * size or 0
    end
    size = size > 1 and (size + 1) // 2 or 0
  end
end

---A plan that fails on every seed is first reduced on one. Only if that costs failures is the pass repeated on all.
---@type fun(pass: function)
function selection.run_pass(pass)
  if not selection.best.plan.is_exact then selection.widen(#selection.affordable_seeds()) end
  local before = selection.best
  if #before.seeds == 1 or #before.failing < #before.seeds then return pass() end

  local run = before.failing[1]
  selection.best = plans.with(before, { seeds = { run.seed }, runs = { run }, failing = { run }, peak = 1 })
  pass()

  local reduced = selection.best.plan
  selection.best = before
  if reduced == before.plan then return end
  host.ignore_time(true)
  local is_accepted = selection.accept(reduced, selection.failures_wanted())
  host.ignore_time(false)
  if not is_accepted then pass() end
end

return selection
