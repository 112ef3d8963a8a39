-- SPDX-License-Identifier: Apache-2.0
-- Runs plans in worker processes, and reads what happened. Results arrive in order, and only those are remembered, so
-- the search does not depend on the number of workers.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local printer = require "shrink.printer"

---@class shrink.run
---@field seed integer
---@field fails boolean with the failure that is being reduced
---@field is_broken? boolean a script error, or an assertion or wait that should have held
---@field is_lost? boolean it has no verdict
---@field time integer of its end
---@field cost integer estimated microseconds
---@field sentence string
---@field began table<integer, integer> times by step; likewise `ended`, `failed`, `refused`, `skipped`, `armed`, `late`
---@field roles table<integer, table<integer, integer>> by election, the member that took each part
---@field leader {time: integer, member: integer}[] changes; likewise the events `request`, `witness` and `operand`
---@field reached {state: string}[] as for c:demand
---@field rule? string of Raft's safety, whose breach has certainly caused the failure
---@field over? integer when the script ended

---@alias shrink.candidate fun(number: integer): shrink.plan?, integer? returns a plan and a seed

local candidate_runs = { spent = 0, slack = 0 }

local FAMILY_MAX, REMEMBERED_STEPS_MAX = 8, 100
local printed = setmetatable({}, { __mode = "k" })
local remembered = {}

---@type fun(plan: shrink.plan): {lines: string[], text: string, runs: table<integer, shrink.run>}
local function script_of(plan)
  if not printed[plan] then
    plans.check(plan)
    local lines = printer.lines(plan)
    local text = printer.scenario(plan, lines)
    printed[plan] = { lines = lines, text = text, runs = remembered[text] or {} }
    if #plan.steps <= REMEMBERED_STEPS_MAX then remembered[text] = printed[plan].runs end
  end
  return printed[plan]
end

---@type fun(plan: shrink.plan): integer
local function time_limit(plan)
  local time = plan.tail
  for _, step in ipairs(plan.steps) do
    time = time + step.delay + (step.blocks and 2 * (plan.took[step.id] or plans.SECOND) or 0)
  end
  return (time + candidate_runs.slack) * (plan.rounds or 1)
end
candidate_runs.time_limit = time_limit

---@type fun(plan: shrink.plan, run: shrink.run): boolean
local function hangs(plan, run)
  local open = plans.ids_where(plan, function(step)
    return run.began[step.id] and not run.ended[step.id] and not run.refused[step.id]
  end)
  return open[1] ~= nil and run.time >= time_limit(plan)
end

---@type fun(plan: shrink.plan, seed: integer, events: table[]): shrink.run
local function read_run(plan, seed, events)
  local run = table.remove(events) or { is_lost = true, time = 0, cost = 0 }
  local names = "began ended failed refused skipped armed late roles leader request witness operand reached"
  for name in names:gmatch "%a+" do
    run[name] = {}
  end

  local last_step
  for _, event in ipairs(events) do
    local name, step = event.event, event.step
    if name == "over" then
      run.over = event.time
    elseif step then
      run[name][step], last_step = event.time, step
      if name == "failed" then run.ended[step] = event.time end
      if event.role then
        run.roles[step] = run.roles[step] or {}
        run.roles[step][event.role] = event.member
      end
    else
      event.step = last_step
      table.insert(run[name], event)
    end
  end

  run.seed = seed
  if not run.fails and hangs(plan, run) then run.is_broken = true end
  candidate_runs.spent = candidate_runs.spent + run.cost
  return run
end

-- --- in a worker ---

---@type fun(a: string[], b: string[], most: integer): integer
local function shared_count(a, b, most)
  local count = 0
  while count < most and a[count + 1] == b[count + 1] do count = count + 1 end
  return count
end

---Candidates that begin alike become one script. A server then runs their common part once, and copies finish them.
---@type fun(candidate: shrink.candidate, first: integer, most: integer): string, integer[]
local function family_script(candidate, first, most)
  local plan, seed = candidate(first)
  local lines = script_of(plan).lines
  local family, limits, shared = { lines }, { time_limit(plan) }, #lines
  local preamble = 2 + plan.members

  while #family < math.min(most, FAMILY_MAX) do
    local other, other_seed = candidate(first + #family)
    if not other or other_seed ~= seed or other.options ~= plan.options or other.rounds or plan.rounds then break end

    -- Each candidate but one saves the common part. The newcomer must add to that sum.
    local count = shared_count(lines, script_of(other).lines, shared)
    if (count - preamble) * #family <= (shared - preamble) * (#family - 1) then break end
    family[#family + 1], limits[#limits + 1], shared = script_of(other).lines, time_limit(other), count
  end
  if #family == 1 then return script_of(plan).text, limits end

  local joined = table.move(lines, 1, shared, 1, {})
  table.insert(joined, "local candidate__ = branch_point()")
  for i, own in ipairs(family) do
    table.insert(joined, ("if candidate__ == %d then"):format(i - 1))
    table.move(own, shared + 1, #own, #joined + 1, joined)
    table.insert(joined, "end")
  end
  return printer.scenario(plan, joined), limits
end

-- --- in the parent ---

---Runs candidates 1 to `count`, until `take` returns true or the time is up.
---@param count integer
---@param candidate shrink.candidate
---@param take fun(run: shrink.run, number: integer): boolean?
function candidate_runs.run(count, candidate, take)
  local first = 1
  while first <= count do -- These need no worker.
    local plan, seed = candidate(first)
    local run = plan and script_of(plan).runs[seed]
    if plan and not run then break end
    if run and take(run, first) then return end
    first = first + 1
  end

  host.run(count - first + 1, function(task, tasks_left)
    local plan, seed = candidate(first + task)
    if not plan or script_of(plan).runs[seed] then return nil end
    local text, limits = family_script(candidate, first + task, tasks_left)
    return { text = text, seed = seed, limits = limits }
  end, function(task, events)
    local plan, seed = candidate(first + task)
    if not plan then return false end
    local runs = script_of(plan).runs
    runs[seed] = runs[seed] or read_run(plan, seed, events)
    return take(runs[seed], first + task)
  end)
end

---Returns nil if the time is up.
---@type fun(plan: shrink.plan, seed: integer): shrink.run?
function candidate_runs.run_with_requests(plan, seed)
  local request, run = { text = script_of(plan).text, seed = seed, limits = { time_limit(plan) }, tape = "loads" }, nil
  host.run(1, function() return request end, function(_, events) run = read_run(plan, seed, events) end)
  return run
end

---@type fun(text: string, seeds: integer[], take: fun(run: shrink.run, number: integer): boolean?)
function candidate_runs.run_text(text, seeds, take)
  host.run(#seeds, function(task) return { text = text, seed = seeds[task + 1], limits = { 0 } } end,
    function(task, events) return take(events[#events] or { is_lost = true }, task + 1) end)
end

---Runs the original seed, even if the time is up. If it has the failure, returns the run and its tape.
---@type fun(text: string): shrink.run?, table[]?
function candidate_runs.confirm(text)
  local request, tape = { text = text, seed = host.seed, limits = { 0 }, tape = "calls" }, {}
  host.ignore_time(true)
  host.run(1, function() return request end, function(_, events) tape = events end)
  host.ignore_time(false)
  local run = tape[#tape]
  if not (run and run.fails) then return nil end

  run.reached = {}
  for _, event in ipairs(tape) do
    if event.event == "reached" then table.insert(run.reached, event) end
  end
  return run, tape
end

---Lets a plan use the runs of one that differs only in steps that those runs never performed.
---@type fun(plan: shrink.plan, runs: shrink.run[])
function candidate_runs.inherit(plan, runs)
  local own = script_of(plan).runs
  for _, run in ipairs(runs) do own[run.seed] = own[run.seed] or run end
end

-- --- seeds ---

---The original seed, and the first ones of a plain run.
---@type fun(count: integer): integer[]
function candidate_runs.first_seeds(count)
  local seeds = { host.seed }
  for seed = 1, count do
    if #seeds < count and seed ~= host.seed then table.insert(seeds, seed) end
  end
  return seeds
end

---@type fun(cost: integer, count_on_server: integer): integer[]
function candidate_runs.affordable_seeds(cost, count_on_server)
  if host.is_costly then return candidate_runs.first_seeds(count_on_server) end
  if cost > 40000 then return candidate_runs.first_seeds(4) end
  return candidate_runs.first_seeds(cost > 8000 and 10 or 24)
end

---Returns seeds far beyond the original one, each of another boot, and how many seeds share a boot.
---@type fun(plan: shrink.plan, cost: integer): integer[], integer
function candidate_runs.unused_seeds(plan, cost)
  local seeds, per_boot = {}, plans.field(plan.options, "seeds_per_boot") or 1
  local count = cost > 20000 and 20 or 100
  if host.is_costly then count = 10 end
  for i = 1, count do seeds[i] = (host.seed & 0xffffffff) + 100000 + i * per_boot end
  return seeds, per_boot
end

return candidate_runs
