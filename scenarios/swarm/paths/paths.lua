-- The ways in which a member rebuilds or takes over state. A path calls `change` once, and returns the server's
-- evidence that the member has gone that way. No path names a bug.

local api = require "etcd.api"
local dimensions = require "dimensions"
local kit = require "toolkit"
local members = require "paths.members"
local state = require "paths.state"

local IS_ETCD, PATIENCE = state.IS_ETCD, state.PATIENCE
local INTERVAL_MAX = 20 -- With more entries between its snapshots, a cluster has no path that needs one.
local STEPS_MAX = 6

---@class swarm.path
---@field state string what it is meant to reach
---@field voters integer the fewest that it needs, once its change is made
---@field needs? "own snapshots"|"snapshots"|"own log"|"log" of the member, or else of the leader
---@field applies? fun(on: swarm.path_state): any
---@field leads? boolean the member leads at first
---@field ends_cluster? boolean the member must have all that the lost cluster had, so no dimension disturbs it
---@field run fun(on: swarm.path_state, change: fun()): any

---@type table<string, swarm.path>
local all = {}
local paths = { all = all }

---@type fun(on: swarm.path_state): boolean
local function has_gateway(on) return on.has_gateway end

-- --- evidence ---

---@class swarm.witness
---@field has_seen? boolean
---@field kills? "crash"|"power_off" the member ends at that moment

-- etcd logs the end of these steps. The built-in core has injection points for them.
local STEPS = {
  saved = { point = "snapshot", lines = { "saved snapshot" } },
  installed = { point = "after:sync Snapshot", lines = { "applied snapshot", "finished applying incoming snapshot" } },
}

---@param m faultline.member
---@param step string
---@param kills? "crash"|"power_off"
---@return swarm.witness
local function witness(m, step, kills)
  local seen = { kills = kills }
  local function see()
    if seen.kills and not seen.has_seen and m.alive then m[seen.kills](m) end
    seen.has_seen = true
  end

  if not IS_ETCD then at(STEPS[step].point, { member = m, nth = 1 }, see) end
  for _, line in ipairs(IS_ETCD and STEPS[step].lines or {}) do m:on(line, see) end
  return seen
end

---@param seen swarm.witness
---@return boolean?
local function await(seen)
  kit.await(PATIENCE, function() return seen.has_seen end)
  seen.kills = nil
  return seen.has_seen
end

---@param m faultline.member
---@param folder string
---@param pattern string
---@return boolean
local function has_file(m, folder, pattern)
  return table.concat(m:list_files("/data/etcd/member/" .. folder) or {}, " "):find(pattern) ~= nil
end

-- --- steps that paths share ---

---@type fun(swarm: swarm.state): boolean
function paths.takes_snapshots(swarm) return swarm.world.cluster.snapshot_entries <= INTERVAL_MAX end

-- A deletion of nothing fills the log, also during an alarm.
---@param on swarm.path_state
---@param cli? faultline.client default: one of the leader
function paths.fill_log(on, cli)
  if not paths.takes_snapshots(on.swarm) then return end
  cli = cli or on:reach(on:leader())
  local count = on.swarm.world.cluster.snapshot_entries + 5
  for _ = 1, 3 do
    if api.batch(cli, count, function() return "delete", "absent" end) then return end
    sleep(E)
  end
end

---@param on swarm.path_state
---@param group faultline.member[]
---@param method "crash"|"power_off"|"stop"
---@return boolean have_all_ended
function paths.reboot(on, group, method)
  on:begin_transition(#group == 1 and group[1] == on.m)
  for _, m in ipairs(group) do
    if m.alive then m[method](m) end
  end
  for _, m in ipairs(group) do
    eventually(function() return not m.alive end, { within = 2 * PATIENCE, every = 50*ms })
    m:restart()
  end
  on:forget_clients(group)
  return true
end

---@param on swarm.path_state
---@param kills? "crash"|"power_off"
---@return boolean? has_saved
local function take_snapshot(on, kills)
  on:reach(on.m)
  local cli = on:reach(on:leader())
  local seen = witness(on.m, "saved", kills)
  paths.fill_log(on, cli)
  return await(seen)
end

---@param on swarm.path_state
---@param change fun()
local function miss(on, change)
  on.absentee = on.m
  on.c:isolate(on.m)
  if not on.has_gateway then on.m:pause() end -- The cluster's own calls for an operator would accept its answers.
  change()
end

---@param on swarm.path_state
local function reconnect(on)
  if IS_ETCD then on.c:reset(on.m) end -- TCP would otherwise deliver the entries that were sent meanwhile.
  if on.m.paused then on.m:resume() end
  on.absentee = nil
  on:begin_transition(true)
  on.c:heal()
end

-- Without the option `catchup_entries`, only a restart drops the entries before a snapshot.
---@param on swarm.path_state
local function drop_log(on)
  paths.fill_log(on)
  sleep(100*ms)
  if on.swarm.world.cluster.catchup_entries then return end

  local others = kit.others(on.voters, on.absentee)
  for _, m in ipairs(others) do
    if m.alive then m:crash() end
    m:restart { initial_corrupt_check = false } -- It would wait for the absent member.
  end
  on:forget_clients(others)
end

---@param on swarm.path_state
---@param change fun()
---@param kills? "crash"|"power_off"
---@return boolean? has_installed
local function receive_snapshot(on, change, kills)
  miss(on, change)
  drop_log(on)
  local seen = witness(on.m, "installed", kills)
  reconnect(on)
  return await(seen)
end

-- Repeats `attempt`, and fails one later sync each time, until none is left. Syncs count from `point`.
---@type fun(on: swarm.path_state, point: string, attempt: fun()): boolean
local function fail_each_sync(on, point, attempt)
  local m, limit = on.m, 0
  repeat
    local await_end
    limit = limit + 1
    local trigger = at(point, { member = m, nth = 1 }, function() await_end = dimensions.fail_sync(m, limit) end)
    attempt()
    trigger:cancel()
    local has_failed = await_end and await_end()
    if has_failed then paths.reboot(on, { m }, "power_off") end
  until not has_failed or limit == STEPS_MAX
  return limit > 1
end

-- Repeats `attempt`, and ends the member one durable step later each time, until it survives. Steps count from `point`.
---@param on swarm.path_state
---@param kills "crash"|"power_off"
---@param point string
---@param attempt fun()
---@return boolean was_interrupted
local function interrupt_each_step(on, kills, point, attempt)
  local may_lose_names = IS_ETCD and not on.swarm.world.cluster.ordered_names -- See hardest_kill.
  if on.dimensions.errors and not may_lose_names then return fail_each_sync(on, point, attempt) end

  local m, step_count, limit = on.m, nil, 0
  local triggers = { at(point, { member = m }, function() step_count = step_count or 0 end) }
  local steps = { "after:sync", "after:rename" }
  if IS_ETCD then steps = { "after:syscall fsync", "after:syscall fdatasync", "after:syscall renameat" } end
  for _, step in ipairs(steps) do
    table.insert(triggers, at(step, { member = m }, function()
      step_count = step_count and step_count + 1
      if step_count == limit and limit <= STEPS_MAX then m[kills](m) end
    end))
  end

  repeat
    step_count, limit = nil, limit + 1
    if not m.alive then paths.reboot(on, { m }, kills) end
    attempt()
  until m.alive or limit > STEPS_MAX
  for _, trigger in ipairs(triggers) do trigger:cancel() end
  return limit > 1
end

-- etcd does not sync a folder after a rename, and that known bug would end most runs that can lose one.
---@type fun(on: { swarm: swarm.state }): "crash"|"power_off"
local function hardest_kill(on)
  if IS_ETCD and not on.swarm.world.cluster.ordered_names and random(4) > 1 then return "crash" end
  return "power_off"
end
paths.hardest_kill = hardest_kill

-- --- restarts ---

all.restart_from_log = {
  state = "a member rebuilt all kinds of state from its log", voters = 1, needs = "own log",
  run = function(on, change)
    change()
    on:reach(on.m)
    return paths.reboot(on, { on.m }, "crash") and not (IS_ETCD and has_file(on.m, "snap", "%.snap"))
  end,
}

all.restart_from_snapshot = {
  state = "a member rebuilt all kinds of state from its own snapshot", voters = 1, needs = "own snapshots",
  run = function(on, change)
    change()
    local has_saved = take_snapshot(on, "crash")
    return paths.reboot(on, { on.m }, "crash") and has_saved
  end,
}

all.power_loss_of_all = {
  state = "all members rebuilt all kinds of state after a power loss", voters = 1,
  run = function(on, change)
    change()
    local term = on:leader().term
    paths.reboot(on, on.voters, hardest_kill(on))
    return on:leader().term > term
  end,
}

-- Only a write of several pages tears. etcd keeps a copy of a segment that it repairs.
all.torn_record = {
  state = "a member repaired a torn record", voters = 1,
  run = function(on, change)
    change()
    for _, tear in ipairs { "head", "sector", "page" } do
      local m, cli = on.m, on:reach(on.m)
      local trigger = at("before:sync segment", { member = m, nth = 1 }, function() m:power_off { tear = tear } end)
      cli:async("delete", ("x"):rep(16*KiB))
      local was_torn = kit.await(2 * E, function() return not m.alive end)
      trigger:cancel()

      paths.reboot(on, { m }, "crash")
      on:reach(m)
      if was_torn and (not IS_ETCD or has_file(m, "wal", "%.broken")) then return true end
    end
  end,
}

all.interrupted_own_snapshot = {
  state = "a member lost power at each step of its own snapshot", voters = 1, needs = "own snapshots",
  run = function(on, change)
    change()
    local point = IS_ETCD and "before:func (*EtcdServer).snapshot" or "snapshot"
    return interrupt_each_step(on, hardest_kill(on), point, function()
      local cli = on:new_client(on.m)
      kit.await(PATIENCE, function() return not on.m.alive or cli:get("alarm") ~= false end)
      for _ = 1, on.swarm.world.cluster.snapshot_entries + 5 do cli:async("delete", "absent") end
      kit.await(2*s, function() return not on.m.alive end)
    end)
  end,
}

-- --- catch-ups ---

all.catch_up_by_entries = {
  state = "a member learned of changes to all kinds of state from entries", voters = 3, needs = "log",
  run = function(on, change)
    local has_snapshot = false
    miss(on, change)
    local trigger = at("receive MsgSnap", { member = on.m }, function() has_snapshot = true end)
    reconnect(on)
    on:reach(on.m)
    trigger:cancel()
    return not has_snapshot
  end,
}

all.catch_up_by_snapshot = {
  state = "a member learned of changes to all kinds of state from a snapshot", voters = 3, needs = "snapshots",
  run = receive_snapshot,
}

all.crash_after_installation = {
  state = "a member crashed right after it had installed a snapshot", voters = 3, needs = "snapshots",
  run = function(on, change)
    local has_installed = receive_snapshot(on, change, "crash")
    return paths.reboot(on, { on.m }, "crash") and has_installed
  end,
}

all.snapshot_after_installation = {
  state = "a member restarted from a snapshot that built on an installed one", voters = 3, needs = "own snapshots",
  run = function(on, change)
    local has_both = receive_snapshot(on, change) and take_snapshot(on)
    sleep(200*ms)
    return paths.reboot(on, { on.m }, hardest_kill(on)) and has_both
  end,
}

all.interrupted_installation = {
  state = "a member died while it installed a snapshot", voters = 3, needs = "snapshots",
  run = function(on, change)
    miss(on, change)
    drop_log(on)
    local seen = witness(on.m, "installed")
    reconnect(on)
    return interrupt_each_step(on, "crash", "receive MsgSnap", function()
      kit.await(5*s + 2 * E, function() return seen.has_seen or not on.m.alive end)
    end)
  end,
}

all.deposed_leader = {
  state = "a deposed leader learned of all changes from a snapshot", voters = 3, needs = "snapshots", leads = true,
  run = receive_snapshot,
}

all.changed_cluster = {
  state = "a member returned to a leader that it had never known", voters = 3,
  applies = function(on) return on.owns_cluster end,
  run = function(on, change)
    local known = kit.others(on.c:members { removed = true })
    on.grows = true
    miss(on, change)
    if on.swarm.world.cluster.catchup_entries then drop_log(on) end

    local leader = on:leader()
    reconnect(on)
    on:reach(on.m)
    return not kit.has(known, leader) and kit.await(E, function() return on.m.leader == leader end)
  end,
}

-- --- leadership ---

all.failover = {
  state = "a member took over all kinds of state from a leader that had crashed", voters = 3,
  run = function(on, change)
    change()
    local leader = kit.others(on.voters, on.m)[1]
    if on:leader() ~= on.m then leader = on:leader() end
    on:lead(leader)

    local behind = kit.others(on.voters, on.m, leader)
    for i = 1, (#on.voters - 1) // 2 do on.c:isolate(behind[i]) end -- Those members cannot win.
    on:reach(on.m):delete("absent")
    for _, m in ipairs(IS_ETCD and behind or {}) do on.c:reset(m) end -- TCP would otherwise deliver that entry.
    on:begin_transition()
    leader:crash()
    on.c:heal()
    local successor = on.c:await_leader { other_than = leader, within = PATIENCE + 30 * E }
    paths.reboot(on, { leader }, "crash")
    return successor == on.m
  end,
}

all.end_of_leadership = {
  state = "a former leader served all kinds of state as a follower", voters = 2, leads = true,
  run = function(on, change)
    change()
    on:lead(on.m)
    on:begin_transition()
    on:lead(choose(kit.others(on.voters, on.m)))
    on.follows = true
    return kit.await(E, function() return on.m.role == "follower" end)
  end,
}

-- --- the database ---

all.defragmentation = {
  state = "a member rewrote all kinds of state in a defragmentation", voters = 1,
  run = function(on, change)
    change()
    on:reach(on.m)
    on:begin_transition(true)
    return on:must("a defragmentation", on.m, "defrag")
  end,
}

all.interrupted_defragmentation = {
  state = "a member died during or just after a defragmentation", voters = 1, applies = has_gateway,
  run = function(on, change)
    change()
    local was_interrupted = interrupt_each_step(on, hardest_kill(on), "after:syscall fdatasync /snap/db.tmp", function()
      on:reach(on.m)
      api.post(on.swarm, on.m, "maintenance/defragment", {})
    end)
    return paths.reboot(on, { on.m }, "stop") and was_interrupted
  end,
}

-- --- new clusters ---

-- A write after this moment would be lost with the cluster, which is no fault of the server.
---@param on swarm.path_state
local function stop_writes(on)
  if on.traffic then
    on.traffic.may_write = false
    sleep(E)
  end
  on:reach(on.m)
end

-- The other members are lost for good, and the member has all that they had.
---@param on swarm.path_state
local function lose_cluster(on)
  kit.crash(on.c:members { removed = true })
  on:forget_clients(on.c:members { removed = true })
  on.voters, on.is_new_member, on.keeper = { on.m }, true, on.keeper == on.m and on.m or nil
  if on.data.members then on.data.members.absent = nil end
end

---@param on swarm.path_state
---@return any is_forced
local function force(on)
  stop_writes(on)
  sleep(200*ms) -- etcd keeps only the entries that it knew to be committed.
  local lost = kit.others(on.voters, on.m)
  lose_cluster(on)
  for _, m in ipairs(lost) do m:wipe() end
  return on:must("a forced new cluster", on.c, "force_new_cluster", on.m)
end

all.forced_from_log = {
  state = "a forced new cluster rebuilt all kinds of state from a log", voters = 1, needs = "own log",
  ends_cluster = true,
  run = function(on, change)
    change()
    return force(on) and not (IS_ETCD and has_file(on.m, "snap", "%.snap"))
  end,
}

all.forced_from_snapshot = {
  state = "a forced new cluster rebuilt all kinds of state from a snapshot", voters = 1, needs = "own snapshots",
  ends_cluster = true,
  run = function(on, change)
    change()
    local has_saved = take_snapshot(on)
    force(on)
    on:reach(on.m)
    return paths.reboot(on, { on.m }, "crash") and has_saved
  end,
}

all.restore = {
  state = "a restored cluster took over all kinds of state from a backup", voters = 1, ends_cluster = true,
  run = function(on, change)
    change()
    stop_writes(on)
    local backup, voters, old_id = on:must("a backup", on.c, "backup", on.m), on.voters, on.m.cluster_id
    lose_cluster(on)
    on:must("a restore", on.c, "restore", backup, { members = voters, within = 2 * PATIENCE })

    on.voters, on.keeper = voters, nil
    if on.data.members then on.data.members.urls, on.data.members.is_ghost_lost = {}, true end
    on:reach(on.m)
    return on.m.cluster_id ~= old_id
  end,
}

-- --- new members ---

-- A removed member that is down learns of its removal only by being turned away.
---@param on swarm.path_state
---@param options faultline.add_member_options
---@return boolean has_snapshot
local function replace(on, options)
  local old, own, has_snapshot = on.m, on.data.members or {}, false
  on:choose_operator()
  members.remove_absent(on, own)
  if on:leader() == old then on:lead(kit.others(on.voters, old)[1]) end
  if random(2) == 1 then old:crash() end
  members.remove(on, old)
  if old.exit == "crashed" then old:restart { initial_corrupt_check = false } end
  eventually(function() return not old.alive end, { within = 2 * PATIENCE, every = 100*ms })

  if options.on then old:wipe() end
  local trigger = at("send MsgSnap", {}, function() has_snapshot = true end)
  on.m, on.is_new_member = members.add(on, options), true
  on:begin_transition()
  if options.learner then members.promote(on, on.m) else table.insert(on.voters, on.m) end
  trigger:cancel()

  on:forget_clients { old }
  own.is_ghost_lost = own.is_ghost_lost or on.m ~= old -- The removed member does not know its address.
  if own.urls then own.urls[old] = nil end
  return has_snapshot
end

all.join_by_entries = {
  state = "a wiped member was added again, and got all kinds of state from entries", voters = 3, needs = "log",
  run = function(on, change)
    change()
    return not replace(on, { on = on.m })
  end,
}

all.join_by_snapshot = {
  state = "a new member got all kinds of state from a snapshot", voters = 3, needs = "snapshots",
  run = function(on, change)
    change()
    drop_log(on)
    return replace(on, { learner = true })
  end,
}

return paths
