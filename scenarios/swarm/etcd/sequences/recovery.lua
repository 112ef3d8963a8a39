-- What a member does with old snapshots, and with a peer that remembers an old member.

local administration = require "etcd.administration"
local api = require "etcd.api"
local kit = require "toolkit"
local passage = require "paths.passage"
local paths = require "paths.paths"

local PURGE_INTERVAL, SNAPSHOTS_KEPT = 30*s, 5

---@type table<string, swarm.server_sequence>
local all = {}

---@param m faultline.member
---@return integer
local function count_snapshots(m)
  return #kit.filter(m:list_files "/data/etcd/member/snap" or {}, function(name) return name:find "%.snap$" end)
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
      for _ = 1, kills and SNAPSHOTS_KEPT + 1 or 2 do
        paths.fill_log(on, on:patient_client(kit.elect(c:members { removed = true }) or on.leader))
        sleep(300*ms)
      end

      local method, has_received = paths.hardest_kill(on), false
      at("receive MsgSnap", { member = m, nth = 1 }, function()
        has_received = true
        if kills then m[method](m) end
      end)
      local has_written = on:write(on.leader)
      m:restart()
      kit.await(5*s, function() return has_received end)
      kills = false
      kit.revive { m }
      c:await_healthy { within = 60*s }
      return has_received, has_written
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
    if not (is_released and has_written and kit.leads(on.leader, term)) then return false end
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
  local outdated = kit.others(on.voters, replaced, on:leader())[1]
  change()
  local substitute = administration.add(c, {})
  sleep(6*s) -- Until then, etcd refuses the next change.

  c:isolate(outdated)
  on.absentee = outdated
  on:must("a removal", c, "remove_member", replaced)
  kit.wipe { replaced }
  replaced:on("ID mismatch", function() has_mismatch = true end)

  -- etcd refuses a new member once it has noticed that a voter is away.
  local is_added = c:add_member { on = replaced, within = 60*s }
  c:partition({ outdated }, kit.others(c:members { removed = true }, outdated, replaced))
  c:reset(outdated)
  kit.await(is_added and 10*s or 0, function() return has_mismatch end)

  c:heal()
  on.absentee, on.is_new_member = nil, true
  on:forget_clients { replaced }
  if not is_added then on.m, on.voters = substitute, { substitute, table.unpack(kit.others(on.voters, replaced)) } end
  if is_added then
    administration.keep_starting(replaced)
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
