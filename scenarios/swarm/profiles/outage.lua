-- Profile: one member at a time is down. Clients with other endpoints must keep reading and renewing, and an
-- isolated leader must step down in time.

local kit = require "toolkit"
local setup = require "sequences.setup"

---@alias swarm.outages { is_over: boolean, is_away: boolean, outages: integer }

local all = {} ---@type table<string, swarm.profile>

-- A request may fail if it overlaps two outages. Returns a function that tests for this.
---@param swarm swarm.outages
---@return fun(): boolean
local function track_outages(swarm)
  local before = swarm.is_away and swarm.outages - 1 or swarm.outages
  return function() return swarm.outages > before + 1 end
end

---@param swarm swarm.outages
---@param cli faultline.client
local function keep_reading(swarm, cli)
  while not swarm.is_over do
    local spans_outages = track_outages(swarm)
    local value = cli:get("outage", { serializable = random(4) == 1 })
    expect(value ~= false or spans_outages(), "reads succeed with one member down")
    sleep(random(0.0, 0.1))
  end
end

-- A client that rotates its renewals must keep its lease while one member is unresponsive.
---@param swarm swarm.outages
---@param cli faultline.client
---@param ttl integer|false
local function keep_lease(swarm, cli, ttl)
  local lease, spans_outages, asked
  repeat -- A slow grant may already have expired.
    spans_outages, asked = track_outages(swarm), now()
    lease = cli:grant(ttl or random(4, 8))
    expect(lease or spans_outages(), "a grant succeeds with one member down")
  until lease and now() - asked < 1*s or swarm.is_over
  if not lease or now() - asked >= 1*s then return end
  lease:auto(true)
  while not swarm.is_over do
    expect(lease:alive(), "a renewed lease survives one member's outage")
    sleep(100*ms)
  end
  lease:auto(false)
end

-- One lease expires while the client is paused. It must keep renewing the other.
---@param cli faultline.client
local function pause_owner(cli)
  local short, long = cli:grant(3), cli:grant(15)
  if not short or not long then return end
  short:auto(true)
  long:auto(true)
  sleep(random(0.0, 3.0))
  cli:pause()
  sleep(random(5.0, 8.0))
  cli:resume()
  local stop = now() + 20*s
  while now() < stop do
    sleep(100*ms)
    expect(long:alive(), "a client keeps renewing after one of its leases expires")
  end
  long:auto(false)
end

-- An isolated member cannot renew leases, so its clients must fail over when it reports that.
---@param c faultline.cluster
local function isolate_endpoint(c)
  local leases, m = {}, choose(c:followers())
  for i = 1, 4 do
    leases[i] = c:client { renew = "stream", timeout = 5*s }:grant(30)
    if leases[i] then leases[i]:auto(true) end
  end
  sleep(1*s)
  c:isolate(m)
  sleep(45*s)
  for _, lease in pairs(leases) do expect(not lease or lease:alive(), "renewals leave an isolated member") end
  c:heal()
end

all.rolling_outage = {
  members = { 3, 5 },
  suits = function(world) return world.cluster.election <= 1*s end,
  shape = function(world) world.cluster.learners, world.cluster.member = 0, nil end,
}

function all.rolling_outage.run(c, world)
  local swarm = { is_over = false, is_away = false, outages = 0 }
  setup.await_calm(c)
  local load = c:load(world.work)
  for _ = 1, random(2, 4) do -- The deadline leaves time for a ping to detect a dead connection.
    spawn(keep_reading, swarm, c:client { timeout = 15*s, keepalive = { every = 10*s, timeout = 1*s } })
  end
  local keeper = c:client { renew = "turn", timeout = 15*s, keepalive = { every = 10*s, timeout = 1*s } }
  local ttl = choose { false, 3, 3 } -- Leases with equal TTLs renew in lockstep.
  for _ = 1, choose { 1, 5, 10, 15 } do spawn(keep_lease, swarm, keeper, ttl) end
  if random(2) == 1 then spawn(pause_owner, c:client { renew = "turn" }) end
  for _ = 1, random(1, 4) do
    sleep(random(0.0, 2.0))
    local m = choose(c:followers())
    swarm.is_away, swarm.outages = true, swarm.outages + 1
    local absence = c:inject(choose { "crash", "power_off", "pause" }, { on = m })
    sleep(random(0.0, choose { 5.0, 30.0 }))
    absence:undo()
    swarm.is_away = false
    c:await_healthy(setup.patience())
  end
  swarm.is_over = true
  load:stop()
  swarm.outages = swarm.outages + 2 -- Requests still in flight may overlap the faults below.
  if random(2) == 1 then
    isolate_endpoint(c)
    c:await_healthy(setup.patience())
  end
  if random(2) == 1 then -- A member that restarts in isolation cannot know whether it was removed.
    local m = choose(c:followers())
    c:isolate(m)
    kit.restart { m }
    local value = c:client { endpoints = m, timeout = 2*s }:get("outage", { serializable = true })
    expect(value == false, "a member restarted in isolation serves no reads")
    c:heal()
    c:await_healthy(setup.patience())
  end
  if not world.cluster.check_quorum then return end
  local leader = c:leader()
  if world.cluster.pre_vote then
    local term, m = leader.term, choose(c:followers())
    c:isolate(m)
    sleep(random(2.0, 8.0) * E)
    c:heal()
    sleep(3 * E)
    expect(leader.role == "leader" and leader.term == term, "a rejoining member causes no election")
  end
  c:isolate(leader)
  sleep(2 * E + 3 * world.cluster.heartbeat)
  expect(leader.role ~= "leader", "an isolated leader steps down")
  c:heal()
end

return all
