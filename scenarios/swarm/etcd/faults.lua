-- Adds the faults and operations that only the etcd fuzzer uses to `faults.kinds`.

local aliases = require "etcd.episodes.aliases"
local faults = require "faults"

local kinds = faults.kinds
faults.add_plain("etcd")

kinds.snapshot = aliases.inject_snapshot

-- A rotation, or a certificate that has expired.
---@param m? faultline.member
---@return function? undo
function kinds.certificate(_, m)
  if not m then return end
  m:certificate { expires = choose { -1*s, 1*hour } }
  spawn(function()
    sleep(random() * 3*s)
    m:certificate()
  end)
end

-- The peer URL stays, so that the member remains reachable whether or not the update takes effect.
---@param swarm swarm.state
---@param m? faultline.member
function kinds.update_member(swarm, m)
  if m and m.member_id then spawn(function() swarm.c:update_member(m) end) end
end

-- A server may exit on a disk error. The machine then reboots, because a mere restart would read pages that a failed
-- sync did not write from the cache. A failed write can leave files that it refuses, so only one member of at
-- least three is affected, and membership then stays as it is.
---@param swarm swarm.state
---@param m? faultline.member
---@param length number
---@param fault faultline.member_disk_options
local function fail_disk(swarm, m, length, fault)
  m = faults.damage_victim(swarm.c, "disk_error", m)
  if not (m and m.alive) or swarm.is_disk_failing then return end
  if swarm.world.cluster.members < 3 or swarm.newcomers > 0 then return record("skipped_disk_faults", 1) end
  swarm.doomed[1], swarm.is_ruined, swarm.is_disk_failing = m, true, true
  if fault.full then fault.full = m.disk_used end
  m:disk(fault)
  spawn(function()
    local stop = now() + length
    while m.alive and now() < stop and not swarm.is_over do sleep(10*ms) end
    m:disk { full = 0, error = { sync = 0, write = 0 } }
    if not offers("power_loss") then
      if m.alive then m:crash() end
    elseif m.exit ~= "powered off" then
      m:power_off()
    end
    if not faults.retired[m.name] then m:restart() end
    swarm.is_disk_failing = false
  end)
end

---@param swarm swarm.state
---@param m? faultline.member
---@param length number
function kinds.disk_full(swarm, m, length) fail_disk(swarm, m, length, { full = 0 }) end

---@param swarm swarm.state
---@param m? faultline.member
---@param length number
function kinds.disk_error(swarm, m, length)
  fail_disk(swarm, m, length, { error = { [choose { "write", "sync" }] = 0.1 } })
end
