-- What an operator does once the faults have ended. Each shows the checkers state that a running member hides.
-- Clients keep working meanwhile.

local administration = require "etcd.administration"
local changes = require "faults.changes"
local kit = require "toolkit"
local stage = require "programs.stage"
local traffic = require "etcd.traffic"

local STATES = {
  restart = "all members restarted at the end", sole_voter = "a cluster shrank to one voter, which wrote",
  idle_restart = "a bare quorum restarted after a removal", comeback = "a member logged a replacement in one write",
  hasty_growth = "two voters were added while the leader applied nothing",
}

---@type fun(name: string, is_reached: any)
local function count(name, is_reached) reached(STATES[name], is_reached or false, "ending " .. name) end

-- Each returns the server's evidence that it has reached its state.
---@type table<string, fun(swarm: swarm.state, clients: swarm.traffic): any>
local endings = {}

-- Each member must recover what it had from its disk alone.
function endings.restart(swarm)
  sleep(500*ms)
  local old = swarm.c:leader()
  local term = old and old.term
  kit.restart(swarm.c:members { removed = true })
  swarm:await_answer()
  return term and swarm.c:await_leader().term > term
end

-- The cluster shrinks to one voter, and its leader is the last to leave. The random faults never go that far, because a
-- fault during that removal can stall etcd. This cut cannot: the remaining voter has applied the removal by then.
function endings.sole_voter(swarm, clients)
  local c = swarm.c
  sleep(5*s) -- Until then, etcd may refuse the removal, and the writes that should surround it would be over.
  local leader = c:await_leader()
  local followers = c:followers()
  local heir = table.remove(followers)
  local reader = c:client { endpoints = leader, timeout = E }
  if not heir or #(reader:members() or {}) ~= #followers + 2 then return record("skipped_endings", 1) end
  for _, m in ipairs(followers) do
    if not c:remove_member(m) then return record("skipped_endings", 1) end
  end

  local writer, is_waiting, cut = c:client { endpoints = heir, timeout = 4 * E }, true, nil
  heir:on("removed member.*" .. leader.member_id:gsub("^0+", ""), function()
    if not is_waiting or cut then return end
    cut = c:inject("isolate", { on = leader })
    if not offers("native") then leader:clock { drift = -0.8 } end -- It exits a second after its removal.
  end)

  -- On a slow link, the leader commits further writes before the heir learns of the removal.
  local slow_link = c:inject("late", { on = leader, to = heir, latency = random(20, 150) * ms })
  clients:burst(leader, function() c:remove_member(leader) end)
  local has_succeeded = kit.elect { heir } and writer:put("heir", unique_value())
  is_waiting = false
  reached("a removed leader outlived the first write of a sole voter", has_succeeded and leader.alive or false)
  count("sole_voter", has_succeeded) -- A known bug may end the run at the next read.
  reader:get("heir")

  if not offers("native") then leader:clock { drift = 0 } end
  if cut then cut:undo() end
  if slow_link then slow_link:undo() end
  kit.await(10*s, function() return not leader.alive end)
  return has_succeeded
end

-- etcd refuses a change of membership until all peers have been connected for 5 s.
---@param swarm swarm.state
---@return swarm.stage? # nil unless all members are running voters
local function settle(swarm)
  sleep(6*s)
  local on = stage.new(swarm, swarm.c:await_leader())
  if #(on:patient_client(on.leader):members() or {}) == #on:voters() then return on end
end

function endings.idle_restart(swarm, clients)
  clients.may_write = false -- A write would sync the commit index of the removal.
  local on = settle(swarm)
  return on and changes.idle_restart(on) or record("skipped_endings", 1)
end

-- A member is replaced while the victim's disk stalls, so that the victim logs both changes in one write.
function endings.comeback(swarm)
  local c, on = swarm.c, settle(swarm)
  if not on or #on.followers < 2 or offers("native") then return record("skipped_endings", 1) end
  local victim, leaver = table.unpack(on.followers)
  local learner = administration.add(c, { learner = true })
  sleep(6*s)

  victim:disk { stall = 10*s } -- A request may have to time out at the victim first.
  local replacement = spawn(function()
    return on:write(on.leader) and c:promote(learner) and c:remove_member(leaver)
  end)
  sleep(9.5*s)
  on.clients[on.leader.name]:async("put", "large", kit.padded_value(8*KiB)) -- Only a write of several pages tears.

  changes.come_back(on, victim, { victim }, function() sleep(1*s) end, "before:syscall fdatasync /wal/")
  c:await_healthy { within = 60*s }
  return replacement.done and replacement.value
end

-- Two voters are added while the leader applies nothing, and a bare majority of the old voters then takes a write.
function endings.hasty_growth(swarm)
  local c, on = swarm.c, settle(swarm)
  if not on or #on.followers < 2 or offers("native") then return record("skipped_endings", 1) end

  local is_held = false
  at("before:func (*EtcdServer).applyConfChange", { member = on.leader, nth = 1, hold = 2*s }, function()
    is_held = true
  end)
  for _ = 1, 2 do
    spawn(function() c:add_member { start = false } end)
    sleep(250*ms)
  end

  on:separate { on.leader, table.unpack(on.followers, 1, #on:voters() // 2) }
  on.clients[on.leader.name]:async("put", "hasty", unique_value())
  sleep(300*ms)
  c:heal()
  sleep(3*s)
  return is_held
end

-- Lets a campaign name the endings that have not reached their states.
local function announce()
  for name in pairs(STATES) do count(name, false) end
end

---@param swarm swarm.state
---@param name string an ending, or "none"
local function run(swarm, name)
  if name == "none" then return end
  traffic.during(swarm.c, function(clients) count(name, endings[name](swarm, clients)) end)
end

return { all = endings, announce = announce, run = run }
