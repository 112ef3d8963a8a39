-- The names of the fuzzers' parameters and of their values. The manual and the output use the aliases. The keys stay
-- because a run's trace contains them and the sequences are drawn in their order, so renaming one would change what a
-- seed runs.

local names = {}

---@type table<string, string>
names.profiles = {
  lessons = "sequences", founding = "bootstrap", rescue = "disaster_recovery", upkeep = "maintenance",
  outage = "rolling_outage", full = "quota_alarm", odd = "corruption_alarm", long = "lease_checkpoints",
  crowd = "mass_expiry", astray = "misdirected_writes", watching = "slow_watchers", behind = "lagging_follower",
  hang = "stalled_leader_disk",
}

---@type table<string, string>
names.sequences = {
  -- Elections
  unheard = "candidate_term_ahead", overgrown = "long_uncommitted_tail", deposed = "minority_leader_reads",
  heir = "transfer_to_lagging", absent = "transfer_to_unreachable", overtaken = "longer_log_older_term",
  again = "reelected_leader", orphans = "forwarded_requests", between = "requests_during_election",
  -- Membership
  halved = "partitioned_joint_change", quietly = "change_while_idle", voteless = "demoted_leader",
  replaced = "replace_dead_member", reborn = "reused_address", promoted = "promoted_voter_needed",
  needed = "added_voter_needed", careless = "unsafe_add", precious = "unsafe_remove", fewer = "shrinking_quorum",
  hasty = "duplicate_address", leaver = "outgoing_voter_leads", demoted = "demotion_by_snapshot",
  -- Recovery
  unsettled = "stalled_snapshot_install", returning = "stale_voter", revenant = "read_index_across_restart",
  rotten = "corrupt_follower_snapshot", unreadable = "corrupt_leader_snapshot", moved = "address_change_by_snapshot",
  crammed = "full_disk", alone = "single_request", lagging = "slow_apply", elsewhere = "client_failover",
  struck = "repeated_power_loss",
  -- Leases
  expiring = "expiry_under_flapping_leader", stranded = "renewal_without_leader", denied = "failed_renewals",
  distant = "renewal_at_high_latency", noted = "uncommitted_checkpoint", several = "revoke_one_of_several",
  vain = "lease_after_failed_transfer", many = "mixed_ttls",
  -- Locks
  dozing = "paused_lock_holders", impatient = "overlapping_lock_attempts", together = "locks_sharing_a_lease",
  futile = "lock_cleanup_after_crash", severed = "lock_cleanup_after_partition", queueing = "lock_contention",
  patient = "earlier_waiters_time_out", lasting = "lock_across_compaction",
  -- Idle cluster
  status = "idle_status", progress = "idle_watch_progress", compaction = "idle_compaction",
  restarted = "snapshot_schedule_after_restart", found = "backoff_reset", crowding = "blocked_watcher",
  refused = "invalid_requests", silent = "watch_after_power_loss", leaving = "shutdown_deadline",
  tidy = "memory_leaks",
  -- API
  leases = "lease_api", notices = "watch_progress_api", seldom = "idle_watch", recipes = "locks_and_elections",
  upkeep = "maintenance_api", slips = "invalid_member_changes", frozen = "request_deadlines", defrag = "defrag_api",
  backups = "backup_api", seats = "add_promote_remove",
  -- External cores
  minority = "largest_minority",
}

---@param set table<string, any>
---@param first? string
---@return string[] # `first`, then the keys of `set` in alphabetical order
function names.keys(set, first)
  local keys = { first }
  for key in pairs(set) do keys[#keys + 1] = key end
  return keys
end

-- A fuzzer may define a fault under its alias.
---@param word string
---@param kinds table<string, function>
---@return string? # its key in `kinds`
function names.fault(word, kinds)
  if kinds[word] then return word end
  local kind = fault_kinds()[word] or {}
  for _, name in ipairs { kind.name, kind.alias } do
    if kinds[name] then return name end
  end
end

---@param kinds table<string, function>
---@return string[]? # the keys that --faults names; nil without it, and for `all`
function names.requested_faults(kinds)
  local option, list = requested_faults() or "all", {}
  if option == "all" then return nil end
  for word in (option == "none" and "" or option):gmatch "[^,]+" do
    list[#list + 1] = names.fault(word, kinds) or error(("--faults: this fuzzer has no fault %s"):format(word), 0)
  end
  return list
end

-- Declare `faults` for the fuzzers of servers.
---@param kinds table<string, function>
---@return string? given
function names.declare_faults(kinds)
  -- The last three need the built-in core, and a run that asks for them says so.
  local unlisted, offered = { "disk", "clock", "delay", "piece", "ruin", "replace" }, {}
  for kind in pairs(kinds) do offered[kind] = true end
  for _, kind in ipairs(unlisted) do offered[kind] = nil end
  return declare_param("faults", { values = names.keys(offered), unlisted = unlisted, list = true })
end

-- Declare the parameters that world.lua draws.
function names.declare()
  local profiles = names.keys(names.profiles, "none")
  profiles[#profiles + 1] = "operators"
  declare_param("story", { alias = "profile", values = profiles, value_aliases = names.profiles })
  declare_param("latency", { values = { "lan", "wan", "exponential", "lognormal", "pareto" } })
  declare_param("sync", { values = { "fast", "usual", "slow", "exponential" } })
  declare_param("mix", { values = { "1", "2", "3", "4" } })
  declare_param("workload", { values = { "values", "watches", "leases", "requests" } })
  declare_param("action", { values = { "none", "reconfigure", "isolate", "transfer" } })
  for name, alias in pairs {
    ambushes = "triggered", drills = "sequences", errands = "api_clients", lull = "quiet_periods",
    piece = "compound", patience = "election_ticks", ruin = "disk_failure",
  } do
    declare_param(name, { alias = alias })
  end
end

return names
