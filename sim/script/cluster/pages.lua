-- SPDX-License-Identifier: Apache-2.0
-- Says what the /metrics pages that metrics.lua has read show about a cluster. combine.lua decides what applies.
--
-- The pages with fsync times belong to m1, m2 and so on, in their order. Without any, the slow syncs in the members'
-- logs stand in for them. A member without either gets the slowest disk.

---@class faultline.log of one member
---@field name string
---@field file string
---@field line? integer of its longest sync
---@field seconds number that it covers
---@field stalls { length: number, count: integer }[] its syncs of over a second, from the shortest

---@class faultline.disk_sample the syncs from which a disk's distribution was made
---@field sync faultline.distribution
---@field count number
---@field mean number
---@field open_count number of those beyond the last bucket, which may have had any length
---@field log? faultline.log if they are from one; `count` is then only an assumption
---@field fact faultline.fact

---@class faultline.history leader changes that were counted
---@field changes number
---@field seconds? number at most
---@field allowance integer for starts and planned restarts
---@field is_log? boolean
---@field covered? number by the logs; `seconds` is at least ten minutes

---@class faultline.pages
---@field count integer
---@field facts faultline.fact[]
---@field problems faultline.problem[]
---@field disks faultline.disk_sample[]
---@field observed table
---@field has_quorum fun(member_count: integer): boolean?
---@field apply_disks fun(described: table, member_count: integer): faultline.fact[]
---@field apply_round_trips fun(described: table, member_count: integer): faultline.fact[]

local require = ...
local native = require "native"

---@type faultline.page[][], faultline.log[]
local files, logs = native.files, native.context.evidence.logs or {}

local FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket"
local PEER = "etcd_network_peer_round_trip_time_seconds_bucket"
local USUAL_MEMBERS, SITES_MAX = 3, 8
local ROUND_TRIP_MAX = 1.9
local CLOCK_ERROR, UPTIME_MIN = 120, 600 -- The page's time may be two minutes early.
local USUAL_SYNC, USUAL_SYNC_RATE = 0.001, 10 -- A log shows only the slow syncs.

---Each bucket keeps its weight, and is uniform within, as in Prometheus. The last has no end, so its start stands for
---it in runs. The estimate of elections knows better.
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

---@type faultline.fact[], string[], table<string, integer>
local facts, notes, numbers = {}, {}, {}
---@type faultline.problem[]
local problems = {}

-- Of two pages of one member, the later counts.
for _, page in ipairs(pages) do
  if #page.fsync > 0 then
    local number = numbers[page.id] or #members + 1
    if members[number] and members[number].file ~= page.file then
      table.insert(notes, ("warning: %s and %s are metrics of one member, %s, so only the later counts; save "
        .. "each member's own"):format(members[number].file, page.file, page.id))
    end
    members[number] = page
    if page.id then numbers[page.id] = number end
  end
end

---@type fun(key: string, value: number?, page: faultline.page, metric: string): faultline.fact
local function measured(key, value, page, metric)
  return { key = key, value = value, kind = "measured", file = page.file, line = page.lines[metric] }
end

---Only etcd 3.6 lists all members. Before, a member that is down looks like one that was removed, or is missing.
---@type fun(page: faultline.page): faultline.fact?
local function count_members(page)
  if next(page.known_peers) then
    local others = count_keys(page.known_peers) - (page.known_peers[page.id] and 1 or 0)
    return measured("members", others + 1, page, "etcd_network_known_peers")
  end

  local fact
  if next(page.active_peers) then
    fact = measured("members", count_keys(page.active_peers) + 1, page, "etcd_network_active_peers")
  elseif count_keys(links_of(page)) + 1 >= USUAL_MEMBERS then
    fact = measured("members", count_keys(links_of(page)) + 1, page, PEER)
  elseif #members == 1 and page.has_network and not next(page.round_trips) and not next(page.inactive_peers) then
    fact = measured("members", 1, page, "etcd_network_client_grpc_received_bytes_total")
  end
  if fact then fact.is_least = true end
  return fact
end

---@type fun(page: faultline.page, metric: string): string
local function place(page, metric) return ("%s:%d"):format(page.file, page.lines[metric] or 1) end

---@type fun(page: faultline.page, peer: string): number?
local function count_probes(page, peer)
  local buckets = page.round_trips[peer]
  return buckets and buckets[#buckets].count
end

---The peers that the member has known, but does not reach now, from the most probed.
---@type fun(page: faultline.page): string[]
local function list_silent(page)
  local silent = {}
  for peer in pairs(page.inactive_peers) do table.insert(silent, peer) end
  for peer in pairs((next(page.active_peers) or page.has_leader == false) and page.unreached_peers or {}) do
    silent[#silent + 1] = not (page.active_peers[peer] or page.inactive_peers[peer]) and peer or nil
  end
  table.sort(silent, function(a, b)
    local of_a, of_b = count_probes(page, a) or 0, count_probes(page, b) or 0
    return of_a > of_b or (of_a == of_b and a < b)
  end)
  return silent
end

---Before etcd 3.6, a member that is down looks like one that was removed, but there are hints. A removed member is no
---longer probed, its replacement has had fewer probes than the others, and few clusters have an even size.
---@type fun(page: faultline.page): string[]
local function list_down(page)
  local PROBES_APART = 4 -- Two probers may each be ahead by a sample or two.
  local active, fewest, most = count_keys(page.active_peers) + 1, math.huge, 0
  for peer in pairs(page.active_peers) do
    fewest, most = math.min(fewest, count_probes(page, peer) or 0), math.max(most, count_probes(page, peer) or 0)
  end

  local down = {}
  for _, peer in ipairs(list_silent(page)) do
    local probes, is_down = count_probes(page, peer)
    if next(page.known_peers) then
      is_down = page.known_peers[peer]
    elseif page.has_leader == false then
      is_down = true
    elseif #down + 1 < active and (probes or most) >= most - PROBES_APART then -- A leader implies a majority.
      is_down = (active + #down) % 2 == 0 or (probes and probes > most + PROBES_APART and most - fewest <= PROBES_APART)
    end
    down[#down + 1] = is_down and peer or nil
  end
  return down
end

---@type fun(page: faultline.page, down: string[])
local function report_down(page, down)
  local is_certain, active = next(page.known_peers) ~= nil, count_keys(page.active_peers) + 1
  local hint = is_certain and "" or " If you have removed it, state the size with --param members=N."
  table.insert(problems, {
    text = ("%s: the member reaches only %d of %d members, and not %s."):format(
      place(page, "etcd_network_active_peers"), active, active + #down, table.concat(down, ", ")) .. hint,
    topic = "member",
    unless_members = not is_certain and active or nil,
  })
  if not is_certain then table.insert(facts, { key = "members", value = active + #down, kind = "assumed" }) end
end

local function list_members()
  local listed, most, doubt, has_down
  local reported = {}
  for _, page in ipairs(pages) do
    local fact, down = count_members(page), list_down(page)
    listed = listed or (fact and not fact.is_least and fact or nil)
    if fact and (not most or fact.value > most.value) then most = fact end

    if down[1] and not reported[table.concat(down)] then report_down(page, down) end
    reported[table.concat(down)], has_down = true, has_down or #down > 0
    for peer in pairs(down[1] and {} or page.inactive_peers) do
      doubt = doubt or (not numbers[peer] and { page, peer })
    end
  end
  if listed then return table.insert(facts, listed) end

  if #members >= math.max(most and most.value + 1 or 0, most and 1 or USUAL_MEMBERS) then
    most = measured("members", #members, members[#members], FSYNC)
    most.is_least, most.is_partial = true, true
  end
  if most and has_down then most.is_partial = true end -- It lacks the members that are down.
  facts[#facts + 1] = most
  if doubt then
    table.insert(notes, ("warning: %s lists the peer %s as inactive, and Faultline takes it to be removed, but it "
      .. "may be down"):format(doubt[1].file, doubt[2]))
  end
end

---@type fun(page: faultline.page): boolean
local function is_limited(page) return (page.quota or 0) > 0 end

---etcd raises its alarm as soon as one more request would exceed the quota, so a full database may be a little smaller.
---@param page faultline.page
local function check_health(page)
  local REQUEST_MAX = 1.5 * 2^20
  ---@type fun(metric: string, text: string, topic: faultline.topic)
  local function report(metric, text, topic)
    table.insert(problems, { text = place(page, metric) .. ": " .. text, topic = topic })
  end

  if page.has_leader == false then
    report("etcd_server_has_leader", "the member has no leader.", "member")
  end

  local is_full = is_limited(page) and (page.size or 0) >= math.max(page.quota - REQUEST_MAX, 0.99 * page.quota)
  if is_full or page.alarms.NOSPACE then
    report(is_full and "size" or "etcd_debugging_server_alarms",
           "the database has reached its quota, so etcd refuses writes.", "quota")
  end
  if page.alarms.CORRUPT then
    report("etcd_debugging_server_alarms", "the members' data differ, so etcd refuses writes.", "corruption")
  end
end

---One member without a leader may only be cut off, so its page leaves the answer open.
---@type fun(member_count: integer): boolean?
local function has_quorum(member_count)
  local leaderless_count = 0
  for _, page in ipairs(pages) do
    local reaches_majority = 2 * (count_keys(page.active_peers) + 1) > member_count
    if page.has_leader or (page.has_leader == nil and reaches_majority) then return true end
    if page.has_leader == false then leaderless_count = leaderless_count + 1 end
  end

  if leaderless_count > 0 and 2 * leaderless_count >= member_count then return false end
  return nil
end

local function list_sizes()
  for _, page in ipairs(pages) do
    if page.size and page.size < (is_limited(page) and page.quota or math.huge) then
      table.insert(facts, measured("data", page.size, page, "size"))
    end
    if page.quota and page.quota ~= 0 then
      table.insert(facts, measured("quota", math.max(page.quota, 0), page, "etcd_server_quota_backend_bytes"))
    end
  end
end

---@type fun(buckets: faultline.histogram, fact: faultline.fact, log: faultline.log?): faultline.disk_sample
local function sample_of(buckets, fact, log)
  local count = buckets[#buckets].count
  return { sync = distribution_of(buckets), count = count, mean = mean_of(buckets), fact = fact, log = log,
           open_count = count - buckets[#buckets - 1].count }
end

---@type fun(log: faultline.log): faultline.disk_sample
local function sample_of_log(log)
  local count = log.seconds * USUAL_SYNC_RATE
  local buckets = { { limit = USUAL_SYNC / 2, count = 0 }, { limit = USUAL_SYNC, count = count } }
  for _, stall in ipairs(log.stalls) do
    table.insert(buckets, { limit = stall.length, count = count })
    count = count + stall.count
    table.insert(buckets, { limit = stall.length, count = count })
  end
  table.insert(buckets, { limit = math.huge, count = count })
  return sample_of(buckets, { key = "sync", kind = "measured", file = log.file, line = log.line }, log)
end

---@return faultline.disk_sample[]
local function list_disks()
  local disks, has_stalls = {}, false
  for number, page in ipairs(members) do disks[number] = sample_of(page.fsync, measured("sync", nil, page, FSYNC)) end
  for _, log in ipairs(logs) do has_stalls = has_stalls or #log.stalls > 0 end
  for number, log in ipairs(#pages == 0 and has_stalls and logs or {}) do disks[number] = sample_of_log(log) end
  return disks
end

local disks = list_disks()

---@type fun(described: table, member_count: integer): faultline.fact[]
local function apply_disks(described, member_count)
  if #disks == 0 or type((described.disk or {}).member or {}) ~= "table" then return {} end
  described.disk = described.disk or {}
  local disk, slowest = described.disk, disks[1]
  for _, sample in ipairs(disks) do
    if sample.mean > slowest.mean then slowest = sample end
  end
  disk.sync = slowest.sync
  if #disks == 1 or #disks > member_count then return { slowest.fact } end

  local used = {}
  disk.member = disk.member or {}
  for number, sample in ipairs(disks) do
    disk.member[number] = disk.member[number] or {}
    local own = disk.member[number]
    if type(own) == "table" and not own.sync then own.sync, used[#used + 1] = sample.sync, sample.fact end
  end
  return used
end

---Gives each id its member's number. A page without its own id is the one peer that only the other pages list. Peers
---without a page follow, from the nearest.
---@return boolean whether each page has a member of its own
local function number_peers()
  local distances = {}
  for _, page in ipairs(members) do
    for peer, round_trip in pairs(links_of(page)) do distances[peer] = distances[peer] or round_trip end
  end

  for number, page in ipairs(members) do
    local links, unlisted = links_of(page), { #members == 1 and "itself" or nil }
    for peer in pairs(distances) do
      if not links[peer] then table.insert(unlisted, peer) end
    end
    if not page.id and (#unlisted ~= 1 or numbers[unlisted[1]]) then return false end
    numbers[page.id or unlisted[1]] = number
  end

  local others = {}
  for peer in pairs(distances) do others[#others + 1] = not numbers[peer] and peer or nil end
  table.sort(others, function(a, b) return distances[a] < distances[b] or (distances[a] == distances[b] and a < b) end)
  for _, peer in ipairs(others) do numbers[peer] = count_keys(numbers) + 1 end
  return true
end

---The site of each member, as sim/world/network/sites.c places them. Without sites, each member is its own.
---@type fun(sites: table?, member_count: integer): string[]
local function list_places(sites, member_count)
  local places = {}
  for site, count in pairs(sites or {}) do
    for _ = 1, math.min(math.tointeger(count) or 0, SITES_MAX * SITES_MAX) do table.insert(places, tostring(site)) end
  end
  for number = #places + 1, member_count do places[number] = "m" .. number end
  return places
end

---Two members without pages are taken to be as far from each other as the farther one is from the first page's member.
---@type fun(places: string[], shortest: number, longest: number): table<string, number>
local function round_trips_between(places, shortest, longest)
  local rtt, from_first = { within = shortest, between = places[1] ~= places[#places] and longest or nil }, {}
  ---@type fun(first: integer, second: integer): string
  local function key_of(first, second)
    local a, b = places[math.min(first, second)], places[math.max(first, second)]
    return a == b and "within" or a .. "-" .. b
  end

  for number, page in ipairs(members) do
    for peer, round_trip in pairs(links_of(page)) do
      local key = key_of(number, numbers[peer])
      rtt[key] = math.max(rtt[key] or 0, round_trip)
      if number == 1 then from_first[numbers[peer]] = round_trip end
    end
  end

  for a, to_a in pairs(from_first) do
    for b, to_b in pairs(from_first) do
      if a > #members and b > a then rtt[key_of(a, b)] = rtt[key_of(a, b)] or math.max(to_a, to_b) end
    end
  end
  return rtt
end

---A prober reports a moving average that starts at 0, and comes close to the truth after about a quarter of an hour.
---@type fun(page: faultline.page): boolean
local function is_warming_up(page)
  local SAMPLES_MIN = 64
  for peer in pairs(links_of(page)) do
    local buckets = page.round_trips[peer]
    if buckets[#buckets].count < SAMPLES_MIN then return true end
  end
  return false
end

---@type fun(described: table, member_count: integer): faultline.fact[]
local function apply_round_trips(described, member_count)
  local shortest, longest, used, young = math.huge, 0, {}, nil
  for _, page in ipairs(pages) do
    for _, round_trip in pairs(links_of(page)) do
      shortest, longest = math.min(shortest, round_trip), math.max(longest, round_trip)
    end
    used[#used + 1] = next(links_of(page)) and measured("rtt", nil, page, PEER) or nil
    if is_warming_up(page) then used[#used].kind, young = "assumed", young or page end
  end
  if longest == 0 then return {} end
  if young then
    table.insert(notes, ("%s has too few round trips, and the first ones read low, so the true ones may be longer")
      :format(young.file))
  end

  local do_differ = #members > 1 or (#members == 1 and longest > 1.5 * shortest)
  local has_places = described.sites or member_count <= SITES_MAX
  described.network = described.network or {}
  if do_differ and has_places and number_peers() and count_keys(numbers) <= member_count then
    described.network.rtt = round_trips_between(list_places(described.sites, member_count), shortest, longest)
  else
    described.network.rtt = longest
  end
  return used
end

---A member counts the first leader that it sees too. A rolling restart can move the leadership once for each member.
---@type fun(page: faultline.page): faultline.history?
local function history_of(page)
  local uptime = page.started and page.saved and page.saved >= page.started and page.saved - page.started or nil
  return page.leader_changes and {
    changes = math.max(page.leader_changes - 1, 0),
    seconds = uptime and (uptime < UPTIME_MIN and uptime + CLOCK_ERROR or uptime),
    allowance = math.max(count_keys(page.active_peers) + 1, USUAL_MEMBERS),
  }
end

---What the real cluster did. The page with the longest uptime has seen the most.
---@return table
local function observe()
  local observed = { pages = #members, disks = disks, notes = notes, histories = {} }
  for _, page in ipairs(members) do
    local history = history_of(page)
    observed.histories[#observed.histories + 1] = history
    local uptime = page.started and page.saved and page.saved - page.started
    if uptime and uptime >= math.max(observed.uptime or 0, UPTIME_MIN) then
      observed.uptime, observed.leader_changes = uptime, history and history.changes
      observed.sync_rate = page.fsync[#page.fsync].count / uptime
    elseif history and not observed.uptime then
      observed.leader_changes = math.max(observed.leader_changes or 0, history.changes)
    end
  end
  return observed
end

for _, page in ipairs(pages) do check_health(page) end
list_members()
list_sizes()
return { count = #pages, facts = facts, problems = problems, disks = disks, observed = observe(),
         has_quorum = has_quorum, apply_disks = apply_disks, apply_round_trips = apply_round_trips }
