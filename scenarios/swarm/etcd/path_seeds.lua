-- The seeds of etcd's fuzzer that only take paths. Their boot builds every kind of state once.
-- Each seed of that boot continues from the same state, and passes it through paths of paths/paths.lua. These seeds
-- have no random faults, so they find mistakes of recovery but few races.

local features = require "etcd.features"
local passage = require "paths.passage"
local state_audit = require "etcd.state_audit"

local path_seeds = {}

local VERSION = features.VERSION
local KEEPER, SNAPSHOT_ENTRIES = 3, 20

-- The parameters of a boot outside the first pass. Its other parameters are those of a short seed.
---@return table
function path_seeds.draw_options()
  local list = { "short_log" }
  for name, turns in pairs {
    auth = { true, false }, corruption_checks = { true, false }, progress_notify = { true, false },
    lease_checkpoints = { true, false, false }, tls = { true, false, false, false, false, false },
  } do
    if choose_evenly("paths with " .. name, turns) then table.insert(list, name) end
  end
  return { members = choose_evenly("members for paths", { 4, 3, 1, 4, 3, 5, 2 }), features = table.concat(list, ",") }
end

-- One member never takes a snapshot, so that one boot serves the paths through the log and those through snapshots.
-- Rare heartbeats and checks make the idle minutes cheap.
---@param cluster faultline.cluster_options with the drawn features
function path_seeds.configure(cluster)
  cluster.snapshot_entries = SNAPSHOT_ENTRIES
  cluster.heartbeat = cluster.election / 5
  if cluster.members >= KEEPER then cluster.member = { [KEEPER] = { snapshot_entries = 100000 } } end
  if cluster.auth then cluster.auth_ttl = 1*hour end
  cluster.corrupt_check = cluster.corrupt_check and 10*s
  cluster.compact_hash_check = cluster.compact_hash_check and 10*s

  local can_persist = VERSION >= 3005002 and VERSION < 3006000 -- Later versions always do.
  if cluster.lease_checkpoint and can_persist then cluster.args = "--experimental-enable-lease-checkpoint-persist" end
end

---@param swarm swarm.state
---@param is_calm boolean
---@return swarm.path_state
function path_seeds.boot(swarm, is_calm)
  local c = swarm.c
  local keeper = swarm.world.cluster.member and c[KEEPER]
  if keeper and c:await_leader() == keeper then c:move_leader(c[1]) end

  local on = passage.make(swarm, { owns_cluster = true, is_calm = is_calm, keeper = keeper })
  passage.wait_for_timers(on)
  return on
end

---@param on swarm.path_state
---@param drawn string as for passage.run
---@param combines boolean
---@param dimensions? table<string, any>
function path_seeds.run(on, drawn, combines, dimensions)
  local c, swarm = on.c, on.swarm
  local first_term = c:await_leader().term
  passage.run(on, drawn, combines, dimensions)

  -- Only a checkpoint tells a new leader how much of a lease has passed.
  if swarm.world.cluster.lease_checkpoint then
    local has_checkpoint = on.data.leases.aged_ttl < 1*hour - 4*min
    expect(has_checkpoint or VERSION < 3005002, "a lease keeps its checkpoint")
    features.count("lease_checkpoints", has_checkpoint and c:await_leader().term ~= first_term)
  end

  c:await_healthy { within = 60*s }
  state_audit.run(swarm)
  passage.restart(on)
  c:await_healthy { within = 60*s }
  state_audit.run(swarm)
end

return path_seeds
