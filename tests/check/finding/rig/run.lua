-- SPDX-License-Identifier: Apache-2.0
-- test (sanitized): BUILD/tests/finding_rig FILE HERE/../pairs/*.lua
-- finding_rig run.lua FILE…: plays the cases of these files, and each of their variations. ../README.md has an example.
-- Prints the checker, rule and sentence of each case that tripped and had a variation that held.
local script, files = ..., { select(2, ...) }
package.path = script:gsub("run%.lua$", "?.lua")
local check = require "check"

local changed -- The names of the details in which this run differs from its case.
local met -- The details that this run has asked about.
local failure_count, run_count = 0, 0

local function detail(must_hold)
  return function(name, ...)
    met[#met + 1] = { name = name, must_hold = must_hold }
    if select("#", ...) == 0 then return changed[name] end
    return (select(changed[name] and 2 or 1, ...))
  end
end

local function with(base, changes)
  local copy = {}
  for _, fields in ipairs { base, changes or {} } do
    for key, value in pairs(fields) do copy[key] = value end
  end
  return copy
end

local function fail(case, variation, problem)
  failure_count = failure_count + 1
  io.stderr:write(("%s: %s%s: %s\n"):format(case.place, case.words, variation, problem))
end

local function play(case, changes, variation, must_hold)
  changed, met, run_count = changes, {}, run_count + 1
  check.reset {}
  local is_done, checker, sentence, rule = pcall(function() return (case.body() or check.conclude)() end)

  if not is_done then
    fail(case, variation, checker)
  elseif not checker then
    if not must_hold then fail(case, variation, "held") end
  elseif must_hold or not (checker .. ": " .. sentence):find(case.pattern) then
    fail(case, variation, ("found %s: %s"):format(checker, sentence))
  elseif checker ~= "not judged" then
    return table.concat({ checker, rule or "", sentence }, "\t")
  end
end

-- Changes each detail that the last run was the first to ask about. Returns whether one of them must make it hold.
local function vary(case, changes, variation, known)
  local details, has_holding = {}, false
  known = with(known)
  for _, each in ipairs(met) do
    if not known[each.name] then details[#details + 1] = each end
    known[each.name] = true
  end

  for _, each in ipairs(details) do
    local more = with(changes, { [each.name] = true })
    local name = variation .. (each.must_hold and ", unless " or ", even if ") .. each.name
    play(case, more, name, each.must_hold)
    vary(case, more, name, known)
    has_holding = has_holding or each.must_hold
  end
  return has_holding
end

local function trips(words, body)
  local caller = debug.getinfo(2, "Sl")
  local case = { words = words, body = body, pattern = words:gsub("%p", "%%%0"):gsub("…", ".*"),
    place = caller.source:match "[^/@]*$" .. ":" .. caller.currentline }

  local earlier_failures = failure_count
  local finding = play(case, {}, "", false)
  if not vary(case, {}, "", {}) then fail(case, "", "no variation holds; add one with `unless`") end
  if finding and failure_count == earlier_failures then print(finding) end
end

local function wait(seconds) return check.wait(math.floor(seconds * 1e9 + 0.5)) end

for name, value in pairs { check = check, trips = trips, unless = detail(true), even_if = detail(false), with = with,
  wait = wait, SECOND = 1000000000 } do
  rawset(_G, name, value)
end

for _, file in ipairs(files) do dofile(file) end
if run_count == 0 or failure_count > 0 then error(("%d of %d runs failed"):format(failure_count, run_count), 0) end
io.stderr:write(run_count, " runs\n")
