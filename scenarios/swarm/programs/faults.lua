-- The faults that the fuzzers of etcd and of drivers share. Those that cores lack are added to `faults.kinds`.

local faults = require "faults"
local interleavings = require "programs.interleavings"
local setup = require "sequences.setup"

local kinds, shared = faults.kinds, {}

local USUAL = {
  "crash", "power_off", "crash_all", "blackout", "stop", "pause", "slow", "skew", "disk_stall", "isolate", "partition",
  "cut", "hold", "late", "lag", "loss", "storm", "reset", "client", "membership",
}

---@param kind string a fault of one member
---@return fun(swarm: swarm.state): function
local function on_all(kind)
  return function(swarm)
    local restarts = {}
    for _, m in ipairs(swarm.c:members()) do
      if m.alive then restarts[#restarts + 1] = kinds[kind](swarm, m) end
    end
    return faults.together(restarts)
  end
end

kinds.blackout, kinds.crash_all = on_all("power_off"), on_all("crash")

-- Half the time, the member's own clients stay with it, and so cannot follow a redirect to the other side.
---@param swarm swarm.state
---@param m faultline.member
---@return function undo
function kinds.isolate(swarm, m)
  local undos = { faults.inject(swarm, "isolate", { on = m }) }
  for _, client in ipairs(random(2) == 1 and swarm.clients_of[m.name] or {}) do
    table.insert(undos, faults.inject(swarm, "cut", { on = client, to = setup.others(swarm.c:members(), m) }))
  end
  return faults.together(undos)
end

---@param swarm swarm.state
---@return function undo
function kinds.loss(swarm) return faults.inject(swarm, "loss", { loss = random(5, 30) / 100 }) end

---@param swarm swarm.state
---@param m? faultline.member
function kinds.reset(swarm, m)
  if m then spawn(function() swarm.c:reset(m) end) end
end

-- It first watches which sites the member's present work passes.
---@param swarm swarm.state
---@param m? faultline.member
function kinds.lock_hold(swarm, m)
  if not m then return end
  spawn(function()
    interleavings.hold_some(m, 0)
    sleep(E / 2)
    if not swarm.is_over then interleavings.hold_some(m, 6) end
  end)
end

-- A host in trouble affects its process and its network at once.
---@param swarm swarm.state
---@param m? faultline.member
function kinds.sick_host(swarm, m)
  local leader = swarm.c:leader()
  m = random(2) == 1 and leader or m
  faults.inflict(swarm, m, true, choose { "isolate", "hold", "late", "lag" })
  faults.inflict(swarm, m, true, choose { "pause", "disk_stall", "slow" })
end

---@param swarm swarm.state
---@param m? faultline.member
---@param length number
function kinds.dns(swarm, m, length)
  if not m then return end
  local others = { address = swarm.c[m.id % #swarm.c + 1] }
  swarm.c:dns(m, choose { false, { silent = true }, { fails = true }, { latency = length / 4 }, others })
  spawn(function()
    sleep(length)
    swarm.c:dns(m, true)
  end)
end

---@param own string[] the fuzzer's further kinds
---@return string[] # what its seeds draw from, if the server tolerates it
function shared.with(own) return table.move(own, 1, #own, #USUAL + 1, { table.unpack(USUAL) }) end

return shared
