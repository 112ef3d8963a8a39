-- Tests the snapshots of any server with `put` and `get`. All seeds share a boot, which ends shortly before a
-- compaction, with a minority far behind. Each seed then takes one case:
--
--     compaction   A member fails at one step. It returns to its leader, to a quorum in which only it had the last
--                  writes, or to one that has had further writes; each of these endings misses some bugs.
--                  Then another loses power right after a whole compaction and one write.
--     catch-up     A member needs a snapshot. Its catch-up is interrupted at a step of its disk or of the network.
--     members      A member learns of a new voter from a snapshot.
--     size         A member misses over 8 MiB, as a snapshot or as a backlog.
--     duration     A member is down for minutes.
--     idleness     A read follows each write, and so each compaction.
--
-- The member must then lead, and show the old keys and the kinds of paths/kinds.lua. Nothing here names a file,
-- threshold or option of any server.

local audits = require "audits"
local disk_names = require "programs.disk_names"
local faults = require "faults"
local kit = require "toolkit"
local long_absences = require "programs.long_absences"
local passage = require "paths.passage"
local snapshot_cluster = require "programs.snapshot_cluster"

local SEED_COUNT = 48
local TAIL_EXCESS = 24 -- A tail of uncommitted writes reaches so far beyond the next snapshot.
local DISK_STRIDE = 8 -- So many seeds interrupt a catch-up at its disk, and together they try each step.
local OVERTAKING_WRITES = 30
local CHEAP_INTERVAL = 200 -- With at most so many writes between compactions, a seed may wait for a second one.
local VALUE_BYTES_MAX = 250000
local HAS_LED = "a member led after its compaction or catch-up"

---@type fun(place: integer, step: string): string
local function label(place, step) return ("%02d %s"):format(place, step) end

-- Ends `target`, or else the member itself, when one of the members reaches that step.
---@param on swarm.snapshot_cluster
---@param recovery string
---@param members faultline.member[]
---@param wanted integer
---@param target? faultline.member
---@return { victim: faultline.member? }
local function arm(on, recovery, members, wanted, target)
  local trap = {}
  on.compaction:watch(members, function(m, place, step)
    if place ~= wanted or trap.victim then return end
    note(("%s is at step %d of its %s: %s"):format(m.name, place, recovery, step))
    recovery_step(recovery, label(place, step), true) -- The boot may have had another step at this place.
    trap.victim, on.has_struck = m, true
    kit.kill { target or m }
  end)
  return trap
end

---@param on swarm.snapshot_cluster
local function disarm(on)
  on.compaction:stop()
  on.has_struck = false
end

-- The victim serves with each side in turn, and so leads the second.
---@param on swarm.snapshot_cluster
---@param victim faultline.member
---@param others faultline.member[] in the order of the sides
---@param restarts? boolean between the sides, so that only its disk counts
local function depend_on(on, victim, others, restarts)
  for number, side in ipairs(on.quorums:sides_of(others, victim)) do
    local members = kit.with(side, victim)
    on.c:turn(members, { steps = 0, lose = random(3) > 1 or nil })
    if number == 2 and restarts and kit.can_kill() then kit.reboot { victim } end
    kit.revive(members)

    on:allow_catch_up(members)
    on.quorums:doubt(victim)
    if not on.quorums:serve(members, { context = on.absence }) then return end
    for _ = 1, 2 do on.quorums:write(on.quorums.leader) end -- A log that is out of step skips the next entries.
  end
  if offers("leader") then reached(HAS_LED, on.quorums.leader == victim) end
end

-- --- compaction ---

local ENDINGS = { "bare quorum", "leader", "further writes" }

---@param on swarm.snapshot_cluster
---@return { place: integer, ending: string }[] # each step with each ending, and all steps before any repeats
local function list_compaction_cases(on)
  local places, cases = {}, {}
  for place in ipairs(on.steps.compaction) do places[place] = place end
  shuffle(places)
  for pass = 1, #ENDINGS do
    for _, place in ipairs(places) do
      table.insert(cases, { place = place, ending = ENDINGS[(place + pass) % #ENDINGS + 1] })
    end
  end
  return cases
end

-- A log that a crash has put out of step may look newer than these writes.
---@param on swarm.snapshot_cluster
---@param victim faultline.member
local function write_without(on, victim)
  local members = kit.others(on.c:members { removed = true }, victim)
  on.c:turn(members, { steps = 0, lose = true })
  kit.revive(members)
  on:allow_catch_up(members)
  on:require_service(members)
  if not on.is_stuck then on.quorums:write(on.quorums.leader) end
end

---@param on swarm.snapshot_cluster
---@param case { place: integer, ending: string }
local function interrupt_compaction(on, case)
  local is_bare = case.ending == "bare quorum" and on.c:tolerates("crash_all")
  local candidates = (is_bare or #on.holders == 1) and on.holders or kit.others(on.holders, on:source())
  local trap = arm(on, "compaction", { choose(candidates) }, case.place)
  on:fill_until(on.holders, function() return trap.victim end)
  disarm(on)
  if not on.has_spare or on.is_stuck then return end

  local victim = trap.victim or candidates[1]
  local partners = kit.others(on.holders, victim)
  if case.ending == "further writes" then write_without(on, victim) end
  if is_bare or case.ending == "further writes" then
    depend_on(on, victim, kit.join(on.behind, partners))
  else
    depend_on(on, victim, kit.join(partners, on.behind))
  end
end

-- A write goes into the files that a compaction has just named, and the power fails before anything else syncs them.
---@param on swarm.snapshot_cluster
local function cut_power_after_compaction(on)
  on:end_absences()
  kit.revive(on.c:members { removed = true })
  on:require_service(on.c:members { removed = true })
  if on.is_stuck then return end

  on:leave_minority_behind()
  on:write_past_compaction(on.holders)
  if on.is_stuck then return end

  on.quorums:write(on.quorums.leader)
  local victim = choose(on.holders)
  if victim.alive then victim:power_off() end
  depend_on(on, victim, kit.join(on.behind, kit.others(on.holders, victim)))
end

-- --- catch-up ---

-- Each connects the quorum, whose first member is the source of the snapshot, and whose last one needs it. The result
-- says whether the source must leave before it can repair the victim.
---@type table<string, fun(on: swarm.snapshot_cluster, members: faultline.member[]): boolean?>
local interruptions = {}

function interruptions.none(on, members) on.c:turn(members, { steps = 0, lose = true }) end

-- A catch-up that fails early begins again, so one seed can try several steps, in their order.
function interruptions.disk(on, members)
  local step_count = kit.can_kill() and #on.steps["catch-up"] or 0
  if step_count == 0 then return interruptions.network(on, members) end

  local stride, places = math.min(step_count, DISK_STRIDE), {}
  for place = 1, stride do places[place] = place end
  for place = choose_evenly("step of a catch-up", places), step_count, stride do
    on.c:turn(on.holders, { steps = 0 })
    kit.revive(members)
    sleep(E / 4) -- The steps of a start are not those of a catch-up.

    local source = random(12) == 1 and members[1] or nil
    local trap = arm(on, "catch-up", { members[#members] }, place, source)
    on.c:turn(members, { steps = 0, lose = true })
    kit.await(10 * E, function() return trap.victim end)
    disarm(on)
    if not trap.victim then return end
  end
end

-- The transfer stops at one of the victim's replies. Its rest is then lost, or arrives late and perhaps twice, or after
-- the transfer of another leader or of a newer snapshot.
function interruptions.network(on, members)
  local c, victim, others = on.c, members[#members], kit.others(on.holders, members[1])
  local sequel = choose_evenly("sequel", { "lost", "late", "late", "restart", "other leader", "newer snapshot" })
  local count = choose_evenly("reply of a catch-up", { 1, 2, 2, 3, 3, 4, 4, 5, 6, 8 })
  local options = { steps = count, step = "send", lose = true, hold_reply = random(3) == 1 or nil }
  options.slow = offers("clock_jumps") or nil -- An election would start the transfer again.
  recovery_step("catch-up", "reply " .. count, c:turn(members, options) == true)
  sleep(random(0.25, 0.5) * E)

  if sequel == "restart" and kit.can_kill() then
    kit.reboot { victim }
  elseif sequel == "other leader" then
    c:turn(on:catch_up_quorum(others[1]), { steps = 0, lose = true })
    on:allow_catch_up(on:catch_up_quorum(others[1]))
  elseif sequel == "newer snapshot" then
    on:require_service(on.holders)
    on:change_old_keys(2)
    if on.interval <= CHEAP_INTERVAL or random(2) == 1 then on:write_past_compaction(on.holders) end
  end
  c:turn(members, { steps = 0, lose = sequel == "lost" or nil })
end

-- While delays vary widely, a leader repeats its transfers, and later entries overtake them. If the victim changes its
-- snapshot after it has acknowledged such entries, it may have dropped them.
function interruptions.overtaking(on, members)
  local source, victim, writes, has_gone_back = members[1], members[#members], {}, false
  on.c:turn(members, { steps = 0, lose = true })
  local storm = on.c:inject("storm", { latency = { 0, choose { E / 8, E / 4 } }, reorder = 1 })

  local list
  for _ = 1, OVERTAKING_WRITES do
    writes[#writes + 1] = on.quorums:offer(source, 1)
    has_gone_back = kit.await(E / 3, function()
      list = list or kit.has_success(writes) and on.compaction:watch({ victim })[victim]
      return list and #list > 0
    end)
    if has_gone_back then break end
  end
  on.compaction:stop()
  storm:undo()
  return has_gone_back
end

-- The leader is cut off with a tail that its successor's snapshot will overlap.
---@param on swarm.snapshot_cluster
local function depose_with_tail(on)
  on:catch_up()
  if on.is_stuck then return end

  on.holders = on.c:members { removed = true }
  local leader = on:source()
  on:leave_behind({ leader, table.unpack(on:draw_minority(), 2) }, "isolate")
  on.quorums:offer(leader, (on.margin or on.MARGIN_MIN) + TAIL_EXCESS)
  on:require_service(on.holders)
  on:change_old_keys(2)
end

---@param on swarm.snapshot_cluster
local function interrupt_catch_up(on)
  local name = choose_in_turn {
    "none", "network", "disk", "overtaking", "network", "disk", "network", "overtaking", "disk", "network", "disk",
    "network",
  }
  if choose_evenly("tail before " .. name, { true, false, false }) then depose_with_tail(on) end
  on:write_past_compaction(on.holders)
  if random(4) > 1 then on:forget_entries() end
  if on.is_stuck then return end

  local members, victim = on:catch_up_quorum(on:source()), on.behind[1]
  on:wake()
  local near, far = kit.others(members, victim), kit.others(on.c:members { removed = true }, table.unpack(members))
  local others = interruptions[name](on, members) and kit.join(far, near) or kit.join(near, far)
  depend_on(on, victim, others, choose_evenly("restart after " .. name, { true, false }))
end

-- The member must then serve together with the newcomer, which only the snapshot names.
---@param on swarm.snapshot_cluster
---@param swarm swarm.state
local function miss_members(on, swarm)
  local members = passage.make(swarm, { kinds = { "members" }, voters = on.holders, owns_cluster = true })
  passage.change(members)
  local added, refusal = members.data.members.added, members.data.members.error
  reached("a member missed a new voter, and then a compaction", added or false)
  if not added then
    on:end_absences()
    local is_undone = not refusal.member or on.c:remove_member(refusal.member)
    expect(is_undone or not checker_runs("progress"), "a healed cluster removes a member")
    return
  end

  local founders = on.holders
  on.holders = kit.with(founders, added)
  on:require_service(on.holders)
  on.has_missed_interval = false
  on:write_past_compaction(on.holders)
  if on.is_stuck then return end

  on:wake()
  depend_on(on, on.behind[1], kit.join(kit.with(founders, added), { table.unpack(on.behind, 2) }))
end

-- --- size, duration and idleness ---

---@param on swarm.snapshot_cluster
---@param members? faultline.member[] a quorum with those who were behind
local function depend_on_returned(on, members)
  if not members then return end
  local victim = on.behind[1]
  depend_on(on, victim, kit.join(kit.others(members, victim), kit.others(on.c:members(), table.unpack(members))))
end

-- This needs no sign of a compaction, so it also meets one that happens in memory or within a file.
---@param on swarm.snapshot_cluster
local function read_after_each_write(on)
  local members = on.interval and on.holders or on.c:members { removed = true }
  local count = on.FEW_WRITES
  if on.interval then count = math.min(count, 2 * on.interval) end
  for _ = 1, count do
    if on.is_stuck then return end
    if not on:send("filler1", unique_value()):await() then on:require_service(members) end
    sleep(E / 10)
    on:require_read(members)
  end

  sleep(on.TIMER_MAX)
  on:require_read(members)
  if on.has_spare then on.c:turn(on.c:members { removed = true }, { steps = 0 }) end
end

-- --- the scenario ---

---@param on swarm.snapshot_cluster
---@return string[] # the cases that need no compaction
local function list_plain_cases(on)
  if not on.has_spare then return { "idle" } end
  local cases = { "idle", "large backlog" }
  if long_absences.can_be_long(on.c) then table.insert(cases, "long outage") end
  return cases
end

-- Each of the rare cases has one seed, early enough for a campaign of ten.
---@param on swarm.snapshot_cluster
---@param can_interrupt_compaction boolean
---@return string[] # one case for each seed of the boot
local function list_cases(on, can_interrupt_compaction)
  local rare, usual, cases = list_plain_cases(on), {}, {}
  if on.interval and on.has_spare then
    table.insert(rare, 2, "large snapshot")
    table.insert(usual, "catch-up")
    if offers("change") then table.insert(rare, "members") end
  end
  if on.interval and can_interrupt_compaction then table.insert(usual, "compaction") end
  if not on.interval and on.has_spare then table.insert(rare, 1, "long catch-up") end

  local usual_count = 0
  for seed = 1, SEED_COUNT do
    if rare[1] and (#usual == 0 or seed > 2 and seed % 2 == 1) then
      cases[seed] = table.remove(rare, 1)
    elseif #usual > 0 then
      cases[seed], usual_count = usual[usual_count % #usual + 1], usual_count + 1
    else
      cases[seed] = "none"
    end
  end
  return cases
end

---@param c faultline.cluster
---@param world swarm.config
---@param sizes { usual: integer, largest: integer } of values
local function run(c, world, sizes)
  c:await_healthy { within = 60 * E }
  local swarm = faults.begin(c, world)
  local on = snapshot_cluster.boot(swarm, sizes.usual)
  local interruptions_of_compaction = on.interval and kit.can_kill() and list_compaction_cases(on) or {}
  c:end_boot()

  if param("recovery", "") == "compaction" then param_used("recovery", "compaction", on.interval ~= nil) end
  for recovery, list in pairs(on.interval and on.steps or {}) do
    for place, step in ipairs(list) do recovery_step(recovery, label(place, step), false) end
  end
  if on.is_stuck then return end

  local case = choose_in_turn(list_cases(on, #interruptions_of_compaction > 0))
  if case == "none" then not_applicable("this seed's case needs a compaction whose steps are visible") end
  if not on.interval then
    not_tested("snapshots", on.why_untested)
  end

  if case == "catch-up" then
    interrupt_catch_up(on)
  elseif case == "compaction" then
    interrupt_compaction(on, choose_in_turn(interruptions_of_compaction))
    local can_cut_power = on.has_spare and c:tolerates("power_off") and c:tolerates("crash_all") and not on.is_stuck
    if can_cut_power and (on.interval <= CHEAP_INTERVAL or random(4) == 1) then cut_power_after_compaction(on) end
    -- A power loss undoes an unsynced name only half of the time, and ten seeds have only three such cases.
    if can_cut_power and on.interval <= CHEAP_INTERVAL and not on.is_stuck then cut_power_after_compaction(on) end
  elseif case == "members" then
    miss_members(on, swarm)
  elseif case == "long catch-up" then
    depend_on(on, on.behind[1], kit.join(on.holders, { table.unpack(on.behind, 2) }))
  elseif case == "long outage" then
    depend_on_returned(on, long_absences.stay_away(on))
  elseif case == "idle" then
    read_after_each_write(on)
  else
    depend_on_returned(on, long_absences.miss_large_state(on, case:match "^large (%a+)$", sizes.largest))
  end
  if not on.is_stuck then passage.use(on.kinds, on.quorums.leader) end
  if not on.has_spare then -- No other member can take over, so one must return with all that it had.
    c:inject(c:tolerates("crash") and "crash" or "pause", { on = choose(c:members { removed = true }) })
    sleep(E)
  end
  swarm:heal()
  audits.run(c, "catch_up,serve")
end

-- Declares the scenario.
return function()
  local members = param("members", 0)
  local sizes = { usual = largest_value(), largest = largest_value(VALUE_BYTES_MAX) }
  local world = {
    cluster = {
      members = members > 0 and members or nil, snapshot_entries = param("snapshot_entries", 50),
      linux_names = disk_names.is_linux(true) or nil, -- Most renames belong to a compaction.
    },
    network = { latency = { 0.1*ms, 1*ms }, loss = 0, reorder = 0 },
  }
  audits.declare()
  scenario "swarm: snapshots of a server" {
    tags = { "swarm", "late", "adapts-to-server", "former-scenario:swarm: server with a driver",
      "former-file:scenarios/swarm/drivers.lua" },
    seeds = SEED_COUNT, seeds_per_boot = SEED_COUNT, limit = 600*min,
    needs = { "registers" }, cluster = world.cluster, network = world.network,
    run = function(c) run(c, world, sizes) end,
  }
end
