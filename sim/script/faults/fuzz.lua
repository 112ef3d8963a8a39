-- SPDX-License-Identifier: Apache-2.0
-- Injects faults while the scenario's run function sleeps, and heals them before it wakes. Its set-up, its own
-- faults and its final checks were written for a healthy system, and would otherwise raise false alarms.
local require = ...
local loop = require "faults.loop"
local native = require "native"
local list = native.list
local choose, ipairs, now, random, sleep, spawn = choose, ipairs, now, random, sleep, spawn
local min, move, random_fault = math.min, table.move, random_fault

local SHORTEST_IDLE, ADDED_IDLE, SHORTEST_FAULT, LONGEST_FAULT = 2, 30, 0.05, 60
local FAULTY_SHARE = 0.8 -- The rest of an idle period is for recovery.
local BETWEEN_MACHINES = { partition = true, cut = true, delay = true, loss = true }
local KINDS = fault_kinds()

local kinds = type(list) == "table" and list or {}
for kind in (kinds == list and "" or list):gmatch("[^,]+") do kinds[#kinds + 1] = kind end

local fuzzer, apps, has_idled = {}, {}, false
local c

---@return faultline.application[]
local function applications() return move(apps, 1, #apps, 1, {}) end

---@return faultline.member[]
local function members() return c:members() end

---@return (faultline.member|faultline.application)[]
local function machines() return move(apps, 1, #apps, #c + 1, c:members { removed = true }) end

-- A stall ends by itself, and a fault that a regression test leaves out takes its time all the same.
local function repair_nothing() end

-- The kinds that c:nemesis injects differently. The others have its rows.
---@type table<string, fun(on: nemesis.state, _: nil, length: number): function|false|nil>
local steps = setmetatable({}, { __index = native.faults })

-- An ignored error shows only when the program reads its data again, so every other fault ends with a power loss.
function steps.disk_error(on)
  local victim, errors = choose(on.pool()), { [choose { "write", "sync" }] = choose { 0.2, 1 } }
  local loses_power = random(2) == 1
  if not victim.alive then return nil end
  if not random_fault() then return repair_nothing end
  victim:disk { error = errors }

  return function()
    victim:disk { error = { write = 0, sync = 0 } }
    local has_given_up = not victim.alive and victim.status ~= 0
    if has_given_up then
      victim:restart()
    elseif victim.alive and loses_power then
      c:inject("power_off", { on = victim }):undo()
    end
  end
end

function steps.stop(on)
  local running = {}
  for _, machine in ipairs(on.pool()) do
    if machine.alive and not machine.paused then running[#running + 1] = machine end
  end
  if #running == 0 then return nil end

  local victim = choose(running)
  if not random_fault() then return repair_nothing end
  local fault = c:inject("stop", { on = victim })
  if on.pool == applications then native.note_stop(victim) end
  return fault and fault.undo
end

function steps.disk_stall(...) return native.faults.disk_stall(...) or repair_nothing end

---@type fun(kind: string): boolean
local function may_hit_members(kind)
  -- A driver need not declare how its server exits on SIGTERM, and a server need not survive errors of its disk.
  if kind == "disk_error" or (kind == "stop" and kinds == list) then return false end
  -- A network fault also lies between a single member and its applications.
  return KINDS[kind].exclusion == "network" or c:tolerates(kind)
end

local longest_so_far = 0

---@param length number
local function hold(length)
  sleep(length)
  if length <= longest_so_far then return end
  longest_so_far = length
  native.count_long_fault(("%.1f"):format(length))
end

---One fault at a time, so that the members keep a quorum outside partitions.
---@param pool fun(): table[]
---@param duration number
local function inject(pool, duration)
  local stop, longest = now() + FAULTY_SHARE * duration, min(duration / 2, LONGEST_FAULT)
  local on, pause, kind, share = { c = c }, 0, nil, 0
  loop.new { steps = steps, state = on, hold = hold }:run {
    is_over = function()
      pause, kind, share = random() * longest / 4, choose(kinds), random()
      return now() + pause + SHORTEST_FAULT >= stop
    end,
    before = function() return pause end,
    draw = function()
      if pool == members and not may_hit_members(kind) then return nil end
      on.pool = BETWEEN_MACHINES[kind] and machines or pool
      return kind, nil, min(SHORTEST_FAULT + share * share * longest, stop - now())
    end,
  }
end

---@param duration number
function fuzzer.idle(duration)
  if duration < SHORTEST_IDLE or #apps == 0 then return end
  has_idled = true
  for _, pool in ipairs { applications, members } do spawn(inject, pool, duration) end
end

local function extend_if_never_idle()
  while native.is_running() and not has_idled do sleep(0.1) end
  if has_idled then return end
  fuzzer.idle(ADDED_IDLE)
  sleep(ADDED_IDLE)
end

---@param cluster faultline.cluster
---@param app faultline.application
function fuzzer.add(cluster, app)
  for _, kind in ipairs(kinds) do
    if not KINDS[kind].fuzzers.applications then
      error("--faults: " .. kind .. " applies only to the fuzzers of servers or of Compose files", 0)
    end
  end
  c, apps[#apps + 1] = cluster, app
  if #apps == 1 then spawn(extend_if_never_idle) end
end

local is_limited = false

---@param count integer
function fuzzer.limit_defaults(count)
  if kinds ~= list or is_limited then return end
  is_limited = true
  for place = #kinds, count + 1, -1 do kinds[place] = nil end
end

return fuzzer
