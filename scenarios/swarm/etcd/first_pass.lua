-- The order of etcd's fuzzer. The first 40 of every 100 seeds cover what the other 60 sample:
--
--     1 to 3      the three paths that find most
--     4 to 40     the other paths, the mistakes of a bootstrap, each sequence and ending, each feature and size
--     41 to 100   random seeds, and pairs of paths
--
-- A seed's number alone decides, so a campaign from seed 70001 begins like one from seed 1, with other draws. Only the
-- first pass of every 1,000 seeds is plain. The others draw their machines and combine paths, like the random seeds.
-- The plain pass gives dimensions only to some later paths, since a second fault or a restart can also hide a mistake.
--
-- TAG tells the campaign to begin with the pass that its range contains; see sim/campaign/turns.h.

local first_pass = { TAG = "first-pass:40/100" }

---@class swarm.planned_seed
---@field path? string
---@field dimensions? table<string, any> those of its path in the plain pass
---@field sequence? string
---@field ending? string
---@field features? string those whose work it shows

---@class swarm.planned_boot
---@field options table parameters of servers.lua
---@field has_paths? boolean
---@field [integer] swarm.planned_seed four

local OF_PATHS = "auth,corruption_checks,progress_notify,short_log"

-- Fast machines make the plain pass cheap. With ordered names, no run ends at etcd's known bug of unsynced renames.
local PLAIN = {
  thread_delay = 0, tcp_split = 0, socket_buffer = 1*MiB, ordered_names = true, latency = 1*ms, sync_time = 3*ms,
  bootstrap_faults = false,
}

-- The path boots with four members remove one at once.
---@type swarm.planned_boot[]
local BOOTS = {
  {
    options = { members = 4, features = OF_PATHS .. ",lease_checkpoints", compaction_batch = 2 }, has_paths = true,
    { path = "restart_from_log" }, { path = "restart_from_snapshot" }, { path = "catch_up_by_snapshot" },
    { path = "forced_from_snapshot" },
  },
  {
    options = { members = 4, features = OF_PATHS, compaction_batch = 2 }, has_paths = true,
    { path = "crash_after_installation", dimensions = { second_fault = "down" } },
    { path = "changed_cluster" }, { path = "restore" }, { path = "power_loss_of_all", dimensions = { size = 200 } },
  },
  {
    options = { members = 3, features = "progress_notify,short_log", compaction_batch = 2 },
    { sequence = "wiped_member,new_token,mismatched_bootstrap" },
    {
      sequence = "lease_queue,interrupted_compaction,overlapping_maintenance,lagging_leader",
      features = "progress_notify",
    },
    { sequence = "second_vote,concurrent_changes,slow_apply,follow_ups,generated_requests", features = "short_log" },
    { sequence = "retention,reused_address" },
  },
  {
    options = { members = 3, features = "short_log" }, has_paths = true,
    { path = "join_by_entries" }, { path = "join_by_snapshot", dimensions = { second_fault = "stall" } },
    { path = "interrupted_installation" }, { path = "deposed_leader", dimensions = { overlap = true } },
  },
  {
    options = { members = 1, features = "auth,wal_cut", compaction_batch = 0, snapshot_entries = 20 },
    { sequence = "every_option,invalid_requests,alarms,rare_calls" },
    { sequence = "changed_permissions,credentials,contended_accounts", features = "auth" },
    { sequence = "watch_backlog,many_watches,large_events" },
    { sequence = "large_history", features = "wal_cut", ending = "restart" },
  },
  {
    options = { members = 4, features = "corruption_checks,short_log" }, has_paths = true,
    { path = "catch_up_by_entries,failover", dimensions = { overlap = true } },
    { path = "snapshot_after_installation" }, { path = "forced_from_log" },
    { path = "end_of_leadership", dimensions = { overlap = true, second_fault = "stall" } },
  },
  {
    options = { members = 1, features = "auth,short_log" }, has_paths = true,
    { path = "defragmentation", dimensions = { repetition = "twice" } }, { path = "interrupted_defragmentation" },
    { path = "interrupted_own_snapshot" },
    { path = "torn_record", dimensions = { repetition = "restart" } },
  },
  {
    options = { members = 2, features = "auto_compaction,commit_interval,quota", bootstrap_faults = true },
    { sequence = "over_quota", features = "quota" }, { sequence = "full_store" },
    { sequence = "automatic_compaction", features = "auto_compaction,commit_interval" },
    { sequence = "no_quorum", ending = "idle_restart" },
  },
  {
    options = { members = 5, features = "none", pre_vote = true, extra = "discovery" },
    { sequence = "largest_minority,switch_sides,unannounced_commit" },
    { sequence = "longer_log_older_term,partial_partition,bare_quorum" },
    { sequence = "leader_churn,interrupted_vote,paused_leader" },
    { sequence = "rival_candidates,interrupted_transfer", ending = "sole_voter" },
  },
  {
    options = {
      members = 3, features = "corruption_checks,tls", pre_vote = true, extra = "learners", socket_buffer = 1*MiB,
    },
    { sequence = "learner_in_minority,disruptive_follower", features = "tls" },
    { sequence = "reelected_leader", features = "corruption_checks" },
    { ending = "comeback" }, { ending = "hasty_growth" },
  },
}
first_pass.BOOTS = BOOTS

-- The other 15 boots: "s" is short, "L" long, and "P" has pairs of paths. The long boots are adjacent, so that
-- they go to different shards, and none comes last, so that workers end together.
local SAMPLED = "ssPss LLLss PsPss"

-- Call before any other draw.
---@return swarm.planned_boot|string boot of the first pass, or a letter
---@return boolean is_plain
function first_pass.draw_boot()
  local turns = { table.unpack(BOOTS) }
  for letter in SAMPLED:gmatch "%S" do table.insert(turns, letter) end
  local boot = choose_in_turn(turns)
  if type(boot) == "string" then return boot, false end
  return boot, choose_in_turn { true, false, false, false, false, false, false, false, false, false }
end

---@param boot swarm.planned_boot
---@param is_plain boolean
---@return table options the parameters that the boot does not draw
function first_pass.options(boot, is_plain)
  local options = {}
  for _, given in ipairs { is_plain and PLAIN or {}, boot.options } do
    for name, value in pairs(given) do options[name] = value end
  end
  return options
end

-- Call first after c:end_boot().
---@param boot swarm.planned_boot
---@return swarm.planned_seed
function first_pass.draw_seed(boot) return choose_in_turn { table.unpack(boot) } end

return first_pass
