-- SPDX-License-Identifier: Apache-2.0
-- Writes the author's own script as the test, below a `regression` that pins what the failing run was given.
--
-- A checker's property holds under any schedule, but an assertion holds only after the steps that its author wrote. So
-- no statement changes, and only random faults are left out.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local recording = require "shrink.recording"
local robustness = require "shrink.robustness"
local candidate_runs = require "shrink.candidate_runs"
local lua_text = require "tape.lua_text"
local concat, literal, with = table.concat, lua_text.value, plans.with

---@class shrink.pins the options of `regression` that the search chooses
---@field seeds? integer
---@field draws? integer
---@field keep? integer[]
---@field inject? string[] as Lua
---@field recovery? string
---@field data? string
---@field assertion? string
---@field caller? string
---@field demand? tape.node

local kept = {}

-- --- the text ---

---@type fun(fields: {name: string, value: tape.value}[]): string
local function table_text(fields)
  local node = plans.list()
  for _, field in ipairs(fields) do node = plans.with_field(node, field.name, field.value) end
  return literal(node)
end

---Lua accepts a byte order mark and a `#!` line only at the start of a file.
---@type fun(text: string): string
local function movable(text) return (text:gsub("^\u{feff}", ""):gsub("^#[^\n]*", "")) end

---@type fun(pins: shrink.pins): string
local function text_of(pins)
  local script, lines = host.script, { "regression {" }
  ---@type fun(key: string, code: any)
  local function add(key, code)
    if code then table.insert(lines, ("  %s = %s,"):format(key, code)) end
  end

  add("scenario", script.number > 1 and script.number)
  add("point", script.point and table_text(script.point))
  add("seeds", pins.seeds)
  add("assertion", literal(pins.assertion or false))
  add("caller", pins.caller and literal(pins.caller))
  add("demand", pins.demand and literal(pins.demand))
  add("params", script.params[1] and table_text(script.params))
  add("data", pins.data and literal(pins.data))
  add("draws", pins.draws)
  add("faults", script.faults and literal(script.faults))
  if script.faults == "all" then add("kinds", script.default_kinds) end
  add("keep", pins.keep and literal(plans.list(table.unpack(pins.keep))))
  add("inject", pins.inject and "{ " .. concat(pins.inject, ", ") .. " }")
  add("recovery", pins.recovery and literal(pins.recovery))

  local modules = {}
  for i, module in ipairs(script.modules) do
    modules[i] = ("[%q] = function(...)\n%s\nend,\n"):format(module.name, movable(module.value))
  end
  add("modules", modules[1] and "{\n" .. concat(modules) .. "  }")
  return concat(lines, "\n") .. "\n}\n\n" .. movable(script.text)
end

-- --- the faults of --exhaust ---

---@type fun(names: string[], prefix: string): integer
local function count_before_last(names, prefix)
  local count = 0
  for i = 1, #names - 1 do
    if names[i]:sub(1, #prefix) == prefix then count = count + 1 end
  end
  return count
end

---@param steps string[][] for each fault, the names of its machine's steps up to the one that it hit
---@param omits_file boolean since a temporary file has another name in each run
---@return shrink.pins
local function injections(steps, omits_file)
  local inject, rest = {}, {}
  for item in host.script.trial:gmatch "[^,]+" do
    local fault, machine, when = item:match "^(.-)@(.-):(%a*)"
    local names = steps[#inject + 1]
    if fault and names then
      local name = names[#names]
      if omits_file then name = name:match "^.*/" or name:match "^%S+" end
      local options = ("fault = %q, on = %q, at = %s"):format(fault, machine, literal(when:gsub(".$", "%0:") .. name))

      local ends = count_before_last(names, "end")
      if name ~= "end" then options = options .. ", nth = " .. count_before_last(names, name) + 1 end
      if ends > 0 then options = options .. ", part = " .. ends + 1 end
      table.insert(inject, "{ " .. options .. " }")
    elseif not fault and inject[1] then
      table.insert(rest, item)
    end
  end
  return { inject = inject, recovery = rest[1] and concat(rest, ",") }
end

-- --- the search ---

---Gives up unless the first seed has the failure, by `time_max` if that is given.
---@type fun(pins: shrink.pins, seeds: integer[], time_max: integer?): table<"failing"|"broken"|"time", integer>
local function score(pins, seeds, time_max)
  local found = { failing = 0, broken = 0, time = 0 }
  candidate_runs.run_text(text_of(pins), seeds, function(run, number)
    if run.is_broken or run.is_lost then found.broken = found.broken + 1 end
    if number == 1 and not (run.fails and run.time <= (time_max or run.time)) then return true end
    if number == 1 then found.time = run.time end
    if run.fails then found.failing = found.failing + 1 end
  end)
  return found
end

---Delta debugging, the latest faults first. The test must fail about as soon, and at least two thirds as often.
---@type fun(pins: shrink.pins, faults: integer[], seeds: integer[]): integer[]
local function needed_faults(pins, faults, seeds)
  local whole, size = score(pins, seeds), #faults
  while size > 0 and not host.is_late() do
    for last = #faults, 1, -size do
      local rest = table.move(faults, 1, last - size, 1, {})
      table.move(faults, last + 1, #faults, #rest + 1, rest)
      assert(#rest < #faults, "a candidate has fewer faults")

      local own = score(with(pins, { keep = rest }), seeds, whole.time + whole.time // 4)
      if own.failing > 0 and 3 * own.failing >= 2 * whole.failing and own.broken <= whole.broken then faults = rest end
    end
    size = math.min(size - 1, (size + 1) // 2, #faults)
  end
  return faults
end

---A fuzzer's assertions never rely on a random fault. An author may expect the effect of a nemesis, though.
---@type fun(pins: shrink.pins, inputs: shrink.inputs, seeds: integer[]): string
local function leave_out_faults(pins, inputs, seeds)
  if inputs.has_nemesis then
    local without = score(with(pins, { keep = {} }), { host.seed })
    if without.failing + without.broken > 0 then
      return "all random faults: the script does not hold without them, and may expect their effect"
    end
  end

  local faults = needed_faults(pins, inputs.faults, seeds)
  if #faults < #inputs.faults then pins.keep = faults end
  return ("%d of %d random faults"):format(#faults, #inputs.faults)
end

---@type fun(inputs: shrink.inputs, seeds: integer[]): shrink.pins, string[]
local function choose_pins(inputs, seeds)
  local pins, changes = { data = inputs.data, assertion = inputs.assertion, caller = inputs.caller }, {}
  if inputs.has_draws and not inputs.are_draws_pinned then
    pins.draws = host.seed
    table.insert(changes, "this seed's random choices")
  end

  if host.script.trial then
    local exact, loose = with(pins, injections(inputs.steps, false)), with(pins, injections(inputs.steps, true))
    local failing = score(exact, seeds).failing
    pins = exact
    if failing < #seeds and score(loose, seeds).failing > failing then pins = loose end
    if pins.inject[1] then table.insert(changes, "the fault at its step") end
  end

  if inputs.faults[1] then table.insert(changes, leave_out_faults(pins, inputs, seeds)) end
  return pins, changes
end

---Adds nothing to the report if the text does not fail on the original seed.
---@type fun(report: table, plan: shrink.plan, events: table[])
function kept.write(report, plan, events)
  host.allow_time(0.7)
  local pins, changes = choose_pins(recording.inputs(events), candidate_runs.affordable_seeds(events[#events].cost, 4))
  local run, calls = candidate_runs.confirm(text_of(pins))
  if not run then return end
  pins.demand = robustness.demands { host.is_adaptive and run or { rule = run.rule, reached = {} } }

  host.allow_time(1)
  local seeds, per_boot = candidate_runs.unused_seeds(plan, run.cost)
  local needed, _, fails_on_each_boot = host.measure(seeds, text_of(pins))
  report.seeds = per_boot * needed
  if host.is_adaptive and fails_on_each_boot then report.seeds = math.max(needed, robustness.SEEDS_MIN) end
  if report.seeds > 0 then pins.seeds = report.seeds end

  if changes[1] then
    report.note = "The script is kept, with " .. concat(changes, " and ") .. "."
  elseif report.seeds > 0 then
    report.note = "The script already is the regression test, so it is kept whole."
  end
  report.text, report.run = text_of(pins), run
  report.plan = with(plan, { steps = recording.read(calls, events[#events]).steps })
end

return kept
