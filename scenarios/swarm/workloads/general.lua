-- Transactions, logs, sets and queues for the server fuzzers. Each function starts a workload, which runs until
-- `swarm.is_over`.

local choices = require "choices"

local general = {}

-- Operations come in bursts, because only concurrent ones conflict, and a server performs few per CPU-second.
---@param swarm swarm.state
---@param name string
---@param options table
---@param total integer about this many operations
local function start(swarm, name, options, total)
  local bursts = param("bursts", choose { 12, 12, 60, 300 })
  options.burst, options.period = math.max(param("operations", total) // bursts, 1), 12 * E / bursts
  options.during, options.think, options.timeout = 1*hour, choose { 0.2*ms, 2*ms }, 3*s
  local workload = swarm.c:workload(name, options)
  table.move(workload.clients, 1, #workload.clients, #swarm.clients + 1, swarm.clients)
  spawn(function()
    while not swarm.is_over do sleep(E / 10) end
    workload:stop()
  end)
end

---@param swarm swarm.state
function general.transactions(swarm)
  local models = swarm.c:isolation_levels()
  local levels = choices.keys(models)
  levels[#levels + 1] = models.serializable and "serializable" or nil -- It promises most, so it is drawn more often.
  local consistency = param("consistency", "") -- "": the level's own.
  start(swarm, "transactions", {
    isolation = param("isolation", choose(levels)), consistency = consistency ~= "" and consistency or nil,
    clients = choose { 6, 10, 10 }, keys = choose { 3, 6, 6 }, writes = choose { 4, 4, 4, 16 },
    pause = choose { 0, 5*ms, 20*ms, 20*ms },
  }, 600)
end

for _, name in ipairs { "logs", "sets", "queues" } do
  general[name] = function(swarm) start(swarm, name, { clients = math.max(#swarm.c, 3) }, 120) end
end

return general
