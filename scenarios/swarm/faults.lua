-- The state of a run that has random faults, and its methods: injecting the rows of faults/kinds.lua through the
-- shared loop, pacing the workloads, and healing. types.lua lists the fields.

local compound = require "faults.compound"
local kinds = require "faults.kinds"
local kit = require "toolkit"
local loop = require "faultline.loop"
local triggered = require "faults.triggered"

---@class swarm.state
local faults = { kinds = kinds }
faults.__index = faults

-- The seeds of etcd and of drivers draw from these kinds, and from some of their own.
faults.OF_SERVERS = {
  "crash", "power_off", "crash_all", "blackout", "stop", "pause", "slow", "skew", "disk_stall", "isolate", "partition",
  "cut", "hold", "late", "lag", "loss", "storm", "reset", "client", "membership",
}

-- The operator's requests that wait for the next leader, or for the end of the faults.
---@param swarm swarm.state
local function send_waiting(swarm)
  local waiting = swarm.waiting
  swarm.waiting = {}
  for _, action in ipairs(waiting) do spawn(action) end
end

---@param c faultline.cluster
---@param world swarm.config
---@param doomed? faultline.member[] those whose disks may be ruined
---@return swarm.state
function faults.begin(c, world, doomed)
  local swarm = setmetatable({
    c = c, world = world, doomed = doomed or {}, clients = {}, paused = {}, clients_of = {}, round = 0, moves = 0,
    injected = {}, late = {}, bent = {}, played = {}, commands = 0, operators = 0, newcomers = 0, waiting = {},
  }, faults)
  swarm.loop = loop.new { steps = kinds, state = swarm, are_faults = true, epoch = function() return swarm.round end }
  at("role:leader", { every = 1 }, function() send_waiting(swarm) end)
  return swarm
end

-- --- random faults ---

-- Injects a fault that `heal` ends too, unless its repair has done so before.
---@param kind string
---@param options table as for c:inject
---@return function undo
function faults:inject(kind, options)
  local fault = self.c:inject(kind, options)
  table.insert(self.injected, fault)
  return fault.undo
end

-- Takes one row, and repairs it after a while.
---@param m faultline.member?
---@param is_midway? boolean the call comes from within a member's step
---@param kind? string default: one of the seed's kinds
---@param length? number
function faults:inflict(m, is_midway, kind, length)
  kind = kind or choose(self.world.kinds)
  length = length or random(1, 50) / 10 * (self.world.fault_scale or 1)
  if kind == "stall" or kind == "disk_stall" then length = math.min(length, 10 * E) end -- Nobody can end these.

  if is_midway and (kind == "stop" or kind == "move") and kit.is_active(m) then -- These must wait for the step's end.
    spawn(self.loop.take, self.loop, kind, m, length)
  else
    self.loop:take(kind, m, length)
  end
end

-- Injects one fault now, or at a step of some member's work. Leaders are worth more than other victims.
function faults:strike()
  -- An operator may be at work during a sequence, or when all is over.
  if #self.world.kinds == 0 or self.is_drill or self.is_over then return end
  if self.world.triggered and random(2) == 1 then return triggered.schedule(self) end

  local leader, active = self.c:leader(), kit.filter(self.c:members { removed = true }, kit.is_active)
  local wants_leader, any = random(3) == 1, #active > 0 and choose(active) or nil
  self:inflict(wants_leader and leader or any)
end

-- Injects faults, which overlap, at random intervals.
---@param duration number
---@param longest_gap number
---@param after_each? fun()
function faults:strike_for(duration, longest_gap, after_each)
  local stop = now() + duration
  self.loop:run {
    is_over = function() return now() >= stop end,
    before = function() return random() * longest_gap end,
    draw = function() self:strike() end, -- A trigger may take the step later.
    after = after_each,
  }
end

-- The random faults of a server's seed. Afterwards, the workloads have stopped and the cluster is healed.
---@param unit number scales the duration and the gaps between faults
---@param units? integer a shorter default duration; it also has a shorter period without new faults
function faults:run(unit, units)
  local duration = param("duration", (units or 12) * unit)
  local stop = now() + duration
  self:strike_for(duration - (units and 2 or 3) * unit, 2.5 * unit)
  sleep(math.max(0, stop - now()))
  self:finish()
end

-- --- workloads ---

-- Repeats one client's step until the faults are over.
---@param gap number|fun(): number the longest pause after the step, or its draw
---@param step fun()
function faults:work(gap, step)
  loop.new { steps = { request = step }, state = self }:run {
    is_over = function() return self.is_over end,
    draw = function() return "request" end,
    after = type(gap) == "function" and gap or function() return random() * gap end,
  }
end

-- Limits a core's load, which would only cost time beside a sequence.
---@param most? number calls a second; nil: the seed's rate
function faults:pace(most)
  local work = {}
  for name, value in pairs(self.world.work) do work[name] = value end
  work.rate = math.min(work.rate, most or work.rate)
  self.load:stop()
  self.load = self.c:load(work)
end

-- Stop the workload and pause the clients until the next heal.
function faults:pause_clients()
  self.load:stop()
  for _, cli in ipairs(self.clients) do
    if not self.paused[cli.id] then
      self.paused[cli.id] = true
      cli:pause()
    end
  end
end

-- Set the options of all links, including overridden ones.
---@param options faultline.network_options
function faults:set_network(options)
  self.c:network(options)
  for _, link in pairs(self.bent) do self.c:link(link[1], link[2], options) end
end

function faults:clean_network()
  self:set_network { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0 }
end

-- Restore the run's network and workload.
function faults:resume()
  self:set_network(self.world.network)
  self.load = self.c:load(self.world.work)
end

-- --- recovery ---

-- Rests for so long, on a fast network, that the checkers demand a stable leader and prompt replies.
function faults:rest()
  local c = self.c
  self:pace(5)
  self:set_network { latency = { E / 2000, E / 400 } }
  sleep(3 * E + 2 * self.world.cluster.election_spread + 6*s)
  for _ = 1, random(3, 10) do
    local m = choose(c:members { removed = true })
    if m.alive and m.role ~= "learner" then
      c:client { endpoints = m, timeout = 2*s }:put("lull", tostring(now()))
    end
    sleep(random() * 2 * E)
  end
  self:pace()
  self:set_network(self.world.network)
end

-- A member that has joined meanwhile may be needed for a quorum.
---@param c faultline.cluster
local function restart_joiners(c)
  for _, m in ipairs(c:members { removed = true }) do
    if not m.alive and kit.asks_again(m) then m:restart() end
  end
end

---@param within number
function faults:await_leader(within)
  local over = now() + within
  while now() < over and not self.c:leader() do
    restart_joiners(self.c)
    sleep(100*ms)
  end
  self.c:await_leader { within = math.max(over - now(), 1*s) }
end

-- Waits for a leader, and for a write.
---@param prober? faultline.client default: a new one
function faults:await_answer(prober)
  prober = prober or self.c:client { timeout = self.world.answers.each }
  self:await_leader(30 * E + 30*s)
  eventually(function()
    restart_joiners(self.c)
    local has_written, err = prober:put("rest", unique_value("x"))
    local is_over_quota = not has_written and err.code == "no space" and self.world.cluster.quota
    if is_over_quota then return (prober:delete("rest")) end -- A deletion is a write that the alarm admits.
    return has_written
  end, { within = self.world.answers.within, every = 100*ms })
end

-- Repairs everything but the ruined disks.
function faults:heal()
  local c = self.c
  self.round = self.round + 1
  c:heal()
  for _, fault in ipairs(self.injected) do fault:undo() end
  for _, link in ipairs(self.late) do compound.override_link(self, link[1], link[2]) end
  self.injected, self.late = {}, {}
  send_waiting(self)
  c:network(self.world.network)
  for _, cli in ipairs(self.clients) do
    if self.paused[cli.id] then cli:resume() end
  end
  self.paused = {}
  for _, m in ipairs(c:members { removed = true }) do
    if m.paused then m:resume() end
    kit.bring_back(m)
    m:slow(1)
    for _, stage in ipairs(kit.STAGES) do m:slow(1, stage) end
  end
end

-- Ends the workloads and the faults.
function faults:finish()
  self.is_over = true
  self:heal()
end

return faults
