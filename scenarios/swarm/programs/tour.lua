-- Injects every kind of fault once, in a random order. Other seeds draw only a few kinds each, so a short campaign
-- would leave most kinds out.
--
-- Most faults overlap, as random ones do. Those that would otherwise often miss get a healed cluster, and a fault of a
-- disk gets writes too. Errors of disks come last, because many servers have a bug there that ends the run.

local kit = require "toolkit"
local stage = require "programs.stage"

local tour = {}

local IS_DISK_ERROR = { sync_error = true, disk_error = true, disk_full = true }
local NEEDS_HEALTH = {
  crash_all = true, blackout = true, disk_stall = true, lag = true, sick_host = true, reset = true,
}

---@param swarm swarm.state
---@return swarm.stage? # nil if the cluster has not recovered
local function heal(swarm)
  swarm:heal()
  local c = swarm.c
  local function is_down(m) return not m.alive end
  local leader = kit.await(30 * E, function() return #kit.filter(kit.in_service(c), is_down) == 0 and kit.is_led(c) end)
  return leader and stage.new(swarm, leader)
end

---@param swarm swarm.state
---@param kind string
---@return boolean may_go_on
local function strike_alone(swarm, kind)
  local on = heal(swarm)
  if not on then return false end

  on:write(on.leader)
  swarm:inflict(choose(on:voters()), false, kind, E / 4)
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
  local function may_overlap(kind) return not (NEEDS_HEALTH[kind] or IS_DISK_ERROR[kind]) end
  local rest = may_go_on and kit.filter(order, may_overlap) or {}
  swarm.loop:run {
    is_over = function() return #rest == 0 end,
    draw = function()
      local m = kit.await(4 * E, function() return kit.filter(shuffle(kit.in_service(swarm.c)), kit.is_active)[1] end)
      return table.remove(rest, 1), m, random(0.3, 1.2) * E
    end,
    after = function() return random(0.2, 0.8) * E end,
  }

  if #swarm.clients > 0 then choose(swarm.clients):disconnect() end -- The kind `client` draws this only now and then.
  sleep(E)
  swarm:finish()
end

-- Injects the errors of disks among these kinds. Each ends with a restart of its victim.
---@param swarm swarm.state
---@param kinds string[]
function tour.fail_disks(swarm, kinds)
  for _, kind in ipairs(shuffle { table.unpack(kinds) }) do
    if IS_DISK_ERROR[kind] then
      if not strike_alone(swarm, kind) then return end
      kit.await_tasks()
    end
  end
end

return tour
