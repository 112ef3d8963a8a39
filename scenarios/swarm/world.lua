-- A world drawn from the seed: how many members, how fast, how patient, and which
-- faults exist in it at all. Everything is drawn, always, in the same order; then
-- `--param name=value` decides. So a pinned value moves none of the others.

local choices = require "choices"
local faults = require "faults"

local world = {}

-- Does this fault exist in this world?
local function exists(name, percent) return param(name, random(100) <= percent) end

-- A value where a fault exists, else `without`.
local function where(name, percent, values, without)
  local is_there, value = random(100) <= percent, choose(values)
  return param(name, is_there and value or without)
end

local function cluster(is_beyond)
  local members = param("members", members_for_quorums(choose { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7, 7, 8, 9 }))
  local learners = param("learners", random(100) <= 20 and random(2) or 0)
  local least = offers("etcd") and 0 or 100*ms -- Heartbeats dominate the cost of an external core.
  local heartbeat = param("heartbeat", math.max(least, choose { 10, 20, 50, 100, 100, 100, 200 } * ms))
  local patience = param("election_ticks", random(5, 15)) -- Election timeout in heartbeats.
  local spread = param("spread", choose { 1, 1, 1, 2 })
  local election = heartbeat * patience
  -- One small message at a time carries less than the clients ask for.
  local inflight, message = choose { 1, 2, 16, 512, 512 }, choose { 1, 512, 64*KiB, 1*MiB, 1*MiB }
  inflight = param("max_inflight", inflight)
  message = param("max_message", inflight <= 2 and math.max(message, 64*KiB) or message)
  return {
    members = members,
    learners = offers("learners") and learners or 0,
    heartbeat = heartbeat,
    election = election,
    election_spread = election * spread,
    -- Not below everybody's: tests/core/hazards/elections.lua shows why. And never the same each time:
    -- two that tie once would tie for ever.
    candidate_timeout = where("candidate_timeout", 15, { { election, 3 * election }, { election, 2 * election } }, nil),
    -- With it a member that alone can win may never stand: nobody can ask for progress then.
    backoff = where("backoff", 15, is_beyond and { 2, 4 } or { 1 }, 1),
    vote_resets = where("vote_resets", 20, { "granted" }, "asked"),
    pre_vote = exists("pre_vote", 75),
    check_quorum = exists("check_quorum", 75),
    snapshot_entries = param("snapshot_entries", choose { 10, 10, 20, 50, 100, 1000, 10000 }),
    catchup_entries = param("catchup_entries", choose { 1, 5, 10, 50, 5000 }),
    max_inflight = inflight,
    max_message = message,
    segment = param("segment", choose { 4*KiB, 64*KiB, 64*MiB }),
    lease_checkpoint = exists("lease_checkpoint", 30),
    progress_notify = 2*s,
    max_request = where("max_request", 20, { 8*KiB, 32*KiB }, 1536*KiB),
  }
end

-- Delays stay well below an election timeout, tails too, or there is nothing to demand: a
-- link keeps its order, so one late frame holds up all behind it.
local function latency(election)
  local kind = param("latency", choose { "lan", "lan", "wan", "exponential", "lognormal", "pareto" })
  local unit = election / 200
  return kind == "lan" and { unit / 10, unit }
    or kind == "wan" and { unit * 2, unit * 6 }
    or kind == "exponential" and exponential(unit * 2)
    or kind == "lognormal" and lognormal(unit * 2, 0.8)
    or pareto(unit, 3)
end

-- A core that syncs and replicates one entry at a time must still be able to carry the workload.
---@param election number
---@return number
local function delay_scale(election) return offers("etcd") and election or math.min(election, 500*ms) end

local function network(members)
  local election = members.election
  local is_narrow, width = random(100) <= 15, choose { 1*MiB, 10*MiB }
  -- A heartbeat waits behind the largest message, or two pieces of a snapshot: that must not
  -- take an election.
  width = math.max(width, math.max(members.max_message, 128*KiB) * 20 // election)
  -- Entries one by one that are lost again and again carry less than the clients ask for.
  local queues = members.max_message == 1 and { 4096, 4096, 4096 } or { 16, 64, 256 }
  return {
    tcp = param("tcp", false), -- Datagrams test Raft harder.
    latency = latency(delay_scale(election)),
    loss = where("loss", 40, { 0.0001, 0.001, 0.01, 0.05 }, 0),
    duplicate = where("duplicate", 40, { 0.001, 0.01, 0.1 }, 0),
    reorder = where("reorder", 40, { 0.001, 0.01, 0.1 }, 0),
    corrupt = where("corrupt", 30, { 0.0001, 0.001, 0.01 }, 0),
    bandwidth = param("bandwidth", is_narrow and math.tointeger(width) or 0),
    queue = where("queue", 20, queues, 4096),
    window = where("window", 20, { 1*KiB, 8*KiB }, 64*KiB),
  }
end

local function disk(election)
  local kind = param("sync", choose { "fast", "usual", "usual", "slow", "exponential" })
  return {
    write = param("write", choose { 0, 0, 100*us }),
    sync = kind == "fast" and constant(0)
      or kind == "usual" and { 0.5*ms, 3*ms }
      or kind == "slow" and { election / 100, election / 25 }
      or exponential(election / 100),
  }
end

-- Entries one by one, or again and again for what overtook them: Raft over such a
-- network carries little, and what is offered beyond only piles up.
local function is_narrow(self)
  return self.cluster.max_message <= 512 or self.network.reorder >= 0.1 or self.network.loss >= 0.05
end

-- How long a call may take, and the next ones with it, until one is answered. Where little is carried, what
-- others have asked for comes first.
local function answers(self)
  local is_slow = is_narrow(self) or self.cluster.max_inflight <= 2
  return is_slow and { each = 10*s, within = 3*min } or { each = 2*s, within = 30*s }
end

-- What clients do all the while.
local function work(self)
  local mixes = {
    { put = 1, get = 1 },
    { put = 4, get = 2, delete = 1, range = 1 },
    { put = 2, get = 2, txn = 3 },
    { put = 2, get = 2, range = 1, delete = 1, txn = 1, watch = 1, lease = 1, lock = 1 },
  }
  local rate = choose { 10, 10, 10, 30, 100 } -- A short run finds as much as a long one.
  local is_slow = is_narrow(self) or not offers("etcd") -- A core may replicate one entry per round trip.
  return {
    clients = param("clients", random(8)),
    rate = param("rate", is_slow and 10 or rate),
    mix = mixes[param("mix", random(#mixes))],
    keys = param("keys", choose { 1, 3, 10, 50 }),
    pick = param("pick", choose { "uniform", "uniform", "zipf", "hot" }),
    value = param("value", choose { 1, 10, 64, 1000 }),
  }
end

-- Which of the faults that are done to machines this world has.
local kinds = {
  crash = 60, power_off = 50, pause = 50, stop = 30, partition = 50, isolate = 40, cut = 40, stall = 30,
  disk_stall = 30, slow = 30, skew = 20, move_leader = 30, compact = 40, storm = 30, client = 30, disk_failure = 25,
  membership = 25, joint = 20, replace = 25, hold = 30, move = 15,
}

-- An option is changed on one member after the other, and some have it already.
local function mixed(options)
  local is_under_way, count = random(100) <= 20, random(options.members)
  local changed, list = param("mixed", is_under_way and count or 0), {}
  for i = 1, math.min(changed, options.members) do list[i] = { pre_vote = not options.pre_vote } end
  return list
end

-- What a server does by itself, or is asked to do now and then.
local function background(self)
  local function every(name, percent, times)
    local time = where(name, percent, times, 0)
    return time > 0 and time or nil
  end
  local options = self.cluster
  options.commit_interval = every("commit_interval", 30, { 20*ms, 100*ms }) or 0
  local unit = offers("etcd") and s or 10*s -- These propose entries, whose retries alone can saturate a simple core.
  options.compact_period = every("compact_period", 20, { 2 * unit, 10 * unit })
  options.compact_hash_check = every("compact_hash_check", 20, { unit / 2, 2 * unit })
  options.initial_corrupt_check = exists("initial_corrupt_check", 20)
  self.disk.log_apart = exists("log_apart", 20)
  if exists("defrag", 20) then self.kinds[#self.kinds + 1] = "defrag" end
  if exists("late", 20) then self.kinds[#self.kinds + 1] = "late" end
  self.api_clients = param("api_clients", math.max(0, random(-1, 2)))
  self.quiet_periods = exists("quiet_periods", 50)
  self.triggered = exists("triggered", 50)
  if exists("compound", 40) then
    for _ = 1, 1 + #self.kinds // 4 do self.kinds[#self.kinds + 1] = "compound" end
  end
  self.sequences = exists("sequences", 50)
  options.max_learners = param("max_learners", choose { 1, 2, 4 })
  options.member = mixed(options)
end

-- Small thresholds make a short run reach the code behind them. choose_evenly leaves the other draws as they are.
---@param options faultline.cluster_options
local function thresholds(options)
  options.lease_checkpoint_interval = choices.evenly("lease_checkpoint_interval", { 1*s, 1*s, 5*min })
  options.watch_batch = choices.evenly("watch_batch", { 20, 1000, 1000, 1000 })
  options.apply_batch = choices.evenly("apply_batch", { 1, 64, 64, 64 })
  options.compaction_batch = choices.evenly("compaction_batch", { 1, 1000, 1000, 1000 })
end

-- One subject for the whole run instead of everything at once (profiles/): what takes a cluster
-- that is well otherwise, or one of a kind of its own.
local profiles = {
  "sequences", "sequences", "sequences", "sequences", "sequences", "sequences", "sequences", "sequences", "sequences",
  "sequences", "sequences", "sequences", "disaster_recovery", "disaster_recovery", "bootstrap", "bootstrap",
  "maintenance", "maintenance", "maintenance", "rolling_outage", "rolling_outage", "quota_alarm", "quota_alarm",
  "lease_checkpoints", "lease_checkpoints", "corruption_alarm", "misdirected_writes", "mass_expiry", "slow_watchers",
  "lagging_follower", "stalled_leader_disk",
}

-- What a core on trial has to offer for it.
local needs = {
  move_leader = "transfer", membership = "change", replace = "change", joint = "joint", move = "model",
}

-- `is_beyond`: nothing is promised, so nothing need be possible.
function world.draw(is_beyond)
  declare_param("latency", { values = { "lan", "wan", "exponential", "lognormal", "pareto" } })
  declare_param("sync", { values = { "fast", "usual", "slow", "exponential" } })
  declare_param("mix", { values = { "1", "2", "3", "4" } })
  local self = { kinds = {} }
  self.cluster = cluster(is_beyond)
  self.network = network(self.cluster)
  self.disk = disk(delay_scale(self.cluster.election))
  self.clock = { drift = where("drift", 50, { 10*ppm, 200*ppm, 1000*ppm }, 0) }
  self.work, self.answers = work(self), answers(self)
  self.leases = param("leases", random(0, 3))
  self.locks = param("locks", random(0, 3))
  self.watches = param("watches", random(0, 2))
  for kind, percent in pairs(kinds) do -- In order of the alphabet.
    local is_drawn, need = exists(kind, percent), needs[kind]
    if is_drawn and (not need or offers(need)) then self.kinds[#self.kinds + 1] = kind end
  end
  self.rounds = param("rounds", choose { 1, 1, 1, 1, 1, 1, 1, 1, 2, 3 })
  self.pace = param("pace", random(1, 20) / 10) -- Seconds between two faults, about.
  self.cluster.async_storage = exists("async_storage", 30)
  background(self)
  if offers("model") then thresholds(self.cluster) end
  local requested = choices.requested_faults(faults.kinds)
  self.profile = where("profile", requested and 0 or 50, profiles, "none")
  if requested then self.kinds, self.sequences, self.has_pinned_faults = requested, false, true end
  return self
end

return world
