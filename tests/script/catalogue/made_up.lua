-- Builds made-up runs, as the conditions of a catalogue receive them.
local queries = require "queries" -- A copy of sim/script/catalogue/queries.lua.

local made_up = {}

---@param name string
---@param body fun()
function made_up.case(name, body) scenario(name) { seeds = 1, cluster = { members = 1 }, run = body } end

---@param finding table
---@param events table[]
---@param time? number
---@return table run
function made_up.run_of(finding, events, time)
  local run = { finding = finding, machine = finding.member, time = time or 10, events = events }
  function run.select(_, kind, filter, machine)
    local found = {}
    for _, event in ipairs(events) do
      local passes = type(filter) ~= "string" or (event.text or ""):find(filter)
      for field, value in pairs(type(filter) == "table" and filter or {}) do
        passes = passes and event[field] == value
      end
      if event.kind == kind and passes and (not machine or event.machine == machine) then found[#found + 1] = event end
    end
    return found
  end
  for name, method in pairs(queries.methods) do run[name] = method end
  return run
end

---@param time number
---@param machine string
---@param kind string
---@param fields? table
---@return table
function made_up.event(time, machine, kind, fields)
  fields = fields or {}
  fields.time, fields.machine, fields.kind = time, machine, kind
  fields.stack = fields.stack or fields.held_in
  return fields
end

---@param time number
---@param member string?
---@param text string
---@return table
function made_up.log(time, member, text) return made_up.event(time, member, "log", { text = text }) end

---@param time number
---@param member string?
---@param term integer
---@return table
function made_up.leads(time, member, term)
  return made_up.event(time, member, "role", { role_name = "leader", term = term })
end

---@param result any of a cause with scopes
---@return string damaged such as "cluster", "m1 m2" or "key a"; "" for nothing
function made_up.damaged(result)
  local names = {}
  for i, damage in ipairs(result and (result.since and { result } or result) or {}) do
    names[i] = damage.cluster and "cluster" or damage.key and "key " .. damage.key or damage.member or damage.lease
  end
  return table.concat(names, " ")
end

return made_up
