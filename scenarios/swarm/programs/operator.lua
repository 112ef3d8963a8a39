-- What the drivers' fuzzer does with a driver's optional hooks: changes of membership during the faults, and recovery
-- from a disaster after them.

local audits = require "audits"
local changes = require "faults.changes"
local kit = require "toolkit"
local stage = require "programs.stage"

local operator = {}

-- A change of unknown outcome is repeated. The attempt that begins after the faults must succeed, if the server
-- guarantees progress.
---@param swarm swarm.state
---@param m faultline.member
local function remove(swarm, m)
  kit.retired[m.name] = true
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
  kit.spawn(function()
    local c = swarm.c
    local added, err = c:add_member {}
    reached("a member joined during the faults", added and not swarm.is_over)
    sleep(random() * 2 * E)
    local leader = c:leader()
    local leaver = added and choose { added, choose(kit.in_service(c)), leader } or err.member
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
  kit.kill(c:members { removed = true })
  expect(c:restore(backup, { members = kit.in_service(c) }), "the restored cluster serves")
end

function endings.force_new_cluster(c, survivor)
  for _, m in ipairs(kit.others(c:members { removed = true }, survivor)) do
    kit.kill { m }
    m:wipe()
  end
  survivor:stop()
  if not kit.await(10 * E, function() return not survivor.alive end) then survivor:crash() end
  expect(c:force_new_cluster(survivor), "the forced cluster serves")
end

-- A new cluster begins a new history for the checkers, so only this key shows that it has the old one's data.
---@param c faultline.cluster
---@param m faultline.member
---@return fun() verify for the new cluster
function operator.write_last(c, m)
  local value = unique_value()
  local has_written = offers("registers") and c:client { endpoints = m }:put("last", value)
  sleep(2 * E) -- A backup may lag.
  return function()
    if not (has_written and checker_runs("durability")) then return end
    local client = c:client { endpoints = m, timeout = 3*s, reconnect = 1*s }
    local has_last = kit.await(30 * E, function()
      sleep(E / 2)
      return client:get("last") == value
    end)
    expect(has_last, "a recovered cluster has the last write")
  end
end

---@param swarm swarm.state
---@param ending string
function operator.recover(swarm, ending)
  local c = swarm.c
  if not audits.recovers(c) then return record("skipped_endings", 1) end
  if ending == "restart" then return kit.restart(kit.in_service(c)) end -- The final reads then show each disk.

  local survivor = c:leader() or kit.in_service(c)[1]
  if ending == "idle_restart" then
    if not changes.idle_restart(stage.new(swarm, survivor)) then record("skipped_endings", 1) end
    return
  end

  local verify = operator.write_last(c, survivor)
  endings[ending](c, survivor)
  verify()
end

-- A disaster replaces the final reads of the old cluster, so few seeds have one.
---@param c faultline.cluster
---@param adds_no_fault boolean only the user can ask for an ending
---@return string
function operator.draw_ending(c, adds_no_fault)
  local is_offered = {
    restore = offers("backup"), force_new_cluster = offers("force"), none = true,
    restart = c:tolerates(#c > 1 and "crash_all" or "crash"),
    idle_restart = #c > 2 and offers("change") and offers("leader") and offers("failover") and c:tolerates("crash_all"),
  }
  local turns = kit.pad({ "restore", "force_new_cluster", "restart", "restart", "restart", "idle_restart" }, 11, "none")
  local drawn = choose_evenly("ending", turns)
  local ending = param("ending", is_offered[drawn] and not adds_no_fault and drawn or "none")
  if not is_offered[ending] then error(("--param ending: the driver lacks the mode for %s"):format(ending), 0) end
  return ending
end

return operator
