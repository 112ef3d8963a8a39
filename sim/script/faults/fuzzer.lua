-- SPDX-License-Identifier: Apache-2.0
-- `fuzzer "name" {…}`: a scenario that is made from an author's rows of options, steps, cases and invariants.
--
-- A seed draws its options, boots, and takes one case. The default case starts random steps under c:nemesis. Each
-- step is a task of its own, so steps overlap each other and the faults. A step that injects a fault returns its
-- repair. The invariants are checked after each step, and again when all faults have ended. The audit comes last.
local require = ...
local loop = require "faults.loop"
local native = require "native"
local choose, choose_evenly, expect, ipairs, now, offers = choose, choose_evenly, expect, ipairs, now, offers
local pairs, param, random, reached, sleep, type = pairs, param, random, reached, sleep, type
local choose_in_turn = choose_in_turn

local FAULTS = { "crash", "power_off", "stop", "pause", "isolate", "partition", "cut", "delay", "disk_stall" }
local RANDOM_CASE = "random"
local DURATION, LONGEST_FAULT = 20, 4 -- In election timeouts.
local WEIGHT_MAX = 100
local OPEN_STEPS_MAX = 16 -- An outage would otherwise pile up steps that wait.

---@class fuzzer.row: fuzz.step a step or a case
---@field weight integer
---@field needs? string a capability

-- --- the declaration ---

---@type fun(place: string, found: any, expected: string)
local function check_table(place, found, expected)
  if type(found) ~= "table" then native.wrong(found, "fuzzer: " .. place, expected) end
end

---A row is a function, or a table with that function under `field`.
---@type fun(place: string, given: any, field: string): fuzzer.row
local function read_row(place, given, field)
  if type(given) == "function" then return { weight = 1, act = given } end

  check_table(place, given, ("a function, or a table with %s, weight and needs"):format(field))
  for key in pairs(given) do
    if key ~= field and key ~= "weight" and key ~= "needs" then
      native.wrong(key, "fuzzer: " .. place, ("one of the fields %s, weight and needs"):format(field))
    end
  end
  local weight = given.weight or 1
  if type(given[field]) ~= "function" then
    native.wrong(given[field], ("fuzzer: %s.%s"):format(place, field), "a function")
  end
  if math.type(weight) ~= "integer" or weight < 1 or weight > WEIGHT_MAX then
    native.wrong(weight, ("fuzzer: %s.weight"):format(place), "an integer from 1 to " .. WEIGHT_MAX)
  end
  return { weight = weight, needs = given.needs, act = given[field] }
end

---@param group string
---@param given any
---@param field string
---@return table<string, fuzzer.row>
local function read_rows(group, given, field)
  local rows = {}
  check_table(group, given, "a table by name")
  for name, row in pairs(given) do
    if type(name) ~= "string" then native.wrong(name, "fuzzer: " .. group, "a name for each row") end
    rows[name] = read_row(group .. "." .. name, row, field)
  end
  return rows
end

---@type fun(row: fuzzer.row): boolean
local function is_offered(row) return not row.needs or offers(row.needs) end

---@param rows table<string, fuzzer.row>
---@return string[] names of those that the target can run, each as often as its weight
local function deck_of(rows)
  local deck = {}
  for name, row in pairs(rows) do
    for _ = 1, is_offered(row) and row.weight or 0 do table.insert(deck, name) end
  end
  return deck
end

---Consecutive seeds follow this list, so wherever they begin, each case has a turn before any of its weight has a
---second. Random steps take every other seed.
---@param cases table<string, fuzzer.row>
---@param has_steps boolean
---@return string[]
local function turns_of(cases, has_steps)
  local turns = {}
  for round = 1, WEIGHT_MAX do
    for name, row in pairs(cases) do
      if row.weight >= round and is_offered(row) then
        if has_steps then table.insert(turns, RANDOM_CASE) end
        table.insert(turns, name)
      end
    end
  end
  if has_steps and #turns == 0 then return { RANDOM_CASE } end
  return turns
end

---@param options any
---@param fixed any the scenario's `cluster`
---@return table cluster
local function draw_cluster(options, fixed)
  local cluster = {}
  check_table("options", options, "a table such as { members = { 3, 5 } }")
  check_table("cluster", fixed, "a table")
  for name, value in pairs(fixed) do cluster[name] = value end
  for name, values in pairs(options) do
    if type(values) ~= "table" or #values == 0 then
      native.wrong(values, "fuzzer: options." .. name, "a list of values")
    end
    cluster[name] = param(name, choose_evenly(name, values))
  end
  return cluster
end

-- --- a run ---

---Each seed has only some kinds, so that one frequent failure does not end every run.
---@param c faultline.cluster
---@return string[]
local function draw_faults(c)
  local requested, kinds = requested_faults() or "all", {}
  if requested ~= "all" then
    for kind in (requested == "none" and "" or requested):gmatch "[^,]+" do table.insert(kinds, kind) end
    return kinds
  end

  local tolerated = {}
  for _, kind in ipairs(FAULTS) do
    local applies = c:tolerates(kind) and #c >= fault_kinds()[kind].members
    if applies then
      table.insert(tolerated, kind)
      native.announce_fault(kind)
    end
    if choose_evenly("fault " .. kind, { true, false }) and applies then table.insert(kinds, kind) end
  end
  if #kinds == 0 and #tolerated > 0 then kinds[1] = choose(tolerated) end
  return kinds
end

---@type fun(group: string, name: string, has_run: boolean)
local function count_row(group, name, has_run)
  reached(("the %s \"%s\" ran"):format(group, name), has_run, group .. " " .. name)
end

---@param run table
---@param steps table<string, fuzzer.row>
---@param check fun()
local function take_random_steps(run, steps, check)
  local c, deck = run.c, deck_of(steps)
  local during, kinds = param("duration", DURATION * E), draw_faults(c)
  local stop = now() + during
  if #kinds > 0 then
    c:nemesis { kinds = kinds, during = during, every = { E / 10, 4 * E }, heal_after = { E / 10, LONGEST_FAULT * E } }
  end

  local function hold() sleep(random(0.1, 1.0) * LONGEST_FAULT * E) end
  local tasks = loop.new { steps = steps, state = run, hold = hold }
  tasks:run {
    is_over = function() return now() >= stop end,
    before = function() return random() * choose { E / 100, E / 10, E / 2 } end,
    draw = function()
      if #deck > 0 and tasks.task_count < OPEN_STEPS_MAX then return choose(deck), choose(c:members()) end
    end,
    as_task = function(name)
      count_row("step", name, true)
      check()
    end,
  }

  sleep(LONGEST_FAULT * E)
  while tasks.task_count > 0 do sleep(E / 4) end
end

---An invariant checks something if it returns a value, which must then be true, or if it evaluates an assertion. A
---campaign in which it never does either is not judged.
---@param name string
---@param row fuzzer.row
---@param run table
local function check_invariant(name, row, run)
  local assertion_count = native.assertion_count()
  local results = table.pack(row.act(run))
  if type(results[1]) == "number" then -- In Lua, even 0 is true.
    native.wrong(results[1], ("the result of the invariant \"%s\""):format(name), "a condition, such as count == 0")
  end
  if results.n > 0 then expect(results[1], name) end
  if native.assertion_count() > assertion_count then native.count_invariant(name, true) end
end

---@param invariants table<string, fuzzer.row>
---@param run table
---@return fun() check of all those that the target can run
local function prepare_invariants(invariants, run)
  local offered = {}
  for name, row in pairs(invariants) do
    if is_offered(row) then
      offered[name] = row
      native.count_invariant(name, false)
    else
      native.skip_invariant(name, row.needs)
    end
  end
  if next(invariants) and not next(offered) then not_applicable("the target lacks what each invariant needs") end

  return function()
    for name, row in pairs(offered) do check_invariant(name, row, run) end
  end
end

---@param c faultline.cluster
---@return table run what the author's functions share
local function new_run(c)
  local run, clients = { c = c }, {}
  function run.client(m)
    if m == run then error("found run:client(m), expected run.client(m), with a dot", 2) end
    clients[m] = clients[m] or c:client { endpoints = m, timeout = 3 * E, reconnect = E }
    return clients[m]
  end
  return run
end

local OWN_FIELDS = { options = true, setup = true, steps = true, cases = true, invariants = true }

---@param given table
local function check_fields(given)
  local is_known, names = {}, {}
  for field in pairs(OWN_FIELDS) do table.insert(names, field) end
  local place = 1
  while native.scenario_field(place) do
    if native.scenario_field(place) ~= "run" then table.insert(names, native.scenario_field(place)) end
    place = place + 1
  end

  for _, field in ipairs(names) do is_known[field] = true end
  for key in pairs(given) do
    if not is_known[key] then native.wrong(key, "fuzzer", "one of: " .. table.concat(names, ", ")) end
  end
end

---@param name string
---@param given table
return function(name, given)
  local steps = read_rows("steps", given.steps or {}, "act")
  local cases = read_rows("cases", given.cases or {}, "run")
  local invariants = read_rows("invariants", given.invariants or {}, "check")
  local setup = given.setup and read_row("setup", given.setup, "run")
  if given.run then native.wrong(given.run, "fuzzer: run", "steps or cases in its place") end
  check_fields(given)
  if cases[RANDOM_CASE] then native.wrong(RANDOM_CASE, "fuzzer: cases", "another name than the default case's") end
  if not (next(steps) or next(cases)) then native.wrong(nil, "fuzzer: steps", "at least one step or case") end

  local turns, values = turns_of(cases, next(steps) ~= nil), { RANDOM_CASE }
  for case in pairs(cases) do table.insert(values, case) end
  declare_param("case", { values = values })

  local options = { seeds = { core = 200, server = 20 }, limit = 3600 }
  for key, value in pairs(given) do
    if not OWN_FIELDS[key] then options[key] = value end
  end
  check_table("tags", given.tags or {}, "a list of strings")
  options.tags = { "swarm", "own-steps", table.unpack(given.tags or {}) }
  options.cluster = draw_cluster(given.options or {}, given.cluster or {})

  function options.run(c)
    for step in pairs(steps) do count_row("step", step, false) end
    for case in pairs(cases) do count_row("case", case, false) end
    if #turns == 0 then not_applicable("the target lacks what each case needs") end

    local run = new_run(c)
    local check = prepare_invariants(invariants, run)

    c:await_healthy()
    if setup then setup.act(run) end
    local case = param("case", choose_in_turn(turns))
    if case == RANDOM_CASE then
      take_random_steps(run, steps, check)
    else
      cases[case].act(run)
      count_row("case", case, true)
    end
    check()
    if case == RANDOM_CASE then c:audit { steps = { "catch_up", "serve" } } end
  end
  scenario(name)(options)
end
