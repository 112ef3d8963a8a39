-- Everything at once, within what is promised: each seed draws its world (world.lua),
-- breaks it for a while (faults.lua), lets it rest, and asks for a leader and an
-- answer before it breaks it again. In the end all must have converged.

local audits = require "audits"
local clients = require "clients"
local faults = require "faults"
local kit = require "toolkit"
local profiles = require "profiles.select"
local sequences = require "sequences.runner"
local worlds = require "world"

audits.declare()
local world = worlds.draw()
local profile = profiles.choose(world)

-- A majority of whole disks is left, whatever happens to the others, learners among them.
local function doomed(c)
  local voters = shuffle { table.unpack(c:members(), 1, world.cluster.members) }
  local list = { table.unpack(voters, 1, random(0, c:spare(#voters))) }
  for i = 1, world.cluster.learners do
    if random(2) == 1 then list[#list + 1] = c[world.cluster.members + i] end
  end
  return list
end

-- Whole again: a majority has a leader, and somebody is answered.
local function rest(swarm)
  for _ = 1, 3 do -- Who is about to leave gracefully is only gone a little later.
    swarm:heal()
    sleep(E)
  end
  audits.await_write(swarm) -- Who was struck in the middle of its bootstrap asks its peers first, a second each.
  if swarm.is_stuck then return end
  if world.sequences and random(2) == 1 then sequences.run_one(swarm) end
  if world.quiet_periods and random(2) == 1 then swarm:rest() else sleep(random(0.1, 2.0)) end
end

-- Without the checker `persisted`, only a power loss shows that a member acknowledged a write before its sync. The
-- writes overlap, so that some arrive during the sync of others.
---@param swarm swarm.state
local function cut_power_at_acknowledgement(swarm)
  local c, writes = swarm.c, {}
  swarm:pause_clients()
  swarm:clean_network()
  for _, m in ipairs(kit.running(c)) do m:disk { sync = E / 20 } end
  local client = c:client { endpoints = c:leader(), timeout = 2*s + E }
  client:get("last/1") -- Establish the connection.
  for i = 1, 8 do
    writes[i] = client:async("put", "last/" .. i, "v")
    sleep(random() * E / 200)
  end
  writes[#writes]:await()
  for _, m in ipairs(kit.running(c)) do
    m:disk { sync = swarm.world.disk.sync }
    m:power_off()
  end
  swarm:heal()
  audits.await_write(swarm)
end

-- A campaign in which one of these had no part has not tried what it says.
local armed = { "crash", "power off", "pause", "cut" }
local checkers = { "store", "history", "durability", "watch", "progress", "expect" }
if offers("etcd") then table.insert(checkers, 4, "lease") end -- Other cores need not report a leader to serve leases.
if offers("model") then -- Other targets need not have these faults, or expose what these checkers observe.
  armed = kit.join(armed, {
    "stop", "timer stall", "disk stall", "disk fault", "bit rot", "slow processor", "clock", "wipe", "loss",
    "duplicate", "reorder", "corrupt", "cut off", "queue full",
  })
  checkers = kit.join(checkers, {
    "election", "vote", "persisted", "append-only", "log-matching", "completeness", "state-machine", "monotone",
    "commit", "lock", "bootstrap",
  })
end
local checks = profile.checks
if not offers("etcd") then checks = { ["catch-up"] = false } end -- Its bound assumes batching and pipelining.
-- The client-side variants see some flaws that the others miss, and the reverse, so the seeds take turns.
if offers("model") and param("client_side", choose_evenly("client_side", { true, false, false })) then
  local own = checks or {}
  checks = { client = true }
  for name, is_on in pairs(own) do checks[name] = is_on end
end
armed = kit.join(armed, kit.filter(checkers, checker_runs))

scenario "swarm: everything at once, within what is promised" {
  tags = { "swarm" }, seeds = 1000, limit = profile.limit or 10*min,
  -- One subject alone does not come to all.
  arms = param("profile", "drawn") == "drawn" and not world.has_pinned_faults and armed or nil,
  tolerance = profile.tolerance, checks = checks,
  cluster = world.cluster, network = world.network, disk = world.disk, clock = world.clock, cpu = world.cpu,
  run = function(c)
    sequences.count_given(false)
    profiles.count_given(profile)
    if not offers("etcd") then audits.announce(c) end
    if profile.run then return profile.run(c, world) end
    local swarm = faults.begin(c, world, doomed(c))
    swarm.prober = c:client { timeout = world.answers.each }
    clients.employ(swarm)
    for _ = 1, world.rounds do
      swarm:strike_for(random(3.0, 15.0), 2 * world.pace)
      rest(swarm)
      if swarm.is_stuck then break end
    end
    swarm:finish() -- An operator may have struck during the last quiet window.
    if not world.has_pinned_faults and (offers("etcd") or c:leader()) then
      sometimes("a leader is elected during the faults", c:leader() and c:leader().term > 3)
    end
    local needs_power_loss = offers("model") and not (checker_runs("persisted") or world.has_pinned_faults)
    for _ = 1, needs_power_loss and 3 or 0 do cut_power_at_acknowledgement(swarm) end
    -- The built-in core's checkers of liveness watch every member throughout the run.
    if not (offers("etcd") or swarm.is_stuck) then
      swarm.load:stop()
      swarm:clean_network()
      audits.run(c, audits.draw(true))
    end
  end,
}
