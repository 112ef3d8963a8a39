-- The sequences, workloads, fault and parameters of servers.lua that stand for episodes or for their operations. Here
-- they also meet that fuzzer's features, cluster sizes and random faults.

local Dice = require "etcd.episodes.dice"
local kit = require "toolkit"
local operations = require "etcd.episodes.operations"
local passage = require "paths.passage"
local Series = require "etcd.episodes.series"

local EPISODE_COUNT = 3
local MAINTENANCE = { "defrag", "backup", "compact", "inspect", "restart", "install_snapshot", "watch" }

local aliases = {}

---@param swarm swarm.state
---@param choice episodes.choice
---@return boolean is_interrupted some episode has reached its step
local function run_series(swarm, choice)
  local series = Series.rehearse(swarm, choice)
  if not series then return false end
  series:run(EPISODE_COUNT)
  return series.state.interruption_count > 0
end

-- --- sequences ---

-- The member must keep the leases and accounts that it had before the episodes.
---@param state string
---@param voters integer
---@param choice episodes.choice
---@return swarm.server_sequence
local function sequence(state, voters, choice)
  local function run(on)
    if on.swarm.world.cluster.quota then return run_series(on.swarm, choice) end -- It may stop any write.

    local kinds = passage.make(on.swarm, { kinds = { "leases", "accounts" } })
    local is_interrupted = passage.take(kinds, "of episodes", function(_, change)
      change()
      local has_interrupted = run_series(on.swarm, choice)
      kinds:forget_clients(kinds.voters)
      return has_interrupted
    end)
    passage.finish(kinds)
    return is_interrupted
  end
  return { state = state, voters = voters, run = run }
end

aliases.sequences = {
  interrupted_compaction = sequence("a member died in a compaction that was not its first", 1,
    { operation = "compact", interruption = "kill" }),
  overlapping_maintenance = sequence("other maintenance overlapped a long compaction", 1,
    { operation = "compact", interruption = "hold", meanwhile = MAINTENANCE }),
}

function aliases.sequences.overlapping_maintenance.applies(swarm)
  return swarm.world.cluster.compaction_batch and not swarm.world.cluster.quota
end

-- --- parameters ---

---@param swarm swarm.state
function aliases.run_holds(swarm)
  local operation = choose { "compact", "defrag", "expire", "install_snapshot" }
  if not run_series(swarm, { operation = operation, interruption = "hold" }) then
    run_series(swarm, { operation = "write", interruption = "hold" })
  end
end

---@param swarm swarm.state
function aliases.run_chains(swarm)
  local operation = choose { "read", "write", "renew" }
  run_series(swarm, { operation = operation, interruption = "hold", meanwhile = { "absence", "absence", "lag" } })
end

-- --- workloads, and the fault ---

-- A fault may be injected in a callback, which cannot wait for the gateway's answer.
---@param swarm swarm.state
---@return episodes.state
local function shared_state(swarm)
  if not swarm.operations then swarm.operations = operations.new_state(swarm, kit.voters(swarm.c), false) end
  return swarm.operations
end

---@param names string[] of operations
---@param longest_pause number
---@param uses? string[] further parts of the API, which some seeds use
---@return fun(swarm: swarm.state)
local function workload(names, longest_pause, uses)
  return function(swarm)
    local state, dice = shared_state(swarm), Dice.new()
    for _, use in ipairs(uses or {}) do state.uses[use] = dice:one_in(4) end
    if not state.members[1] then return end
    swarm:work(function() return dice:between(0, longest_pause) end, function()
      operations.run(state, dice:choose(names), dice:choose(state.members), dice)
    end)
  end
end

aliases.workloads = {
  watches = workload({ "watch", "write", "write" }, 1*s, { "future_revisions" }),
  rewatches = workload({ "watch", "watch", "write" }, 400*ms, { "progress_requests" }),
  compaction = workload({ "compact", "write", "write" }, 1*s),
  monitoring = workload({ "inspect", "inspect", "backup" }, 1*s),
}

-- If snapshots are rare, the member is only isolated.
---@param swarm swarm.state
---@param m? faultline.member
---@return function? undo
function aliases.inject_snapshot(swarm, m)
  if not m then return nil end

  local state = shared_state(swarm)
  if not (state.clients[m] and operations.applies(state, "install_snapshot")) then
    return swarm:inject("isolate", { on = m })
  end
  operations.start(state, "install_snapshot", m, Dice.new())
  return nil
end

-- An operation that outlasts the random faults would disturb the checks that follow them.
---@param swarm swarm.state
function aliases.await_operations(swarm)
  if swarm.operations then operations.await_all(swarm.operations) end
end

return aliases
