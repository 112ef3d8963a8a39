-- SPDX-License-Identifier: Apache-2.0
-- Says what the files of --cluster amount to, so that an operator can see her own cluster in a report. Returns its
-- lines.

---@class faultline.summary_options
---@field files string
---@field members integer
---@field heartbeat? number
---@field election? number
---@field data integer
---@field quota integer

---@type table, faultline.summary_options
local described, options = ...

local MIB, DAY = 2^20, 24 * 3600

---@type fun(seconds: number): string
local function duration(seconds)
  if seconds >= 0.9995 then return ("%.3g s"):format(seconds) end
  return ("%.3g ms"):format(seconds * 1000)
end

---@type fun(bytes: number): string
local function size(bytes)
  if bytes >= 1000 * MIB then return ("%.3g GiB"):format(bytes / MIB / 1024) end
  return ("%.3g MiB"):format(bytes / MIB)
end

---@type fun(count: number, noun: string): string
local function counted(count, noun) return ("%.0f %s%s"):format(count, noun, count == 1 and "" or "s") end

---@type fun(delay: any): string
local function percentiles(delay)
  local median, longest = duration(quantile(delay, 0.5)), duration(quantile(delay, 1))
  if median == longest then return median end
  return ("%s (p99 %s, longest %s)"):format(median, duration(quantile(delay, 0.99)), longest)
end

---@return string
local function describe_cluster()
  local parts = { counted(options.members, "member") }
  if options.election then
    table.insert(parts, "heartbeat " .. duration(options.heartbeat))
    table.insert(parts, "election timeout " .. duration(options.election))
  end
  return options.files .. ": " .. table.concat(parts, ", ")
end

---@param lines string[]
local function describe_use(lines)
  local parts = {}
  if options.data > 0 then table.insert(parts, size(options.data) .. " of data") end
  if (described.cluster or {}).quota and options.quota > 0 then table.insert(parts, "quota " .. size(options.quota)) end
  if (described.load or {}).rate then table.insert(parts, ("%g requests a second"):format(described.load.rate)) end
  if described.leader then table.insert(parts, "the leader stays at " .. described.leader) end
  if #parts > 0 then table.insert(lines, table.concat(parts, ", ")) end
end

---@param lines string[]
local function describe_disks(lines)
  local disk, own_count = described.disk or {}, 0
  for number, own in pairs(disk.member or {}) do
    if own.sync then
      own_count = own_count + 1
      table.insert(lines, ("fsync of m%d: %s"):format(number, percentiles(own.sync)))
    end
  end

  if own_count < options.members then
    local subject = own_count > 0 and "fsync of the others: " or "fsync: "
    table.insert(lines, subject .. (disk.sync and percentiles(disk.sync) or "not given, so that of a fast SSD"))
  end
  if disk.bandwidth then table.insert(lines, ("disk bandwidth: %s a second"):format(size(disk.bandwidth))) end
end

---@param lines string[]
local function describe_network(lines)
  local sites, network = {}, described.network or {}
  for name, count in pairs(described.sites or {}) do table.insert(sites, ("%s %d"):format(name, count)) end
  if #sites > 0 then table.insert(lines, "members by site: " .. table.concat(sites, ", ")) end

  if type(network.rtt) == "table" then
    local pairs_given, places = {}, #sites > 0 and #sites or options.members
    for name, round_trip in pairs(network.rtt) do
      if name ~= "within" and name ~= "between" then table.insert(pairs_given, name .. " " .. duration(round_trip)) end
    end
    if network.rtt.between and #pairs_given < places * (places - 1) / 2 then
      local whom = #pairs_given > 0 and "the others" or "sites"
      table.insert(pairs_given, duration(network.rtt.between) .. " between " .. whom)
    end
    if network.rtt.within then
      local where = #sites > 0 and " within a site" or " from a client to its own member"
      table.insert(pairs_given, duration(network.rtt.within) .. where)
    end
    table.insert(lines, "round trips: " .. table.concat(pairs_given, ", "))
  elseif network.rtt or network.latency then
    table.insert(lines, "round trips: " .. duration(network.rtt or 2 * quantile(network.latency, 0.5)))
  end
end

---@param lines string[]
local function describe_history(lines)
  local observed = described.observed or {}
  if not observed.leader_changes then return end

  local period = observed.uptime and (" in %.3g days"):format(observed.uptime / DAY) or ", in an unknown uptime"
  table.insert(lines, "seen: " .. counted(observed.leader_changes, "leader change") .. period)
end

local lines = { describe_cluster() }
describe_use(lines)
describe_disks(lines)
describe_network(lines)
describe_history(lines)
return table.concat(lines, "\n")
