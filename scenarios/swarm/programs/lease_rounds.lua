-- Takes leases of every kind through the events that a server's timers must survive. A late lease shows only in a long
-- quiet period, so the run ends without any further write. The checker `lease` decides.

local audits = require "audits"
local choices = require "choices"
local kit = require "toolkit"
local leases = require "workloads.leases"
local quorums = require "programs.quorums"

local lease_rounds = {}

local CLOCK_STEP = 100*s
local CROWD_LEASES, CROWD_CLIENTS = 48, 8
local HICCUP_COUNT = 6
local RENEWED = "a holder renewed its lease through a leader that was cut off"

---@class swarm.lease_round
---@field c faultline.cluster
---@field swarm swarm.state
---@field ttl integer it outlasts an election
local round = {}
round.__index = round

---@param endpoints? faultline.member|faultline.member[]
---@return faultline.client
function round:client(endpoints)
  return self.c:client { endpoints = endpoints, timeout = math.max(self.ttl / 3, 1*s), reconnect = 1*s }
end

-- Each member gets a holder that renews only through it.
---@return fun() stop
function round:start_holders()
  local is_over = false
  for _, m in ipairs(self.c:members()) do
    kit.spawn(function()
      local lease = leases.hold(self:client(m), self.ttl)
      while lease and not is_over do
        spawn(function() lease:keepalive() end)
        sleep(self.ttl / 4 * (0.5 + random()))
      end
    end)
  end
  return function() is_over = true end
end

-- Starts one holder for each operation on a lease.
---@param use fun(client: faultline.client, ttl: number)
function round:use_leases(use)
  for _ = 1, leases.OPERATION_COUNT do
    local client = self:client(choose(self.c:members()))
    kit.spawn(function() use(client, self.ttl) end)
  end
end

-- A driver need not name its leader.
---@return faultline.member
function round:leader() return self.c:leader() or choose(self.c:members()) end

-- --- events, each of which comes when the holders have renewed for longer than their TTL ---

---@type table<string, { applies: (fun(c: faultline.cluster): any), run: fun(on: swarm.lease_round) }>
local events = {}

---@type fun(c: faultline.cluster): any
local function has_failover(c) return #c > 2 and offers("failover") end

events.cut_off = {
  applies = function(c) return has_failover(c) and c:tolerates("isolate") end,
  run = function(on)
    on.swarm:inject("isolate", { on = on:leader() })
    sleep(1.5 * on.ttl + 4 * E)
    reached(RENEWED, true)
  end,
}

events.failover = {
  applies = function(c) return has_failover(c) and kit.can_kill() end,
  run = function(on)
    local leader = on:leader()
    kit.kill { leader }
    sleep(on.ttl + E)
    kit.revive { leader }
  end,
}

events.clock_forward = {
  applies = function(c) return c:tolerates("skew") end,
  run = function(on)
    on:leader():clock { jump = CLOCK_STEP }
    sleep(on.ttl / 2)
  end,
}

-- --- endings ---

---@type table<string, fun(on: swarm.lease_round)>
local endings = {}

function endings.restart(on)
  on:use_leases(leases.use_once)
  leases.hold(on:client(), 3 * on.ttl) -- It outlasts the restart.
  kit.await_tasks()
  kit.kill(on.c:members())
  kit.revive(on.c:members())
end

-- The leases of a whole fleet end together.
---@param on swarm.lease_round
local function crowd(on)
  for _ = 1, CROWD_CLIENTS do
    local client = on:client()
    kit.spawn(function()
      for _ = 1, CROWD_LEASES // CROWD_CLIENTS do leases.hold(client, on.ttl) end
    end)
  end
  kit.await_tasks()
end

-- The leader misses the deadlines of some leases, but not for so long that it is replaced.
---@param on swarm.lease_round
local function hiccup(on)
  for _ = 1, HICCUP_COUNT do
    leases.hold(on:client(), on.ttl)
    sleep(E / HICCUP_COUNT)
  end

  sleep(on.ttl - E)
  for _ = 1, on.c:tolerates("pause") and 2 or 0 do
    local leader = on:leader()
    leader:pause()
    sleep(E / 2)
    leader:resume()
    sleep(E / 8)
  end
end

function endings.quiet(on)
  crowd(on)
  hiccup(on)
  leases.hold(on:client(), leases.LONG_TTL)
  on:use_leases(leases.use_once)
  kit.await_tasks()
  if on.c:tolerates("skew") and random(2) == 1 then on:leader():clock { jump = -CLOCK_STEP } end
end

-- The leader is cut off while a lease falls due, so its proposal to end it is lost. It then leads again.
function endings.comeback(on)
  local c, leader = on.c, on:leader()
  local ttl, began = 3 * on.ttl, now() -- Its successor must not end the lease meanwhile.
  leases.hold(on:client(), ttl)
  sleep(math.max(began + ttl - E / 8 - now(), 0))
  local others = kit.others(c:members(), leader)
  local on_quorums = quorums.of(on.swarm)
  on_quorums:serve(others, { lose = true })
  on_quorums:make_lead(leader, others)
  c:turn(c:members(), { steps = 0 })
end

---@param c faultline.cluster
---@return string[]
local function list_endings(c)
  local can_restart = kit.can_kill() and (#c == 1 or c:tolerates("crash_all"))
  local can_come_back = quorums.apply(c) and c:spare() > 0
  return { can_restart and "restart" or "quiet", "quiet", can_come_back and "comeback" or "quiet" }
end

---@param swarm swarm.state
function lease_rounds.run(swarm)
  local c = swarm.c
  local on = setmetatable({ c = c, swarm = swarm, ttl = math.max(3, math.ceil(4 * E)) }, round)
  local probe = on:client():grant(on.ttl) -- The server may have a smallest TTL.
  on.ttl = math.max(on.ttl, probe and probe:keepalive() or 0)
  leases.hold(on:client(), leases.LONG_TTL) -- A long lease must not hold up the short ones.
  for _, use in ipairs { leases.use_once, leases.use_late, leases.use } do on:use_leases(use) end

  for _, name in ipairs(shuffle(choices.keys(events))) do
    if events[name].applies(c) then
      note("leases: " .. name)
      local stop_holders = on:start_holders()
      sleep(1.3 * on.ttl)
      events[name].run(on)
      stop_holders()
      swarm:heal()
      kit.await_tasks()
      if not audits.recovers(c) then return end
    end
  end

  local ending = choose_evenly("end of the leases", list_endings(c))
  note("leases: " .. ending)
  endings[ending](on)
end

return lease_rounds
