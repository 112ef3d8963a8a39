-- Adds faults that degrade the links or a disk to `faults.kinds`, for the fuzzer of drivers. Nothing is lost for good,
-- so any server must tolerate them. Each restores the simulation's default, which --cluster may have replaced.

local faults = require "faults"
local operator = require "programs.operator"

local degradations = { KINDS = { "bad_link", "mtu", "disk_slow", "disk_bandwidth" } }

---@type table<string, boolean> by kind, or by kind and member
local is_in_force = {}

-- Healing does not know these settings, so a task restores them.
---@param name string
---@param length number
---@param set fun(options: table)
---@param degraded table
---@param usual table
local function degrade(name, length, set, degraded, usual)
  if is_in_force[name] then return end
  is_in_force[name] = true
  set(degraded)

  operator.spawn(function()
    sleep(length)
    set(usual)
    is_in_force[name] = false
  end)
end

---@param swarm swarm.state
---@param length number
function faults.kinds.bad_link(swarm, _, length)
  local degraded = {
    duplicate = choose { 0.05, 0.3 }, reorder = choose { 0.05, 0.3 }, corrupt = choose { 0.01, 0.1 },
    bandwidth = choose { 32*KiB, 1*MiB }, queue = choose { 8, 64 },
  }
  local usual = { duplicate = 0, reorder = 0, corrupt = 0, bandwidth = 0, queue = 4096 }
  degrade("bad_link", length, function(options) swarm.c:network(options) end, degraded, usual)
end

---@param swarm swarm.state
---@param length number
function faults.kinds.mtu(swarm, _, length)
  local degraded = { mtu = choose { 576, 1400 } }
  degrade("mtu", length, function(options) swarm.c:network(options) end, degraded, { mtu = 1500 })
end

---@param m? faultline.member
---@param length number
function faults.kinds.disk_slow(_, m, length)
  if not m then return end
  local degraded = { sync = { E / 100, choose { E / 10, E } }, latency = not offers("native") and E / 100 or nil }
  local usual = { sync = { 0.5*ms, 3*ms }, latency = 0 }
  degrade("disk_slow " .. m.name, length, function(options) m:disk(options) end, degraded, usual)
end

---@param m? faultline.member
---@param length number
function faults.kinds.disk_bandwidth(_, m, length)
  if not m then return end
  local degraded = { bandwidth = choose { 256*KiB, 4*MiB } }
  degrade("disk_bandwidth " .. m.name, length, function(options) m:disk(options) end, degraded, { bandwidth = 0 })
end

return degradations
