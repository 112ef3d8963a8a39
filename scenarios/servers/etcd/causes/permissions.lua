-- Conditions for bugs in permissions. Most depend on the request alone, whichever member serves it.
local evidence = require "causes.evidence"

local covers, is_write = evidence.covers, evidence.is_write

local causes = {}

-- The user may read the first key, which is all that etcd checks for a watch without an end.
function causes.open_ended_watch(run)
  local finding = run.finding
  return finding.request == "WatchCreate" and finding.whole_range and finding.range_end == "\0"
end

---@param run table
---@return table[] operations those of the permitted transaction that need the access which the user lacks
local function forbidden_operations(run)
  local finding, found = run.finding, {}
  local call = finding.request == "txn" and evidence.failed_call(run)
  for _, op in ipairs(call and call.operations or {}) do
    local needs = { write = is_write(op), read = op.prev_kv or not is_write(op) }
    -- With `whole_range`, the user has the access to the first key.
    if op.key == finding.key and needs[finding.access] and (op.range_end ~= "" or not finding.whole_range) then
      found[#found + 1] = op
    end
  end
  return found
end

function causes.previous_value_in_transaction(run)
  local operations = forbidden_operations(run)
  for _, op in ipairs(operations) do
    if op.kind ~= "put" then return false end
  end
  return run.finding.access == "read" and operations[1]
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

-- The alarm replaces the code that applies entries, until it is disarmed or the member restarts. Plain reads do not
-- pass through that code, and it refuses puts.
function causes.write_during_alarm(run)
  local finding = run.finding
  local writes = finding.access == "write" or finding.request == "delete"
  local call = finding.request == "txn" and evidence.failed_call(run)
  for _, op in ipairs(call and call.operations or {}) do writes = writes or is_write(op) end
  if not writes or finding.request == "put" then return false end
  for _, raised in ipairs(run:select("log", "alarm[ %u]* raised", finding.member)) do
    local disarmed = evidence.first(run:select("log", "alarm disarmed", finding.member), raised.time)
    local has_ended = disarmed and disarmed.time < finding.sent_at
      or evidence.started(run, finding.member, finding.sent_at) > raised.time
    if raised.text:find("NOSPACE") and raised.time <= finding.returned_at and not has_ended then return true end
  end
  return false
end

-- A grant took the access to one of the finding's keys from a role, which had another permission with the same first
-- key.
function causes.permission_not_reduced(run)
  local finding, earlier = run.finding, {}
  for _, event in ipairs(run.events) do
    local grant = event.permission
    local concerns = grant and (covers(grant, finding.key) or finding.whole_range and covers(finding, grant.key))
    if concerns and not grant[finding.access] then
      local had_access, has_sibling = false, false
      for _, other in ipairs(earlier) do
        if other.role == grant.role and other.key == grant.key then
          had_access = had_access or other.range_end == grant.range_end and other[finding.access]
          has_sibling = has_sibling or other.range_end ~= grant.range_end
        end
      end
      if had_access and has_sibling then return true end
    end
    earlier[#earlier + 1] = grant
  end
  return false
end

-- The only granted ranges that cover the finding's key begin with the empty key.
function causes.range_from_empty_key(run)
  local is_covered = false
  for _, event in ipairs(run.events) do
    local grant = event.permission
    if grant and covers(grant, run.finding.key) then
      if grant.key ~= "" then return false end
      is_covered = true
    end
  end
  return is_covered
end

return causes
