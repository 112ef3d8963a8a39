-- One row for each kind of random fault, in the form of faultline.loop. A row draws its amounts, and returns its repair
-- unless it ends by itself. The table of faults says which fuzzers have the kind.
--
-- Processes may all die and the network may fall apart, because durable data stays: everything must return once a
-- quorum can talk. A disk is ruined only on so many members that a majority of whole ones is left.

local compound = require "faults.compound"
local disk_errors = require "programs.disk_errors"
local interleavings = require "programs.interleavings"
local kinds = require "faults.operations"
local kit = require "toolkit"
local aliases = offers("processes") and offers("revisions") and require "etcd.episodes.aliases"
local services = deployment() and require "faults.services"

-- Lasting damage stays with one member, so that a majority keeps its data.
---@type fun(c: faultline.cluster, kind: string, preferred: faultline.member?): faultline.member?
local function damage_victim(c, kind, preferred)
  for _, m in ipairs(kit.join({ preferred }, c:members { removed = true })) do
    if c:tolerates(kind, { on = m, requested = true }) then return m end
  end
end

-- --- processes and machines ---

-- The table of faults injects those that need only a victim.
for name, kind in pairs(fault_kinds()) do
  if name == kind.name and kind.inject then
    kinds[name] = { needs_victim = true, act = function(swarm, m)
      local fault = swarm.c:inject(name, { on = m })
      return function()
        if fault and (kind.undo ~= "restart" or kit.comes_back(m)) then fault:undo() end
      end
    end }
  end
end

for name, part in pairs { blackout = "power_off", crash_all = "crash" } do
  kinds[name] = { act = function(swarm)
    local restarts = {}
    for _, m in ipairs(swarm.c:members()) do
      if m.alive then table.insert(restarts, kinds[part].act(swarm, m)) end
    end
    return kit.together(restarts)
  end }
end

-- A driver's server may delay or refuse a shutdown, so SIGKILL follows SIGTERM, as under a service manager.
---@param m faultline.member
---@param length number
---@param meanwhile? function called once the member is down
local function shut_down(m, length, meanwhile)
  local deadline = now() + 10*s
  m:stop()
  kit.spawn(function()
    while m.alive and now() < deadline do sleep(50*ms) end
    if m.alive then m:crash() end
    if meanwhile then meanwhile() end
    sleep(length)
    if not (m.alive or kit.retired[m.name]) then m:restart() end
  end)
end

-- It hands over what it can first, and may be gone only after its time is over or all others were healed.
kinds.stop = { needs_victim = true, act = function(swarm, m, length)
  if kit.IS_DRIVER then return shut_down(m, length) end
  local round, is_over = swarm.round, false
  local latest = now() + 12*s + 4 * E -- It may wait for its clients, and then for a successor.
  local is_stopping = offers("processes") -- A real server's shutdown can take much longer.
  if is_stopping then
    local term = m.term -- Another fault may crash and restart it in one step. A new process has no term at first.
    when(function(other) return other == m and (not m.alive or m.term < term) end, function() is_stopping = false end)
  end
  m:stop()
  spawn(function()
    while m.alive and now() < latest + (is_stopping and 60*s or 0) do sleep(100*ms) end
    if (is_over or swarm.round ~= round) and not swarm.has_recovered then kit.bring_back(m) end
  end)
  return function()
    is_over = true
    kit.bring_back(m)
  end
end }

kinds.stall = { needs_victim = true, act = function(_, m, length) m:stall { timer = length } end }

kinds.skew = { needs_victim = true, act = function(_, m) m:clock { jump = random(-100.0, 100.0) } end }

kinds.slow = { needs_victim = true, act = function(swarm, m)
  local stage = (random(6) == 1 or #kit.STAGES == 0) and "all" or choose(kit.STAGES)
  local factor = choose { 3, 10, 100 }
  return swarm:inject("slow", { on = m, factor = factor, stage = stage ~= "all" and stage or nil })
end }

-- It first watches which sites the member's present work passes.
kinds.lock_hold = { needs_victim = true, act = function(swarm, m)
  spawn(function()
    interleavings.hold_some(m, 0)
    sleep(E / 2)
    if not swarm.is_over then interleavings.hold_some(m, 6) end
  end)
end }

-- A host in trouble affects its process and its network at once.
kinds.sick_host = { act = function(swarm, m)
  local leader = swarm.c:leader()
  m = random(2) == 1 and leader or m
  swarm:inflict(m, true, choose { "isolate", "hold", "late", "lag" })
  swarm:inflict(m, true, choose { "pause", "disk_stall", "slow" })
end }

kinds.compound = { needs_victim = true, act = compound.inject }

-- --- the network ---

---@type fun(c: faultline.cluster, m: faultline.member): faultline.member[]
local function some_peers(c, m)
  return kit.filter(kit.others(c:members { removed = true }, m), function() return random(2) == 1 end)
end

kinds.partition = { act = function(swarm)
  local order = shuffle(swarm.c:members { removed = true })
  local size = random(1, math.max(1, #order - 1))
  local left, right = { table.unpack(order, 1, size) }, { table.unpack(order, size + 1) }
  for _, cli in ipairs(swarm.clients) do table.insert(choose { left, right, {} }, cli) end -- Some stand on one side.
  return swarm:inject("partition", { on = left, to = right })
end }

-- Half the time, a real member's own clients stay with it, and so cannot follow a redirect to the other side.
kinds.isolate = { needs_victim = true, act = function(swarm, m)
  local repairs = { swarm:inject("isolate", { on = m }) }
  for _, client in ipairs(offers("processes") and random(2) == 1 and swarm.clients_of[m.name] or {}) do
    table.insert(repairs, swarm:inject("cut", { on = client, to = kit.others(swarm.c:members(), m) }))
  end
  return kit.together(repairs)
end }

kinds.cut = { act = function(swarm)
  local ends = shuffle(swarm.c:members { removed = true })
  if #ends > 1 then return swarm:inject("cut", { on = ends[1], to = ends[2] }) end
end }

-- The messages are not lost, but arrive in the middle of something else.
kinds.hold = { needs_victim = true, act = function(swarm, m)
  return swarm:inject("delay", { on = m, to = some_peers(swarm.c, m) })
end }

-- What the member sends to some peers takes longer than an election.
kinds.late = { needs_victim = true, act = function(swarm, m)
  return swarm:inject("late", { on = m, to = some_peers(swarm.c, m), latency = { E, 3 * E } })
end }

-- What it receives is late, by another amount from each peer.
kinds.lag = { needs_victim = true, act = function(swarm, m)
  local undos = {}
  for i, other in ipairs(kit.others(swarm.c:members { removed = true }, m)) do
    undos[i] = swarm:inject("late", { on = other, to = m, latency = random(1.0, 4.0) * E })
  end
  return kit.together(undos)
end }

kinds.loss = { act = function(swarm) return swarm:inject("loss", { loss = random(5, 30) / 100 }) end }

-- The network is bad for everybody for a while.
kinds.storm = { act = function(swarm)
  local much = choose { 10, 50, 200 }
  return swarm:inject("storm", {
    latency = { 0, E / 200 * much }, loss = choose { 0, 0.1, 0.3 }, reorder = choose { 0, 0.5 },
  })
end }

kinds.client = { act = function(swarm, _, length)
  local cli = #swarm.clients > 0 and choose(swarm.clients) or nil
  if not cli then return end
  local how = random(4)
  if how == 1 then
    cli:disconnect()
  elseif how == 2 and not swarm.paused[cli.id] then
    swarm.paused[cli.id] = true
    cli:pause()
    return function()
      swarm.paused[cli.id] = nil
      cli:resume()
    end
  elseif how == 3 then
    return swarm:inject("cut", { on = cli, to = choose(swarm.c:members { removed = true }) })
  else
    cli:clock { jump = length - 1*s }
  end
end }

kinds.reset = { act = function(swarm, m)
  if m then spawn(function() swarm.c:reset(m) end) end
end }

kinds.mtu = { act = function(swarm) return swarm:inject("mtu", { amount = choose { 576, 1400 } }) end }

---@type table<string, boolean> by kind, or by kind and member
local is_degraded = {}

-- c:inject lacks these settings, so a task restores the simulation's defaults, which --cluster may have replaced.
---@type fun(name: string, length: number, set: fun(options: table), degraded: table, usual: table)
local function degrade(name, length, set, degraded, usual)
  if is_degraded[name] then return end
  is_degraded[name] = true
  set(degraded)

  kit.spawn(function()
    sleep(length)
    set(usual)
    is_degraded[name] = false
  end)
end

kinds.bad_link = { act = function(swarm, _, length)
  local degraded = {
    duplicate = choose { 0.05, 0.3 }, reorder = choose { 0.05, 0.3 }, corrupt = choose { 0.01, 0.1 },
    bandwidth = choose { 32*KiB, 1*MiB }, queue = choose { 8, 64 },
  }
  local usual = { duplicate = 0, reorder = 0, corrupt = 0, bandwidth = 0, queue = 4096 }
  degrade("bad_link", length, function(options) swarm.c:network(options) end, degraded, usual)
end }

kinds.dns = { needs_victim = true, act = function(swarm, m, length)
  local others = { address = swarm.c[m.id % #swarm.c + 1] }
  swarm.c:dns(m, choose { false, { silent = true }, { fails = true }, { latency = length / 4 }, others })
  spawn(function()
    sleep(length)
    swarm.c:dns(m, true)
  end)
end }

-- A rotation, or a certificate that has expired.
kinds.certificate = { needs_victim = true, act = function(_, m)
  m:certificate { expires = choose { -1*s, 1*hour } }
  spawn(function()
    sleep(random() * 3*s)
    m:certificate()
  end)
end }

kinds.snapshot = aliases and { act = aliases.inject_snapshot } or nil

-- --- disks ---

kinds.disk_stall = { needs_victim = true, act = function(_, m, length) m:disk { stall = length } end }

kinds.disk_slow = { needs_victim = true, act = function(_, m, length)
  local degraded = { sync = { E / 100, choose { E / 10, E } }, latency = not offers("native") and E / 100 or nil }
  local usual = { sync = { 0.5*ms, 3*ms }, latency = 0 }
  degrade("disk_slow " .. m.name, length, function(options) m:disk(options) end, degraded, usual)
end }

kinds.disk_bandwidth = { needs_victim = true, act = function(swarm, m)
  return swarm:inject("disk_bandwidth", { on = m, amount = choose { 256*KiB, 4*MiB } })
end }

-- etcd may exit on a disk error. A failed write can leave files that it refuses, so only one member of at least three
-- is affected, and the membership then stays as it is.
---@type fun(swarm: swarm.state, m: faultline.member?, length: number, fault: faultline.member_disk_options)
local function fail_disk_of_etcd(swarm, m, length, fault)
  m = damage_victim(swarm.c, "disk_error", m)
  if not (m and m.alive) or swarm.is_disk_failing then return end
  if swarm.world.cluster.members < 3 or swarm.newcomers > 0 then return record("skipped_disk_faults", 1) end
  swarm.doomed[1], swarm.is_ruined, swarm.is_disk_failing = m, true, true
  if fault.full then fault.full = m.disk_used end
  m:disk(fault)
  spawn(function()
    local stop = now() + length
    while m.alive and now() < stop and not swarm.is_over do sleep(10*ms) end
    disk_errors.take_down(m, "sync_error")
    if not kit.retired[m.name] then m:restart() end
    swarm.is_disk_failing = false
  end)
end

for _, name in ipairs { "sync_error", "disk_error", "disk_full" } do
  kinds[name] = { act = function(swarm, m, length)
    if kit.IS_DRIVER then return disk_errors.fail_for_a_moment(m, name, length) end
    local fault = name == "disk_full" and { full = 0 } or { error = { [choose { "write", "sync" }] = 0.1 } }
    fail_disk_of_etcd(swarm, m, length, fault)
  end }
end

-- Only durable data can rot, so the victim's machine first writes back all that it has.
kinds.bit_flip = { act = function(swarm, m, length)
  if #swarm.c < 3 or not m then return end
  local file = random(4) > 1 and swarm.c:data_files() or nil -- Damage elsewhere mostly keeps it from starting.
  kit.spawn(function()
    sleep(length) -- Clients have written something by then.
    local victim = damage_victim(swarm.c, "bit_flip", m)
    if not (victim and victim.alive) or victim.paused then return end
    shut_down(victim, length, function()
      if damage_victim(swarm.c, "bit_flip", victim) ~= victim then return end -- Another flip came first.
      victim:disk { flush = true }
      pcall(victim.disk, victim, { rot = 1, file = file }) -- No such file may exist yet.
    end)
  end)
end }

-- Something that a disk does not recover from; only those that the atlas names. All of it
-- is noticed. The last write that went astray before a crash is not, by anybody: that is
-- tests/core/hazards/disk.lua.
kinds.disk_failure = { act = function(swarm)
  local m = #swarm.doomed > 0 and choose(swarm.doomed) or nil
  if not m or not swarm.is_beyond and (swarm.operators > 0 or swarm.is_moving) then return end
  swarm.is_ruined = true
  local how = random(4)
  if how == 1 then
    m:disk { error = { sync = 0.05, write = 0.01, read = 0.01 } }
  elseif how == 2 then
    m:disk { full = m.disk_used + random(10000) }
  elseif how == 3 then -- Under its feet, now or when it next stands for election.
    local function rot() if not swarm.is_over then m:disk { rot = random(3) } end end
    local when_it = choose { "role:candidate", "role:pre-candidate" }
    if random(3) == 1 then rot() else at(when_it, { member = m, nth = 1 }, rot) end
  else
    if m.alive then m:crash() end
    m:disk { rot = random(3) }
    return function() kit.bring_back(m) end
  end
end }

-- --- containers and pods ---

if deployment() then
  for name, row in pairs(services.kinds) do kinds[name] = row end
  kinds.volume_loss = { act = function(swarm)
    local victim = damage_victim(swarm.c, "volume_loss", choose(swarm.c:members()))
    if victim then victim:volume_loss() end
  end }
end

-- A fuzzer of servers also takes the cores' kinds by name, and one of deployments those of its server.
local fuzzers = { "cores", offers("processes") and (kit.IS_DRIVER and "drivers" or "etcd") or nil }
if deployment() then table.insert(fuzzers, deployment().has_pods and "pods" or "deployments") end
for name, kind in pairs(fault_kinds()) do
  if not kit.filter(fuzzers, function(fuzzer) return kind.fuzzers[fuzzer] end)[1] then kinds[name] = nil end
end
return kinds
