-- The default fuzz campaign for servers with a Lua driver. It uses only the operations and faults that the driver
-- declares, and expects nothing itself: the audit and the checkers of the driver's guarantees decide.
--
-- A seed takes the first of these cases whose turn it is; CASES has the shares of all but the last two:
--
--     the tour or the procedures ─▶ rounds of leases ─▶ turns ─▶ a group of recoveries ─▶ handovers ─▶ one recovery
--       ─▶ sequences, random faults or both
--
-- A user who chooses faults or tunes the random ones gets only the last.

if offers("revisions") then return end

local audits = require "audits"
local bootstrap = require "programs.bootstrap"
local cases = require "cases"
local choices = require "choices"
local compaction_requests = require "programs.compaction_requests"
local dimensions = require "dimensions"
local disk_errors = require "programs.disk_errors"
local disk_names = require "programs.disk_names"
local faults = require "faults"
local general = require "workloads.general"
local handovers = require "programs.handovers"
local interleavings = require "programs.interleavings"
local kit = require "toolkit"
local lease_rounds = require "programs.lease_rounds"
local leases = require "workloads.leases"
local limit_livelock = require "programs.livelock"
local operator = require "programs.operator"
local recoveries = require "programs.recoveries"
local repeated_election = require "programs.repeated_election"
local sequences = require "programs.sequences"
local tour = require "programs.tour"
local triggered = require "faults.triggered"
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

function workloads.leases(client)
  leases.step(client)
  sleep(random() * 1*s)
end

local POINTS = {
  { "before:sync", 10 }, { "after:sync", 10 }, { "after:append", 10 }, { "after:write", 10 }, { "before:rename", 2 },
  { "after:rename", 2 }, { "after:remove", 2 },
}
if offers("leader") or default_members() == 1 then table.insert(POINTS, { "role:leader", 1 }) end
local HOLD_COUNT = 3 -- Each start brings new holds, and thousands would overflow the run's record of faults.
local CHAIN_POINTS = { "before:sync", "after:append", "after:write" }
local RARE_POINTS = { "before:rename", "after:rename", "after:remove", "after:syscall ftruncate" }
local WORKLOADS = offers("registers") and { "registers", "inserts" } or {}
for _, name in ipairs { "leases", "logs", "queues", "sets", "swaps", "transactions" } do
  if offers(name == "swaps" and "cas" or name) then table.insert(WORKLOADS, name) end
end
for name, start in pairs(general) do workloads[name] = start end
local are_workloads_named = declare_param("workloads", { values = choices.keys(workloads), list = true })

local step_count = 0

---@param swarm swarm.state
---@param name string
---@param m faultline.member
local function start_client(swarm, name, m)
  local client = swarm.c:client { endpoints = m, timeout = 3*s, reconnect = 1*s }
  table.insert(swarm.clients, client)
  swarm.clients_of[m.name] = swarm.clients_of[m.name] or {}
  table.insert(swarm.clients_of[m.name], client)
  -- At this rate, requests of different clients overlap only if they share a beat.
  local function draw_gap() return choose { 1*ms, random() * E, E - now() % E + random() * ms } end
  kit.spawn(swarm.work, swarm, draw_gap, function()
    step_count = step_count + 1
    workloads[name](client, unique_value(), step_count)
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
choices.first_given { "lasting_holds", "compactions" }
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
  if has_turns then all = kit.filter(all, function(name) return kit.has(BESIDE_TURNS, name) end) end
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
  if param("chains", can_chain and random(3) == 1) then spawn(triggered.run_chains, swarm, CHAIN_POINTS) end
  if world.triggered and #world.kinds > 0 and not offers("native") then
    triggered.arm_rare(swarm, RARE_POINTS, kit.tolerated(c, { "crash", "power_off", "stop" }))
  end
  swarm:run(E, is_short and SHORT_DURATION or has_few and 7 or nil)
end

---@param swarm swarm.state
---@param steps? string default: the seed's share
---@return boolean may_go_on
local function audit(swarm, steps)
  kit.await_tasks()
  local c, count = swarm.c, #swarm.c
  local may_go_on = audits.run(c, steps or audits.draw(are_pinned))
  for id = count + 1, #c do kit.retired[c[id].name] = true end -- The audit has added and removed it.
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
  local kinds = kit.join(faults.OF_SERVERS, { "bit_flip", "sick_host", table.unpack(disk_errors.tolerated(c)) })
  if not cluster_description() then kinds = kit.join(kinds, { "bad_link", "mtu", "disk_slow", "disk_bandwidth" }) end
  if offers("compact") then table.insert(kinds, "compact") end
  return kit.tolerated(c, kinds)
end

---@param swarm swarm.state
local function run_tour(swarm)
  local kinds = kit.tolerated(swarm.c, kit.join(list_faults(swarm.c), { "lock_hold" })) -- Others have lasting holds.
  start_workloads(swarm, WORKLOADS)
  tour.run(swarm, kinds)
  if audit(swarm, audits.ALL) then tour.fail_disks(swarm, kinds) end
end

-- Other seeds draw one of these recoveries. A bootstrap or restore needs the founders, so the membership changes later.
local PROCEDURES = { "start", "shutdown", "change of leader", "bootstrap", "restore", "change of membership" }

---@param swarm swarm.state
local function run_procedures(swarm)
  recoveries.run_each(swarm, PROCEDURES, 1)
  if offers("force") and not swarm.is_stuck then operator.recover(swarm, "force_new_cluster") end
end

---@param swarm swarm.state
local function run_turns(swarm)
  turns.run(swarm, is_short and 4 or 8)
  repeated_election.run(swarm)
end

-- A case has this place among so many of the seeds that the cases before it have left.
---@type fun(place: integer, count: integer): fun(): boolean
local function at_place(place, count)
  local places = kit.pad({}, count, false)
  places[place] = true
  return function() return choose_in_turn(places) end
end

-- With the tour and the procedures, the first ten seeds have tried everything.
---@type swarm.case[]
local CASES = {
  { name = "tour", turn = at_place(3, 8), run = run_tour },
  { applies = function() return offers("crash") end, turn = at_place(7, 28), run = run_procedures },
  { name = "lease_rounds", applies = leases.apply, turn = at_place(3, 4), run = lease_rounds.run },
  {
    name = "turns", applies = turns.apply, dimensions = turns.DIMENSIONS, has_leases = true, audit = "catch_up,serve",
    turn = function() return choose_in_turn(members == 5 and { true, true, true, false } or { true, false }) end,
    run = run_turns,
  },
  recoveries.GROUPS,
  {
    name = "handovers", applies = handovers.apply, dimensions = handovers.DIMENSIONS, has_leases = true,
    turn = function() return choose_evenly("handovers", { true, false, false }) end,
    run = function(swarm) handovers.run(swarm, is_short and 2 or 6) end,
  },
}
cases.declare(CASES)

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
  local swarm = faults.begin(c, world)
  swarm.may_vary = not (is_short or has_activity or is_tuned)
  compaction_requests.accompany(not are_pinned, function() return c:members() end)
  if cases.run(swarm, CASES, may_hand_over) then
    swarm.is_over = true
    return
  end

  local slot = choose_evenly("turn", SLOTS)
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

  local has_turns = may_hand_over and declare_param("turns", {}) ~= "false" and turns.apply(c)
  local chosen = choices.list("sequence", draw_sequences(swarm, slot, has_turns))
  local has_only_sequence = is_short and #chosen > 0 and not is_tuned
  local ending = operator.draw_ending(c, are_pinned or has_only_sequence)
  for _, name in ipairs(chosen) do
    if not audits.recovers(c) then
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
