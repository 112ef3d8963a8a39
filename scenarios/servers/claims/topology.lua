-- What modes.lua and timeouts.lua need to know of the cluster that --cluster describes.
local common = require "common"
local topology = {}

local described = cluster_description() or {}

---@type table<string, number>
topology.objectives = described.objectives or {}

---@type integer
topology.size = (deployment() or described.cluster or {}).members or common.FAULT_TOLERANT

---The sites that have members, by name.
---@type string[]
topology.sites = {}
for name, count in pairs(described.sites or {}) do
  if count > 0 then table.insert(topology.sites, name) end
end

---A repair must not meet an objective for a cluster that would have missed it.
---@type number
topology.shortest_fault = math.max(topology.objectives.write_gap or 0, topology.objectives.read_gap or 0) + 2*s

---@type fun(c: faultline.cluster, site: string): faultline.member[]
function topology.members_in(c, site)
  local found = {}
  for _, m in ipairs(c:members()) do
    if m.site == site then table.insert(found, m) end
  end
  return found
end

---@type fun(members: faultline.member[]): integer
local function count_voters(members)
  local count = 0
  for _, m in ipairs(members) do
    if m.role ~= "learner" then count = count + 1 end
  end
  return count
end

---@type fun(c: faultline.cluster, lost: faultline.member[]): boolean
function topology.takes_quorum(c, lost) return 2 * count_voters(lost) >= count_voters(c:members()) end

---The fewest followers that take the quorum with them, or the only voter.
---@type fun(c: faultline.cluster): faultline.member[]
function topology.majority(c)
  local voters = count_voters(c:members())
  if voters == 1 then return { c:await_leader() } end
  return { table.unpack(c:followers(), 1, voters - voters // 2) }
end

---Lasts long enough for a controller to give up.
---@param lost faultline.member[]
function topology.lose_power(lost)
  for _, m in ipairs(lost) do common.power_off(m) end
  sleep(math.max(15*s, 8 * E, topology.shortest_fault))
  common.restart(lost)
end

return topology
