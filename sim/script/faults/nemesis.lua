-- SPDX-License-Identifier: Apache-2.0
-- c:nemesis, and its row for each kind of fault. An author's `fuzzer` and --faults for applications use these rows too.
-- A row draws its victims and amounts, and c:inject does the rest.
local require = ...
local loop = require "faults.loop"
local native = require "native"
local choose, fault_kinds, ipairs, now, offers, random = choose, fault_kinds, ipairs, now, offers, random
local random_fault, shuffle, sleep, spawn, table, uniform = random_fault, shuffle, sleep, spawn, table, uniform
local max = math.max

---@class nemesis.state
---@field c faultline.cluster
---@field pool fun(): (faultline.member|faultline.application)[] lists the candidates
---@field is_adding? boolean
---@field removal_count? integer in flight

---A fault that a regression test leaves out has made its draws, so the later ones stay the same.
---@type fun(on: nemesis.state, kind: string, options: table): function|false
local function inject(on, kind, options)
  if not random_fault() then return function() end end
  local fault = on.c:inject(kind, options)
  return fault and fault.undo
end

---@type fun(on: nemesis.state): (faultline.member|faultline.application)?
local function victim(on)
  local live = {}
  for _, m in ipairs(on.pool()) do
    if m.alive and not m.paused then live[#live + 1] = m end
  end
  return #live > 0 and choose(live) or nil
end

-- A kind without a row only needs a victim.
---@type table<string, fun(on: nemesis.state, _: nil, length: number): function|false|nil>
local steps = setmetatable({}, { __index = function(_, name)
  return function(on)
    local m = victim(on)
    return m and inject(on, name, { on = m })
  end
end })

function steps.partition(on)
  local order = shuffle(on.pool())
  local size = random(1, max(1, #order - 1))
  local left, right = table.move(order, 1, size, 1, {}), table.move(order, size + 1, #order, 1, {})
  return inject(on, "partition", { on = left, to = right })
end

for _, name in ipairs { "cut", "delay", "loss" } do
  steps[name] = function(on)
    local order, loss = shuffle(on.pool()), name == "loss" and random(5, 50) / 100 or nil
    return order[2] and inject(on, name, { on = order[1], to = order[2], loss = loss })
  end
end

-- One member moves at a time, because two that have moved do not find each other.
local is_moving = false

function steps.move(on)
  local m = victim(on)
  if native.is_member(m) and #on.c:members() > 1 and not is_moving and random_fault() then
    is_moving = true
    m:move()
    spawn(function()
      local began = now()
      repeat
        local told, err = on.c:update_member(m)
        if not told then sleep(1) end
      until told or err.code == "member not found" or now() - began > 120
      is_moving = false
    end)
  end
end

function steps.isolate(on)
  local all = on.pool()
  return all[1] and inject(on, "isolate", { on = choose(all) })
end

function steps.stall(on, _, length)
  local m = victim(on)
  if m and offers "internals" and random_fault() then m:stall { timer = length } end
end

function steps.disk_stall(on, _, length)
  local m = victim(on)
  if m and random_fault() then m:disk { stall = length } end
end

function steps.slow(on)
  local m = victim(on)
  return m and inject(on, "slow", { on = m, factor = random(2, 100) })
end

function steps.reset(on)
  local all = on.pool()
  local m = all[1] and choose(all)
  if m and random_fault() then on.c:reset(m) end
end

-- What a machine receives takes up to half as long as the fault lasts.
for name, option in pairs { late = "to", lag = "on" } do
  steps[name] = function(on, _, length)
    local m, latency = shuffle(on.pool())[1], random(0.1, 0.5) * length
    return m and inject(on, name, { [option] = m, latency = latency })
  end
end

function steps.storm(on, _, length) return inject(on, "storm", { latency = random(0.01, 0.1) * length }) end
function steps.mtu(on) return inject(on, "mtu", { amount = choose { 576, 1400 } }) end
function steps.rollout(on) return inject(on, "rollout", {}) end
function steps.crash_all(on) return inject(on, "crash_all", { on = on.pool() }) end
function steps.blackout(on) return inject(on, "blackout", { on = on.pool() }) end

function steps.disk_bandwidth(on)
  local m = victim(on)
  return m and inject(on, "disk_bandwidth", { on = m, amount = choose { 1 << 18, 1 << 22 } })
end

-- A disk that fails may lose data, so only one machine's does. Its program may exit, and is then started again.
local failing_machine
for _, name in ipairs { "disk_error", "sync_error", "disk_full" } do
  steps[name] = function(on)
    failing_machine = failing_machine or victim(on)
    local m = failing_machine
    local repair = m and m.alive and inject(on, name, { on = m })
    return repair and function()
      repair()
      if not m.alive then m:restart() end
    end
  end
end

for _, name in ipairs { "bit_flip", "volume_loss" } do
  steps[name] = function(on)
    failing_machine = failing_machine or victim(on)
    return failing_machine and inject(on, name, { on = failing_machine })
  end
end

-- These are requests to the cluster, so an application among the victims is spared.
for _, name in ipairs { "defrag", "compact", "move_leader", "update_member" } do
  steps[name] = function(on)
    local m = victim(on)
    return native.is_member(m) and inject(on, name, { on = m })
  end
end

function steps.skew(on)
  local all = on.pool()
  if not all[1] then return end
  local m, jump = choose(all), random(-10.0, 10.0)
  if random_fault() then m:clock { jump = jump } end
end

-- A member joins or leaves, or a learner becomes a voter. The cluster keeps between three and seven voters.
function steps.membership(on)
  if not random_fault() then return end
  local c, voters, learners = on.c, on.c:followers(), {}
  for _, m in ipairs(c:members { removed = true }) do
    if m.role == "learner" then learners[#learners + 1] = m end
  end
  -- A new member can join only while the list of members that it was given is current.
  if on.is_adding then return end
  on.removal_count = on.removal_count or 0
  spawn(function()
    if #learners > 0 and random() < 0.5 then
      c:promote(choose(learners))
    elseif #voters >= 3 and (#voters >= 6 or random() < 0.5) then
      on.removal_count = on.removal_count + 1
      c:remove_member(choose(voters))
      on.removal_count = on.removal_count - 1
    elseif on.removal_count == 0 then
      on.is_adding = true
      c:add_member { learner = random() < 0.3 }
      on.is_adding = false
    end
  end)
end

---@type fun(c: faultline.cluster, options: table)
local function start(c, options)
  local kinds = native.check_nemesis(options)
  if offers("native") and not options.kinds then
    for i = #kinds, 1, -1 do
      if not fault_kinds()[kinds[i]].native then table.remove(kinds, i) end
    end
  end
  local stop = now() + options.during
  local function is_over() return now() >= stop end
  local function pool() return native.machines(options.on or c) end
  pool() -- Reports a wrong `on` at the caller's line.
  native.count_injector("c:nemesis", false)

  spawn(loop.run, loop.new { steps = steps, state = { c = c, pool = pool } }, {
    is_over = is_over,
    before = function() return native.draw(options.every or uniform(1, 10)) end,
    draw = function()
      if is_over() then return nil end
      local length = native.draw(options.heal_after or uniform(0.1, 5))
      native.count_injector("c:nemesis", true)
      return choose(kinds), nil, length
    end,
  })
end

return { steps = steps, start = start }
