-- The sequences and endings that stand for paths. They meet any of the fuzzer's features and sizes, and leave the
-- cluster with as many voters as it had.

local api = require "etcd.api"
local passage = require "paths.passage"
local paths = require "paths.paths"

local aliases = { sequences = {} }

-- A quota may stop the writes of any kind.
---@type fun(swarm: swarm.state): boolean
local function has_room(swarm) return not swarm.world.cluster.quota end

---@type fun(swarm: swarm.state): boolean
local function has_gateway(swarm) return has_room(swarm) and api.has_gateway(swarm) end

---@type fun(swarm: swarm.state): boolean
local function takes_snapshots(swarm) return has_room(swarm) and paths.takes_snapshots(swarm) end

---@param swarm swarm.state
---@param names string[] of paths, of which one must suit the cluster
---@param kinds? string[] default: all
---@return any is_reached
local function take_any(swarm, names, kinds)
  local on = passage.make(swarm, { kinds = kinds })
  for _, name in ipairs(shuffle { table.unpack(names) }) do
    if passage.can_take(on, name) then
      local is_reached = passage.take(on, name)
      passage.finish(on)
      return is_reached
    end
  end
  error("no path suits the cluster")
end

---@param state string
---@param voters integer
---@param applies fun(swarm: swarm.state): boolean
---@param ... string paths
---@return swarm.server_sequence
local function sequence(state, voters, applies, ...)
  local names = { ... }
  local function run(on) return take_any(on.swarm, names) end
  return { state = state, voters = voters, applies = applies, is_alias = true, run = run }
end

local all = aliases.sequences

all.restart = sequence("a member recovered keys, leases and members from its disk", 1, has_room,
  "restart_from_log", "restart_from_snapshot", "power_loss_of_all")
all.snapshot = sequence("a member learned of changed keys, leases and members from a snapshot", 3, takes_snapshots,
  "catch_up_by_snapshot", "crash_after_installation", "snapshot_after_installation")
all.replacement = sequence("an initial member was removed, wiped and added again", 3, has_room, "join_by_entries")
all.interrupted_snapshot = sequence("a member died while it installed a snapshot", 3, takes_snapshots,
  "interrupted_installation")
all.interrupted_defrag = sequence("a member died during or just after a defragmentation", 1, has_gateway,
  "interrupted_defragmentation")

all.invalid_changes = {
  state = "unsafe and invalid changes of membership were refused", voters = 2, applies = api.has_gateway,
  is_alias = true,
  run = function(stage)
    local on = passage.make(stage.swarm, { kinds = { "members" } })
    passage.take(on, "without a fault", function(_, change) change() end)
    passage.finish(on)
    return true -- Each refusal was expected.
  end,
}

-- A quota's workload keeps running until an ending is over, and then leaves room only for the members.
---@type fun(...: string): fun(swarm: swarm.state): any
local function ending(...)
  local names = { ... }
  return function(swarm) return take_any(swarm, names, not has_room(swarm) and { "members" } or nil) end
end

aliases.endings = { restore = ending "restore", force_new_cluster = ending("forced_from_log", "forced_from_snapshot") }

return aliases
