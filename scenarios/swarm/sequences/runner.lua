-- Runs scripted fault sequences in an otherwise healthy cluster, for bugs that need an exact order of events. A
-- sequence may leave a bare quorum running, which must then elect a leader and accept a write. It returns false if
-- its preconditions do not hold.

local audits = require "audits"
local faults = require "faults"
local choices = require "choices"
local setup = require "sequences.setup"

local subjects = {
  require "sequences.elections",
  require "sequences.membership",
  require "sequences.locks",
  require "sequences.leases",
  require "sequences.recovery",
  require "sequences.idle",
  require "sequences.api",
}

local sequences = {}

-- Keyed by the value of `--param sequence`.
---@type table<string, swarm.sequence>
local all = {}
for _, subject in ipairs(subjects) do
  for name, sequence in pairs(subject) do
    assert(not all[name], name .. " is defined in two files")
    all[name] = sequence
  end
end

-- Most sequences assert etcd's timing or features, or that a cluster of three survives a failure. These only inject
-- faults, so they suit other cores and quorums.
local portable = require "sequences.quorums"
for _, name in ipairs {
  "candidate_term_ahead", "long_uncommitted_tail", "longer_log_older_term", "stale_voter", "read_index_across_restart",
  "repeated_power_loss", "full_disk",
} do
  portable[name] = all[name]
end
if not offers("etcd") then all = portable end

local given -- The user's sequence, which some seed must run.

-- Call it at the start of a run, and again once the sequence has run.
---@param has_run boolean
function sequences.count_given(has_run)
  if given and given ~= "any" then param_used("sequence", given, has_run) end
end

-- Declare the parameter that selects one sequence.
function sequences.declare()
  given = declare_param("sequence", { values = choices.keys(all, "any") })
end

-- Shuffle the sequences, putting those already used in this run last.
---@param swarm swarm.state
---@return swarm.sequence[]
local function shuffled(swarm)
  local names, fresh, known, only = {}, {}, {}, param("sequence", "any")
  local voter_count = #setup.voters(swarm.c)
  local suitable = all
  if voter_count >= 3 and swarm.c:spare(voter_count) == 0 then suitable = portable end

  for name in pairs(suitable) do names[#names + 1] = name end -- pairs() is sorted.
  for _, name in ipairs(shuffle(names)) do
    local list = swarm.played[suitable[name]] and known or fresh
    if only == "any" or only == name then list[#list + 1] = suitable[name] end
  end
  return table.move(known, 1, #known, #fresh + 1, fresh)
end

-- Wait for pending membership operations. Return false if they, or a failing disk, could affect the result.
---@param swarm swarm.state
---@return boolean
local function await_undisturbed(swarm)
  local function is_busy()
    return swarm.operators > 0 or swarm.commands > 0 or swarm.is_changing or swarm.is_moving
  end
  local latest = now() + 10*s
  while is_busy() and now() < latest do sleep(100*ms) end
  return not is_busy() and not swarm.is_ruined
end

-- Run one applicable sequence. Call this right after the cluster has served a request.
---@param swarm swarm.state
---@param prober faultline.client
function sequences.run_one(swarm, prober)
  local c, E = swarm.c, swarm.world.cluster.election
  if not await_undisturbed(swarm) or not setup.is_settled(c, prober) then return end
  if now() > 7*min then return end -- The run's limit is ten minutes.
  local leader = c:leader()
  if not leader and not offers("etcd") then leader = shuffle(setup.voters(c))[1] end -- The core may not report one.
  local followers = leader and setup.others(setup.voters(c), leader) or {}
  -- With backoff, the only electable member may wait up to 1024 timeouts.
  if #followers == 0 or swarm.world.cluster.backoff > 1 then return end
  swarm.is_drill = true
  faults.pace(swarm, 5)
  faults.heal(swarm) -- A pending operator task may have injected another fault.
  for _, sequence in ipairs(shuffled(swarm)) do
    if sequence(swarm, leader, choose(followers), prober) ~= false then
      swarm.played[sequence] = true
      sequences.count_given(true)
      break
    end
  end
  c:heal()
  if offers("etcd") then
    faults.await_leader(swarm, 30 * E + 30*s)
    eventually(function() -- The voters can change between attempts.
      local up = setup.voters(c)
      return #up > 0 and (c:client { timeout = 2*s, endpoints = up }:put("drill", "x"))
    end, { within = 30*s, every = 100*ms })
  else
    audits.await_write(swarm, prober)
  end
  faults.heal(swarm)
  faults.pace(swarm)
  swarm.is_drill = false
end

return sequences
