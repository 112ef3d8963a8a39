-- What an operator can change about a described cluster, other than its timeouts. timeouts.lua tries these.
local common, topology = require "common", require "topology"
local changes = {}

local described = cluster_description() or {}

---@class faultline.setup what one point of a sweep runs with
---@field heartbeat number
---@field election number
---@field disk table
---@field sites? table<string, integer>
---@field rtt? number|table
---@field leader? string
---@field keepalive? table

---@class faultline.change
---@field kind integer of which a setup has at most one
---@field name string
---@field apply fun(setup: faultline.setup)

changes.SEVERAL, changes.TIMEOUTS = -1, 0
local SYNC, BANDWIDTH, SITE, LEADER, KEEPALIVE = 1, 2, 3, 4, 5

-- etcd's documentation asks for a p99 of at most 10 ms.
local GOOD_SYNC = { p50 = 2*ms, p99 = 10*ms, max = 50*ms }

---@type fun(original: table?): table
local function copy(original)
  local result = {}
  for key, value in pairs(original or {}) do result[key] = type(value) == "table" and copy(value) or value end
  return result
end

---@return faultline.setup
function changes.described()
  return { heartbeat = common.heartbeat, election = common.election, disk = copy(described.disk),
           leader = described.leader, keepalive = (described.load or {}).keepalive }
end

---@type fun(disk: table): table[]
local function all_disks(disk)
  local disks = { disk }
  for _, own in pairs(disk.member or {}) do table.insert(disks, own) end
  return disks
end

---@type fun(share: number): number
local function slowest_sync(share)
  local slowest = 0
  for _, disk in ipairs(all_disks(described.disk or {})) do
    slowest = math.max(slowest, quantile(disk.sync or 0, share))
  end
  return slowest
end

---@type fun(delay: any, limit: number): faultline.distribution
local function capped(delay, limit)
  local points, shares = {}, {}
  for percent = 0, 99 do table.insert(shares, percent / 100) end
  for halvings = 1, 20 do table.insert(shares, 1 - 0.01 / (1 << halvings)) end
  table.insert(shares, 1)
  for i, share in ipairs(shares) do points[i] = math.min(quantile(delay, share), limit) end
  return empirical(points, shares)
end

---@param list faultline.change[]
local function add_disks(list)
  local limit = 0.4 * common.election
  if slowest_sync(1) > limit then
    table.insert(list, { kind = SYNC, name = ("fsync of at most %g s"):format(limit), apply = function(setup)
      for _, disk in ipairs(all_disks(setup.disk)) do disk.sync = disk.sync and capped(disk.sync, limit) end
    end })
  end

  if slowest_sync(0.99) > GOOD_SYNC.p99 then
    table.insert(list, { kind = SYNC, name = "fsync of 2 ms, with a p99 of 10 ms", apply = function(setup)
      for _, disk in ipairs(all_disks(setup.disk)) do disk.sync = GOOD_SYNC end
    end })
  end

  local bandwidth = (described.disk or {}).bandwidth
  if bandwidth and described.data then
    local name = ("disks of %g MiB a second"):format(4 * bandwidth / MiB)
    table.insert(list, { kind = BANDWIDTH, name = name, apply = function(setup)
      for _, disk in ipairs(all_disks(setup.disk)) do disk.bandwidth = disk.bandwidth and 4 * disk.bandwidth end
    end })
  end
end

---The new site is as far away as the farthest two are from each other.
---@type fun(site: string): number|table|nil
local function round_trips_with(site)
  local rtt = (described.network or {}).rtt
  if type(rtt) ~= "table" then return rtt end

  local farthest, extended = 0, copy(rtt)
  for _, round_trip in pairs(rtt) do farthest = math.max(farthest, round_trip) end
  for other in pairs(described.sites) do extended[other .. "-" .. site] = farthest end
  return extended
end

---Moves members out of each site that holds the quorum.
---@param list faultline.change[]
local function add_site(list)
  local NEW = "another"
  local sites, most = copy(described.sites), (topology.size - 1) // 2
  if #topology.sites < 2 or sites[NEW] then return end

  local moved = 0
  for _, site in ipairs(topology.sites) do
    moved = moved + math.max(sites[site] - most, 0)
    sites[site] = math.min(sites[site], most)
  end
  if moved == 0 or moved > most then return end

  sites[NEW] = moved
  table.insert(list, { kind = SITE, name = ("%d member%s in another site"):format(moved, moved == 1 and "" or "s"),
                       apply = function(setup) setup.sites, setup.rtt = sites, round_trips_with(NEW) end })
end

---@return faultline.change[] those that could make a difference to this cluster
function changes.list()
  local list = {}
  add_disks(list)
  add_site(list)

  for _, place in ipairs(#topology.places > 1 and topology.places or {}) do
    if place ~= described.leader then
      table.insert(list, { kind = LEADER, name = "the leader kept at " .. place,
                           apply = function(setup) setup.leader = place end })
    end
  end

  if not (described.load or {}).keepalive then
    -- gRPC's clients ping at most every 10 s.
    table.insert(list, { kind = KEEPALIVE, name = "keepalive pings every 10 s, with a timeout of 2 s",
                         apply = function(setup) setup.keepalive = { every = 10*s, timeout = 2*s } end })
  end
  return list
end

return changes
