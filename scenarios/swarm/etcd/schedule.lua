-- Which sequences a seed of the etcd fuzzer runs. A seed has either sequences or random faults: sequences need a quiet
-- cluster for their exact expectations, and both together would double the cost of a run.

local administration = require "etcd.administration"
local aliases = require "etcd.episodes.aliases"
local faults = require "faults"
local interleavings = require "programs.interleavings"
local names = require "names"
local sequences = require "programs.sequences"
local state_audit = require "etcd.state_audit"

local schedule = {}

for name, sequence in pairs(require "etcd.sequences.raft") do sequences.all[name] = sequence end
local CONSENSUS = names.keys(sequences.all)
-- The names must be literals. Otherwise a campaign of the whole folder does not recognise these files as modules.
local recovery = require "etcd.sequences.recovery"
local backlogs = require "etcd.sequences.backlogs"
local refusals = require "etcd.sequences.refusals"
local access = require "etcd.sequences.access"
local contention = require "etcd.sequences.contention"
for _, module in ipairs { recovery, backlogs, refusals, access, contention, aliases.sequences } do
  for name, sequence in pairs(module) do sequences.all[name] = sequence end
end

-- A sequence occurs more often if it has many variants, or applies to few configurations.
local STORAGE = {
  "restart", "restart", "snapshot", "snapshot", "snapshot", "interrupted_snapshot", "interrupted_compaction",
  "interrupted_defrag", "replacement", "retention", "retention", "watch_backlog", "large_history", "large_history",
  "large_events",
}
local REQUESTS = { "invalid_changes", "lease_queue", "invalid_requests", "alarms", "rare_calls", "many_watches" }

-- A round of seeds goes through all lists. Its other turns are for random faults.
local SCRIPTED_TURNS, RANDOM_TURNS = math.max(#CONSENSUS, #STORAGE), 10

local has_drawn_holds = false

---@param swarm swarm.state
---@param of_features string[] the sequences that test the boot's features
---@param are_wanted boolean false leaves only those that the user names
---@param is_short boolean the seed runs only one sequence of its turn
---@return string[]
function schedule.draw(swarm, of_features, are_wanted, is_short)
  local turns = {}
  for i = 1, SCRIPTED_TURNS + RANDOM_TURNS do turns[i] = i end
  local turn, drawn = choose_evenly("sequence", turns), {}
  for _, sequence in pairs(are_wanted and sequences.all or {}) do reached(sequence.state, false) end
  if are_wanted and turn <= SCRIPTED_TURNS then
    if #of_features > 0 then drawn[1] = choose_evenly("sequence of a feature", of_features) end
    if turn % 4 == 0 then drawn[#drawn + 1] = "every_option" end
    for _, list in ipairs { REQUESTS, STORAGE, CONSENSUS } do
      drawn[#drawn + 1] = sequences.usable(swarm, list[(turn - 1) % #list + 1], list)
    end
    if turn % 4 == 1 then drawn[#drawn + 1] = sequences.usable(swarm, "follow_ups", {}) end
    if turn == SCRIPTED_TURNS then drawn[#drawn + 1] = sequences.usable(swarm, "reused_address", {}) end

    -- Last, because generated requests often meet a known bug that ends the run.
    local overlap = turn % 3 == 0 and "overlapping_maintenance" or "generated_requests"
    drawn[#drawn + 1] = sequences.usable(swarm, overlap, { "generated_requests", "overlapping_maintenance" })
  end
  if is_short then drawn = { shuffle(drawn)[1] } end
  has_drawn_holds = are_wanted and not is_short and choose_evenly("lasting holds", { false, false, false, true })
  return sequences.choose(drawn)
end

declare_param("lasting_holds", {})

---@param swarm swarm.state
---@param chosen string[]
function schedule.run(swarm, chosen)
  if #chosen > 0 and param("lasting_holds", has_drawn_holds) then interleavings.hold_throughout(swarm.c) end
  for _, name in ipairs(chosen) do
    sequences.run(swarm, name)
    faults.await_answer(swarm, faults.prober(swarm))
    state_audit.run(swarm)
  end
  -- A later fault could free a member that is stuck.
  if #chosen > 0 then swarm.c:await_healthy { within = 60*s } end
  administration.remove_learners(swarm.c)
end

return schedule
