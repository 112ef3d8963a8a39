-- SPDX-License-Identifier: Apache-2.0
-- Reads a saved /metrics page of etcd, in Prometheus's text format. pages.lua decides what its figures mean.
--
-- One file may hold the pages of several members. Prometheus tells them apart by labels such as `instance`. Where pages
-- were simply joined, the next one begins with the first sample that has appeared before.
--
-- Returns { pages }, or { line, problem } for the first line that is wrong.
local require = ...
local native = require "native"
local text, file = native.text, native.file

local FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket"
local PEER = "etcd_network_peer_round_trip_time_seconds_bucket"
local IS_SIZE = { etcd_mvcc_db_total_size_in_bytes = true, etcd_debugging_mvcc_db_total_size_in_bytes = true }
local IS_ETCDS_LABEL = { le = true, To = true, server_id = true, Local = true, Remote = true, alarm_type = true }
local SECONDS_MAX, VALUE_MAX = 3600, 2^53

---@alias faultline.histogram { limit: number, count: number, line: integer }[] cumulative

---@class faultline.page
---@field fsync faultline.histogram
---@field round_trips table<string, faultline.histogram> by the peer's id
---@field round_trip_sums table<string, number>
---@field active_peers table<string, true>
---@field inactive_peers table<string, true> down, or removed since the member started
---@field unreached_peers table<string, true> to which it has failed to send, at any time
---@field alarms table<string, true>
---@field has_leader? boolean
---@field known_peers table<string, true> with the member itself; from etcd 3.6 on
---@field lines table<string, integer> where each metric first appears
---@field file string
---@field seen table<string, true> its samples
---@field id? string
---@field size? integer
---@field quota? integer negative if there is none
---@field leader_changes? number
---@field started? number in Unix time
---@field saved? number the latest Unix time that the page shows
---@field has_network? boolean false if the page was cut down to other metrics

---Samples that only add detail, so one without a usable value is skipped.
---@type table<string, fun(page: faultline.page, value: number, labels: table<string, string>)>
local details = {
  etcd_server_id = function(page, _, labels) page.id = labels.server_id end,
  etcd_server_has_leader = function(page, value) page.has_leader = value > 0 end,
  etcd_debugging_server_alarms = function(page, value, labels)
    if value > 0 and labels.alarm_type then page.alarms[labels.alarm_type] = true end
  end,
  etcd_network_peer_sent_failures_total = function(page, value, labels)
    if value > 0 and labels.To then page.unreached_peers[labels.To] = true end
  end,
  etcd_server_quota_backend_bytes = function(page, value) page.quota = math.floor(value) end,
  etcd_server_leader_changes_seen_total = function(page, value) page.leader_changes = value end,
  etcd_network_client_grpc_received_bytes_total = function(page) page.has_network = true end,
  process_start_time_seconds = function(page, value) page.started = value end,
  -- A page has no time of its own, but Go collects garbage at least every two minutes.
  go_memstats_last_gc_time_seconds = function(page, value) page.saved = value end,
  etcd_network_peer_round_trip_time_seconds_sum = function(page, value, labels)
    page.round_trip_sums[labels.To or ""] = value
  end,
  etcd_network_active_peers = function(page, value, labels)
    page.id = page.id or labels.Local
    if labels.Remote then (value > 0 and page.active_peers or page.inactive_peers)[labels.Remote] = true end
  end,
  etcd_network_known_peers = function(page, value, labels)
    page.id = page.id or labels.Local
    if value > 0 and labels.Remote then page.known_peers[labels.Remote] = true end
  end,
}

---@type faultline.page[]
local pages = {}
---@type table<string, faultline.page> by the labels that Prometheus has added
local current = {}
local number = 0 -- Of the present line.

---@type fun(name: string, labels: table<string, string>): faultline.page
local function page_of(name, labels)
  local source, sample = "", name
  for label, value in pairs(labels) do
    if IS_ETCDS_LABEL[label] then sample = sample .. "\n" .. value else source = source .. "\n" .. value end
  end

  if not current[source] or current[source].seen[sample] then
    current[source] = { fsync = {}, round_trips = {}, round_trip_sums = {}, active_peers = {}, inactive_peers = {},
                        known_peers = {}, unreached_peers = {}, alarms = {}, seen = {}, lines = {}, file = file }
    table.insert(pages, current[source])
  end
  current[source].seen[sample] = true
  current[source].lines[name] = current[source].lines[name] or number
  return current[source]
end

---@type fun(name: string, labels: table<string, string>, count: number, line: integer): string?
local function read_bucket(name, labels, count, line)
  local limit = labels.le == "+Inf" and math.huge or tonumber(labels.le or "")
  if not limit or limit < 0 or (limit > SECONDS_MAX and labels.le ~= "+Inf") then
    return name .. ": expected a label le with a number of seconds"
  end

  local page = page_of(name, labels)
  local histogram = page.fsync
  if name == PEER then
    histogram = page.round_trips[labels.To or ""] or {}
    page.round_trips[labels.To or ""] = histogram
  end
  table.insert(histogram, { limit = limit, count = count, line = line })
  return nil
end

---@type fun(name: string, rest: string, line: integer): string?
local function read_sample(name, rest, line)
  local label_text, value_text = rest:match "^%s*{(.*)}%s*(%S*)"
  local value = tonumber(value_text or rest:match "^%s+(%S+)" or "")
  local labels = {}
  for label, content in (label_text or ""):gmatch '([%w_]+)%s*=%s*"([^"]*)"' do labels[label] = content end

  if details[name] then
    if value and math.abs(value) < VALUE_MAX then details[name](page_of(name, labels), value, labels) end
    return nil
  end
  if not value or value < 0 or value >= VALUE_MAX then return name .. ": expected a number from 0 up as its value" end
  if IS_SIZE[name] then
    local page = page_of(name, labels)
    page.size, page.lines.size = math.floor(value), line
    return nil
  end
  return read_bucket(name, labels, value, line)
end

---@type fun(buckets: faultline.histogram): integer?, string?
local function sort_and_check(buckets)
  table.sort(buckets, function(a, b) return a.limit < b.limit end)
  for i = 2, #buckets do
    if buckets[i].count < buckets[i - 1].count then
      return buckets[i].line, "found a count below that of the previous bucket, expected cumulative counts"
    end
  end
  if #buckets == 1 or (#buckets > 0 and buckets[#buckets].limit ~= math.huge) then
    return buckets[#buckets].line, 'found part of a histogram, expected its buckets up to le="+Inf"'
  end
end

---Also drops the histograms without a sample.
---@type fun(page: faultline.page): integer?, string?
local function check_page(page)
  local line, problem = sort_and_check(page.fsync)
  if problem then return line, problem end
  if #page.fsync > 0 and page.fsync[#page.fsync].count == 0 then page.fsync = {} end

  for peer, buckets in pairs(page.round_trips) do
    line, problem = sort_and_check(buckets)
    if problem then return line, problem end
    if buckets[#buckets].count == 0 then page.round_trips[peer] = nil end
  end
end

for line in text:gmatch "([^\n]*)\n?" do
  number = number + 1
  local name, rest = line:match "^%s*([%w_]+)(.*)"
  local is_read = name == FSYNC or name == PEER or IS_SIZE[name] or details[name]
  local problem = is_read and read_sample(name, rest, number)
  if problem then return { line = number, problem = problem } end
end

local has_figures = false
for _, page in ipairs(pages) do
  local line, problem = check_page(page)
  if problem then return { line = line, problem = problem } end
  has_figures = has_figures or #page.fsync > 0 or next(page.round_trips) ~= nil or page.size ~= nil
end
if not has_figures then
  return { line = 1, problem = "found no fsync time, peer latency or database size, expected etcd's metrics" }
end
return { pages = pages }
