-- SPDX-License-Identifier: Apache-2.0
-- Narrows the rest of a file to one scenario. A few seeds with equal choices cannot meet what the original demands of
-- a whole campaign, so those demands go: `sometimes`, `arms`, statistics, and that each fault and trigger is used.
-- The assertion that once failed must still run: see failed_assertion.h.
local require = ...
local native = require "native"
local given, globals = native.given, native.globals
local declare, require_file = globals.scenario, globals.require
local ipairs, pairs, type, unpack = ipairs, pairs, type, table.unpack

local CAMPAIGN_OPTIONS = { "arms", "expect", "shows", "figure", "grid", "source" }

-- The prompt checks these bounds too, since a single run can break them.
---@type fun(rows: table[]?): table[]?
local function bounds_of_one_run(rows)
  local kept = {}
  for _, row in ipairs(rows or {}) do
    if (row.stat == "max" and not row.min) or (row.stat == "min" and not row.max) then kept[#kept + 1] = row end
  end
  if #kept > 0 then return kept end
  return nil
end

---The file has only the name of a row that is a table.
---@type fun(grid: table<string, any[]>)
local function find_rows(grid)
  for axis, values in pairs(grid) do
    for _, row in ipairs(values) do
      if type(row) == "table" and row.name == given.point[axis] then given.point[axis] = row end
    end
  end
end

---@type fun(original: table): table
local function narrow(original)
  if given.point then find_rows(original.grid or {}) end

  local options = {}
  for key, value in pairs(original) do
    options[key] = value
    if given.point and type(value) == "function" then
      options[key] = function() return value(given.point) end
    end
  end
  if given.point then options.run = function(c) return original.run(c, given.point) end end
  if given.demand then
    local run = options.run
    function options.run(c)
      c:demand(given.demand)
      return run(c)
    end
  end

  for _, key in ipairs(CAMPAIGN_OPTIONS) do options[key] = nil end
  options.intends = { "idle_fault", "idle_trigger", "skipped_assertion", unpack(original.intends or {}) }
  options.seeds, options.data = given.seeds or options.seeds, given.data or options.data
  if given.strict ~= nil then options.strict = given.strict end
  if given.seed then options.seeds, options.expect = 1, bounds_of_one_run(original.expect) end
  return options
end

local count = 0

---@type fun(name: string, options: table?): function?
local function maybe_declare(name, options)
  if options == nil then
    return function(later) maybe_declare(name, later) end
  end

  count = count + 1
  if not given.seed then name = "shrunk: " .. name end
  if count == (given.scenario or 1) then declare(name, narrow(options)) end
end

local modules, loaded = given.modules or {}, {}

---@type fun(name: string): any
function globals.require(name)
  if not modules[name] then return require_file(name) end
  if loaded[name] == nil then loaded[name] = modules[name]() or true end
  return loaded[name]
end

globals.scenario, globals.experiment = maybe_declare, maybe_declare
function globals.sometimes() end
function globals.param_used() end
