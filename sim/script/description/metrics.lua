-- SPDX-License-Identifier: Apache-2.0
-- Fills in a description from a saved /metrics page of etcd, in Prometheus's text format. What the description says
-- itself stays. Returns nothing, or a line number and what is wrong there.
local described, page = ...

local FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket"
local PEER = "etcd_network_peer_round_trip_time_seconds_bucket"
local IS_SIZE = { etcd_mvcc_db_total_size_in_bytes = true, etcd_debugging_mvcc_db_total_size_in_bytes = true }
local QUANTILES, SECONDS_MAX = 1000, 3600

---@alias faultline.histogram { limit: number, count: number, line: integer }[] cumulative

---@type table<string, table<string, faultline.histogram>> by metric, and by the labels other than `le`
local histograms = { [FSYNC] = {}, [PEER] = {} }
---@type integer?
local size

---@type fun(name: string, rest: string, line: integer): string?
local function read_sample(name, rest, line)
  local labels, text = rest:match "^%s*{(.*)}%s*(%S*)"
  local value = tonumber(text or rest:match "^%s+(%S+)" or "")
  if not value or value < 0 or value >= 2^53 then return name .. ": expected a number from 0 up as its value" end
  if IS_SIZE[name] then
    size = math.max(size or 0, math.floor(value))
    return nil
  end

  local bound = (labels or ""):match '%f[%w_]le%s*=%s*"([^"]*)"'
  local limit = bound == "+Inf" and math.huge or tonumber(bound or "")
  if not limit or limit < 0 or (limit > SECONDS_MAX and bound ~= "+Inf") then
    return name .. ": expected a label le with a number of seconds"
  end

  -- The pages of several members may have been joined, and then have the same labels.
  local all, series = histograms[name], labels:gsub('%f[%w_]le%s*=%s*"[^"]*"', "")
  all[series] = all[series] or {}
  for _, bucket in ipairs(all[series]) do
    if bucket.limit == limit then
      all[series .. line], all[series] = all[series], {}
      break
    end
  end
  table.insert(all[series], { limit = limit, count = value, line = line })
  return nil
end

---@type fun(buckets: faultline.histogram): integer?, string?
local function sort_and_check(buckets)
  table.sort(buckets, function(a, b) return a.limit < b.limit end)
  for i = 2, #buckets do
    if buckets[i].count < buckets[i - 1].count then
      return buckets[i].line, "found a count below that of the previous bucket, expected cumulative counts"
    end
  end
  if #buckets < 2 or buckets[#buckets].limit ~= math.huge then
    return buckets[#buckets].line, 'found part of a histogram, expected its buckets up to le="+Inf"'
  end
end

---Interpolates within a bucket, as Prometheus does. The last bucket has no end, so its start stands for it.
---@type fun(buckets: faultline.histogram, share: number): number
local function quantile(buckets, share)
  local rank, below = share * buckets[#buckets].count, { limit = 0, count = 0 }
  for i = 1, #buckets - 1 do
    local bucket = buckets[i]
    if bucket.count >= rank then
      return below.limit + (bucket.limit - below.limit) * (rank - below.count) / (bucket.count - below.count)
    end
    below = bucket
  end
  return below.limit
end

---The series with the highest mean, or nil if none has a sample.
---@type fun(name: string, scale: number): faultline.distribution?
local function slowest(name, scale)
  local worst, worst_sum = nil, -1
  for _, buckets in pairs(histograms[name]) do
    if buckets[#buckets].count > 0 then
      local points, sum = {}, 0
      for i = 1, QUANTILES do
        points[i] = scale * quantile(buckets, (i - 0.5) / QUANTILES)
        sum = sum + points[i]
      end
      if sum > worst_sum then worst, worst_sum = points, sum end
    end
  end
  return worst and empirical(worst)
end

-- PowerShell saves UTF-16, and the names and numbers are ASCII.
page = page:gsub("^\xef\xbb\xbf", ""):gsub("^[\xfe\xff][\xfe\xff]", ""):gsub("\0", ""):gsub("\r\n?", "\n")
local number = 0
for line in page:gmatch "([^\n]*)\n?" do
  number = number + 1
  local name, rest = line:match "^%s*(etcd_[%w_]+)(.*)"
  local problem = (histograms[name] or IS_SIZE[name]) and read_sample(name, rest, number)
  if problem then return number, problem end
end

for _, all in pairs(histograms) do
  for _, buckets in pairs(all) do
    local line, problem = sort_and_check(buckets)
    if problem then return line, problem end
  end
end

local sync, latency = slowest(FSYNC, 1), slowest(PEER, 1 / 2)
if not (sync or latency or size) then
  return 1, "found no fsync time, peer latency or database size, expected etcd's /metrics page"
end

described.disk, described.network = described.disk or {}, described.network or {}
described.disk.sync = described.disk.sync or sync
if not described.disk.sync then
  return 1, "found no sample of " .. FSYNC .. "; save the whole page, or give disk.sync"
end
described.data = described.data or size
if not described.network.rtt then described.network.latency = described.network.latency or latency end
