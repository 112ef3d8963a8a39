-- Which sequences a seed of the etcd fuzzer runs. They come before its workloads and random faults, while the cluster
-- is healthy and quiet enough for exact expectations.

local administration = require "etcd.administration"
local faults = require "faults"
local names = require "names"
local sequences = require "programs.sequences"

local schedule = {}

for name, sequence in pairs(require "etcd.sequences.raft") do sequences.all[name] = sequence end
local CONSENSUS = names.keys(sequences.all, "none")
for _, module in ipairs { "recovery", "backlogs", "refusals", "access" } do
  for name, sequence in pairs(require("etcd.sequences." .. module)) do sequences.all[name] = sequence end
end

-- A sequence occurs more often if it has many variants, or applies to few configurations.
local SERVICE = {
  "restart", "restart", "snapshot", "snapshot", "snapshot", "interrupted_snapshot", "interrupted_snapshot",
  "interrupted_compaction", "interrupted_defrag", "replacement", "retention", "retention", "watch_backlog",
  "many_watches", "large_history", "large_events", "lease_queue", "invalid_requests", "invalid_changes", "alarms",
  "rare_calls",
}

---@param swarm swarm.state
---@param of_features string[] the sequences that test the boot's features
---@param are_wanted boolean false leaves only those that the user names
---@return integer count
function schedule.run(swarm, of_features, are_wanted)
  local lists = { { "none", table.unpack(of_features) }, SERVICE, CONSENSUS }
  local chosen = sequences.draw(swarm, are_wanted and lists or {})
  for _, sequence in pairs(swarm.world.has_pinned_faults and {} or sequences.all) do reached(sequence.state, false) end
  for _, name in ipairs(chosen) do
    sequences.run(swarm, name)
    faults.await_answer(swarm, faults.prober(swarm))
  end
  administration.remove_learners(swarm.c)
  -- A later fault could free a member that is stuck.
  if #chosen > 0 then swarm.c:await_healthy { within = 60*s } end
  return #chosen
end

return schedule
