-- Half of the default fuzz campaign for etcd binaries; servers.lua is the other. Independent draws seldom make two
-- short operations meet, so a boot learns the steps of one operation, and each episode interrupts it there. The code is
-- in etcd/episodes.

if not (offers("processes") and offers("revisions")) or offers("native") or deployment() then return end

local audit = require "etcd.audit"
local choices = require "choices"
local configurations = require "etcd.configurations"
local dimensions = require "dimensions"
local faults = require "faults"
local features = require "etcd.features"
local operations = require "etcd.episodes.operations"
local parameters = require "etcd.episodes.parameters"
local Series = require "etcd.episodes.series"
local state_audit = require "etcd.state_audit"

if parameters.exclude_episodes() then return end

dimensions.declare()
local meanwhile, interruption = parameters.read()
local is_pinned = declare_param("operation", {}) ~= nil
local given_members = tonumber(declare_param("members", {}))

---@param name string
---@return boolean
local function needs_peers(name)
  local needs = operations.all[name].needs
  return needs == "peers" or needs == "snapshots"
end

local turns = {}
for _, name in ipairs(operations.NAMES) do
  if not (needs_peers(name) and given_members and given_members < 3) then
    for _ = 1, operations.all[name].weight or 1 do table.insert(turns, name) end
  end
end
local operation = choices.evenly("operation", turns)

-- What the operations need of the cluster.
local is_needed = {}
for _, name in ipairs { operation, table.unpack(meanwhile or {}) } do
  is_needed[operations.all[name].needs or "nothing"] = true
end

local sizes = { 1, 1, 3 }
if is_needed.peers or is_needed.snapshots then sizes = { 3 } end
local members = choices.evenly("members", sizes)
local batch = choices.evenly("compaction_batch", { 0, 1, 2, 2 }) -- 0: the server's default.
local cluster = {
  members = members,
  election = param("election", is_needed["old leases"] and 1.25 or 0.5), -- Rare heartbeats make idle minutes cheap.
  pre_vote = choices.evenly("pre_vote", { true, true, false }),
  snapshot_entries = choices.evenly("snapshot_entries", members >= 3 and { 5 } or { 5, 10000 }),
  thread_delay = choices.evenly("thread_delay", { 0, 0, 1*ms }),
  tcp_split = param("tcp_split", 0),
  ordered_names = choices.evenly("ordered_names", { true, true, true, false }),
  compaction_batch = batch > 0 and batch or nil,
  auth = is_needed.accounts or choose_evenly("auth", { true, false, false, false, false, false }),
}
cluster.heartbeat = cluster.election / 5
if features.VERSION >= 3005014 then cluster.catchup_entries = 2 end -- Otherwise only a restart shortens the log.
if choose_evenly("corruption checks", { true, false, false, false, false, false }) and not is_needed["old leases"] then
  for option, value in pairs(features.options "corruption_checks") do cluster[option] = value end
end
if is_needed["old leases"] then
  cluster.lease_checkpoint = true
  if features.VERSION < 3005000 then cluster.args = "--logger=zap" end -- With its default logger, the flag panics.
end

local latency = param("latency", 1*ms)
local world = {
  cluster = cluster, network = { latency = { math.min(0.1*ms, latency / 4), latency } },
  disk = { sync = { 0.5*ms, param("sync_time", 3*ms) } }, answers = { each = 2*s, within = 60*s },
}

scenario "swarm: episodes" {
  tags = { "swarm", "former-scenario:swarm: server processes", "former-file:scenarios/swarm/servers.lua" },
  seeds = 300, seeds_per_boot = param("seeds_per_boot", 4), limit = 30*min,
  cluster = cluster, network = world.network, disk = world.disk,
  run = function(c)
    configurations.follow(c)
    c:await_healthy()
    local swarm = faults.begin(c, world)
    local choice = { operation = operation, meanwhile = meanwhile, interruption = interruption, has_dimensions = true }
    local series = Series.rehearse(swarm, choice)
    if not series and not is_pinned then -- The user's options rule out the drawn operation.
      choice.operation = "write"
      series = Series.rehearse(swarm, choice)
    end
    c:end_boot()

    if is_pinned then param_used("operation", operation, series ~= nil) end
    if not series then return record("skipped_episodes", 1) end
    swarm.may_vary = not is_pinned and choose_evenly("dimensions", { true, false, false, false })
    series:run(param("episodes", series:usual_count()))

    state_audit.run(swarm)
    audit.revoke_leases(swarm)
  end,
}
