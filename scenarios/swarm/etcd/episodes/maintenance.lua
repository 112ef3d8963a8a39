-- The operations of operators, and what happens to machines and links. Each ends the faults that it injects, apart from
-- a change of membership, which recovery.lua undoes. None expects anything.

local api = require "etcd.api"
local kit = require "toolkit"
local requests = require "etcd.episodes.requests"

local CONNECTED_TIME = 5*s -- etcd refuses a change of membership until its peers have been connected for so long.
local CHANGE_TIME = 3*s
local MACHINES_MAX = 16 -- Removed machines count too.

---@type table<string, episodes.operation>
local all = {}

---@param task episodes.task
---@param name string of a client's operation
---@param m faultline.member
local function request(task, name, m) requests.all[name].run(task:helper(), m) end

---@param task episodes.task
---@param m faultline.member
---@return faultline.member[]
local function peers_of(task, m) return kit.others(task.state.members, m) end

-- --- the store ---

all.defrag = { run = function(_, m) if m.alive then m:defrag() end end }

all.inspect = {
  run = function(task, m)
    local state = task.state
    local cli = state.clients[m]
    cli:status(m)
    task.dice:choose { cli.members, cli.leases, cli.alarms }(cli)
    if state.has_gateway then
      api.post(state.swarm, m, task.dice:choose { "maintenance/hash", "maintenance/hashkv" }, {})
    end
  end,
}

all.backup = { run = function(task, m) if m.alive then task.c:backup(m) end end }

-- A space alarm stops writes until the operator clears it.
all.alarm = {
  needs = "gateway",
  run = function(task, m)
    local state = task.state
    state.has_raised_alarm = true
    api.post(state.swarm, m, "maintenance/alarm", { action = "ACTIVATE", alarm = "NOSPACE", memberID = api.id(m) })
    request(task, "write", m)
    state.clients[m]:disarm()
  end,
}

-- --- processes and links ---

---@param task episodes.task
---@param m faultline.member
---@param how "crash"|"power_off"|"stop"
local function restart(task, m, how)
  local state = task.state
  if state.is_restarting[m] or m.exit == "removed" then return end

  state.is_restarting[m] = true
  if m.alive then m[how](m) end
  task.poll(2*min, function() return not m.alive or how ~= "stop" end)
  if not m.alive and m.exit ~= "removed" then m:restart() end
  state.is_restarting[m], state.connected_at = false, now()
end

all.restart = {
  prepares = true, is_costly = true,
  run = function(task, m)
    restart(task, m, task.dice:choose { "crash", "crash", "power_off", "stop" })
    task:begin()
    task.state.clients[m]:get(requests.FIRST_KEY)
  end,
}

all.stop = { is_costly = true, ends_process = true, run = function(task, m) restart(task, m, "stop") end }

---@param task episodes.task
---@param m faultline.member
---@return faultline.member|false leader another member
local function await_other_leader(task, m)
  return task:await(6 * E, function()
    local leader = task.c:leader()
    return leader ~= m and task.state.clients[leader] and leader
  end)
end

all.transfer = {
  needs = "peers",
  run = function(task, m)
    local leader, target = task.c:leader(), m
    if leader == m then target = task.dice:choose(peers_of(task, m)) end
    if leader then task.c:move_leader(target) end
  end,
}

-- The others go on without the member, which still gets requests. It may be away for longer than a short lease lasts.
all.absence = {
  needs = "peers", role = "leader", is_costly = true,
  run = function(task, m)
    local dice = task.dice
    local kind, extra_time = dice:choose { "pause", "isolate", "stall" }, dice:choose { 0, 0, 6 * E }
    local fault
    if kind == "stall" then
      m:disk { stall = 3 * E + extra_time }
      spawn(request, task:helper(), "write", m) -- Only a member that writes notices its disk.
    else
      fault = task.c:inject(kind, { on = m })
    end

    spawn(request, task:helper(), dice:choose { "read", "write", "lease", "renew" }, m)
    local leader = await_other_leader(task, m)
    if leader then request(task, dice:choose { "write", "lease", "renew" }, leader) end
    task:sleep(extra_time)
    spawn(request, task:helper(), dice:choose { "read", "renew" }, m)
    if fault then fault:undo() end
    task.state.connected_at = now()
    request(task, "read", m)
  end,
}

-- Each link to the member gets its own delay, around the server's timeouts, while clients use all members. The delays
-- grow gradually, or TCP would time out.
all.lag = {
  needs = "peers", role = "leader", is_costly = true,
  run = function(task, m)
    local ROUNDS, GROWING_ROUNDS = 32, 8
    local dice, peers, delays, faults = task.dice, peers_of(task, m), {}, {}
    for i = 1, #peers do delays[i] = E * 2 ^ dice:between(-2, 1.5) end

    for round = 1, ROUNDS do
      for i, peer in ipairs(peers) do
        if round <= GROWING_ROUNDS then
          local latency = delays[i] * round / GROWING_ROUNDS
          table.insert(faults, task.c:inject("late", { on = peer, to = m, latency = latency }))
        end
      end
      spawn(request, task:helper(), dice:choose { "read", "read", "read", "write" }, dice:choose(task.state.members))
      task:sleep(dice:between(0, 0.4 * E))
    end
    for _, fault in ipairs(faults) do fault:undo() end
    task.state.connected_at = now()
  end,
}

-- --- snapshots ---

-- The receiver is cut off until the sender's log has moved past it. A restarted etcd keeps no entries before its
-- snapshot, so unless the log is short anyway, the sender restarts, and then gets the leadership.
---@param task episodes.task
---@param receiver faultline.member
---@param sender? faultline.member nil for any
local function send_snapshot(task, receiver, sender)
  local c, state = task.c, task.state
  local isolation = c:inject("isolate", { on = receiver })
  if not isolation then return end
  for _, peer in ipairs(peers_of(task, receiver)) do -- TCP would otherwise deliver the entries later.
    if receiver.alive then c:reset(receiver, peer) end
  end

  local leader = await_other_leader(task, receiver)
  local has_short_log = state.swarm.world.cluster.catchup_entries ~= nil
  if leader then
    sender = sender or has_short_log and leader or kit.others(state.members, receiver, leader)[1]
    for _ = 1, state.swarm.world.cluster.snapshot_entries + 3 do request(task, "write", leader) end
    request(task, "read", sender)
    if not has_short_log then restart(task, sender, "crash") end
    task:await(6 * E, function() return sender.leader and sender.leader == c:leader() end)
    if c:leader() and c:leader() ~= sender then c:move_leader(sender) end
  end

  local has_arrived = false
  local trigger = at("receive MsgSnap", { member = receiver, nth = 1 }, function() has_arrived = true end)
  task:begin()
  isolation:undo()
  state.connected_at = now()
  task:await(2 * E, function() return has_arrived end)
  trigger:cancel()
  state.clients[receiver]:get(requests.FIRST_KEY)
end

all.install_snapshot = {
  needs = "snapshots", weight = 3, role = "follower", prepares = true, is_costly = true,
  run = function(task, m) send_snapshot(task, m) end,
}

all.send_snapshot = {
  needs = "snapshots", role = "follower", prepares = true, is_costly = true,
  run = function(task, m)
    local receivers = kit.others(task.state.members, m, task.c:leader() or m)
    send_snapshot(task, receivers[1], m)
  end,
}

-- --- membership ---

---@param change fun(task: episodes.task, m: faultline.member)
---@return episodes.operation
local function membership(change)
  local function run(task, m)
    local state = task.state
    if state.has_changed_members then return end -- Two changes could together leave no quorum to undo them.
    state.has_changed_members = true
    task:sleep(state.connected_at + CONNECTED_TIME + 2 * E - now())
    task:begin()
    change(task, m)
  end
  return { needs = "peers", prepares = true, is_costly = true, changes_members = true, run = run }
end

---@param task episodes.task
---@param options table as for c:add_member
---@return faultline.member|false
local function add_learner(task, options)
  local state = task.state
  if #state.members + state.addition_count >= MACHINES_MAX then return false end

  state.addition_count, options.learner = state.addition_count + 1, true
  return task.c:add_member(options)
end

-- The learner never starts.
all.learner = membership(function(task, m)
  local learner = add_learner(task, { start = false, within = CHANGE_TIME })
  task.c:update_member(m)
  if learner then local _ = task.c:remove_member(learner, { within = CHANGE_TIME }) end
end)

all.add_voter = membership(function(task)
  local learner = add_learner(task, { within = 2 * CHANGE_TIME })

  -- The promotion of a learner that has not joined is retried for minutes. A killed member would stay down for that
  -- long, and TCP's backoff would then keep its clients from reaching it.
  if learner and learner.role == "learner" then task.c:promote(learner) end
end)

all.remove_voter = membership(function(task, m)
  local removed = task.dice:choose { m, task.dice:choose(task.state.members) }
  local _ = task.c:remove_member(removed, { within = CHANGE_TIME })
end)

return { all = all }
