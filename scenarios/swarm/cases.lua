-- The cases that take the place of a server's random faults. A fuzzer lists them as rows, and a seed runs the first
-- whose turn it is. `--param NAME=true` gives a case to every seed, and some must then run it; `false` to none.

local audits = require "audits"
local dimensions = require "dimensions"
local kit = require "toolkit"
local leases = require "workloads.leases"

---@class swarm.case
---@field name? string of its parameter
---@field applies? fun(c: faultline.cluster): any
---@field turn fun(c: faultline.cluster): any whether this seed has the case
---@field dimensions? string[] those that it can take
---@field has_leases? boolean a few leases must live through it
---@field audit? string the steps that follow it
---@field run fun(swarm: swarm.state, turn: any)

local cases = {}

-- Declares the parameters.
---@param rows swarm.case[]
---@return boolean is_named the user has asked for a case
function cases.declare(rows)
  return #kit.filter(rows, function(row) return row.name and declare_param(row.name, {}) == "true" end) > 0
end

---@param c faultline.cluster
---@param row swarm.case
---@param is_open boolean
---@return any turn
local function take_turn(c, row, is_open)
  local given, can_run = row.name and declare_param(row.name, {}), not row.applies or row.applies(c)
  if given == "true" then param_used(row.name, given, can_run or false) end
  if not can_run then return false end

  local turn = is_open and not given and row.turn(c)
  if row.name then return param(row.name, turn or false) end
  return turn
end

---@param swarm swarm.state
---@param rows swarm.case[]
---@param is_open boolean the user has not chosen what else the seed does
---@return boolean has_run
function cases.run(swarm, rows, is_open)
  local c = swarm.c
  is_open = is_open and not cases.declare(rows)
  for _, row in ipairs(rows) do
    local turn = take_turn(c, row, is_open)
    if turn then
      local release_leases = row.has_leases and leases.accompany(c)
      dimensions.around(swarm, row.dimensions, c:leader() or c[1], function() row.run(swarm, turn) end)
      if release_leases then release_leases() end
      if row.audit then audits.run(c, row.audit) end
      return true
    end
  end
  return false
end

return cases
