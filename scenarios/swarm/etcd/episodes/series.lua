-- A series of episodes that interrupt one operation. The rehearsal comes first, so that a boot's seeds can share it.

local api = require "etcd.api"
local Dice = require "etcd.episodes.dice"
local episode = require "etcd.episodes.episode"
local kit = require "toolkit"
local operations = require "etcd.episodes.operations"
local rehearsal = require "etcd.episodes.rehearsal"
local requests = require "etcd.episodes.requests"

-- The share of seeds that use each part of the API. A frequent bug of one part thus leaves most seeds to the others.
local USES = {
  deletions = 3/4, watches = 3/4, transactions = 1/3, leases = 1/3, future_revisions = 1/3,
  floods = 1/3, old_reads_in_transactions = 1/8, progress_requests = 1/8,
}
local CHEAP_TURNS = 3 -- An operation that is not costly is so much more often the partner.

---@class episodes.series
---@field state episodes.state
---@field plan episodes.plan
local Series = {}
Series.__index = Series

---@class episodes.choice
---@field operation string
---@field meanwhile? string[] default: any
---@field interruption? "hold"|"kill" default: either
---@field has_dimensions? boolean no other case is under way

---@param state episodes.state
---@param choice episodes.choice
---@return string[] names each as often as its weight
local function partners_of(state, choice)
  local partners = {}
  for _, name in ipairs(choice.meanwhile or operations.NAMES) do
    local turns = operations.all[name].is_costly and 1 or CHEAP_TURNS
    if operations.applies(state, name) then kit.pad(partners, #partners + turns, name) end
  end
  return partners
end

-- The cluster must be healthy.
---@param swarm swarm.state
---@param choice episodes.choice
---@return episodes.series? series nil if the cluster lacks what the operations need
function Series.rehearse(swarm, choice)
  local state = operations.new_state(swarm, kit.voters(swarm.c), api.has_gateway(swarm))
  local partners, operation = partners_of(state, choice), operations.all[choice.operation]
  if not operations.applies(state, choice.operation) or #partners == 0 then return nil end

  local dice = Dice.new()
  local role = operation.role or dice:choose { "leader", "leader", "follower" }
  local plan = {
    operation = choice.operation, interruption = choice.interruption, partners = partners,
    chosen_partners = choice.meanwhile, is_leader = role == "leader", has_dimensions = choice.has_dimensions,
  }
  operations.watch_disks(state)
  if operation.needs == "old leases" then requests.age_leases(state) end
  plan.steps = rehearsal.run(state, plan.operation, episode.member(state, plan.is_leader), dice)
  return setmetatable({ state = state, plan = plan }, Series)
end

-- An operation with many steps needs more episodes, and a single member makes each cheap.
---@return integer
function Series:usual_count()
  local step_count = #self.plan.steps.sites + #self.plan.steps.disk
  if #self.state.members == 1 then return 8 + math.min(8, step_count // 8) end
  return 3 + math.min(3, step_count // 30)
end

---@param count integer
function Series:run(count)
  local state, dice = self.state, Dice.new()
  for use, share in pairs(USES) do state.uses[use] = dice:between(0, 1) < share end
  for _, name in ipairs { self.plan.operation, table.unpack(self.plan.chosen_partners or {}) } do
    local use = operations.all[name].use
    if use then state.uses[use] = true end
  end

  for number = 1, count do
    local own_dice = dice:split()

    -- A later failure may need only this episode's requests, so `shrink` can leave out its interruption alone.
    local is_kept, is_interrupted = random_fault(), random_fault()
    if is_kept then episode.run(state, self.plan, number, own_dice, is_interrupted) end
  end
  operations.close_streams(state)
  record("interruptions", state.interruption_count)
end

return Series
