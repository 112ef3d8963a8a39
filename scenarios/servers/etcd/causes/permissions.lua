-- Conditions for bugs in permissions.
local evidence = require "causes.evidence"

local last, is_write = evidence.last, evidence.is_write

local causes = {}

function causes.open_ended_watch(run) return run.sentence:find "WatchCreate .* may not read the whole range" end

---@param run table
---@return table[] operations those of the permitted transaction that need the access which the user lacks
local function forbidden_operations(run)
  local client, sent, access, key = run.sentence:match
    'client (%d+)\'s transaction .-sent at ([%d.]+) s.* may not (%a+) [%a ]*key "(.-)"'
  local call, found = client and last(run:select("invoke", "^txn", "c" .. client), tonumber(sent) + 0.001), {}
  for _, op in ipairs(call and call.operations or {}) do
    local needs_access = access == "write" and is_write(op) or access == "read" and (op.prev_kv or not is_write(op))
    if op.key == key and needs_access then found[#found + 1] = op end
  end
  return found
end

function causes.previous_value_in_transaction(run)
  local operations = forbidden_operations(run)
  for _, op in ipairs(operations) do
    if op.kind ~= "put" or not run.sentence:find "may not read" then return false end
  end
  return operations[1]
end

-- A comparison has the branch of its transaction, and any other operation one level more.
function causes.nested_transaction(run)
  local operations = forbidden_operations(run)
  for _, op in ipairs(operations) do
    local _, depth = op.branch:gsub("[sf]", "")
    if depth < (op.kind == "compare" and 1 or 2) then return false end
  end
  return operations[1] and not causes.previous_value_in_transaction(run)
end

-- A role has had permissions for one key and for a range from that key, and a later grant took the access from one.
function causes.permission_not_reduced(run)
  local access, used = run.sentence:match 'may not (%a+) [%a ]*key "(.-)"'
  local had_access, is_reduced = {}, false
  for _, call in ipairs(access and run:select("invoke", "^grant .* access on") or {}) do
    local given, key, shape, role = call.text:match '^grant (.-) access on "(.-)"(.-) to role (.*)'
    local own, has_access = role .. key .. shape, given:find(access) ~= nil
    local other = role .. key .. (shape == "" and " (a range)" or "")
    local covers = key == used or shape ~= "" and key < used
    is_reduced = is_reduced or covers and had_access[own] and not has_access and had_access[other] ~= nil
    had_access[own] = has_access
  end
  return is_reduced
end

return causes
