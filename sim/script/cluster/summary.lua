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

local require = ...
local native = require "native"

---@type table, faultline.summary_options
local described, options = native.described, native.options

local MIB, HOUR, DAY = 2^20, 3600, 24 * 3600
local observed = described.observed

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

---@type fun(seconds: number): string
local function period(seconds)
  if seconds < 60 then return counted(math.max(math.ceil(seconds), 1), "second") end
  if seconds < HOUR then return counted(math.ceil(seconds / 60), "minute") end
  return seconds < DAY and ("%.3g hours"):format(seconds / HOUR) or ("%.3g days"):format(seconds / DAY)
end

---@type fun(log: faultline.log): string
local function slow_syncs(log)
  local count = 0
  for _, stall in ipairs(log.stalls) do count = count + stall.count end
  local longest = count > 0 and (", the longest %s"):format(duration(log.stalls[#log.stalls].length)) or ""
  return ("%d over 1 s on %s%s; the rest fast (assumed)"):format(count, log.name, longest)
end

---@type fun(delay: any): string
local function percentiles(delay)
  local median, longest = duration(quantile(delay, 0.5)), duration(quantile(delay, 1))
  for _, sample in ipairs(observed.disks) do
    if sample.sync == delay and sample.log then return slow_syncs(sample.log) end
    if sample.sync == delay and sample.open_count > 0 then longest = "over " .. longest end
  end
  if median == longest then return median end
  return ("%s (p99 %s, longest %s)"):format(median, duration(quantile(delay, 0.99)), longest)
end

---@type fun(fact: faultline.fact): string
local function place(fact) return fact.line and ("%s:%d"):format(fact.file, fact.line) or fact.file end

---@type fun(key: string): string
local function mark(key)
  local fact = observed.origins[key][1]
  if not fact then return " (assumed)" end
  if fact.kind == "assumed" then
    return fact.distribution and (" (assumed for %s)"):format(fact.distribution) or " (assumed)"
  end
  return fact.is_partial and fact.kind == "stated" and " (assumed; more may have joined)" or ""
end

---@return string
local function describe_cluster()
  local parts = { counted(options.members, "member") .. mark("members") }
  if options.election then
    table.insert(parts, "heartbeat " .. duration(options.heartbeat) .. mark("heartbeat"))
    table.insert(parts, "election timeout " .. duration(options.election) .. mark("election"))
  end
  local files = { options.files ~= "" and options.files or nil }
  table.move(observed.files, 1, #observed.files, #files + 1, files)
  return table.concat(files, ", ") .. ": " .. table.concat(parts, ", ")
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
    local sync = disk.sync and percentiles(disk.sync) or "that of a fast SSD (assumed)"
    local is_borrowed = options.members > #observed.disks and (observed.origins.sync[1] or {}).kind == "measured"
    table.insert(lines, subject .. sync .. (is_borrowed and "; assumed also for the members without a file" or ""))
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
  elseif options.members > 1 then
    table.insert(lines, "round trips: those of a local network (assumed)")
  end
end

---@param lines string[]
local function describe_kubernetes(lines)
  local kubernetes = described.kubernetes or {}
  table.insert(lines, ("API servers use %s%s; controllers give up after %s%s"):format(
    kubernetes.endpoints == "local" and "their local member" or "all members", mark("endpoints"),
    duration(kubernetes.renew_deadline or 10), mark("renew_deadline")))
end

---The keys of combine.lua, in the order of the lines above.
---@type { key: string, label: string, format: fun(value: any): string }[]
local VALUES = {
  { key = "members", label = "members", format = tostring },
  { key = "heartbeat", label = "heartbeat", format = duration },
  { key = "election", label = "election timeout", format = duration },
  { key = "data", label = "data" },
  { key = "quota", label = "quota", format = size },
  { key = "sync", label = "fsync" },
  { key = "rtt", label = "round trips" },
  { key = "endpoints", label = "API servers", format = tostring },
  { key = "renew_deadline", label = "renew deadline", format = duration },
  { key = "retry_period", label = "retry period", format = duration },
}

---@type fun(lines: string[], kind: string)
local function describe_origins(lines, kind)
  local parts = {}
  for _, value in ipairs(VALUES) do
    local places = {}
    for _, fact in ipairs(observed.origins[value.key]) do
      if fact.kind == kind then table.insert(places, place(fact)) end
    end
    if #places > 0 then table.insert(parts, ("%s (%s)"):format(value.label, table.concat(places, ", "))) end
  end
  if #parts > 0 then table.insert(lines, kind .. ": " .. table.concat(parts, ", ")) end
end

---@param lines string[]
local function describe_conflicts(lines)
  for _, value in ipairs(VALUES) do
    for _, conflict in ipairs(observed.conflicts) do
      local best, other = table.unpack(conflict)
      if best.key == value.key then
        table.insert(lines, ("conflict: %s: %s is %s in %s, but %s applies, as %s in %s"):format(value.label,
          value.format(other.value), other.kind, place(other), value.format(best.value), best.kind, place(best)))
      end
    end
  end
end

---@param lines string[]
local function describe_history(lines)
  local longest
  for _, history in ipairs(observed.histories) do
    if history.is_log then
      table.insert(lines, ("seen in the logs: %s in %s, apart from starts, stops and crashes%s"):format(
        counted(history.changes, "leader change"), period(history.covered),
        history.covered < history.seconds and "; so short a time shows little" or ""))
    elseif not longest or (history.seconds or 0) > (longest.seconds or 0) then
      longest = history
    end
  end
  if not longest then return end

  local changes = "seen: " .. counted(observed.leader_changes or longest.changes, "leader change")
  if observed.uptime then
    table.insert(lines, changes .. " in " .. period(observed.uptime))
  elseif longest.seconds then
    table.insert(lines, ("%s in at most %s, which shows little"):format(changes, period(longest.seconds)))
  else
    table.insert(lines, changes .. ", in an unknown uptime")
  end
end

local lines = { describe_cluster() }
describe_use(lines)
describe_disks(lines)
describe_network(lines)
describe_kubernetes(lines)
describe_origins(lines, "measured")
describe_origins(lines, "stated")
describe_conflicts(lines)
table.move(observed.diagnosis.reading, 1, #observed.diagnosis.reading, #lines + 1, lines)
describe_history(lines)
table.move(observed.notes, 1, #observed.notes, #lines + 1, lines)
table.move(observed.incidents, 1, #observed.incidents, #lines + 1, lines)
return table.concat(lines, "\n")
