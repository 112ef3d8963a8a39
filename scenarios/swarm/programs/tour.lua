-- Injects every kind of fault once, in a random order. Other seeds draw only a few kinds each, so a short campaign
-- would leave most kinds out.
--
-- Most faults overlap, as random ones do. Those that would otherwise often miss get a healed cluster, and a fault of a
-- disk gets writes too. Errors of disks come last, because many servers have a bug there that ends the run.

local faults = require "faults"
local operator = require "programs.operator"
local stage = require "programs.stage"

local tour = {}

local IS_DISK_ERROR = { sync_error = true, disk_error = true, disk_full = true }
local NEEDS_HEALTH = {
  crash_all = true, blackout = true, disk_stall = true, lag = true, sick_host = true, reset = true,
}

---@param c faultline.cluster
---@return faultline.member?
local function draw_running(c)
  for _, m in ipairs(shuffle(operator.in_service(c))) do
    if m.alive and not m.paused then return m end
  end
end

---@param swarm swarm.state
---@return swarm.stage? # nil if the cluster has not recovered
local function heal(swarm)
  faults.heal(swarm)
  local c = swarm.c
  local leader = stage.await(30 * E, function()
    for _, m in ipairs(operator.in_service(c)) do
      if not m.alive then return false end
    end
    return operator.is_led(c)
  end)
  return leader and stage.new(swarm, leader)
end

---@param swarm swarm.state
---@param kind string
---@return boolean may_go_on
local function strike_alone(swarm, kind)
  local on = heal(swarm)
  if not on then return false end

  on:write(on.leader)
  faults.inflict(swarm, choose(on:voters()), false, kind, E / 4)
  for _ = 1, 4 do
    on:send_writes(on.leader, 3)
    sleep(E / 8)
  end
  return true
end

-- Injects all but the errors of disks. Ends with the faults healed and the workloads stopped.
---@param swarm swarm.state
---@param kinds string[]
function tour.run(swarm, kinds)
  local order, may_go_on = shuffle { table.unpack(kinds) }, true
  for _, kind in ipairs(order) do
    if NEEDS_HEALTH[kind] then may_go_on = may_go_on and strike_alone(swarm, kind) end
  end

  may_go_on = may_go_on and heal(swarm) ~= nil
  for _, kind in ipairs(may_go_on and order or {}) do
    if not (NEEDS_HEALTH[kind] or IS_DISK_ERROR[kind]) then
      local victim = stage.await(4 * E, function() return draw_running(swarm.c) end)
      faults.inflict(swarm, victim, false, kind, random(0.3, 1.2) * E)
      sleep(random(0.2, 0.8) * E)
    end
  end

  if #swarm.clients > 0 then choose(swarm.clients):disconnect() end -- The kind `client` draws this only now and then.
  sleep(E)
  swarm.is_over = true
  faults.heal(swarm)
end

-- Injects the errors of disks among these kinds. Each ends with a restart of its victim.
---@param swarm swarm.state
---@param kinds string[]
function tour.fail_disks(swarm, kinds)
  for _, kind in ipairs(shuffle { table.unpack(kinds) }) do
    if IS_DISK_ERROR[kind] then
      if not strike_alone(swarm, kind) then return end
      operator.await_tasks()
    end
  end
end

return tour
