-- SPDX-License-Identifier: Apache-2.0
-- Fills in a description from the /metrics pages that metrics.lua has read. What the description or the
-- configuration says stays.
--
-- The pages with fsync times belong to m1, m2 and so on, in their order. A member without a page gets the slowest disk,
-- and a link that no page shows gets the longest round trip.
--
-- Returns nothing, or what is wrong.
---@type table, faultline.page[][], integer, table
local described, files, configured_members, configured = ...

local USUAL_MEMBERS, SITES_MAX = 3, 8
local ROUND_TRIP_MAX = 1.9
local UPTIME_MIN = 600 -- The page's time may be two minutes early.

---Each bucket keeps its weight, and is uniform within, as in Prometheus. The last has no end, so its start stands for
---it.
---@type fun(buckets: faultline.histogram): faultline.distribution
local function distribution_of(buckets)
  local total, points, shares = buckets[#buckets].count, {}, {}
  local below = { limit = 0, count = 0 }
  for _, bucket in ipairs(buckets) do
    if bucket.count > below.count then
      table.move({ below.limit, bucket.limit < math.huge and bucket.limit or below.limit }, 1, 2, #points + 1, points)
      table.move({ below.count / total, bucket.count / total }, 1, 2, #shares + 1, shares)
    end
    below = bucket
  end
  return empirical(points, shares)
end

---@type fun(buckets: faultline.histogram): number
local function mean_of(buckets)
  local sum, below = 0, { limit = 0, count = 0 }
  for _, bucket in ipairs(buckets) do
    local limit = bucket.limit < math.huge and bucket.limit or below.limit
    sum = sum + (bucket.count - below.count) * (below.limit + limit) / 2
    below = bucket
  end
  return sum / below.count
end

---etcd has two probers for each peer, and one of them connects again each time (rafthttp/transport.go). Half of the
---samples therefore take two round trips, or three with TLS. So the link's round trip is the median of the lower half,
---and at most two thirds of the mean, which is more precise than a bucket.
---@type fun(buckets: faultline.histogram, sum: number?): number
local function link_round_trip(buckets, sum)
  local round_trip = quantile(distribution_of(buckets), 1 / 4)
  local bucket_start = 0
  for _, bucket in ipairs(buckets) do
    if bucket.limit < round_trip then bucket_start = bucket.limit end
  end

  if sum then round_trip = math.max(math.min(round_trip, sum / buckets[#buckets].count * 2 / 3), bucket_start) end
  return math.min(round_trip, ROUND_TRIP_MAX)
end

---A removed member stays among the round trips until etcd restarts, and "0" is a peer that has not answered yet.
---@type fun(page: faultline.page): table<string, number>
local function links_of(page)
  local links = {}
  for peer, buckets in pairs(page.round_trips) do
    local is_present = peer ~= "0" and (page.active_peers[peer] or not next(page.active_peers))
    if is_present then links[peer] = link_round_trip(buckets, page.round_trip_sums[peer]) end
  end
  return links
end

---@type fun(set: table): integer
local function count_keys(set)
  local count = 0
  for _ in pairs(set) do count = count + 1 end
  return count
end

---@type faultline.page[], faultline.page[]
local pages, members = {}, {}
for _, file in ipairs(files) do table.move(file, 1, #file, #pages + 1, pages) end

-- Of two pages of one member, the later counts.
local numbers = {}
for _, page in ipairs(pages) do
  if #page.fsync > 0 then
    local number = numbers[page.id] or #members + 1
    members[number] = page
    if page.id then numbers[page.id] = number end
  end
end

---@return integer
local function count_members()
  local stated = 0
  for _, count in pairs(described.sites or {}) do stated = stated + (math.tointeger(count) or 0) end
  if stated > 0 then return stated end
  if math.tointeger(described.cluster.members) then return described.cluster.members end
  if configured_members > 0 then return configured_members end

  local count = math.max(#members, USUAL_MEMBERS)
  for _, page in ipairs(pages) do count = math.max(count, count_keys(links_of(page)) + 1) end
  local first = members[1]
  local is_alone = #members == 1 and first.has_network and not next(first.round_trips) and not next(first.active_peers)
  described.cluster.members = is_alone and 1 or count
  return described.cluster.members
end

---@param member_count integer
local function apply_disks(member_count)
  local disk, slowest = described.disk, members[1]
  for _, page in ipairs(members) do
    if mean_of(page.fsync) > mean_of(slowest.fsync) then slowest = page end
  end
  disk.sync = distribution_of(slowest.fsync)
  if #members == 1 or #members > member_count then return end

  disk.member = disk.member or {}
  for number, page in ipairs(members) do
    disk.member[number] = disk.member[number] or {}
    local own = disk.member[number]
    if type(own) == "table" then own.sync = own.sync or distribution_of(page.fsync) end
  end
end

---Gives each id its member's number. A page without its own id is the one peer that only the other pages list.
---@return boolean whether each page has a member of its own
local function number_peers()
  local peers = {}
  for _, page in ipairs(members) do
    for peer in pairs(links_of(page)) do peers[peer] = true end
  end

  for number, page in ipairs(members) do
    local links, unlisted = links_of(page), {}
    for peer in pairs(peers) do
      if not links[peer] then table.insert(unlisted, peer) end
    end
    if not page.id and (#unlisted ~= 1 or numbers[unlisted[1]]) then return false end
    numbers[page.id or unlisted[1]] = number
  end

  for peer in pairs(peers) do numbers[peer] = numbers[peer] or count_keys(numbers) + 1 end
  return true
end

---The site of each member, as sim/world/network/sites.c places them. Without sites, each member is its own.
---@type fun(member_count: integer): string[]
local function list_places(member_count)
  local places = {}
  for site, count in pairs(described.sites or {}) do
    for _ = 1, math.min(math.tointeger(count) or 0, SITES_MAX * SITES_MAX) do table.insert(places, tostring(site)) end
  end
  for number = #places + 1, member_count do places[number] = "m" .. number end
  return places
end

---@type fun(places: string[], shortest: number, longest: number): table<string, number>
local function round_trips_between(places, shortest, longest)
  local rtt = { within = shortest, between = places[1] ~= places[#places] and longest or nil }
  for number, page in ipairs(members) do
    for peer, round_trip in pairs(links_of(page)) do
      local a, b = places[math.min(number, numbers[peer])], places[math.max(number, numbers[peer])]
      local key = a == b and "within" or a .. "-" .. b
      rtt[key] = math.max(rtt[key] or 0, round_trip)
    end
  end
  return rtt
end

---@param member_count integer
local function apply_round_trips(member_count)
  local shortest, longest = math.huge, 0
  for _, page in ipairs(pages) do
    for _, round_trip in pairs(links_of(page)) do
      shortest, longest = math.min(shortest, round_trip), math.max(longest, round_trip)
    end
  end
  if longest == 0 then return end

  local has_places = described.sites or member_count <= SITES_MAX
  if #members > 1 and has_places and number_peers() and count_keys(numbers) <= member_count then
    described.network.rtt = round_trips_between(list_places(member_count), shortest, longest)
  else
    described.network.rtt = longest
  end
end

---What the real cluster did. The page with the longest uptime has seen the most.
---@return { pages: integer, sync_rate: number?, uptime: number?, leader_changes: number? }
local function observe()
  local observed = { pages = #members }
  for _, page in ipairs(members) do
    local uptime = page.started and page.saved and page.saved - page.started
    -- A member counts the first leader that it sees too.
    local changes = page.leader_changes and math.max(page.leader_changes - 1, 0)
    if uptime and uptime >= math.max(observed.uptime or 0, UPTIME_MIN) then
      observed.uptime, observed.leader_changes = uptime, changes
      observed.sync_rate = page.fsync[#page.fsync].count / uptime
    elseif changes and not observed.uptime then
      observed.leader_changes = math.max(observed.leader_changes or 0, changes)
    end
  end
  return observed
end

for _, key in ipairs { "cluster", "disk", "network" } do described[key] = described[key] or {} end
if #members == 0 and not described.disk.sync then
  return "found no sample of etcd_disk_wal_fsync_duration_seconds_bucket; save the whole page, or give disk.sync"
end

local member_count = count_members()
if not described.disk.sync and type(described.disk.member or {}) == "table" then apply_disks(member_count) end
if not described.network.rtt and not described.network.latency then apply_round_trips(member_count) end

local size, quota
for _, page in ipairs(pages) do
  if page.size then size = math.max(size or 0, page.size) end
  if page.quota and page.quota ~= 0 then quota = math.max(page.quota, 0) end
end
described.data = described.data or size
described.cluster.quota = described.cluster.quota or configured.quota or quota
described.observed = observe()
