-- Which sequences a random seed of the etcd fuzzer runs. A seed has either sequences or random faults: sequences need a
-- quiet cluster for their exact expectations, and both together would double the cost of a run.

local administration = require "etcd.administration"
local choices = require "choices"
local features = require "etcd.features"
local interleavings = require "programs.interleavings"
local kit = require "toolkit"
local sequences = require "programs.sequences"
local state_audit = require "etcd.state_audit"

local schedule = {}

-- The names must be literals. Otherwise a campaign of the whole folder does not recognise these files as modules.
for _, module in ipairs {
  require "etcd.sequences.raft", require "etcd.sequences.recovery", require "etcd.sequences.backlogs",
  require "etcd.sequences.refusals", require "etcd.sequences.access", require "etcd.sequences.contention",
  require "etcd.sequences.bootstrap", require("etcd.episodes.aliases").sequences,
} do
  for name, sequence in pairs(module) do sequences.all[name] = sequence end
end

-- These come last, because they often meet a known bug that ends the run.
local OVERLAPPING = { "generated_requests", "overlapping_maintenance" }
local DRAWN_COUNT = 3

-- After a loss of data, the checkers would be blind for the rest of the run.
local drawable = kit.filter(choices.keys(sequences.all), function(name)
  return not (sequences.all[name].loses_data or kit.has(OVERLAPPING, name))
end)

-- Lets a campaign name the sequences that have not reached their states.
function schedule.announce()
  for name, sequence in pairs(sequences.all) do
    local is_due = features.VERSION >= (sequence.since or 0)
    if is_due then reached(sequence.state, false, "sequence " .. name) end
  end
end

---@param swarm swarm.state
---@param of_features string[] the sequences that test the boot's features
---@param is_short boolean the seed runs only one of them
---@param has_first_pass boolean that runs each sequence too, so fewer seeds need to
---@return string[]
function schedule.draw(swarm, of_features, is_short, has_first_pass)
  local drawn = {}
  if choose_evenly("sequences", { 1, 2, 3, 4, 5 }) > (has_first_pass and 1 or 3) then return drawn end

  if #of_features > 0 then drawn[1] = choose_evenly("sequence of a feature", of_features) end
  for place = 1, DRAWN_COUNT do
    local name = sequences.usable(swarm, choose_evenly("sequence " .. place, drawable), drawable)
    if not kit.has(drawn, name) then table.insert(drawn, name) end
  end
  table.insert(drawn, (sequences.usable(swarm, choose(OVERLAPPING), OVERLAPPING)))

  if is_short then return { choose(drawn) } end
  return drawn
end

declare_param("lasting_holds", {})

---@param swarm swarm.state
---@param chosen string[]
---@param may_hold? boolean a quarter of such seeds delay goroutines throughout
function schedule.run(swarm, chosen, may_hold)
  local has_holds = may_hold and random(4) == 1
  if #chosen > 0 and param("lasting_holds", has_holds or false) then interleavings.hold_throughout(swarm.c) end
  for _, name in ipairs(chosen) do
    local is_reached, sequence = sequences.run(swarm, name), sequences.all[name]
    if is_reached then reached(sequence.state, true, "sequence " .. name) end
    swarm:await_answer()
    state_audit.run(swarm)
  end
  -- A later fault could free a member that is stuck.
  if #chosen > 0 then swarm.c:await_healthy { within = 60*s } end
  administration.remove_learners(swarm.c)
end

return schedule
