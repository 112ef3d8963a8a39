-- What a member does with old snapshots, and with a peer that remembers an old member.

local administration = require "etcd.administration"
local api = require "etcd.api"
local compound = require "faults.compound"
local passage = require "paths.passage"
local setup = require "sequences.setup"
local stage = require "programs.stage"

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
  local cli = on:patient_client(stage.elect(on.c:members { removed = true }) or on.leader)
  api.batch(cli, on.swarm.world.cluster.snapshot_entries + 5, function() return "delete", "absent" end)
  sleep(300*ms)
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
  state = "old snapshots and entries were released after a failed transfer", voters = 3, since = 3005014,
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

-- A member that has missed a replacement still sends to the addresses that it knows. One of those now belongs to a
-- member with another id. A fourth voter keeps the quorum meanwhile.
---@param on swarm.path_state
---@param change fun()
---@return boolean? was_turned_away
local function reuse_address(on, change)
  local c, replaced, has_mismatch = on.c, on.m, false
  local outdated = setup.others(on.voters, replaced, on:leader())[1]
  change()
  local substitute = administration.add(c, {})
  sleep(6*s) -- Until then, etcd refuses the next change.

  c:isolate(outdated)
  on.absentee = outdated
  on:must("a removal", c, "remove_member", replaced)
  if replaced.alive then replaced:crash() end
  replaced:wipe()
  replaced:on("ID mismatch", function() has_mismatch = true end)

  -- etcd refuses a new member once it has noticed that a voter is away.
  local is_added = c:add_member { on = replaced, within = 60*s }
  c:partition({ outdated }, setup.others(c:members { removed = true }, outdated, replaced))
  c:reset(outdated)
  stage.await(is_added and 10*s or 0, function() return has_mismatch end)

  c:heal()
  on.absentee, on.is_new_member = nil, true
  on:forget_clients { replaced }
  if not is_added then on.m, on.voters = substitute, { substitute, table.unpack(setup.others(on.voters, replaced)) } end
  if is_added then
    while not replaced.alive do -- It exits if the member that it asks has not applied its addition.
      replaced:restart()
      sleep(2*s)
    end
    on:must("a removal", c, "remove_member", substitute)
  end
  return has_mismatch
end

all.reused_address = {
  state = "a member with an old view reached a new member at a known address", voters = 3,
  applies = function(swarm) return not swarm.world.cluster.quota end,
  run = function(stage_of_sequence)
    local on = passage.make(stage_of_sequence.swarm, { kinds = { "keys", "leases" } })
    local is_reached = passage.take(on, "through a reused address", reuse_address)
    passage.finish(on)
    return is_reached
  end,
}

return all
