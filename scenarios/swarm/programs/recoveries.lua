-- Interrupts the recoveries of any real server. A start takes milliseconds, so a fault at a random time misses it.
--
-- A seed has one kind of recovery. It rehearses that once without a fault, and learns its rare steps. Each further
-- round strikes at one of those, and then makes the cluster depend on the victim, before a leader can repair it:
--
--     prepare ─▶ begin the recovery ─▶ strike at a step ─▶ keep the leader away ─▶ let the victim lead ─▶ heal
--
-- The kinds of paths/kinds.lua go through all rounds.
-- Nothing here names a file, function or log line of any system, and the checkers decide.

local audits = require "audits"
local choices = require "choices"
local dimensions = require "dimensions"
local disk_errors = require "programs.disk_errors"
local kit = require "toolkit"
local operator = require "programs.operator"
local passage = require "paths.passage"
local quorums = require "programs.quorums"
local stage = require "programs.stage"
local steps = require "programs.steps"

local recoveries = {}

local SHUTDOWN = 10*s -- Then SIGKILL follows, as under a service manager.
local BACKLOG_VALUE_BYTES = 400
local BATCH_BYTES_MIN = 640 -- More than a sector, so that a part of the batch survives.
local CUT_AFTER_ACKNOWLEDGEMENT = "a restarted member lost power right after its next acknowledgement"

-- One round of a seed.
---@class swarm.round: swarm.stage
---@field recovery string
---@field number integer 0 is the rehearsal
---@field steps? string[] nil during the rehearsal
---@field habits { compacts: boolean, restarts: boolean } they stay the same, so that the steps recur
---@field is_first_start boolean the victims are new members
---@field has_errors? boolean a sync fails in place of each kill
local round = setmetatable({}, stage)
round.__index = round

---@param c faultline.cluster
---@return boolean
local function is_replicated(c) return #c > 1 and c:tolerates("isolate") end

---@param c faultline.cluster
---@return boolean
local function has_spare(c) return #kit.in_service(c) > 2 and offers("failover") and is_replicated(c) end

---@param m faultline.member
function round:kill(m)
  if not m.alive then return end
  if self.c:tolerates("power_off") and random(2) == 1 then m:power_off() else m:crash() end
end

---@param m faultline.member
local function await_exit(m)
  if not kit.await(SHUTDOWN, function() return not m.alive end) and m.alive then m:crash() end
end

---@param members faultline.member[]
local function shut_down(members)
  for _, m in ipairs(members) do
    if m.alive then m:stop() end
  end
  for _, m in ipairs(members) do await_exit(m) end
end

---@param m faultline.member
---@return any
local function follows(m) return m.alive and m.leader end

-- What can happen at a step. Each needs the faults that it lists, and `ends` says that the victim's process does.
---@type table<string, { needs: string[], ends: boolean?, act: fun(on: swarm.round, m: faultline.member) }>
local strikes = {
  kill = { needs = { "crash" }, ends = true, act = round.kill },
  tear = { needs = { "power_off" }, ends = true, act = function(_, m) kit.tear(m) end },
  stop = {
    needs = { "stop" }, ends = true,
    act = function(_, m) spawn(function() if m.alive then m:stop() end end) end, -- No system call may be in progress.
  },
  stall = { needs = { "disk_stall" }, act = function(_, m) m:disk { stall = random(1.0, 3.0) * E } end },
  hold = {
    needs = { "hold", "isolate" },
    act = function(on, m)
      local peers = kit.others(on.c:members { removed = true }, m)
      if random(2) == 1 then on.c:hold(m, peers) else on.c:hold(peers, m) end
    end,
  },
  source = { needs = { "crash", "isolate" }, act = function(on) on:kill(on.leader) end },
  both = {
    needs = { "crash", "crash_all" }, ends = true,
    act = function(on, m)
      on:kill(m)
      if on.leader ~= m then on:kill(on.leader) end
    end,
  },
}

---@param names string[]
---@return string? # one of those that the server tolerates
function round:choose_strike(names)
  local allowed = kit.filter(names, function(name)
    local needs = strikes[name].needs
    local is_tolerated = #kit.tolerated(self.c, needs, { bootstrap = self.is_first_start }) == #needs
    return is_tolerated and (name ~= "hold" or #self.c > 1)
  end)
  return #allowed > 0 and choose(allowed) or nil
end

-- Carries out one recovery. Outside the rehearsal, one of these strikes falls at one of its steps.
---@param episode swarm.episode
---@param names string[] of strikes, each as often as its weight
---@return faultline.member? victim
function round:recover(episode, names)
  local name = self.steps and #self.steps > 0 and self:choose_strike(names)
  if not name then
    local learned = steps.learn(self.c, episode)
    self.learned = self.learned or learned
    return nil
  end

  local fails_sync, await_error = self.has_errors and strikes[name].ends and self.c:tolerates("sync_error"), nil
  local victim = steps.interrupt(self.c, episode, self.steps, function(m, step)
    note(("%s of %s during its %s, at: %s"):format(fails_sync and "failed sync" or name, m.name, self.recovery, step))
    recovery_step(self.recovery, step, true)
    if fails_sync then await_error = dimensions.fail_sync(m, 1) else strikes[name].act(self, m) end
  end)
  if await_error then
    self:send_writes(self.leader, 2) -- They cause a sync, if the recovery has none left.
    kit.await(2 * E, function() return not victim.alive end)
    if not await_error() then self:kill(victim) end
  elseif victim and strikes[name].ends then
    await_exit(victim)
  elseif victim then
    self:send_writes(self.leader, 2)
    sleep(random(0.5, 2.0) * E)
  end
  return victim
end

-- The members that were away return in place of the victim's peers, and lack the last write.
---@param victim faultline.member
---@param peers faultline.member[]
---@param away faultline.member[]
---@return boolean? has_led
function round:hand_to(victim, peers, away)
  local on = quorums.of(self.swarm)
  self.c:heal()
  self.c:turn(kit.with(peers, victim), { steps = 0 })
  kit.start(away)

  on.keys, on.newest = stage.written_keys(), stage.KEY
  return select(2, on:make_lead(victim, kit.join(peers, away)))
end

-- Only the victim's disk has the last write, and the members that lack it form the next quorum with the victim.
---@param victim faultline.member it is down
---@param away faultline.member[] they have missed the write
function round:leave_to(victim, away)
  for _, m in ipairs(kit.others(kit.in_service(self.c), table.unpack(away))) do self:kill(m) end
  local quorum = { victim, table.unpack(away) }
  self.c:heal()
  kit.start(quorum)
  self:write(kit.elect(quorum, 5 * E))
end

---@param c faultline.cluster
---@return boolean
local function can_lose_pages(c)
  return has_spare(c) and offers("registers") and c:tolerates("power_off") and c:tolerates("crash_all")
end

-- The largest minority stays away, with the former leader, so that no quorum exists without the victim.
---@param victim faultline.member?
---@param restarts_again? boolean after the quorum has needed it
function round:depend_on(victim, restarts_again)
  local c = self.c
  if not (victim and has_spare(c)) or kit.retired[victim.name] then return end
  local rest = shuffle(kit.others(kit.in_service(c), victim))
  local former = self.leader ~= victim and kit.has(rest, self.leader) and self.leader or rest[1]
  local away = kit.minority(c, { former, table.unpack(kit.others(rest, former)) }, kit.in_service(c))
  local peers = kit.others(rest, table.unpack(away))
  local quorum = { victim, table.unpack(peers) }
  c:heal()
  for _, m in ipairs(away) do
    if random(2) == 1 then self:kill(m) else c:isolate(m) end
  end
  kit.start(quorum)
  sleep(E)

  local leader = kit.elect(quorum, 5 * E)
  self:send_reads(quorum)
  if leader and not restarts_again and can_lose_pages(c) and random(3) == 1 then
    local is_acknowledged = self:begin_write(leader):await()
    reached(CUT_AFTER_ACKNOWLEDGEMENT, is_acknowledged or false)
    if victim.alive then victim:power_off() end
    return self:leave_to(victim, away)
  end

  reached("a write needed a member whose recovery was interrupted", self:write(leader))
  self:send_reads { victim }
  if restarts_again then -- What the first recovery has left in the files may only harm the second.
    self:kill(victim)
    for _, m in ipairs(peers) do self:kill(m) end
    kit.start { victim }
    kit.start(away)
    c:heal()
    self:write(kit.elect({ victim, table.unpack(away) }, 5 * E))
    return
  end

  local has_led = leader == victim
  if not has_led and quorums.apply(c) and #rest + 1 == #c then has_led = self:hand_to(victim, peers, away) end
  reached("a member led after its recovery was interrupted", has_led or false)
end

-- Half the time, only a bare quorum has the last writes, and its leader is gone.
---@return faultline.member victim
function round:prepare_victim()
  if not (self.steps and has_spare(self.c) and self.c:tolerates("crash_all") and random(2) == 1) then
    self:write(self.leader)
    return choose(kit.in_service(self.c))
  end
  local behind = kit.minority(self.c, { table.unpack(self.followers, 2) }, self:voters())
  for _, m in ipairs(behind) do self:kill(m) end
  self:write(self.leader)
  self:send_writes(self.leader, 2)
  sleep(random() * 10*ms)
  self:kill(self.leader)
  kit.start(behind)
  return self.followers[1]
end

---@class swarm.recovery
---@field applies fun(c: faultline.cluster): any
---@field rounds integer after the rehearsal
---@field is_new_cluster? boolean each round replaces the cluster, so no client or dimension may run meanwhile
---@field dimensions? string[] those that its interruptions can take; default: all
---@field strikes_each_disk_step? boolean one round for each, and none for a log line
---@field run fun(on: swarm.round)

---@type table<string, swarm.recovery>
local all = {}
recoveries.all = all

all.start = {
  applies = function(c) return c:tolerates("crash") end, rounds = 3,
  run = function(on)
    local victim, is_struck = on:prepare_victim(), false
    for _ = 1, on.steps and random(3, 10) or 1 do
      if random(3) == 1 and on.c:tolerates("stop") then shut_down { victim } else on:kill(victim) end
      is_struck = on:recover({
        subjects = { victim }, within = 2 * E,
        begin = function() kit.start { victim } end, is_done = function() return follows(victim) end,
      }, { "stop", "stop", "kill" }) or is_struck
    end
    on:depend_on(is_struck and victim)
  end,
}

all.shutdown = {
  applies = function(c) return c:tolerates("stop") end, rounds = 3,
  run = function(on)
    local victim, is_struck = on:prepare_victim(), false
    for _ = 1, on.steps and random(3) or 1 do
      kit.start { victim }
      kit.await(2 * E, function() return follows(victim) end)
      is_struck = on:recover({
        subjects = { victim }, within = SHUTDOWN,
        begin = function() if victim.alive then victim:stop() end end, is_done = function() return not victim.alive end,
      }, { "kill", "kill", "kill", "both", "stall" }) or is_struck
      await_exit(victim)
    end
    on:depend_on(is_struck and victim)
  end,
}

-- The others write past a snapshot. Many servers also take one when they stop, and forget the entries before it.
---@param rest faultline.member[]
---@return faultline.member? leader
function round:leave_behind(rest)
  local leader, interval = kit.elect(rest), self.swarm.world.cluster.snapshot_entries
  if not self:write(leader) and offers("registers") then return nil end
  if self.number == 1 and self.swarm.path_state and leader then passage.change(self.swarm.path_state, leader) end
  for _ = 1, offers("registers") and interval <= 20 and interval + 5 or 0 do
    if not self.clients[leader.name]:put("filler", unique_value()) then break end
  end
  if not self.habits.compacts then return leader end
  shut_down(rest)
  kit.start(rest)
  return kit.elect(rest)
end

all["catch-up"] = {
  applies = has_spare, rounds = 3,
  run = function(on)
    local c, victim = on.c, on.steps and random(3) == 1 and on.leader or on.followers[1]
    c:isolate(victim)
    on:send_writes(victim, 3) -- A leader keeps these in its log, although they can never commit.
    sleep(E / 10)
    if on.habits.restarts then on:kill(victim) end
    on.leader = on:leave_behind(kit.others(kit.in_service(c), victim))
    if not on.leader then return end

    kit.start { victim }
    sleep(E / 4) -- The member finishes its start before it reaches a peer.
    local joined
    on:depend_on(on:recover({
      subjects = { victim }, within = 10 * E,
      begin = function() c:heal() end,
      is_done = function()
        joined = joined or victim.leader == on.leader and now()
        return joined and now() > joined + E / 2
      end,
    }, { "kill", "kill", "tear", "both", "both", "source", "stop", "stall", "hold" }))
  end,
}

-- A power loss tears an append of several pages. The member must cut that record off, or it hides all that follows it.
---@param on swarm.round
local function tear_one_write(on)
  local victim = on.followers[1]
  local tear = at("before:sync", { member = victim, nth = 1 }, kit.tear)
  local size = on.swarm.world.value_size or 0
  if size > 0 then on.clients[on.leader.name]:put("torn", kit.padded_value(size)) else on:write(on.leader) end
  kit.await(E, function() return not victim.alive end)
  tear:cancel()
  recovery_step(on.recovery, "before:sync", not victim.alive)
  on:depend_on(not victim.alive and victim or nil, true)
end

-- A follower that catches up writes many small records before one sync, and a power loss leaves a hole among them. No
-- leader repairs a damaged record whose index and term are intact, so the member must not take it for a whole one.
---@param on swarm.round
local function tear_backlog(on)
  local victim = on.followers[1]
  victim:crash()
  local size = math.min(on.swarm.world.value_size or 0, BACKLOG_VALUE_BYTES)
  on:write_sizes(on.leader, size > 0 and 10 or 20, size)
  sleep(4 * E) -- The leader gives up the single messages that it has queued for the member.
  on.c:isolate(victim)
  kit.start { victim }
  sleep(E / 4) -- The member finishes its start before it reaches a peer.

  local synced_bytes, sync_count = victim.disk_used, 0
  local tear = at("before:sync", { member = victim, every = 1 }, function()
    local has_grown = victim.disk_used - synced_bytes >= BATCH_BYTES_MIN -- A preallocated file never does.
    synced_bytes, sync_count = victim.disk_used, sync_count + 1
    if has_grown or sync_count == 4 then victim:power_off { tear = "sector" } end
  end)
  on.c:heal()
  kit.await(4 * E, function() return not victim.alive end)
  tear:cancel()

  reached("a power loss left a hole in the records of a catch-up", not victim.alive)
  on:depend_on(victim)
end

all["torn write"] = {
  applies = can_lose_pages, rounds = 3,
  run = function(on)
    if on.number % 2 == 1 and not offers("native") then tear_backlog(on) else tear_one_write(on) end
  end,
}

-- A member's disk fails while a write needs it. The member may exit or refuse, but must not count as a copy: it then
-- forms a quorum with the members that lack the write. In the later rounds, a member that has survived the error gets
-- further writes, which must not vanish behind the gap.
---@param kind swarm.disk_error
---@param point string at which the disk fails
---@return swarm.recovery
local function on_failing_disk(kind, point)
  ---@param on swarm.round
  local function run(on)
    local victim = on.followers[1] -- A follower comes first, because its reply proves the mistake.
    if on.number % 2 == 1 then victim = on.leader end
    local away = kit.minority(on.c, kit.others(on.followers, victim), on:voters())
    for _, m in ipairs(away) do on:kill(m) end

    local has_tried = false
    local witnesses = {}
    for verb in point:gmatch "%a+" do
      table.insert(witnesses, at("before:" .. verb, { member = victim, nth = 1 }, function() has_tried = true end))
    end
    disk_errors.begin(victim, kind, 1)
    on:send_writes(on.leader, kind == "disk_full" and 6 or 1)
    kit.await(E / 2, function() return not victim.alive end)
    for _, witness in ipairs(witnesses) do witness:cancel() end
    recovery_step(on.recovery, "before:" .. point:match "%a+", has_tried)

    disk_errors.repair(victim)
    if victim.alive and random(2) == 1 then on:write(on.leader) end
    disk_errors.take_down(victim)
    on:leave_to(victim, away)
  end

  return {
    applies = function(c) return can_lose_pages(c) and kit.has(disk_errors.tolerated(c), kind) end,
    rounds = 1, run = run,
  }
end

all["failed sync"] = on_failing_disk("sync_error", "sync")
all["failed write"] = on_failing_disk("disk_error", "write append")
all["full disk"] = on_failing_disk("disk_full", "write append")

-- A follower dies between a write and its sync. After its restart, it finds the entry in the page cache, and may
-- acknowledge it only after a sync. Any further entry would sync it too, so the power fails first.
all["unsynced write"] = {
  applies = can_lose_pages, rounds = 1,
  run = function(on)
    local victim = on.followers[1]
    local away = kit.minority(on.c, kit.others(on.followers, victim), on:voters())
    for _, m in ipairs(away) do on:kill(m) end

    local crash = at("before:sync", { member = victim, nth = 1 }, function() victim:crash() end)
    local write = on:begin_write(on.leader)
    local deadline = now() + E
    while victim.alive and not write.done and now() < deadline do sleep(E / 200) end
    crash:cancel()
    recovery_step(on.recovery, "before:sync", not victim.alive)

    kit.start { victim }
    reached(CUT_AFTER_ACKNOWLEDGEMENT, write:await() or false)
    if victim.alive then victim:power_off() end
    on:leave_to(victim, away)
  end,
}

-- The leader's log has a write that only a bare quorum shares, and then a tail that its successor replaces. A pause
-- keeps it away, since TCP would delay its return from a partition by seconds.
all["return of a leader"] = {
  applies = function(c)
    return has_spare(c) and offers("registers") and c:tolerates("crash_all") and c:tolerates("pause")
  end,
  rounds = 8, strikes_each_disk_step = true,
  run = function(on)
    local victim = on.leader
    for _, m in ipairs(kit.minority(on.c, on.followers, on:voters())) do on:kill(m) end
    on:write(victim)
    for _, m in ipairs(on.followers) do on:kill(m) end
    on:send_writes(victim, 2)
    sleep(E / 10)
    if not victim.alive then return end
    victim:pause()
    kit.start(on.followers)
    on.leader = kit.elect(on.followers)
    if not on:write(on.leader) then return end

    local is_struck = on:recover({
      subjects = { victim }, within = E,
      begin = function() victim:resume() end, is_done = function() return false end,
    }, { "kill", "both" })
    if not is_struck then return end

    on.c:isolate(victim) -- It campaigns, and so shows its log before a leader refills it.
    kit.start { victim }
    sleep(E)
    on.c:heal()
    on:depend_on(victim)
  end,
}

all["change of leader"] = {
  applies = has_spare, rounds = 4,
  run = function(on)
    local function depose()
      on:send_writes(on.leader, 2)
      sleep(random() * 10*ms)
      if on.habits.restarts then on:kill(on.leader) else on.c:isolate(on.leader) end
    end
    local victim = on:recover({
      subjects = on.followers, within = 8 * E,
      begin = depose, is_done = function() return kit.leader_among(on.followers) end,
    }, { "kill", "kill", "tear", "stop", "stall", "hold" })
    on.leader = choose { on.leader, choose(on.followers) } -- The old leader may be the one whose vote counts.
    on:depend_on(victim)
  end,
}

all["change of membership"] = {
  applies = function(c) return offers("change") and has_spare(c) end, rounds = 2,
  dimensions = {}, -- The acting member may leave, and a healed cluster must make the change.
  run = function(on)
    local swarm = on.swarm
    local function is_done() return not swarm.is_changing end
    on.is_first_start = true -- Any step may be one of the new member.
    local victim = on:recover({
      within = 30 * E, begin = function() operator.change_members(swarm) end, is_done = is_done,
    }, { "kill", "kill", "tear", "stop", "source", "stall", "hold" })
    sleep(random() * E)
    swarm:heal()
    swarm.is_stuck = not kit.await(60 * E, is_done)
    if not swarm.is_stuck then on:depend_on(victim) end
  end,
}

-- A new cluster has no leader to keep away until it has formed.
---@param begin function
function round:found_cluster(begin)
  local c = self.c
  self.is_first_start = true
  local victim = self:recover({
    within = 30 * E, begin = begin, is_done = function() return kit.is_led(c) end,
  }, { "kill", "kill", "stop", "stall", "hold" })
  self.swarm:heal()
  self.swarm.is_stuck = not audits.recovers(c)
  if self.swarm.is_stuck then return end
  for _, m in ipairs(c:members { removed = true }) do
    self.clients[m.name] = c:client { endpoints = m, timeout = E, reconnect = 1*s }
  end
  self.leader = c:leader()
  return victim
end

all.bootstrap = {
  applies = function() return offers("bootstrap") end, rounds = 3, is_new_cluster = true, dimensions = {},
  run = function(on)
    kit.wipe(on.c:members { removed = true })
    local token = offers("token") and ("again%d"):format(now() // 1) or nil
    on:depend_on(on:found_cluster(function() on.c:bootstrap { token = token } end))
  end,
}

all.restore = {
  applies = function() return offers("backup") end, rounds = 2, is_new_cluster = true, dimensions = {},
  run = function(on)
    local c, is_over = on.c, false
    local verify = operator.write_last(c, on.leader)
    local backup = c:backup(on.leader)
    if not backup then return end
    for _, m in ipairs(c:members { removed = true }) do on:kill(m) end
    local victim = on:found_cluster(function()
      spawn(function()
        c:restore(backup, { members = c:members { removed = true }, within = 60 * E })
        is_over = true
      end)
    end)
    kit.await(60 * E, function() return is_over end)
    if on.swarm.is_stuck then return end
    verify()
    on:depend_on(victim)
  end,
}

-- Each occurs as often as its weight.
local SLOTS = {
  "start", "catch-up", "shutdown", "change of leader", "start", "catch-up", "change of membership", "bootstrap",
  "start", "catch-up", "shutdown", "restore",
}
recoveries.SLOT_COUNT = #SLOTS

---@return string? given
function recoveries.declare()
  local values = { "none", "compaction", table.unpack(choices.keys(all)) } -- snapshots.lua has the second.
  return declare_param("recovery", { values = values })
end

---@param c faultline.cluster
---@param slot integer? those beyond SLOT_COUNT have no recovery; nil leaves only one that the user names
---@return string? name
function recoveries.draw(c, slot)
  local slots = {}
  for _, name in ipairs(slot and SLOTS or {}) do
    if offers("crash") and all[name].applies(c) then
      recovery_step(name)
      slots[#slots + 1] = name
    end
  end
  local has_slot = #slots > 0 and slot <= #SLOTS
  local name = param("recovery", has_slot and slots[(slot - 1) % #slots + 1] or "none")
  if name == "none" then return nil end
  if not (offers("crash") and all[name].applies(c)) then
    error(("--param recovery: this server, or a cluster of its size, has no %s to interrupt"):format(name), 0)
  end
  return name
end

-- Ends early if the cluster does not recover, which the final checks then report.
---@param swarm swarm.state
---@param name string
---@param round_count? integer default: the recovery's own
---@return boolean is_enough false if the rehearsal showed no step, so that the seed should try other faults
function recoveries.run(swarm, name, round_count)
  local c, recovery = swarm.c, all[name]
  local may_compact = c:tolerates("crash_all") and c:tolerates("stop")
  local habits = {
    compacts = may_compact and (swarm.world.cluster.snapshot_entries > 20 or random(2) == 1),
    restarts = random(3) > 1,
  }
  reached("a member led after its recovery was interrupted", false)
  reached("a write needed a member whose recovery was interrupted", false)
  recovery_step(name)

  local function leader() return c:leader() or kit.in_service(c)[1] end
  if not recovery.is_new_cluster then
    local voters = c:members { removed = true }
    swarm.path_state = swarm.path_state or passage.make(swarm, { voters = voters, via = leader() })
    passage.change(swarm.path_state, leader())
  end

  local learned
  for number = 0, param("rounds", round_count or recovery.rounds) do
    local function begin_round()
      local on = setmetatable(stage.new(swarm, leader()), round)
      on.recovery, on.number, on.steps, on.habits, on.is_first_start = name, number, learned, habits, false
      return on
    end
    local on = begin_round()
    if number == 0 then
      steps.ignore(c, function()
        on:write(on.leader)
        sleep(E)
      end)
    end
    note(("%s of a %s"):format(learned and "interruption" or "rehearsal", name))
    local m, taken = on.followers[1] or on.leader, number > 0 and (recovery.dimensions or dimensions.all_but()) or {}
    dimensions.around(swarm, taken, m, function(varied, is_repeat)
      if is_repeat then on = begin_round() end
      if kit.has(on.followers, m) then on.followers = { m, table.unpack(kit.others(on.followers, m)) } end
      on.has_errors = varied.errors
      recovery.run(on)
      swarm:heal()
    end)
    for place = recovery.strikes_each_disk_step and on.learned and #on.learned or 0, 1, -1 do
      if steps.is_line(on.learned[place]) then table.remove(on.learned, place) end
    end
    learned = learned or on.learned
    for _, step in ipairs(on.learned or {}) do recovery_step(name, step, false) end

    swarm.is_stuck = swarm.is_stuck or not audits.recovers(c)
    if swarm.is_stuck then break end
    if learned and #learned == 0 then
      recovery_step(name, nil, true)
      return false
    end
    if recovery.strikes_each_disk_step and learned and number >= #learned then break end
  end

  if swarm.path_state and not swarm.is_stuck then -- The last victim often leads by now.
    swarm.path_state:forget_clients(c:members { removed = true })
    passage.use(swarm.path_state, leader())
  end
  return true
end

-- These recoveries need no workloads, so a seed has time for a whole group. `disks` has seeds of its own, because many
-- servers have a bug there, which would end the run before the final reads.
local GROUPS = {
  logs = { "torn write", "return of a leader", "failed sync" },
  disks = { "unsynced write", "failed write", "full disk" },
}

---@type fun(swarm: swarm.state, names: string[], round_count: integer?)
function recoveries.run_each(swarm, names, round_count)
  for _, name in ipairs(names) do
    if not swarm.is_stuck and all[name].applies(swarm.c) then recoveries.run(swarm, name, round_count) end
  end
end

---@type swarm.case
recoveries.GROUPS = {
  applies = function(c) return offers("crash") and all["return of a leader"].applies(c) end,
  turn = function(c)
    local disks = can_lose_pages(c) and "disks"
    return choose_in_turn { "logs", disks, false, "logs", false, false, disks, false, "logs" }
  end,
  run = function(swarm, group)
    recoveries.run_each(swarm, group == "disks" and shuffle { table.unpack(GROUPS.disks) } or GROUPS.logs)
  end,
}

return recoveries
