-- Stands in for a driver's catalogue. A condition counts only if it rejects the same finding about another member.
local bugs = require "shipped_bugs"

---@generic T: table
---@param original T
---@param changes table
---@return T
local function with(original, changes)
  for key, value in pairs(original) do
    if changes[key] == nil then changes[key] = value end
  end
  return changes
end

for _, bug in ipairs(bugs) do
  local cause = bug.cause
  function bug.cause(run)
    local witness = {}
    for i, operation in ipairs(run.finding.witness) do witness[i] = with(operation, { member = "m9" }) end
    return cause(run) and not cause(with(run, { finding = with(run.finding, { member = "m9", witness = witness }) }))
  end
end

return bugs
