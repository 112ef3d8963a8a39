-- The default fuzz campaign for servers with a Lua driver. It uses only the operations and faults that the driver
-- declares, and expects nothing itself: the audit and the checkers of the driver's guarantees decide.
--
-- A seed takes the first of these cases whose turn it is; `run_after_boot` has their shares:
--
--     the tour or the procedures ─▶ rounds of leases ─▶ turns ─▶ a group of recoveries ─▶ handovers ─▶ one recovery
--       ─▶ sequences, random faults or both
--
-- A user who chooses faults or tunes the random ones gets only the last.

if offers("revisions") then return end

local audits = require "audits"
local bootstrap = require "programs.bootstrap"
local chains = require "programs.chains"
local choices = require "choices"
local compaction_requests = require "programs.compaction_requests"
local degradations = require "programs.degradations"
local dimensions = require "dimensions"
local disk_errors = require "programs.disk_errors"
local disk_names = require "programs.disk_names"
local faults = require "faults"
local general = require "workloads.general"
local handovers = require "programs.handovers"
local interleavings = require "programs.interleavings"
local lease_rounds = require "programs.lease_rounds"
local leases = require "workloads.leases"
local limit_livelock = require "programs.livelock"
local operator = require "programs.operator"
local rare_points = require "programs.rare_points"
local recoveries = require "programs.recoveries"
local repeated_election = require "programs.repeated_election"
local sequences = require "programs.sequences"
local setup = require "sequences.setup"
local shared = require "programs.faults"
local tour = require "programs.tour"
local turns = require "programs.turns"

-- Through small socket buffers, the data of --cluster would take longer than any deadline here.
local has_data = (cluster_description() or {}).data

-- Each is one step of a client. `value` and `number` are unique.
---@type table<string, fun(client: faultline.client, value: string, number: integer)>
local workloads = {}

function workloads.registers(client, value)
  local key, draw = "register" .. random(3), random(8)
  if draw == 1 and offers("delete") then
    client:delete(key)
  elseif draw <= 4 then
    client:put(key, value)
  else
    client:get(key)
  end
end

-- Keys that are never overwritten show every lost write in the final reads.
function workloads.inserts(client, value, number)
  client:put("insert" .. number, value)
  sleep(random() * E / 2)
end

function workloads.swaps(client, value)
  local found = client:get("swap")
  if found == false then return end
  local compare = found and { "swap", "value", "=", found } or { "swap", "version", "=", 0 }
  local _, err = client:txn { compare = { compare }, success = { { "put", "swap", value } } }
  if err and err.code == "invalid argument" then client:put("swap", value) end -- Maelstrom's swap creates no key.
end

workloads.leases = leases.step

---@param list string[]
---@param optional table<string, string> the capability that each further name needs
---@return string[]
local function offered(list, optional)
  for name, capability in pairs(optional) do
    if offers(capability) then list[#list + 1] = name end
  end
  return list
end

faults.add_plain("drivers")
faults.kinds.membership = operator.change_members

-- A server may delay or refuse a shutdown, so SIGKILL follows SIGTERM, as under a service manager.
---@param m faultline.member
---@param length number
---@param meanwhile? function called once the member is down
local function shut_down(m, length, meanwhile)
  local deadline = now() + 10*s
  m:stop()
  operator.spawn(function()
    while m.alive and now() < deadline do sleep(50*ms) end
    if m.alive then m:crash() end
    if meanwhile then meanwhile() end
    sleep(length)
    if not (m.alive or faults.retired[m.name]) then m:restart() end
  end)
end

function faults.kinds.stop(_, m, length) shut_down(m, length) end

-- Only durable data can rot, so the victim's machine first writes back all that it has.
---@param swarm swarm.state
---@param m faultline.member?
---@param length number
function faults.kinds.bit_flip(swarm, m, length)
  if #swarm.c < 3 or not m then return end
  local file = random(4) > 1 and swarm.c:data_files() or nil -- Damage elsewhere mostly keeps it from starting.
  operator.spawn(function()
    sleep(length) -- Clients have written something by then.
    local victim = faults.damage_victim(swarm.c, "bit_flip", m)
    if not (victim and victim.alive) or victim.paused then return end
    shut_down(victim, length, function()
      if faults.damage_victim(swarm.c, "bit_flip", victim) ~= victim then return end -- Another flip came first.
      victim:disk { flush = true }
      pcall(victim.disk, victim, { rot = 1, file = file }) -- No such file may exist yet.
    end)
  end)
end

local POINTS = {
  { "before:sync", 10 }, { "after:sync", 10 }, { "after:append", 10 }, { "after:write", 10 }, { "before:rename", 2 },
  { "after:rename", 2 }, { "after:remove", 2 },
}
if offers("leader") or default_members() == 1 then table.insert(POINTS, { "role:leader", 1 }) end
local HOLD_COUNT = 3 -- Each start brings new holds, and thousands would overflow the run's record of faults.
local CHAIN_POINTS = { "before:sync", "after:append", "after:write" }
local RARE_POINTS = { "before:rename", "after:rename", "after:remove", "after:syscall ftruncate" }
local WORKLOADS = offered(offers("registers") and { "registers", "inserts" } or {}, {
  swaps = "cas", leases = "leases", transactions = "transactions", logs = "logs", sets = "sets", queues = "queues",
})
for name, start in pairs(general) do workloads[name] = start end
local are_workloads_named = declare_param("workloads", { values = choices.keys(workloads), list = true })

local step_count = 0

---@param swarm swarm.state
---@param name string
---@param m faultline.member
local function start_client(swarm, name, m)
  local step = workloads[name]
  local client = swarm.c:client { endpoints = m, timeout = 3*s, reconnect = 1*s }
  table.insert(swarm.clients, client)
  swarm.clients_of[m.name] = swarm.clients_of[m.name] or {}
  table.insert(swarm.clients_of[m.name], client)
  operator.spawn(function()
    while not swarm.is_over do
      step_count = step_count + 1
      step(client, unique_value(), step_count)
      -- At this rate, requests of different clients overlap only if they share a beat.
      sleep(choose { 1*ms, random() * E, E - now() % E + random() * ms })
    end
  end)
end

---@param swarm swarm.state
---@param chosen? string[] default: a few of them
local function start_workloads(swarm, chosen)
  local c = swarm.c
  for _, name in ipairs(chosen or #WORKLOADS > 0 and choices.subset("workloads", WORKLOADS, 3, workloads) or {}) do
    if general[name] then general[name](swarm) end
    for i = 0, general[name] and -1 or math.max(#c, 3) - 1 do start_client(swarm, name, c[i % #c + 1]) end
  end
end

if deployment() then
  local usual = { "crash", "stop", "pause", "disk_stall", "slow", "power_off", "partition", "isolate", "cut" }
  local product = { points = POINTS, faults = usual, start_workloads = start_workloads }
  return scenario "deployment" (require "deployment" (product))
end

if recoveries.declare() == "compaction" then return require "programs.snapshots" () end

local requested, are_pinned = choices.pinned_faults(faults.kinds)
local has_activity = choices.first_given { "recovery", table.unpack(choices.ACTIVITIES) } or are_pinned
local is_short, has_short = choices.length("ssLssLs", has_activity) -- Long seeds get about half of the cost.
local SHORT_DURATION = 5 -- Election timeouts of random faults.

-- A user who tunes the sequences or the random faults wants them in every seed.
local is_varied = dimensions.declare()
local is_tuned = sequences.declare() or are_pinned or is_varied
  or choices.first_given { "ending", "duration", "triggered", "chains" }
declare_param("ending", { values = { "none", "restart", "idle_restart", "restore", "force_new_cluster" } })
choices.first_given { "lasting_holds", "compactions", "tour" }
local are_lease_rounds_named = declare_param("lease_rounds", {}) == "true"
local are_handovers_named = declare_param("handovers", {}) == "true"
local are_turns_declined = declare_param("turns", {}) == "false"
audits.declare()
local may_hand_over = not (recoveries.declare() or is_tuned or are_workloads_named) -- They have their own writes.

-- Of the seeds without turns or handovers, half have a recovery, and most of the others have sequences.
local SLOTS = {}
for i = 1, 2 * recoveries.SLOT_COUNT do SLOTS[i] = i end

-- Turns reach the states of the other sequences more often.
local BESIDE_TURNS = { "interrupted_vote", "leader_churn", "partial_partition", "paused_leader", "rival_candidates" }

---@param swarm swarm.state
---@param slot integer
---@param has_turns boolean other seeds of the campaign have
---@return string[]
local function draw_sequences(swarm, slot, has_turns)
  if #swarm.c == 1 then return {} end
  local all = choices.keys(sequences.all)
  if are_pinned or not offers("crash") then all = sequences.restrict(swarm, are_pinned and swarm.world.kinds or nil) end
  for place = has_turns and #all or 0, 1, -1 do
    if not setup.has(BESIDE_TURNS, all[place]) then table.remove(all, place) end
  end
  for _, name in ipairs(all) do reached(sequences.all[name].state, false) end

  local first = (slot - 1) % recoveries.SLOT_COUNT + 1
  if (has_turns or not offers("crash")) and #all > 0 then first = (slot - 1) % #all + 1 end
  if first > #all then return {} end
  if is_short and choose_evenly("only random faults", { false, false, true }) then return {} end
  if is_short then return { (sequences.usable(swarm, all[first], all)) } end
  local second = (first + #all // 2 - 1) % #all + 1
  return { sequences.usable(swarm, all[first], all), sequences.usable(swarm, all[second], all) }
end

---@param swarm swarm.state
---@param has_few boolean sequences have taken a part of the run
local function run_random_faults(swarm, has_few)
  local c, world = swarm.c, swarm.world
  local can_chain = #c > 1 and not (are_pinned or offers("native"))
  if param("chains", can_chain and random(3) == 1) then spawn(chains.run, swarm, CHAIN_POINTS) end
  if world.triggered and #world.kinds > 0 and not offers("native") then
    rare_points.arm(swarm, RARE_POINTS, faults.tolerated(c, { "crash", "power_off", "stop" }))
  end
  if is_short then return faults.run(swarm, E, SHORT_DURATION) end
  faults.run(swarm, E, has_few and 7 or nil)
end

---@param swarm swarm.state
---@param steps? string default: the seed's share
---@return boolean may_go_on
local function audit(swarm, steps)
  operator.await_tasks()
  local c, count = swarm.c, #swarm.c
  local may_go_on = audits.run(c, steps or audits.draw(are_pinned))
  for id = count + 1, #c do faults.retired[c[id].name] = true end -- The audit has added and removed it.
  return may_go_on
end

-- With three members, any single reply completes a quorum, which hides mistakes in counting.
---@return integer # 0: the driver's
local function draw_members()
  local is_open = may_hand_over and not (declare_param("members", {}) or cluster_description() or offers("native"))
  if not is_open or members_for_quorums(5) ~= 5 or default_members(5) ~= 5 then return 0 end

  -- Any three boots in a row include two short ones, so five members precede the snapshots from any first seed.
  if is_short then return choose_in_turn { 0, 5 } end
  return choose_in_turn { 0, 5, 0, 0 }
end

local names_model = disk_names.draw()
local members = param("members", draw_members())
-- Computation takes no time, so only a fast network lets a client overtake a delayed thread.
local latency = choices.evenly("latency", { 200*us, 1*ms, 10*ms })
-- A connection carries one buffer per round trip, and a new member may have to copy a whole database.
local smallest_buffer = latency > 1*ms and 32*KiB or 4*KiB
local world = {
  cluster = {
    members = members > 0 and members or nil,
    snapshot_entries = choices.evenly("snapshot_entries", { 20, 10000 }),
    thread_delay = choices.evenly("thread_delay", { 0, 1*ms, 10*ms }),
    tcp_split = choices.evenly("tcp_split", { 0, 0.02, 0.3 }),
    socket_buffer = choices.evenly("socket_buffer", has_data and { 1*MiB } or { smallest_buffer, 64*KiB, 1*MiB }),
    ordered_names = names_model.is_ordered,
    linux_names = names_model.is_linux or nil,
  },
  network = { latency = { math.min(0.1*ms, latency / 4), latency }, loss = 0, reorder = 0 },
  points = POINTS,
  value_size = not is_tuned and offers("registers") and offers("power_loss") and largest_value() or nil,
}

-- Returns the kinds that this server must tolerate. A driver declares nothing about its use of names, so only --faults
-- gives it `dns`.
---@param c faultline.cluster
---@return string[]
local function list_faults(c)
  local kinds = shared.with { "bit_flip", "sick_host" }
  for _, kind in ipairs(disk_errors.tolerated(c)) do table.insert(kinds, kind) end
  for _, kind in ipairs(cluster_description() and {} or degradations.KINDS) do table.insert(kinds, kind) end
  if offers("compact") then table.insert(kinds, "compact") end
  return faults.tolerated(c, kinds)
end

---@param swarm swarm.state
local function run_tour(swarm)
  local kinds = list_faults(swarm.c)
  table.insert(kinds, "lock_hold") -- Other seeds have lasting holds instead.
  kinds = faults.tolerated(swarm.c, kinds)

  start_workloads(swarm, WORKLOADS)
  tour.run(swarm, kinds)
  if audit(swarm, audits.ALL) then tour.fail_disks(swarm, kinds) end
end

-- One seed in eight has the tour, and one in 32 the procedures, so that the first ten seeds have tried everything.
---@return "tour"|"procedures"|"none"
local function draw_cover()
  local covers = {}
  for turn = 1, 32 do covers[turn] = turn % 8 == 3 and "tour" or "none" end
  if offers("crash") then covers[8] = "procedures" end
  return choose_in_turn(covers)
end

-- Other seeds draw one of these recoveries. A bootstrap or restore needs the founders, so the membership changes later.
local PROCEDURES = { "start", "shutdown", "change of leader", "bootstrap", "restore", "change of membership" }

---@param swarm swarm.state
local function run_procedures(swarm)
  for _, name in ipairs(PROCEDURES) do
    if not swarm.is_stuck and recoveries.all[name].applies(swarm.c) then recoveries.run(swarm, name, 1) end
  end
  if offers("force") and not swarm.is_stuck then operator.recover(swarm, "force_new_cluster") end
  swarm.is_over = true
end

---@param c faultline.cluster
local function run_after_boot(c)
  world.kinds = choices.subset("faults", list_faults(c), 7, faults.kinds, requested)
  world.has_pinned_faults = are_pinned
  world.triggered = choices.evenly("triggered", { false, true })
  choices.check_faults(#c, {
    membership = (#c < 3 or not offers("change")) and "needs three members and the hook add_member" or nil,
    compact = not offers("compact") and "needs the driver's compact" or nil,
  }, requested)
  world.cluster.members, world.cluster.election, world.fault_scale = #c, E, E
  local swarm = faults.begin(c, world, {})
  local is_other_named = are_handovers_named or declare_param("turns", {}) == "true"
  compaction_requests.accompany(not are_pinned, function() return c:members() end)

  local is_open = may_hand_over and not (is_other_named or are_lease_rounds_named)
  local cover = is_open and draw_cover() or "none"
  if param("tour", cover == "tour") then return run_tour(swarm) end
  if cover == "procedures" then return run_procedures(swarm) end

  local may_test_leases = offers("leases") and may_hand_over and not is_other_named
  local has_lease_turn = may_test_leases and choose_in_turn { false, false, true, false }
  local has_parameter = lease_rounds.apply() or are_lease_rounds_named
  if has_parameter and choices.takes_case("lease_rounds", has_lease_turn, lease_rounds.apply()) then
    return lease_rounds.run(swarm)
  end

  local may_take_turns = may_hand_over and not (are_handovers_named or are_turns_declined) and turns.apply(c)
  local shares = members == 5 and { true, true, true, false } or { true, false }
  if choices.takes_case("turns", may_take_turns and choose_in_turn(shares), turns.apply(c)) then
    local release_leases = leases.accompany(c)
    turns.run(swarm, is_short and 4 or 8)
    repeated_election.run(swarm)
    release_leases()
    return audits.run(c, "catch_up,serve")
  end

  local group = may_hand_over and not are_handovers_named and recoveries.draw_group(c)
  if group then
    recoveries.run_group(swarm, group)
    swarm.is_over = true
    return
  end

  local slot = choose_evenly("turn", SLOTS)
  local has_handover_turn = choose_evenly("handovers", { may_hand_over, false, false })
  if choices.takes_case("handovers", has_handover_turn, handovers.apply(c)) then
    local release_leases = leases.accompany(c)
    handovers.run(swarm, is_short and 2 or 6)
    return release_leases()
  end

  local recovery = recoveries.draw(c, not is_tuned and slot or nil)
  if param("lasting_holds", not are_pinned and random(4) == 1) then interleavings.hold_throughout(c, HOLD_COUNT) end
  local is_idle = recovery and recoveries.all[recovery].is_new_cluster
  if not is_idle then start_workloads(swarm) end
  local is_enough = recovery and recoveries.run(swarm, recovery, is_short and 1 or nil)
  if is_idle then start_workloads(swarm) end
  if is_enough then
    if is_idle and not swarm.is_stuck then sleep(3 * E) end
    swarm.is_over = true
    if not swarm.is_stuck then audit(swarm) end
    return
  end

  local chosen = sequences.choose(c, draw_sequences(swarm, slot, may_take_turns), not (is_short or is_tuned))
  local has_only_sequence = is_short and #chosen > 0 and not is_tuned
  local ending = operator.draw_ending(c, are_pinned or has_only_sequence)
  for _, name in ipairs(chosen) do
    if not operator.recovers(c) then
      swarm.is_over = true
      return
    end
    sequences.run(swarm, name)
  end
  if has_only_sequence then
    swarm.is_over = true
  else
    run_random_faults(swarm, #chosen > 0)
  end
  audit(swarm)
  if ending ~= "none" then operator.recover(swarm, ending) end
end

scenario "swarm: server with a driver" {
  tags = { "swarm" }, seeds = has_short and 200 or 100, seeds_per_boot = param("seeds_per_boot", 8), limit = 30*min,
  cluster = world.cluster, network = world.network,
  run = function(c)
    audits.announce(c)
    local kills = c:tolerates("crash", { bootstrap = true }) and #c or 0
    if not bootstrap.run(c, are_pinned, kills, 60*E) then return c:end_boot() end
    for _, m in ipairs(offers("file_damage") and not offers("native") and c:members() or {}) do
      m:disk { flush = true } -- As in a cluster that has run for a minute.
    end
    c:end_boot()

    local may_slow_links = #c > 1 and not (are_pinned or has_data or offers("native"))
    if may_slow_links then
      limit_livelock(c, run_after_boot, world.cluster.socket_buffer)
    else
      run_after_boot(c)
    end
  end,
}
