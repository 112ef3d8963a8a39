-- How often the disks' rare stalls depose a leader.
--
-- A leader sends no heartbeat while it waits for a sync. A sync that outlasts the election timeout may be one in a
-- hundred thousand, so a plain run would need days to see a few. Instead, each trial stalls the leader's disk on
-- purpose, and finds the threshold: how long the stall has lasted when a follower starts a new term. The described disk
-- then gives
--
--   elections a second = syncs a second * share of syncs that are longer than the threshold
--
-- The followers keep their random timeouts until the next election. So the threshold stays the same for a whole term,
-- and terms with a high one last longer. Stalls of two members at once are left out.
--
-- A measured disk is only a sample. Its few slow syncs are a Poisson count, whose error widens the interval. Syncs
-- beyond a histogram's last bucket may have had any length, so the estimate counts them as longer than any threshold.
local common, topology = require "common", require "topology"
local stalls = {}

local DAY, QUIET = 24*hour, 30*s
local POLLS = 40 -- In an election timeout.
local ASSUMED_RATE = 10 -- Writes a second, if neither the description nor a page gives them.
local USUAL_ELECTION = 1*s
local USUAL_THRESHOLD = 1.3 -- In election timeouts: the mean of the shorter of two timeouts from 1 to 2.
local RESAMPLES = 39 -- The least and the greatest of so many bound a 95 % interval.

---@alias faultline.rates table<integer, table<number, number>> elections a second, by the leader and the threshold

---@class faultline.election_rate
---@field per_day number
---@field low number
---@field high number
---@field is_as_observed boolean whether the timeout and the disks are those of the operator's files
---@field sync_count? number in the pages
---@field open_count? number of those whose length is unknown, and matters
---@field by_leader number[] a day, while that member leads
---@field sync_rate? number absent if no sync is slow enough to matter

---The share of draws above `limit`, by bisection.
---@type fun(delay: any, limit: number): number
local function share_above(delay, limit)
  if quantile(delay, 1) <= limit then return 0 end
  local low, high = 0, 1
  for _ = 1, 50 do
    local middle = (low + high) / 2
    if quantile(delay, middle) <= limit then low = middle else high = middle end
  end
  return 1 - low
end

---The 95 % interval of a Poisson count's mean, by Byar's approximation.
---@type fun(count: number): number, number
local function poisson_interval(count)
  ---@type fun(n: number, z: number): number
  local function bound(n, z)
    local root = math.max(1 - 1 / (9 * n) + z / (3 * math.sqrt(n)), 0)
    return n * root * root * root
  end
  return count > 0 and bound(count, -1.96) or 0, bound(count + 1, 1.96)
end

---The syncs from which this distribution was made, or nil if it was stated or changed.
---@type fun(sync: any): faultline.disk_sample?
local function sample_of(sync)
  for _, sample in ipairs(cluster_description().observed.disks) do
    if sample.sync == sync then return sample end
  end
  return nil
end

---@type fun(sync: any, limit: number): number
local function share_at_most_above(sync, limit)
  local sample = sample_of(sync)
  return math.max(share_above(sync, limit), sample and sample.open_count / sample.count or 0)
end

---A load that only reads says nothing about the cluster's writes.
---@return number? writes a second; nil if nothing gives them
local function write_rate()
  local described = cluster_description()
  local load, writes, all = described.load or {}, 0, 0
  for operation, weight in pairs(load.mix or { put = 1 }) do
    all = all + weight
    if operation ~= "get" and operation ~= "range" and operation ~= "watch" then writes = writes + weight end
  end

  if writes > 0 and load.rate then return load.rate * writes / all end
  if writes > 0 and load.clients then return math.huge end -- A closed loop keeps the disk busy.
  return described.observed.sync_rate
end

---The writes that arrive during a sync share the next one.
---@type fun(delay: any): number
local function sync_rate(delay)
  local SAMPLES = 1000
  local sample = sample_of(delay)
  if sample and sample.log then return sample.count / sample.log.seconds end -- A log shows stalls by time.

  local interval, sum = 1 / (write_rate() or ASSUMED_RATE), 0
  for i = 1, SAMPLES do sum = sum + math.max(quantile(delay, (i - 0.5) / SAMPLES), interval) end
  return SAMPLES / sum
end

---Returns nil if there is no leader for long, which very slow disks can cause.
---@type fun(c: faultline.cluster): faultline.member?
local function await_leader(c)
  local deadline = now() + 30 * E
  while not c:leader() and now() < deadline do sleep(E / 10) end
  return c:leader()
end

---@type fun(c: faultline.cluster, term: integer): boolean
local function has_later_term(c, term)
  for _, m in ipairs(c:members()) do
    if (m.term or 0) > term then return true end
  end
  return false
end

---Makes the leader's next sync outlast every follower's timeout.
---@param c faultline.cluster
---@param clients faultline.client[]
---@param disk table as in a description
---@return number? threshold nil if no new term has begun, as when a follower's disk happens to stall too
---@return boolean? has_survived whether the member still led after its stall
local function find_threshold(c, clients, disk)
  local STALL = 3 * E
  sleep((1 + random()) * E) -- The followers have heard from the leader, and its heartbeats have any phase.
  local leader = await_leader(c)
  if not leader then return nil end

  local term, began = leader.term, now()
  leader:disk { stall = STALL, only = disk.log_apart and "log" or nil }
  spawn(function() clients[leader.id]:put("measure/stall", "v") end)
  for poll = 1, 3 * POLLS do
    sleep(E / POLLS)
    if has_later_term(c, term) then
      sleep(math.max(began + STALL - now(), 0))
      return (poll - 0.5) * E / POLLS
    end
  end
  return nil, c:leader() == leader
end

---Counts the elections of an idle cluster, whose cause can only be the network or the timeouts.
---@type fun(c: faultline.cluster): number
local function idle_rate(c)
  local count, last = 0, nil
  for _ = 1, QUIET // (0.25*s) do
    local leader = c:leader()
    if leader and last and leader.term ~= last then count = count + 1 end
    last = leader and leader.term or last
    sleep(0.25*s)
  end
  return count / QUIET
end

---Counts the elections of a day. It is a Markov chain: each election draws a threshold from the sample, and a leader
---from `leaders`. A member with a good disk therefore leads for longer, and one that never stalls leads for good.
---@param rates faultline.rates
---@param thresholds number[]
---@param leaders integer[] one of them begins the day
---@param is_moved_back boolean whether the operator can return the leadership to the member that has just lost it
---@return number
local function elections_in_a_day(rates, thresholds, leaders, is_moved_back)
  local STEPS = 200
  local weights, states, fastest = {}, {}, 0
  for _, threshold in ipairs(thresholds) do weights[threshold] = (weights[threshold] or 0) + 1 / #thresholds end
  for slot, leader in ipairs(leaders) do
    for threshold, weight in pairs(weights) do
      table.insert(states, { slot = slot, weight = weight, rate = rates[leader][threshold], share = weight / #leaders })
      fastest = math.max(fastest, rates[leader][threshold])
    end
  end

  -- Frequent elections reach their steady flow long before the day ends, so the steps need not cover it.
  local step, total, flow = math.min(DAY / STEPS, 1 / fastest), 0, 0
  for _ = 1, fastest > 0 and STEPS or 0 do
    local leaving = {}
    flow = 0
    for _, state in ipairs(states) do
      leaving[state.slot] = (leaving[state.slot] or 0) + state.share * state.rate
      flow = flow + state.share * state.rate
    end

    for _, state in ipairs(states) do
      local arriving = is_moved_back and flow / #leaders or (flow - leaving[state.slot]) / (#leaders - 1)
      state.share = state.share + step * (arriving * state.weight - state.share * state.rate)
    end
    total = total + step * flow
  end
  return total + (DAY - STEPS * step) * flow
end

---@type fun(sample: number[]): number[]
local function resample(sample)
  local drawn = {}
  for i = 1, #sample do drawn[i] = choose(sample) end
  return drawn
end

---@type fun(syncs: any[], thresholds: number[], share_of: fun(sync: any, limit: number): number): faultline.rates
local function list_rates(syncs, thresholds, share_of)
  local rates = {}
  for member, sync in ipairs(syncs) do
    local syncs_a_second = sync_rate(sync)
    rates[member] = {}
    for _, threshold in ipairs(thresholds) do
      rates[member][threshold] = rates[member][threshold] or syncs_a_second * share_of(sync, threshold)
    end
    sleep(0) -- Renews the script's budget of instructions.
  end
  return rates
end

---How many syncs the files have counted on these disks, and how many of them outlast a threshold, on average.
---@type fun(syncs: any[], thresholds: number[], share_of: fun(sync: any, limit: number): number): number, number
local function count_syncs(syncs, thresholds, share_of)
  local all, slow, is_counted = 0, 0, {}
  for _, sync in ipairs(syncs) do
    local sample = sample_of(sync)
    if sample and not is_counted[sample] then
      is_counted[sample] = true
      all = all + sample.count
      local shares = {}
      for _, threshold in ipairs(thresholds) do
        shares[threshold] = shares[threshold] or share_of(sync, threshold)
        slow = slow + sample.count * shares[threshold] / #thresholds
      end
    end
  end
  return all, slow
end

---The shares of slow syncs at both ends of their interval. A stated disk has no sampling error.
---@type fun(syncs: any[], thresholds: number[]): function, function
local function bound_shares(syncs, thresholds)
  local all, certain = count_syncs(syncs, thresholds, share_above)
  local _, possible = count_syncs(syncs, thresholds, share_at_most_above)
  local least, most = poisson_interval(certain), select(2, poisson_interval(possible))

  ---@type fun(sync: any, limit: number): number
  local function low(sync, limit)
    return share_above(sync, limit) * (sample_of(sync) and certain > 0 and least / certain or 1)
  end
  ---@type fun(sync: any, limit: number): number
  local function high(sync, limit)
    local share = share_at_most_above(sync, limit)
    if not sample_of(sync) then return share end
    return math.min(possible >= 1 and share * most / possible or share + (most - possible) / all, 1)
  end
  return low, high
end

---@type fun(syncs: any[]): boolean
local function is_as_observed(syncs)
  local observed = cluster_description().observed
  for _, sync in ipairs(#observed.disks > 0 and syncs or {}) do
    if not sample_of(sync) then return false end
  end
  return E <= (observed.election or USUAL_ELECTION)
end

---@type fun(result: faultline.election_rate, syncs: any[])
local function add_sample_sizes(result, syncs)
  local is_counted = {}
  for _, sync in ipairs(syncs) do
    local sample = sample_of(sync)
    if sample and not sample.log and not is_counted[sample] then
      is_counted[sample] = true
      result.sync_count = (result.sync_count or 0) + sample.count
      if quantile(sync, 1) < 2 * E then result.open_count = (result.open_count or 0) + sample.open_count end
    end
  end
end

---@class faultline.stall_options
---@field disk table as in a description
---@field leader? string where the leader is kept
---@field heartbeat? number if it is not the described one
---@field members? integer likewise
---@field trials integer
---@field with_interval? boolean

---Returns nil if no trial has shown what a stall does, because the cluster had no stable leader.
---@type fun(c: faultline.cluster, options: faultline.stall_options): faultline.election_rate?
function stalls.measure(c, options)
  local syncs, clients, leaders, longest = {}, {}, {}, 0
  for member = 1, options.members or topology.size do
    syncs[member] = ((options.disk.member or {})[member] or {}).sync or options.disk.sync or 0
    local is_open = (sample_of(syncs[member]) or { open_count = 0 }).open_count > 0
    longest = math.max(longest, is_open and math.huge or quantile(syncs[member], 1))
    clients[member] = c:client { endpoints = c[member], timeout = 10 * E }
    if not options.leader or topology.is_at(c[member], options.leader) then table.insert(leaders, member) end
  end
  clients[1]:put("measure/stall", "v") -- A run without any write is not judged.

  local idle = DAY * idle_rate(c)
  local result = { per_day = idle, low = idle, high = idle, by_leader = {}, is_as_observed = is_as_observed(syncs) }
  add_sample_sizes(result, syncs)
  ---@type fun(rates: faultline.rates, thresholds: number[]): number
  local function per_day(rates, thresholds)
    return idle + elections_in_a_day(rates, thresholds, leaders, options.leader ~= nil)
  end

  local can_time_out = longest > E - 2 * (options.heartbeat or common.heartbeat)
  if not can_time_out then
    if options.with_interval and #syncs > 1 then -- A short sample may have missed the stalls.
      local usual = { USUAL_THRESHOLD * E }
      result.high = per_day(list_rates(syncs, usual, select(2, bound_shares(syncs, usual))), usual)
    end
    return result
  end

  result.sync_rate = 0
  for _, sync in ipairs(syncs) do result.sync_rate = math.max(result.sync_rate, sync_rate(sync)) end
  if #syncs == 1 then return result end -- It has no follower that could time out.

  local thresholds, survivals = {}, 0
  for _ = 1, options.trials do
    local threshold, has_survived = find_threshold(c, clients, options.disk)
    thresholds[#thresholds + 1] = threshold
    if has_survived then survivals = survivals + 1 end
  end
  if survivals == options.trials then return result end -- No stall deposes this leader, as with async_storage.
  if #thresholds == 0 then return nil end

  local rates = list_rates(syncs, thresholds, share_at_most_above)
  result.per_day = per_day(rates, thresholds)
  result.low, result.high = result.per_day, result.per_day
  if not options.with_interval then return result end

  local low_share, high_share = bound_shares(syncs, thresholds)
  local low_rates, high_rates = list_rates(syncs, thresholds, low_share), list_rates(syncs, thresholds, high_share)
  for _ = 1, RESAMPLES do
    local drawn = resample(thresholds)
    result.low = math.min(result.low, per_day(low_rates, drawn))
    sleep(0)
    result.high = math.max(result.high, per_day(high_rates, drawn))
    sleep(0)
  end
  for _, leader in ipairs(not options.leader and leaders or {}) do
    result.by_leader[leader] = idle + elections_in_a_day(rates, thresholds, { leader }, true)
  end
  return result
end

---Roughly what the observed disks cause, with the timeout that the cluster had and any leader.
---@type fun(election: number): number
local function observed_disks_per_day(election)
  local disks, sum = cluster_description().observed.disks, 0
  for _, sample in ipairs(topology.size > 1 and disks or {}) do
    sum = sum + DAY * sync_rate(sample.sync) * share_at_most_above(sample.sync, USUAL_THRESHOLD * election) / #disks
  end
  return sum
end

---Records the leader changes that the operator's files have counted: those of the page or log that proves the highest
---rate, or else covers the longest time. sim/campaign/modes/observed.c compares them with the estimate.
---@param rate faultline.election_rate
function stalls.record_observed(rate)
  local observed, chosen, chosen_low = cluster_description().observed, nil, 0
  for _, history in ipairs(observed.histories) do
    local low = history.seconds and poisson_interval(history.changes - math.min(history.allowance, history.changes))
      / history.seconds
    if low and (not chosen or low > chosen_low or (low == chosen_low and history.seconds > chosen.seconds)) then
      chosen, chosen_low = history, low
    end
  end
  if not chosen then return end

  local election = observed.election or USUAL_ELECTION
  record("page_leader_changes", chosen.changes)
  record("page_days", chosen.seconds / DAY)
  record("page_elections_per_day_low", chosen_low * DAY)
  record("page_election_time", election)
  if chosen.is_too_short then record("log_is_too_short", 1) end
  record("page_is_log", chosen.is_log and 1 or 0)
  record("usual_timeout_elections_per_day", observed_disks_per_day(election))
  record("is_as_observed", rate.is_as_observed and 1 or 0)
end

---sim/campaign/modes/answer.c reads these metrics by name.
---@param rate faultline.election_rate
function stalls.record(rate)
  record("needless_elections_per_day", rate.per_day)
  record("needless_elections_per_day_low", rate.low)
  record("needless_elections_per_day_high", rate.high)
  if rate.sync_count then record("syncs_counted", rate.sync_count) end
  if (rate.open_count or 0) > 0 then record("syncs_of_unknown_length", rate.open_count) end
  if rate.sync_rate then
    record("syncs_per_second", rate.sync_rate)
    record("is_sync_rate_assumed", write_rate() and 0 or 1)
  end

  local worst = 1
  for member, own in ipairs(rate.by_leader) do
    if own > rate.by_leader[worst] then worst = member end
  end
  if (rate.by_leader[worst] or 0) > 2 * rate.per_day then
    record("worst_leader", worst)
    record("worst_leader_elections_per_day", rate.by_leader[worst])
  end
  stalls.record_observed(rate)
end

return stalls
