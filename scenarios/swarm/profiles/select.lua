-- Selects the run's profile: one subject that random faults rarely reach, in an otherwise healthy cluster. The
-- configuration is generated as usual and then adjusted.

local audits = require "audits"
local choices = require "choices"
local clients = require "clients"
local faults = require "faults"
local sequences = require "sequences.runner"

local profiles = {}

---@class swarm.profile
---@field members integer[] smallest and largest cluster size
---@field needs? string a capability
---@field changes? boolean it changes the membership, which declared quorums may make unsafe
---@field suits? fun(world: swarm.config): boolean whether the configuration meets its preconditions
---@field shape? fun(world: swarm.config) adjusts the configuration
---@field run fun(c: faultline.cluster, world: swarm.config)
---@field tolerance? string
---@field checks? table<string, boolean>
---@field limit? number

-- Keyed by the value of `--param profile`.
---@type table<string, swarm.profile>
local all = {}
for _, subject in ipairs {
  require "profiles.alarms", require "profiles.bootstrap", require "profiles.disaster_recovery",
  require "profiles.lease_expiry", require "profiles.maintenance", require "profiles.misdirected_writes",
  require "profiles.operators", require "profiles.outage", require "profiles.slow_components",
} do
  for name, profile in pairs(subject) do all[name] = profile end
end

-- Scripted sequences only.
all.sequences = {
  members = { 3, 5 },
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
    local swarm = faults.begin(c, world)
    swarm.prober = c:client { timeout = world.answers.each }
    clients.employ(swarm)
    for _ = 1, random(2, 5) do
      audits.await_write(swarm)
      if not swarm.is_stuck then sequences.run_one(swarm) end
      if swarm.is_stuck then break end
    end
    swarm.is_over = true
  end,
}

declare_param("profile", { values = choices.keys(all, "none") })

-- Return the size that the user or the quorums demand in place of the preferred one.
---@param preferred integer
---@return integer?
local function fixed_size(preferred)
  local size = tonumber(declare_param("members", {}) or members_for_quorums(preferred))
  if size ~= preferred then return size end
end

-- Bring the cluster size into the range, unless it is fixed.
---@param cluster faultline.cluster_options
---@param least integer
---@param most integer
---@return boolean is_in_range
local function resize(cluster, least, most)
  if cluster.members < least or cluster.members > most then
    local size = least + cluster.members % (most - least + 1)
    if fixed_size(size) then return false end
    cluster.members = size
  end

  while #cluster.member > cluster.members do table.remove(cluster.member) end
  return true
end

-- Return the profile and adjust `world` for it, or return an empty table for random faults.
---@param world swarm.config
---@return swarm.profile|{}
function profiles.choose(world)
  local profile = all[world.profile]
  if profile and not offers("etcd") then profile = all.sequences end -- The others assert etcd's behaviour.
  if not profile or profile.needs and not offers(profile.needs) then return {} end
  if profile.changes and not offers("change") then return {} end
  if profile.suits and not profile.suits(world) then return {} end

  local least, most = table.unpack(profile.members)
  if not offers("etcd") then most = math.max(most, fixed_size(least) or 0) end -- Those sequences suit larger clusters.
  if not resize(world.cluster, least, most) then return {} end

  local _, spare = members_for_quorums(world.cluster.members)
  local assumes_spare = profile ~= all.sequences and world.cluster.members >= 3
  if assumes_spare and spare == 0 then return {} end

  if profile.shape then profile.shape(world) end
  return profile
end

-- A campaign is not judged if the user gives a profile, and a size with which none of its runs can have that profile.
---@param profile swarm.profile|{} the result of `choose`
function profiles.count_given(profile)
  local given = param("profile", "none")
  if given == "none" or param("members", 0) == 0 then return end
  param_used("profile", given, profile.run ~= nil)
end

return profiles
