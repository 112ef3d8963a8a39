-- What an operator does once the faults have ended. Each shows the checkers state that a running member hides.
-- Clients keep working meanwhile.

local administration = require "etcd.administration"
local api = require "etcd.api"
local changes = require "faults.changes"
local faults = require "faults"
local new_value = require "programs.new_value"
local padded_value = require "programs.padded_value"
local stage = require "programs.stage"
local state_audit = require "etcd.state_audit"
local traffic = require "etcd.traffic"

---@type table<string, fun(swarm: swarm.state, clients: swarm.traffic)>
local endings = {}

-- Each member must recover what it had from its disk alone.
function endings.restart(swarm)
  sleep(500*ms)
  for _, m in ipairs(swarm.c:members()) do
    if m.alive then
      m:crash()
      m:restart()
    end
  end
  faults.await_answer(swarm, faults.prober(swarm))
end

---@param c faultline.cluster
---@return faultline.member[]
local function running(c)
  local list = {}
  for _, m in ipairs(c:members()) do
    if m.alive then list[#list + 1] = m end
  end
  return list
end

local SHORT_TTL = 3*s -- A recovery lasts until such a lease has expired.

-- The checkers accept any prefix of the old history, so they cannot tell whether a new cluster lacks the last write.
-- Nor do they know which accounts it must have.
---@param swarm swarm.state
---@param m faultline.member
---@return fun() verify
local function write_last(swarm, m)
  local c = swarm.c
  local accounts = api.has_gateway(swarm) and state_audit.accounts(swarm, m)
  local cli = c:client { endpoints = m, timeout = 3*s }
  local lease, short_lease = cli:grant(1*hour), cli:grant(SHORT_TTL)
  local revision = lease and cli:put("last", new_value(), { lease = lease })
  return function()
    state_audit.forget_clients()
    if not revision then return end
    local new, value, record = c:client { endpoints = c:await_leader(), timeout = 3*s }, nil, nil
    eventually(function()
      value, record = new:get("last")
      return value ~= false
    end, { every = 100*ms })
    expect(value and record.mod_revision == revision, "a recovered cluster has the last write")
    expect(new:lease(lease.id):ttl() ~= nil, "a recovered cluster has the last lease")
    local recovered = accounts and state_audit.accounts(swarm, c:await_leader())
    if recovered then expect(recovered == accounts, "a recovered cluster has the same users and roles") end
    for _, past in ipairs { revision, revision - 1, random(revision) } do new:range("\0", "\0", { rev = past }) end
    if short_lease then
      local inherited = new:lease(short_lease.id)
      eventually(function() return inherited:ttl() == nil end, { within = 60*s, every = 500*ms })
    end
  end
end

-- A new cluster must drop every kind of member, whether the log or a snapshot lists it. A learner that never starts
-- costs no process.
---@param swarm swarm.state
local function maybe_add_learner(swarm)
  if swarm.world.has_pinned_faults or random(3) == 1 or not api.has_gateway(swarm) then return end
  local leader = swarm.c:await_leader()
  local request = { peerURLs = { "http://absent1:2380" }, isLearner = true }
  if not api.post(swarm, leader, "cluster/member/add", request) then return end

  local cli = swarm.c:client { endpoints = leader, timeout = 3*s }
  api.batch(cli, random(40), function() return "put", "filler", new_value() end)
end

function endings.restore(swarm)
  local c = swarm.c
  maybe_add_learner(swarm)
  local leader = c:await_leader()
  local verify, backup = write_last(swarm, leader), c:backup(leader)
  if not backup then return record("skipped_endings", 1) end
  for _, m in ipairs(running(c)) do m:crash() end
  expect(c:restore(backup, { within = 60*s }))
  verify()
end

function endings.force_new_cluster(swarm)
  local c = swarm.c
  maybe_add_learner(swarm)
  local survivor = c:await_leader()
  local verify = write_last(swarm, survivor)
  for _, m in ipairs(running(c)) do
    if m ~= survivor then
      m:crash()
      m:wipe()
    end
  end
  survivor:stop()
  eventually(function() return not survivor.alive end, { within = 60*s })
  expect(c:force_new_cluster(survivor))
  verify()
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
  local has_succeeded = stage.elect { heir } and writer:put("heir", new_value())
  is_waiting = false
  reached("a removed leader outlived the first write of a sole voter", has_succeeded and leader.alive or false)
  reader:get("heir")

  if not offers("native") then leader:clock { drift = 0 } end
  if cut then cut:undo() end
  if slow_link then slow_link:undo() end
  stage.await(10*s, function() return not leader.alive end)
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
  if not (on and changes.idle_restart(on)) then record("skipped_endings", 1) end
end

-- A member is replaced while the victim's disk stalls, so that the victim logs both changes in one write.
function endings.comeback(swarm)
  local c, on = swarm.c, settle(swarm)
  if not on or #on.followers < 2 or offers("native") then return record("skipped_endings", 1) end
  local victim, leaver = table.unpack(on.followers)
  local learner = administration.add(c, { learner = true })
  sleep(6*s)

  victim:disk { stall = 10*s } -- A request may have to time out at the victim first.
  spawn(function()
    if on:write(on.leader) and c:promote(learner) then c:remove_member(leaver) end
  end)
  sleep(9.5*s)
  on.clients[on.leader.name]:async("put", "large", padded_value(8*KiB)) -- Only a write of several pages tears.

  changes.come_back(on, victim, { victim }, function() sleep(1*s) end, "before:syscall fdatasync /wal/")
  c:await_healthy { within = 60*s }
end

-- Two voters are added while the leader applies nothing, and a bare majority of the old voters then takes a write.
function endings.hasty_growth(swarm)
  local c, on = swarm.c, settle(swarm)
  if not on or #on.followers < 2 or offers("native") then return record("skipped_endings", 1) end

  at("before:func (*EtcdServer).applyConfChange", { member = on.leader, nth = 1, hold = 2*s }, function() end)
  for _ = 1, 2 do
    spawn(function() c:add_member { start = false } end)
    sleep(250*ms)
  end

  on:separate { on.leader, table.unpack(on.followers, 1, #on:voters() // 2) }
  on.clients[on.leader.name]:async("put", "hasty", new_value())
  sleep(300*ms)
  c:heal()
  sleep(3*s)
end

---@type table<string, fun(swarm: swarm.state)>
local with_clients = { none = function() end }
for name, ending in pairs(endings) do
  with_clients[name] = function(swarm)
    traffic.during(swarm.c, function(clients) ending(swarm, clients) end)
  end
end

return with_clients
