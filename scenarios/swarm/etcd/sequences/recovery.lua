-- A member recovers its state in each of the ways that etcd has. It then leads, and must serve all of that state.

local administration = require "etcd.administration"
local api = require "etcd.api"
local compound = require "faults.compound"
local create = require "etcd.sequences.subjects"
local setup = require "sequences.setup"
local stage = require "programs.stage"

local SUBJECTS = { "history", "leases", "permissions", "members", "alarms" }
local PURGE_INTERVAL, SNAPSHOTS_KEPT = 30*s, 5

---@type table<string, swarm.server_sequence>
local all = {}

---@param swarm swarm.state
---@return boolean
local function takes_snapshots(swarm) return swarm.world.cluster.snapshot_entries <= 20 end

-- A deletion of nothing fills the log, also during a space alarm.
---@param on swarm.stage
local function pass_snapshot(on)
  if not takes_snapshots(on.swarm) then return end
  local cli = on:patient_client(stage.elect(on.c:members()) or on.leader)
  api.batch(cli, on.swarm.world.cluster.snapshot_entries + 5, function() return "delete", "absent" end)
  sleep(300*ms)
end

-- Without the feature `short_log`, only a restart drops the entries before a snapshot.
---@param on swarm.stage
---@param m faultline.member isolated
local function drop_log(on, m)
  pass_snapshot(on)
  if not on.swarm.world.cluster.catchup_entries then
    local others = setup.others(on.c:members(), m)
    stage.reboot(others)
    stage.elect(others)
  end
  on.c:reset(m) -- TCP would otherwise deliver the entries that were sent meanwhile.
end

---@param on swarm.stage
---@param m faultline.member
---@param point string
---@param nth integer
---@param kills? boolean
---@return fun(within: number): boolean await tells whether the member got there, and disarms the point
local function arm(on, m, point, nth, kills)
  local is_armed, has_fired = true, false
  -- etcd does not sync the folder after a rename, and that known bug would end most runs that can lose one.
  local method = (on.swarm.world.cluster.ordered_names or random(4) == 1) and "power_off" or "crash"
  at(point, { member = m, nth = nth }, function()
    has_fired = true
    if kills and is_armed and not on.is_over then m[method](m) end
  end)
  return function(within)
    stage.await(within, function() return has_fired end)
    is_armed = false
    return has_fired
  end
end

---@param on swarm.stage
---@param m faultline.member
---@param subject swarm.subject
local function conclude(on, m, subject)
  compound.revive(on.c:members())
  on.c:await_healthy { within = 60*s }
  if on.c:leader() ~= m then on.c:move_leader(m) end
  subject.verify()
end

-- The member finds the changes in its log, in its database, or in both.
all.restart = {
  state = "a member recovered keys, leases and members from its disk", voters = 1,
  run = function(on)
    local m = on.followers[1] or on.leader
    local subject = create(on, m, SUBJECTS)
    sleep(choose { 0, 200*ms })
    subject.change()
    if random(3) == 1 then on.compact() end
    if random(3) > 1 then pass_snapshot(on) end
    sleep(choose { 0, 200*ms })
    stage.kill(random(3) == 1 and on.c:members() or { m })
    conclude(on, m, subject)
    return true
  end,
}

all.snapshot = {
  state = "a member learned of changed keys, leases and members from a snapshot", voters = 3, applies = takes_snapshots,
  run = function(on)
    local m = on.followers[1]
    local subject, await = create(on, m, SUBJECTS), arm(on, m, "receive MsgSnap", 1)
    on.c:isolate(m)
    subject.change()
    if random(2) == 1 then on.compact() end
    drop_log(on, m)
    on.c:heal()
    local has_received = await(5*s)
    on.c:await_healthy { within = 60*s }
    pass_snapshot(on) -- Its own next snapshot must build on the one that it got.
    if random(2) == 1 then stage.kill { m } end
    conclude(on, m, subject)
    return has_received
  end,
}

-- The removed member may be absent, and then learns of its removal only by being turned away.
all.replacement = {
  state = "an initial member was removed, wiped and added again", voters = 3,
  run = function(on)
    local c, m = on.c, choose { on.leader, on.followers[1] }
    local subject = create(on, m, { "leases", "permissions" })
    subject.change()
    if m ~= on.leader and random(2) == 1 then m:crash() end
    if not c:remove_member(m) then return false end
    compound.revive { m }
    eventually(function() return not m.alive end, { within = 60*s, every = 100*ms })
    m:wipe()
    administration.add(c, { on = m })
    conclude(on, m, subject)
    return true
  end,
}

---@param m faultline.member
---@return integer
local function count_snapshots(m)
  local count = 0
  for _, name in ipairs(m:list_files "/data/etcd/member/snap" or {}) do
    if name:find "%.snap$" then count = count + 1 end
  end
  return count
end

-- etcd holds on to old files and entries for 30 s. That the entries are gone shows when a follower needs them.
all.retention = {
  state = "old snapshots and entries were released after a failed transfer", voters = 3,
  applies = function(swarm)
    return swarm.world.cluster.catchup_entries and not api.is_overridden(swarm.c, "snapshot-count")
      and not api.is_overridden(swarm.c, "catchup-entries")
  end,
  run = function(on)
    local c, m = on.c, on.followers[1]
    local function fall_behind(kills)
      m:crash()
      for _ = 1, kills and SNAPSHOTS_KEPT + 1 or 2 do pass_snapshot(on) end
      local await, has_written = arm(on, m, "receive MsgSnap", 1, kills), on:write(on.leader)
      m:restart()
      local has_received = await(5*s)
      compound.revive { m }
      c:await_healthy { within = 60*s }
      return await(0) or has_received, has_written
    end
    local sent_at, term = 0, on.leader.term
    at("send MsgSnap", { member = on.leader }, function() sent_at = now() end)
    local has_failed = fall_behind(true)
    sleep(1*s)
    local applied = on.leader.applied
    sleep(PURGE_INTERVAL + 2*s)
    if on.leader.applied == applied and not api.has_flag(c, "max-snapshots") then
      expect(count_snapshots(on.leader) <= SNAPSHOTS_KEPT, "a member deletes its old snapshots")
    end
    local is_released = now() > sent_at + PURGE_INTERVAL + 1*s
    local has_received, has_written = fall_behind(false)
    if not (is_released and has_written and setup.leads(on.leader, term)) then return false end
    expect(has_received, "a leader releases the entries before its snapshot")
    return has_failed
  end,
}

-- A member that was removed while it was cut off still runs, and still sends to the addresses that it knows. One of
-- those now belongs to a member with another id.
all.reused_address = {
  state = "a member with an old view reached a new member at a known address", voters = 3,
  run = function(on)
    local c, outdated, replaced = on.c, on.followers[1], on.followers[2]
    local subject = create(on, replaced, { "history", "leases" })
    c:isolate(outdated)
    subject.change()
    if not c:remove_member(outdated) then return false end

    local substitute = administration.add(c, {})
    c:isolate(outdated) -- From the substitute too.
    if not (substitute.alive and c:remove_member(replaced)) then return false end
    eventually(function() return not replaced.alive end, { within = 60*s, every = 100*ms })
    replaced:wipe()
    administration.add(c, { on = replaced })

    local has_old_view = outdated.alive
    c:heal()
    eventually(function() return not outdated.alive end, { within = 60*s, every = 100*ms })
    conclude(on, replaced, subject)
    return has_old_view
  end,
}

return all
