-- SPDX-License-Identifier: Apache-2.0
-- Injects faults while the scenario's run function sleeps, and heals them before it wakes. Its set-up, its own
-- faults and its final checks were written for a healthy system, and would otherwise raise false alarms.
local faults, list, native = ...
local choose, ipairs, now, random, sleep, spawn = choose, ipairs, now, random, sleep, spawn
local min, move, random_fault, shuffle = math.min, table.move, random_fault, shuffle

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
local function machines() return move(apps, 1, #apps, #c + 1, c:members()) end

-- The kinds that c:nemesis lacks.
local own_faults = {}

---@param pool fun(): table[]
---@return table? fault
function own_faults.loss(_, _, pool)
  local order, percent = shuffle(pool()), random(5, 50)
  if not order[2] then return nil end
  if not random_fault() then return { undo = function() end } end
  return c:inject("loss", { on = order[1], to = order[2], loss = percent / 100 })
end

---@param pool fun(): table[]
function own_faults.reset(_, _, pool)
  local all = pool()
  local victim = all[1] and choose(all)
  if victim and random_fault() then c:reset(victim) end
end

local longest_so_far = 0

---@param length number
local function count_length(length)
  if length <= longest_so_far then return end
  longest_so_far = length
  native.count_long_fault(("%.1f"):format(length))
end

---One fault at a time, so that the members keep a quorum outside partitions.
---@param pool fun(): table[]
---@param duration number
local function inject(pool, duration)
  local stop, longest = now() + FAULTY_SHARE * duration, min(duration / 2, LONGEST_FAULT)
  while true do
    local pause, kind, share = random() * longest / 4, choose(kinds), random()
    if now() + pause + SHORTEST_FAULT >= stop then return end
    sleep(pause)
    local length = min(SHORTEST_FAULT + share * share * longest, stop - now())
    -- A network fault also lies between a single member and its applications.
    if pool ~= members or KINDS[kind].exclusion == "network" or c:tolerates(kind) then
      local fault = (own_faults[kind] or faults[kind])(c, length, BETWEEN_MACHINES[kind] and machines or pool)
      if fault or kind == "disk_stall" then
        sleep(length)
        count_length(length)
      end
      if fault then fault:undo() end
    end
  end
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

return fuzzer
