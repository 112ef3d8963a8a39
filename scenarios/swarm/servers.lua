-- Half of the default fuzz campaign for etcd binaries; episodes.lua is the other. It begins with etcd/first_pass.lua.
-- Its random seeds use the faults of everything.lua in shorter runs with lighter workloads. Each enables a random
-- subset of both, so that a frequent bug does not end every run.
--
-- A fault at a random time seldom hits work that lasts microseconds. So `triggered` also injects faults at system calls
-- and Raft events, `chains` first holds a request while its member is absent or lags, and `holds` holds maintenance.

if not (offers("processes") and offers("revisions")) then return end

local administration = require "etcd.administration"
local aliases = require "etcd.episodes.aliases"
local api = require "etcd.api"
local audit = require "etcd.audit"
local audits = require "audits"
local bootstrap = require "programs.bootstrap"
local cases = require "cases"
local choices = require "choices"
local configurations = require "etcd.configurations"
local dimensions = require "dimensions"
local endings = require "etcd.endings"
local faults = require "faults"
local features = require "etcd.features"
local first_pass = require "etcd.first_pass"
local handovers = require "programs.handovers"
local kit = require "toolkit"
local parameters = require "etcd.episodes.parameters"
local passage = require "paths.passage"
local path_seeds = require "etcd.path_seeds"
local schedule = require "etcd.schedule"
local sequences = require "programs.sequences"
local state_audit = require "etcd.state_audit"
local triggered = require "faults.triggered"
local turns = require "programs.turns"
local workloads = require "etcd.workloads"

-- Through small socket buffers, the data of --cluster would take longer than any deadline here.
local has_data = (cluster_description() or {}).data

local POINTS = {
  { "before:syscall fdatasync", 20 }, { "after:syscall fdatasync", 20 }, { "after:syscall fdatasync /snap/", 8 },
  { "after:syscall write /wal/", 10 }, { "after:syscall pwrite64", 20 }, { "before:syscall fsync", 2 },
  { "after:syscall renameat", 1 }, { "role:candidate", 1 }, { "role:leader", 1 }, { "commit", 10 },
  { "receive MsgSnap", 1 }, { "receive MsgReadIndex", 5 }, { "send MsgVoteResp", 1 },
}

-- Steps that most runs never take, and what an operator may do there, whichever faults the seed has enabled.
local RARE_POINTS = {
  "receive MsgSnap", "send MsgSnap", "after:syscall fsync /snap/tmp", "after:syscall renameat",
  "after:syscall unlinkat", "after:syscall fdatasync /snap/db.tmp", "after:syscall fsync .snap",
  "after:syscall ftruncate /wal/", "receive MsgTimeoutNow",
}
local MAINTENANCE = { "defrag", "compact", "move_leader" }

-- The question about a deployment is whether it is set up well. By default it therefore gets no workload or operation
-- that mostly finds etcd's own known bugs.
if deployment() then
  declare_param("workloads", { values = choices.keys(workloads), list = true })
  return scenario "deployment" (require "deployment" {
    points = POINTS,
    faults = { "crash", "power_off", "stop", "pause", "partition", "isolate", "cut", "hold", "disk_stall", "slow" },
    start_workloads = function(swarm)
      local usual = { "registers", "readers", random(8) == 1 and "transactions" or "observer" }
      for i, name in ipairs((choices.subset("workloads", usual, 2, workloads))) do
        swarm.clients[i] = swarm.c:client { timeout = 3*s, reconnect = 1*s }
        spawn(workloads[name], swarm, swarm.clients[i])
      end
    end,
  })
end

if parameters.select_episodes() then return end

local SHORT_DURATION = 5 -- Seconds of random faults.

local requested, are_pinned = choices.pinned_faults(faults.kinds)
local has_activity = choices.first_given {
  "features", "holds", "timed_faults", "administration", "upgrade", table.unpack(choices.ACTIVITIES),
} or are_pinned

-- The first pass needs clusters of its own, and idle minutes that only a simulation makes cheap.
local are_paths_named = passage.declare() or choices.first_given { "condition", "timer" }
if dimensions.declare() and not choices.first_given { "sequence", "turns", "handovers" } then are_paths_named = true end
local has_own_boots = choices.first_given { "length", "members", "learners", "discovery", "seeds_per_boot" }
  or offers("native") or cluster_description()
local has_first_pass = not (are_paths_named or has_activity or has_own_boots)

local boot, is_plain, has_short = "P", false, has_first_pass
if has_first_pass then
  boot, is_plain = first_pass.draw_boot()
elseif not are_paths_named then
  -- Long seeds get about half of the cost. Their boots are mostly adjacent, so that they go to different shards, and
  -- none comes last, so that workers end together.
  local is_drawn_short
  is_drawn_short, has_short = choices.length("sssss ssLss sssLL LLsss sssss", has_activity)
  boot = is_drawn_short and "s" or "L"
end
local is_short, is_planned = boot ~= "L", type(boot) == "table"
local has_paths = boot == "P" or is_planned and boot.has_paths

local planned = is_planned and first_pass.options(boot, is_plain) or {}
if boot == "P" then planned = path_seeds.draw_options() end
if has_paths then planned.election = 1 end

-- The boots of a first pass all have the same turn, so even draws would give them the same values.
---@type fun(name: string, values: any[]): any
local function option(name, values)
  if planned[name] ~= nil then return param(name, planned[name]) end
  if is_planned then return param(name, choose(values)) end
  return choices.evenly(name, values)
end

local election = option("election", { 0.5, 1 })
local batch = option("compaction_batch", { 0, 0, 2, 10 }) -- 0: the server's default.
local upgrade = param("upgrade", "") -- The NAME of a --server-binary to move to during the faults.
local downgrade = param("downgrade", false) -- Then go back.
if downgrade and upgrade == "" then error("--param downgrade: found no --param upgrade to go back from", 0) end
local world = {
  cluster = {
    members = option("members", is_short and { 1, 2, 3 } or { 1, 2, 3, 3, 3, 3, 4, 5 }),
    election = election,
    pre_vote = option("pre_vote", { true, true, false }),
    snapshot_entries = option("snapshot_entries", { 5, 20, 10000 }),
    thread_delay = option("thread_delay", { 0, 1*ms, 10*ms }),
    tcp_split = option("tcp_split", { 0, 0.02, 0.3 }),
    socket_buffer = option("socket_buffer", has_data and { 1*MiB } or { 4*KiB, 64*KiB, 1*MiB }),
    ordered_names = option("ordered_names", { false, true }),
    compaction_batch = batch > 0 and batch or nil,
  },
  network = { latency = { 0.1*ms, option("latency", { 1*ms, 10*ms }) }, loss = 0, reorder = 0 },
  disk = { sync = { 0.5*ms, option("sync_time", { 3*ms, 3*ms, 50*ms }) } },
  points = POINTS, send_read = api.send_read, may_slow_clocks = true, vote_rounds = 1,
  answers = { each = 2*s, within = 60*s },
}
world.network.latency[1] = math.min(world.network.latency[1], world.network.latency[2] / 4)
local needs = features.enable(world, is_short, planned.features)
if has_paths then path_seeds.configure(world.cluster) end

local FAULTS = kit.join(faults.OF_SERVERS, {
  "sick_host", "move_leader", "compact", "defrag", "snapshot", "disk_full", "disk_error", "dns", "update_member",
  "lock_hold",
})
local WORKLOADS = {
  "kubernetes", "registers", "readers", "sessions", "requests", "keepalive", "watches", "rewatches", "compaction",
  "monitoring", "rewrites", "lookups", "proxy",
}
-- Each of these endings aims at one bug. If the catalogue knows that the server has it, the plain first pass is enough.
-- The choice does not depend on --known, so a seed replays with and without that option.
local BUG_OF_ENDING = {
  idle_restart = "forgotten-removal", comeback = "raft#558", hasty_growth = "two-additions",
  sole_voter = "removed-leader",
}
local ENDINGS = { "restart" }
for name, bug in pairs(BUG_OF_ENDING) do
  if not has_known_bug(bug) then table.insert(ENDINGS, name) end
end
local are_sequences_named = sequences.declare()
-- A user who tunes the random faults or their workloads wants them in every seed.
local is_tuned = are_pinned or upgrade ~= ""
  or choices.first_given { "workloads", "duration", "triggered", "chains", "holds", "timed_faults", "administration" }
declare_param("workloads", { values = choices.keys(workloads), list = true })
declare_param("ending", { values = choices.keys(endings.all, "none") })
declare_param("administration", { values = { "none", "before", "after" } })
audits.declare()

-- Of the seeds without sequences, a third has each of these.
---@type fun(name: string, module: table, round_count: integer): swarm.case
local function case_of(name, module, round_count)
  return {
    name = name, applies = module.apply, dimensions = module.DIMENSIONS,
    turn = function() return choose_evenly("handovers", { "handovers", "turns", "random faults" }) == name end,
    run = function(swarm) module.run(swarm, is_short and 1 or round_count) end,
  }
end
local CASES = { case_of("turns", turns, 3), case_of("handovers", handovers, 2) }
local is_case_named = cases.declare(CASES)

-- Few boots have these, because each costs another process.
local has_extra = choose_evenly("start", { true, false, false, false, false, false })
local extra = planned.extra
if has_extra and not (are_pinned or is_planned or has_paths) then extra = choose { "discovery", "learners" } end
local uses_discovery = param("discovery", extra == "discovery" and offers("discovery"))
world.cluster.learners = param("learners", extra == "learners" and offers("learners") and 1 or 0)
world.cluster.start = uses_discovery and "none" or nil

-- etcd may need the documented wipe if a majority dies in its first start, or a member that has just registered for
-- discovery. Initial learners have joined before the script runs.
---@param c faultline.cluster
local function start(c)
  if uses_discovery then c:bootstrap { discovery = "swarm" } end
  local kills = uses_discovery and 0 or c:spare(world.cluster.members)
  bootstrap.run(c, are_pinned or world.cluster.learners > 0, kills, 60*s, planned.bootstrap_faults)
  if uses_discovery then c:discovery():crash() end
end

-- The seeds of one boot share the configuration above, and differ in what this draws.
---@param c faultline.cluster
---@return string[] workloads
local function draw_activities(c)
  local drawn
  world.kinds, drawn = choices.subset("faults", kit.tolerated(c, FAULTS), 7, faults.kinds, requested)
  world.has_pinned_faults = not drawn
  choices.check_faults(param("members", 0), {
    certificate = not (param("features", "tls"):find "tls") and "needs the feature tls" or nil,
  }, requested)
  if not requested then world.kinds = kit.join(world.kinds, needs.faults) end
  world.triggered = choices.evenly("triggered", { false, #world.kinds > 0 })
  return kit.join(choices.subset("workloads", WORKLOADS, 4, workloads), needs.workloads)
end

-- Versions store the membership differently, so an upgrade often follows a change.
---@return string when
local function draw_administration()
  if world.has_pinned_faults then return "none" end
  if upgrade ~= "" then return choose { "before", "none" } end
  return random(8) > 1 and "none" or choose { "before", "after" }
end

---@param c faultline.cluster
---@param binary string
local function roll(c, binary)
  for _, m in ipairs(c:members()) do
    sleep(random() * 3*s)
    if m.alive then m:crash() end
    if m.exit ~= "removed" and m.exit then m:restart { binary = binary } end
  end
end

---@param swarm swarm.state
local function go_back(swarm)
  local c = swarm.c
  sleep(9*s) -- The leader reviews the cluster's version every 4 s, and members rewrite their data.
  local result = c:exec { "etcdctl", "downgrade", "enable", system_name():match "%d+%.%d+" }
  expect(result.status == 0, result.stderr)
  sleep(9*s)
  roll(c, "etcd")
  swarm:await_answer()
end

---@param swarm swarm.state
---@return boolean may_revoke no client relies on a lease for a lock
local function run_random_faults(swarm)
  local c, chosen = swarm.c, draw_activities(swarm.c)
  -- If the reply is lost, the fuzzer never starts the new voter, and a small cluster loses its quorum.
  swarm.adds_only_learners = world.cluster.members <= 2
  local administers = param("administration", draw_administration())
  if administers == "before" then administration.run(swarm) end
  local has_chains = param("chains", false)
  if has_chains then aliases.run_chains(swarm) end
  if param("holds", false) then aliases.run_holds(swarm) end
  if upgrade ~= "" then
    swarm.is_changing = true -- A member that joins on the old binary could not follow.
    spawn(roll, c, upgrade)
  end
  for i, name in ipairs(chosen) do
    swarm.clients[i] = c:client { timeout = 3*s, reconnect = 1*s }
    spawn(workloads[name], swarm, swarm.clients[i])
  end
  if world.triggered then triggered.arm_rare(swarm, RARE_POINTS, MAINTENANCE) end
  swarm.is_drill = has_chains and not param("timed_faults", true)
  swarm:run(1*s, is_short and SHORT_DURATION or nil)
  aliases.await_operations(swarm)
  swarm:await_answer()
  if downgrade then go_back(swarm) end
  if administers == "after" then administration.run(swarm) end
  state_audit.run(swarm)
  return not kit.has(chosen, "sessions")
end

---@param swarm swarm.state
---@param ending string
local function run_ending(swarm, ending)
  swarm.has_recovered = ending ~= "restart"
  if swarm.operators == 0 or ending == "restart" then
    endings.run(swarm, ending)
    if ending ~= "none" then state_audit.run(swarm) end
  elseif ending ~= "none" then
    record("skipped_endings", 1)
  end
  swarm.has_recovered = true
  if ending == "none" or ending == "restart" then audit.history(swarm) end
end

---@param seed swarm.planned_seed
---@return string
local function planned_ending(seed)
  local bug = BUG_OF_ENDING[seed.ending or "none"]
  if bug and has_known_bug(bug) and not is_plain then return "none" end
  return seed.ending or "none"
end

---@param swarm swarm.state
---@param seed swarm.planned_seed
local function run_planned(swarm, seed)
  for name in (seed.features or ""):gmatch "[^,]+" do features.work(swarm.c, name) end
  schedule.run(swarm, choices.list("sequence", { seed.sequence }), not is_plain)
  audits.run(swarm.c, audits.draw(true))
  run_ending(swarm, param("ending", planned_ending(seed)))
end

---@param swarm swarm.state
local function run_random(swarm)
  local c = swarm.c
  local ending = not requested and choose_evenly("has an ending", { true, false, false }) and choose(ENDINGS) or "none"
  if is_tuned and BUG_OF_ENDING[ending] then ending = "none" end -- It has faults of its own.
  -- A prepared feature is about to reach its moment, and makes restarts expensive.
  local wants_sequences = not (is_tuned or is_case_named) and #needs.preparations == 0
  local drawn = wants_sequences and schedule.draw(swarm, needs.sequences, is_short, has_first_pass)
  local scripted = choices.list("sequence", drawn or {})
  if is_short and #scripted > 0 then ending = "none" end
  ending = param("ending", ending)
  schedule.run(swarm, scripted, wants_sequences and not is_short)

  local is_free = not (is_tuned or are_sequences_named) and #scripted == 0 and #needs.workloads == 0
  local has_random_faults = not cases.run(swarm, CASES, is_free) and (is_tuned or #scripted == 0)
  local may_revoke = has_random_faults and run_random_faults(swarm) and not is_tuned

  audits.run(c, audits.draw(is_short or are_pinned or upgrade ~= "" or swarm.operators > 0))
  run_ending(swarm, ending)
  if choices.evenly("revoke_leases", { false, may_revoke, may_revoke }) then audit.revoke_leases(swarm) end
end

---@type fun(count: integer, has_served: boolean)
local function count_size(count, has_served)
  reached(("a cluster of size %d served"):format(count), has_served, ("size %d"):format(count))
end

-- Lets a short campaign say which parts of the first pass it has left out.
local function announce()
  passage.announce()
  schedule.announce()
  features.announce()
  endings.announce()
  for count = 1, 5 do count_size(count, false) end
end

scenario "swarm: server processes" {
  tags = { "swarm", has_first_pass and first_pass.TAG or nil },
  seeds = has_short and 300 or 100, seeds_per_boot = param("seeds_per_boot", 4), limit = (has_paths and 30 or 10) * min,
  cluster = world.cluster, network = world.network, disk = world.disk,
  run = function(c)
    audits.announce(c)
    if has_first_pass then announce() end
    configurations.follow(c)
    start(c)
    if has_first_pass then count_size(#kit.voters(c), true) end
    if are_sequences_named or not is_tuned then sleep(5*s) end -- Until then, etcd refuses to change its membership.

    if has_paths then
      local on = path_seeds.boot(faults.begin(c, world), is_plain)
      c:end_boot()
      local seed = is_planned and first_pass.draw_seed(boot) or { path = "any" }
      local paths = is_plain and seed.path or seed.path .. ",any"
      return path_seeds.run(on, paths, not (is_plain or are_paths_named), is_plain and seed.dimensions or nil)
    end

    for _, prepare in ipairs(needs.preparations) do prepare(c) end
    c:end_boot()
    local swarm = faults.begin(c, world)
    world.has_stable_leader = world.cluster.pre_vote and not api.has_flag(c, "pre-vote=false")
      and not api.is_overridden(c, "election-timeout")
    swarm.may_vary = is_planned and not is_plain or not (is_short or has_activity)
    if is_planned then return run_planned(swarm, first_pass.draw_seed(boot)) end
    run_random(swarm)
  end,
}
