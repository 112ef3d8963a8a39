-- Selects the run's profile: one subject that random faults rarely reach, in an otherwise healthy cluster. The
-- configuration is generated as usual and then adjusted.

local ages = require "ages"
local alarms = require "alarms"
local astray = require "astray"
local clients = require "clients"
local drills = require "drills"
local faults = require "faults"
local founding = require "founding"
local outage = require "outage"
local rescue = require "rescue"
local slow = require "slow"
local upkeep = require "upkeep"

local stories = {}

-- Keyed by the value of `--param story`.
local all = {
  full = alarms.full,
  odd = {
    members = alarms.odd.members, suits = alarms.odd.suits, shape = alarms.odd.shape, run = alarms.odd.run,
    tolerance = "lossy",
    -- The members must detect the deliberate divergence before a checker reports it.
    checks = { store = false, history = false, durability = false, watch = false, progress = false },
  },
  astray = astray,
  outage = outage,
  watching = slow.watching,
  behind = slow.behind,
  hang = slow.hang,
  crowd = ages.crowd,
  long = {
    members = ages.long.members, suits = ages.long.suits, shape = ages.long.shape, run = ages.long.run,
    limit = 3*hour,
  },
  founding = founding,
  rescue = { members = rescue.members, suits = rescue.suits, run = rescue.run, tolerance = "lossy" },
  upkeep = upkeep,
}

-- Scripted sequences only.
all.lessons = {
  members = { 3, 5 },
  suits = function() return true end,
  shape = function(world)
    local cluster = world.cluster
    cluster.backoff, cluster.max_learners = 1, math.max(2, cluster.max_learners)
    if random(2) == 1 then -- Many sequences need a follower to fall behind a snapshot.
      cluster.snapshot_entries = math.min(cluster.snapshot_entries, choose { 10, 20 })
      cluster.catchup_entries = math.min(cluster.catchup_entries, choose { 1, 10, 20 })
    end
    if #cluster.member == 0 and random(3) == 1 then -- Members without PreVote must still answer pre-vote requests.
      cluster.member = { { pre_vote = false }, { pre_vote = false }, { pre_vote = true } }
    end
  end,
  run = function(c, world)
    local swarm = faults.begin(c, world, {})
    local prober = faults.prober(swarm)
    clients.employ(swarm)
    for _ = 1, random(2, 5) do
      faults.await_answer(swarm, prober)
      drills.play(swarm, prober)
    end
    swarm.is_over = true
  end,
}

-- Bring the cluster size into the range.
local function resize(cluster, least, most)
  if cluster.members < least or cluster.members > most then
    cluster.members = least + cluster.members % (most - least + 1)
  end
  while #cluster.member > cluster.members do table.remove(cluster.member) end
end

-- Return the profile and adjust `world` for it, or return an empty table for random faults.
function stories.choose(world)
  local story = all[world.story]
  if not story or not story.suits(world) then return {} end
  resize(world.cluster, table.unpack(story.members))
  if story.shape then story.shape(world) end
  return story
end

return stories
