-- Runs scripted fault sequences in an otherwise healthy cluster, for bugs that need an exact order of events. A
-- sequence may leave a bare quorum running, which must then elect a leader and accept a write. It returns false if
-- its preconditions do not hold.

local faults = require "faults"
local staging = require "staging"

local drills = {}

-- Keyed by the value of `--param drill`. Renaming a key changes what each seed runs.
local all = {}
for _, subject in ipairs { "elections", "seats", "queues", "leases", "returns", "habits", "service" } do
  for name, drill in pairs(require(subject)) do
    assert(not all[name], name .. " stands in two files")
    all[name] = drill
  end
end

-- Shuffle the sequences, putting those already used in this run last.
local function in_turn(swarm)
  local names, fresh, known, only = {}, {}, {}, param("drill", "any")
  for name in pairs(all) do names[#names + 1] = name end -- pairs() is sorted.
  for _, name in ipairs(shuffle(names)) do
    local list = swarm.played[all[name]] and known or fresh
    if only == "any" or only == name then list[#list + 1] = all[name] end
  end
  return table.move(known, 1, #known, #fresh + 1, fresh)
end

-- Wait for pending membership operations. Return false if they, or a failing disk, could affect the result.
local function is_alone(swarm)
  local function is_busy()
    return swarm.operators > 0 or swarm.commands > 0 or swarm.is_changing or swarm.is_moving
  end
  local latest = now() + 10*s
  while is_busy() and now() < latest do sleep(100*ms) end
  return not is_busy() and not swarm.is_ruined
end

-- Run one applicable sequence. Call this right after the cluster has served a request.
function drills.play(swarm, prober)
  local c, E = swarm.c, swarm.world.cluster.election
  if not is_alone(swarm) or not staging.is_settled(c, prober) then return end
  if now() > 7*min then return end -- The run's limit is ten minutes.
  local leader = c:leader()
  local followers = leader and staging.others(staging.voters(c), leader) or {}
  -- With backoff, the only electable member may wait up to 1024 timeouts.
  if #followers == 0 or swarm.world.cluster.backoff > 1 then return end
  swarm.is_drill = true
  faults.pace(swarm, 5)
  faults.heal(swarm) -- A pending operator task may have injected another fault.
  for _, drill in ipairs(in_turn(swarm)) do
    if drill(swarm, leader, choose(followers), prober) ~= false then
      swarm.played[drill] = true
      break
    end
  end
  c:heal()
  faults.await_leader(swarm, 30 * E + 30*s)
  eventually(function() -- The voters can change between attempts.
    local up = staging.voters(c)
    return #up > 0 and (c:client { timeout = 2*s, endpoints = up }:put("drill", "x"))
  end, { within = 30*s, every = 100*ms })
  faults.heal(swarm)
  faults.pace(swarm)
  swarm.is_drill = false
end

return drills
