-- What is done to a cluster, and an atlas of what it may cost. Processes may all die
-- and the network may fall apart, for what is durable stays: the promise is that
-- everything comes back once a majority can talk. A disk may be ruined for good only
-- on so many members that a majority of whole ones is left.

local triggered = require "faults.triggered"
local compound = require "faults.compound"
local setup = require "sequences.setup"

local faults = {}

---@type table<string, boolean> by name, the members that an operator has taken out of service
faults.retired = {}

local function live(c)
  local all = {}
  for _, m in ipairs(c:members { removed = true }) do
    if m.alive and not m.paused then all[#all + 1] = m end
  end
  return all
end

-- Leaders are worth more than others.
local function victim(c)
  local leader, all = c:leader(), live(c)
  local wants_leader, any = random(3) == 1, #all > 0 and choose(all) or nil
  return wants_leader and leader or any
end

-- Each does something to a member or to all, and may answer what undoes it.
local kinds = {}
faults.kinds = kinds

local needs_victim = {
  compound = true, stop = true, isolate = true, hold = true, move = true, stall = true, disk_stall = true, slow = true,
  skew = true, move_leader = true, defrag = true, late = true, lag = true,
}

-- May who votes change without a majority being at stake? A change needs all that a ruined disk,
-- or an address that nobody knows yet, has left.
local function is_settled(swarm)
  return swarm.is_beyond or not (swarm.is_ruined or swarm.is_moving or swarm.is_changing)
end

local stages = offers("internals") and { "raft", "storage", "apply", "lessor", "reads" } or {}

-- Whoever was let in and found nobody to ask, or nobody who could be sure, or asked a member that did not know
-- of it yet after a restart, holds a seat in the quorum: its operator starts it again.
local function asks_again(m)
  local exit = m.exit or ""
  return exit:find("bootstrap: cannot fetch cluster info", 1, true) == 1
    or exit:find("bootstrap: no quorum confirms", 1, true) == 1
    or exit:find("bootstrap: error validating peerURLs: member count is unequal", 1, true) == 1
    or exit:find("bootstrap: error validating peerURLs {", 1, true) == 1 -- Real etcd lists the members first.
end

-- A member that does not trust its disk any more stays away, and so does one that was
-- taken out of the cluster.
local function comes_back(m)
  if faults.retired[m.name] then return false end
  local exit = m.exit or ""
  return exit == "crashed" or exit == "powered off" or exit:find("stopped", 1, true) == 1 or asks_again(m)
end

local function restart(m)
  return function()
    if not m.alive and comes_back(m) then m:restart() end
  end
end

-- Injects a fault that faults.heal ends too, unless its repair has done so before.
---@param swarm swarm.state
---@param kind string
---@param options table as for c:inject
---@return function undo
local function inject(swarm, kind, options)
  local fault = swarm.c:inject(kind, options)
  table.insert(swarm.injected, fault)
  return fault.undo
end
faults.inject = inject

---@param c faultline.cluster
---@param list string[]
---@param options? table as for c:tolerates
---@return string[] # the kinds that may hit any member
function faults.tolerated(c, list, options)
  local rows, kept = fault_kinds(), {}
  for _, name in ipairs(list) do
    if not rows[name] or c:tolerates(name, options) then kept[#kept + 1] = name end
  end
  return kept
end

-- Lasting damage stays with one member, so that a majority keeps its data.
---@param c faultline.cluster
---@param kind string
---@param preferred? faultline.member
---@return faultline.member?
function faults.damage_victim(c, kind, preferred)
  if preferred and c:tolerates(kind, { on = preferred, requested = true }) then return preferred end
  for _, m in ipairs(c:members { removed = true }) do
    if c:tolerates(kind, { on = m, requested = true }) then return m end
  end
end

---@param undos function[]
---@return function undo
function faults.together(undos)
  return function()
    for _, undo in ipairs(undos) do undo() end
  end
end

-- Adds the fuzzer's faults that only need a victim, which the table of faults injects.
---@param fuzzer string as in fault_kinds()
function faults.add_plain(fuzzer)
  for name, kind in pairs(fault_kinds()) do
    if name == kind.name and kind.inject and kind.fuzzers[fuzzer] and not kinds[name] then
      needs_victim[name] = true
      kinds[name] = function(swarm, m)
        local fault = swarm.c:inject(name, { on = m })
        return function()
          if fault and (kind.undo ~= "restart" or comes_back(m)) then fault:undo() end
        end
      end
    end
  end
end

-- It hands over what it can first, and may be gone only after its time is over or all others were healed.
function kinds.stop(swarm, m)
  local round, is_over = swarm.round, false
  local latest = now() + 12*s + 4 * swarm.world.cluster.election -- It may wait for its clients, and then for a successor.
  local is_stopping = offers("processes") -- A real server's shutdown can take much longer.
  if is_stopping then
    local term = m.term -- Another fault may crash and restart it in one step. A new process has no term at first.
    when(function(other) return other == m and (not m.alive or m.term < term) end, function() is_stopping = false end)
  end
  m:stop()
  spawn(function()
    while m.alive and now() < latest + (is_stopping and 60*s or 0) do sleep(100*ms) end
    if (is_over or swarm.round ~= round) and not swarm.has_recovered then restart(m)() end
  end)
  return function()
    is_over = true
    restart(m)()
  end
end

function kinds.partition(swarm)
  local c = swarm.c
  local order = shuffle(c:members { removed = true })
  local size = random(1, math.max(1, #order - 1))
  local left, right = {}, {}
  for i, m in ipairs(order) do
    local side = i <= size and left or right
    side[#side + 1] = m
  end
  for _, cli in ipairs(swarm.clients) do -- Some stand on one side.
    local side = choose { left, right, {} }
    side[#side + 1] = cli
  end
  return inject(swarm, "partition", { on = left, to = right })
end

function kinds.isolate(swarm, m) return inject(swarm, "isolate", { on = m }) end

function kinds.cut(swarm)
  local c = swarm.c
  local ends = shuffle(c:members { removed = true })
  if #ends > 1 then return inject(swarm, "cut", { on = ends[1], to = ends[2] }) end
end

-- Held, not lost: it arrives in the middle of something else.
function kinds.hold(swarm, m)
  local c = swarm.c
  local others = {}
  for _, other in ipairs(c:members { removed = true }) do
    if other ~= m and random(2) == 1 then others[#others + 1] = other end
  end
  return inject(swarm, "delay", { on = m, to = others })
end

local function on_time(swarm)
  for _, link in ipairs(swarm.late) do compound.override_link(swarm, link[1], link[2]) end
  swarm.late = {}
end

-- What it sends to some others takes longer than an election, and is none the wiser.
function kinds.late(swarm, m)
  local c, E = swarm.c, swarm.world.cluster.election
  local others = {}
  for _, other in ipairs(c:members { removed = true }) do
    if other ~= m and random(2) == 1 then others[#others + 1] = other end
  end
  return inject(swarm, "late", { on = m, to = others, latency = { E, 3 * E } })
end

-- It comes back elsewhere, and an operator tells the others as soon as they listen. One at a
-- time: two that have moved do not find each other. And a minority at most: clients that never
-- look would be left without anybody to call.
function kinds.move(swarm, m)
  local left = swarm.c:spare(swarm.world.cluster.members) - swarm.moves
  if swarm.is_moving or swarm.operators > 0 or not is_settled(swarm) or left <= 0 then return end
  if m.applied == 0 then return end -- Who has no log yet cannot begin elsewhere.
  swarm.is_moving, swarm.moves = true, swarm.moves + 1
  m:move()
  spawn(function()
    local late = 0
    repeat
      local told, err = swarm.c:update_member(m)
      if swarm.is_over then late = late + 1 end
      if not told then sleep(0.5*s) end
    until told or err.code == "member not found" or late > 10
    swarm.is_moving = false
  end)
end

-- What it receives is late, by another amount from each peer.
function kinds.lag(swarm, m)
  local undos = {}
  for i, other in ipairs(setup.others(swarm.c:members { removed = true }, m)) do
    undos[i] = inject(swarm, "late", { on = other, to = m, latency = random(1.0, 4.0) * swarm.world.cluster.election })
  end
  return faults.together(undos)
end

function kinds.stall(_, m, length) m:stall { timer = length } end

function kinds.disk_stall(_, m, length) m:disk { stall = length } end

function kinds.slow(swarm, m)
  local stage = (random(6) == 1 or #stages == 0) and "all" or choose(stages)
  local factor = choose { 3, 10, 100 }
  return inject(swarm, "slow", { on = m, factor = factor, stage = stage ~= "all" and stage or nil })
end

function kinds.skew(_, m) m:clock { jump = random(-100.0, 100.0) } end

function kinds.move_leader(swarm, m)
  if m.member_id then spawn(function() swarm.c:move_leader(m) end) end
end

function kinds.compact(swarm)
  spawn(function()
    local revision = choose(swarm.c:members { removed = true }).revision
    if revision > 2 then swarm.c:client { timeout = 5*s }:compact(random(revision - 1)) end
  end)
end

-- The network is bad for everybody for a while.
function kinds.storm(swarm)
  local much = choose { 10, 50, 200 }
  local E = swarm.world.cluster.election
  return inject(swarm, "storm", {
    latency = { 0, E / 200 * much }, loss = choose { 0, 0.1, 0.3 }, reorder = choose { 0, 0.5 },
  })
end

function kinds.client(swarm, _, length)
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
    return inject(swarm, "cut", { on = cli, to = choose(swarm.c:members { removed = true }) })
  else
    cli:clock { jump = length - 1*s }
  end
end

-- What an operator asks for: now, or of whoever becomes leader next and may have inherited
-- a change. Machines fail while it is on its way.
local function ask(swarm, action)
  if random(2) == 1 then
    swarm.waiting[#swarm.waiting + 1] = action
  else
    spawn(action)
  end
  if random(2) == 1 then
    sleep(random() * swarm.world.cluster.election / 50)
    faults.strike(swarm)
  end
end

-- Those that wait for a leader, or for better times.
function faults.answer(swarm)
  local waiting = swarm.waiting
  swarm.waiting = {}
  for _, action in ipairs(waiting) do spawn(action) end
end

-- Of two, whoever is taken out stops as soon as it knows. The other may lose its power before its disk knows that
-- this was committed, and then asks for a vote that nobody gives any more (core/raft/README.md §1.11).
local function may_leave(swarm) return swarm.world.cluster.members > 1 end

-- One more member for a while: a learner first, or a voter at once. Operators do not wait
-- for each other. Who of the first ones is ruined leaves a majority of whole disks with
-- the newcomers, too.
function kinds.membership(swarm)
  if not is_settled(swarm) or swarm.operators >= 3 or swarm.newcomers >= 8 then return end
  swarm.operators, swarm.newcomers = swarm.operators + 1, swarm.newcomers + 1
  local c, is_learner, leaves = swarm.c, random(2) == 1, random(3) > 1
  leaves, is_learner = leaves and may_leave(swarm), is_learner or swarm.adds_only_learners or false
  local m
  local function is_done() swarm.operators = swarm.operators - 1 end
  local function remove()
    c:remove_member(m)
    is_done()
  end
  local function stay()
    sleep(random(0.0, 3.0))
    if leaves then ask(swarm, remove) else is_done() end
  end
  local function promote()
    if m.member_id then c:promote(m) end -- It may have died before it knew its name.
    stay()
  end
  local function add()
    local added, err = c:add_member { learner = is_learner }
    m = added or err.member -- A strict run returns no member that a fault has killed.
    if not m then return is_done() end
    sleep(random(0.0, 2.0))
    if is_learner then ask(swarm, promote) else stay() end
  end
  spawn(ask, swarm, add)
end

-- Several at once, through a joint configuration: some come, may change places, and may
-- leave together.
function kinds.joint(swarm)
  if not is_settled(swarm) or swarm.operators >= 3 or swarm.newcomers >= 6 then return end
  local c, voters, learners = swarm.c, random(2), random(0, 1)
  swarm.operators, swarm.newcomers = swarm.operators + 1, swarm.newcomers + voters + learners
  local stays, swaps = random(3) == 1, random(2) == 1
  stays = stays or not may_leave(swarm)
  spawn(ask, swarm, function()
    local fresh = c:change_members { add = voters, learners = learners }
    if fresh then
      sleep(random(0.0, 3.0))
      if swaps and learners > 0 then
        c:change_members { promote = { fresh[voters + 1] }, demote = { fresh[1] } }
        sleep(random(0.0, 2.0))
      end
      if not stays then c:change_members { remove = fresh } end
    end
    swarm.operators = swarm.operators - 1
  end)
end

-- By the book: a member whose disk nobody need trust (the atlas names it) is taken out of
-- the cluster, its machine wiped once it knows or is past knowing, and added again at the
-- same address, as somebody else. A voter comes back as one, or a learner first; a learner
-- stays one, for the atlas counts voters.
function kinds.replace(swarm)
  local m = #swarm.doomed > 0 and choose(swarm.doomed) or nil
  if not m or not m.member_id or swarm.is_changing or swarm.is_moving then return end
  swarm.is_changing = true
  spawn(function()
    local c = swarm.c
    local known = m.member_id
    local is_voter, learner = m.id <= swarm.world.cluster.members, random(3) == 1
    if not c:remove_member(m) then -- Or nobody knows: it may still come true, and later.
      swarm.is_changing = false
      return
    end
    while m.alive or comes_back(m) do -- It may be down for good, and never learn of it.
      if swarm.is_over then return end
      sleep(0.5*s)
    end
    m:wipe()
    repeat
      if swarm.is_over then return end
      sleep(random(0.0, 2.0))
    until m.alive or c:add_member { on = m, learner = learner or not is_voter, within = 10*s }
    if learner and is_voter then c:promote(m) end
    sometimes("a replaced member has a new id", m.member_id ~= known)
    swarm.is_changing = false
  end)
end

-- Its store is written anew.
function kinds.defrag(_, m)
  spawn(function() m:defrag() end)
end

-- Something that a disk does not recover from; only those that the atlas names. All of it
-- is noticed. The last write that went astray before a crash is not, by anybody: that is
-- tests/core/hazards/disk.lua.
function kinds.disk_failure(swarm)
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
    return restart(m)
  end
end

kinds.compound = compound.inject
faults.add_plain("cores")

-- Of a member in the middle of a step these cannot be asked.
local asks = { stop = true, move = true }

-- One fault of a kind that this world has, undone after a while.
local function inflict(swarm, m, is_midway, wanted, duration)
  local kind = wanted or choose(swarm.world.kinds)
  local length = duration or random(1, 50) / 10 * (swarm.world.fault_scale or 1)
  if kind == "stall" or kind == "disk_stall" then -- Nobody can end these.
    length = math.min(length, 10 * swarm.world.cluster.election)
  end
  if needs_victim[kind] and not (m and m.alive and not m.paused) then return end
  if not random_fault() then return end
  local function act()
    local undo = kinds[kind](swarm, m, length)
    if undo then
      local round = swarm.round
      spawn(function()
        sleep(length)
        if swarm.round == round then undo() end -- Else the quiet window has done it.
      end)
    end
  end
  if is_midway and asks[kind] then
    spawn(function() if m.alive and not m.paused then act() end end)
  else
    act()
  end
end

faults.inflict = inflict

-- Now, or at a step of somebody's work.
function faults.strike(swarm)
  -- An operator may be at work in a drill, or when all is over.
  if #swarm.world.kinds == 0 or swarm.is_drill or swarm.is_over then return end
  if swarm.world.triggered and random(2) == 1 then
    triggered.schedule(swarm, function(m) inflict(swarm, m, true) end)
  else
    inflict(swarm, victim(swarm.c))
  end
end

-- The loop of every default fuzzer: injects faults, which overlap, at random intervals until `stop`.
---@param swarm swarm.state
---@param stop number
---@param longest_gap number
---@param after_each? fun()
function faults.loop(swarm, stop, longest_gap, after_each)
  while now() < stop do
    sleep(random() * longest_gap)
    faults.strike(swarm)
    if after_each then after_each() end
  end
end

-- The random faults of a server's seed. Afterwards, the workloads have stopped and the cluster is healed.
---@param swarm swarm.state
---@param unit number scales the duration and the gaps between faults
---@param units? integer a shorter default duration; it also has a shorter period without new faults
function faults.run(swarm, unit, units)
  local stop = now() + param("duration", (units or 12) * unit)
  faults.loop(swarm, stop - (units and 2 or 3) * unit, 2.5 * unit)
  sleep(math.max(0, stop - now()))
  swarm.is_over = true
  faults.heal(swarm)
end

-- Whom it is done to; `doomed` are those whose disks may be ruined.
function faults.begin(c, world, doomed)
  local swarm = {
    c = c, world = world, doomed = doomed,
    clients = {}, paused = {},               -- Clients, and which of them are paused, by number.
    clients_of = {},                         -- By member name: the clients that use only that member.
    round = 0,                               -- Quiet windows so far.
    moves = 0,                               -- To other addresses.
    injected = {},                           -- Faults since the last quiet window.
    late = {},                               -- Links that are slow,
    bent = {},                               -- and those that have options of their own.
    played = {},                             -- Drills, since the run began.
    commands = 0,                            -- Of operators, that drills do not wait for.
    operators = 0, newcomers = 0, waiting = {}, -- At work, added so far, and what is to be asked for.
  }
  at("role:leader", { every = 1 }, function() faults.answer(swarm) end)
  return swarm
end

-- The load goes on with so many calls a second at most; nil: with as many as this world has. Where
-- one thing is to be seen, the others would only cost time.
function faults.pace(swarm, most)
  local work = {}
  for name, value in pairs(swarm.world.work) do work[name] = value end
  work.rate = math.min(work.rate, most or work.rate)
  swarm.load:stop()
  swarm.load = swarm.c:load(work)
end

-- Long enough at rest, in good weather, for judges to demand what only such a cluster can do:
-- a leader that stays, and answers at once.
function faults.rest(swarm)
  local c, cluster = swarm.c, swarm.world.cluster
  faults.pace(swarm, 5)
  setup.set_network(swarm, { latency = { cluster.election / 2000, cluster.election / 400 } })
  sleep(3 * cluster.election + 2 * cluster.election_spread + 6*s)
  for _ = 1, random(3, 10) do
    local m = choose(c:members { removed = true })
    if m.alive and m.role ~= "learner" then
      c:client { endpoints = m, timeout = 2*s }:put("lull", tostring(now()))
    end
    sleep(random() * 2 * cluster.election)
  end
  faults.pace(swarm)
  setup.set_network(swarm, swarm.world.network)
end

-- Whoever was let in meanwhile and found nobody to ask may be needed for a quorum: its operator starts it again.
local function ask_again(c)
  for _, m in ipairs(c:members { removed = true }) do
    if not m.alive and asks_again(m) then m:restart() end
  end
end

-- Somebody leads, `within` so much time.
function faults.await_leader(swarm, within)
  local over = now() + within
  while now() < over and not swarm.c:leader() do
    ask_again(swarm.c)
    sleep(100*ms)
  end
  swarm.c:await_leader { within = math.max(over - now(), 1*s) }
end

-- Who asks whether all is well again.
function faults.prober(swarm) return swarm.c:client { timeout = swarm.world.answers.each } end

-- Somebody leads, and the prober is answered.
function faults.await_answer(swarm, prober)
  faults.await_leader(swarm, 30 * swarm.world.cluster.election + 30*s)
  eventually(function()
    ask_again(swarm.c)
    local has_written, err = prober:put("rest", unique_value("x"))
    local is_over_quota = not has_written and err.code == "no space" and swarm.world.cluster.quota
    if is_over_quota then return (prober:delete("rest")) end -- A deletion is a write that the alarm admits.
    return has_written
  end, { within = swarm.world.answers.within, every = 100*ms })
end

-- Everything is well again, but for what is ruined.
function faults.heal(swarm)
  local c = swarm.c
  swarm.round = swarm.round + 1
  c:heal()
  for _, fault in ipairs(swarm.injected) do fault:undo() end
  swarm.injected = {}
  on_time(swarm)
  faults.answer(swarm)
  c:network(swarm.world.network)
  for _, cli in ipairs(swarm.clients) do
    if swarm.paused[cli.id] then cli:resume() end
  end
  swarm.paused = {}
  for _, m in ipairs(c:members { removed = true }) do
    if m.paused then m:resume() end
    if not m.alive then restart(m)() end
    m:slow(1)
    for _, stage in ipairs(stages) do m:slow(1, stage) end
  end
end

return faults
