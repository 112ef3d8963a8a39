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
local common, topology = require "common", require "topology"
local stalls = {}

local DAY, QUIET = 24*hour, 30*s
local POLLS = 40 -- In an election timeout.
local ASSUMED_RATE = 10 -- Writes a second, if neither the description nor a page gives them.
local USUAL_THRESHOLD = 1.3*s -- The mean of the shorter of two timeouts from 1 to 2 s.
local RESAMPLES = 39 -- The least and the greatest of so many bound a 95 % interval.

---@alias faultline.rates table<integer, table<number, number>> elections a second, by the leader and the threshold

---@class faultline.election_rate
---@field per_day number
---@field low number
---@field high number
---@field with_usual_timeout number roughly, with etcd's default, which a page's cluster may have had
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

---A load that only reads says nothing about the cluster's writes.
---@return number writes a second
local function write_rate()
  local described = cluster_description()
  local load, writes, all = described.load or {}, 0, 0
  for operation, weight in pairs(load.mix or { put = 1 }) do
    all = all + weight
    if operation ~= "get" and operation ~= "range" and operation ~= "watch" then writes = writes + weight end
  end

  if writes > 0 and load.rate then return load.rate * writes / all end
  if writes > 0 and load.clients then return math.huge end -- A closed loop keeps the disk busy.
  return (described.observed or {}).sync_rate or ASSUMED_RATE
end

---The writes that arrive during a sync share the next one.
---@type fun(delay: any): number
local function sync_rate(delay)
  local SAMPLES = 1000
  local interval, sum = 1 / write_rate(), 0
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

---@type fun(syncs: any[], thresholds: number[]): faultline.rates
local function list_rates(syncs, thresholds)
  local rates = {}
  for member, sync in ipairs(syncs) do
    local syncs_a_second = sync_rate(sync)
    rates[member] = {}
    for _, threshold in ipairs(thresholds) do
      rates[member][threshold] = rates[member][threshold] or syncs_a_second * share_above(sync, threshold)
    end
  end
  return rates
end

---@class faultline.stall_options
---@field disk table as in a description
---@field leader? string where the leader is kept
---@field heartbeat? number if it is not the described one
---@field trials integer
---@field with_interval? boolean

---Returns nil if no trial has shown what a stall does, because the cluster had no stable leader.
---@type fun(c: faultline.cluster, options: faultline.stall_options): faultline.election_rate?
function stalls.measure(c, options)
  local syncs, clients, leaders, longest = {}, {}, {}, 0
  for member = 1, topology.size do
    syncs[member] = ((options.disk.member or {})[member] or {}).sync or options.disk.sync or 0
    longest = math.max(longest, quantile(syncs[member], 1))
    clients[member] = c:client { endpoints = c[member], timeout = 10 * E }
    if not options.leader or topology.is_at(c[member], options.leader) then table.insert(leaders, member) end
  end
  clients[1]:put("measure/stall", "v") -- A run without any write is not judged.

  local idle = DAY * idle_rate(c)
  local result = { per_day = idle, low = idle, high = idle, by_leader = {}, with_usual_timeout = 0 }
  for _, sync in ipairs(#syncs > 1 and options.with_interval and syncs or {}) do
    local own = DAY * sync_rate(sync) * share_above(sync, USUAL_THRESHOLD)
    result.with_usual_timeout = result.with_usual_timeout + own / #syncs
  end

  local can_time_out = longest > E - 2 * (options.heartbeat or common.heartbeat)
  if not can_time_out then return result end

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

  local rates = list_rates(syncs, thresholds)
  result.per_day = idle + elections_in_a_day(rates, thresholds, leaders, options.leader ~= nil)
  result.low, result.high = result.per_day, result.per_day
  for _ = 1, options.with_interval and RESAMPLES or 0 do
    local other = idle + elections_in_a_day(rates, resample(thresholds), leaders, options.leader ~= nil)
    result.low, result.high = math.min(result.low, other), math.max(result.high, other)
    sleep(0) -- Renews the script's budget of instructions.
  end
  for _, leader in ipairs(options.with_interval and not options.leader and leaders or {}) do
    result.by_leader[leader] = idle + elections_in_a_day(rates, thresholds, { leader }, true)
  end
  return result
end

---sim/campaign/modes/answer.c reads these metrics by name.
---@param rate faultline.election_rate
function stalls.record(rate)
  record("needless_elections_per_day", rate.per_day)
  record("needless_elections_per_day_low", rate.low)
  record("needless_elections_per_day_high", rate.high)
  if rate.sync_rate then record("syncs_per_second", rate.sync_rate) end

  local worst = 1
  for member, own in ipairs(rate.by_leader) do
    if own > rate.by_leader[worst] then worst = member end
  end
  if (rate.by_leader[worst] or 0) > 2 * rate.per_day then
    record("worst_leader", worst)
    record("worst_leader_elections_per_day", rate.by_leader[worst])
  end

  local observed = cluster_description().observed or {}
  if observed.uptime and observed.leader_changes then
    record("page_leader_changes", observed.leader_changes)
    record("page_days", observed.uptime / DAY)
    record("usual_timeout_elections_per_day", rate.with_usual_timeout)
  end
end

return stalls
