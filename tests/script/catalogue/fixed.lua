-- Stands in for etcd's catalogue, with one entry for each bug, which affects every version. Its cause asks the bug's
-- own about a finding on each member, without other operands. So it matches only if the run itself shows the defect.
local probes = {}

---@param bug table
---@param run table
---@return boolean
local function shows_defect(bug, run)
  for _, start in ipairs(run:select("start")) do
    local finding = { checker = "durability", member = start.machine, witness = {}, keys = {} }
    local view = setmetatable({ finding = finding, machine = start.machine, has_symptom = false }, { __index = run })

    -- A cause without scopes may need its symptom's operands, and the fixed release shows no symptom.
    local has_returned, result = pcall(bug.cause, view)
    if bug.scopes and not has_returned then error(result) end
    if has_returned and result and (not bug.scopes or result.since or result[1]) then return true end
  end
  return false
end

for _, bug in ipairs(require "shipped_bugs") do
  probes[#probes + 1] = bug.cause and {
    id = bug.id, title = bug.title, symptoms = { "expect: *", "assertion: *", "durability: *", "monotone: *" },
    cause = function(run) return shows_defect(bug, run) end,
  }
end
return probes
