-- What the drivers' fuzzer does with a driver's optional hooks: changes of membership during the faults, and recovery
-- from a disaster after them.

local faults = require "faults"
local setup = require "sequences.setup"
local stage = require "programs.stage"

local operator = {}

local task_count = 0

-- Starts a task that a disaster must wait for, because it uses the old cluster.
---@param task function
function operator.spawn(task)
  task_count = task_count + 1
  spawn(function()
    task()
    task_count = task_count - 1
  end)
end

---@param c faultline.cluster
---@return faultline.member[]
local function in_service(c)
  local list = {}
  for _, m in ipairs(c:members()) do
    if not faults.retired[m.name] then list[#list + 1] = m end
  end
  return list
end

-- A change of unknown outcome is repeated. The attempt that begins after the faults must succeed, if the server
-- guarantees progress.
---@param swarm swarm.state
---@param m faultline.member
local function remove(swarm, m)
  faults.retired[m.name] = true
  repeat
    local is_healed = swarm.is_over
    local is_removed = swarm.c:remove_member(m)
    expect(is_removed or not (is_healed and checker_runs("progress")), "a healed cluster removes a member")
  until is_removed or is_healed
end

-- A member joins, and then one leaves: the leader, the newcomer or any other. One change is in flight at a time,
-- and the cluster never has fewer members than it began with.
---@param swarm swarm.state
function operator.change_members(swarm)
  if swarm.is_changing or swarm.world.cluster.members < 3 then return end
  swarm.is_changing = true
  operator.spawn(function()
    local c = swarm.c
    local added, err = c:add_member {}
    reached("a member joined during the faults", added and not swarm.is_over)
    sleep(random() * 2 * E)
    local leader = c:leader()
    local leaver = added and choose { added, choose(in_service(c)), leader } or err.member
    if leaver then remove(swarm, leaver) end
    reached("a leader was removed", leader and leaver == leader)
    swarm.is_changing = false
  end)
end

---@type table<string, fun(c: faultline.cluster, survivor: faultline.member)>
local endings = {}

function endings.restore(c, survivor)
  local backup
  eventually(function()
    backup = c:backup(survivor)
    return backup
  end, { every = E })
  stage.kill(c:members())
  expect(c:restore(backup, { members = in_service(c) }), "the restored cluster serves")
end

function endings.force_new_cluster(c, survivor)
  for _, m in ipairs(setup.others(c:members(), survivor)) do
    stage.kill { m }
    m:wipe()
  end
  survivor:stop()
  if not stage.await(10 * E, function() return not survivor.alive end) then survivor:crash() end
  expect(c:force_new_cluster(survivor), "the forced cluster serves")
end

-- Without the guarantee of progress, a cluster may stay down. The final checks then report the run as not judged.
---@param c faultline.cluster
---@return boolean
local function recovers(c)
  local function is_led()
    for _, m in ipairs(c:members()) do
      if m.alive and not m.leader then return false end
    end
    return c:leader()
  end
  if not (checker_runs("progress") or stage.await(60 * E, is_led)) then return false end
  c:await_healthy { within = 60 * E }
  return true
end

-- A new cluster begins a new history for the checkers, so only this key shows that it has the old one's data.
---@param swarm swarm.state
---@param ending string
function operator.recover(swarm, ending)
  local c = swarm.c
  while task_count > 0 do sleep(E / 10) end
  if not recovers(c) then return record("skipped_endings", 1) end
  local survivor = c:leader() or in_service(c)[1]
  local has_written = offers("registers") and c:client { endpoints = survivor }:put("last", "x")
  sleep(2 * E) -- A backup may lag.
  endings[ending](c, survivor)
  if not (has_written and checker_runs("durability")) then return end
  local client = c:client { endpoints = survivor, timeout = 3*s, reconnect = 1*s }
  local has_last = stage.await(30 * E, function()
    sleep(E / 2)
    return client:get("last") == "x"
  end)
  expect(has_last, "a recovered cluster has the last write")
end

-- A disaster replaces the final reads of the old cluster, so few seeds have one.
---@param are_faults_pinned boolean
---@return string
function operator.draw_ending(are_faults_pinned)
  local is_offered = { restore = offers("backup"), force_new_cluster = offers("force"), none = true }
  local turns = { "restore", "force_new_cluster" }
  for i = 3, 12 do turns[i] = "none" end
  local drawn = choose_evenly("ending", turns)
  local ending = param("ending", is_offered[drawn] and not are_faults_pinned and drawn or "none")
  if not is_offered[ending] then error(("--param ending: the driver lacks the mode for %s"):format(ending), 0) end
  return ending
end

return operator
