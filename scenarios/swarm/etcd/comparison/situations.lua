-- The steps that are no single call: faults, operations, watches and bulk writes. Each observes what it does, so that a
-- sequence can be read. One that does not apply at the moment does nothing.

local api = require "etcd.api"
local calls = require "etcd.comparison.calls"
local cluster = require "etcd.comparison.cluster"
local normal = require "etcd.comparison.normal"
local schema = require "etcd.requests.schema"

local base64, pick, where = api.base64, cluster.pick, cluster.where
local is_up, is_up_voter = cluster.is_up, cluster.is_up_voter

local HALTS = { "stop", "crash", "power_off" }

---@type table<string, function>
local situations = {}

---@param call string
---@param input string
---@param reply table of a write
local function observe_write(call, input, reply)
  cluster.learn_revision(reply)
  observe(call, input, normal.outcome(reply), { effect = not reply.message and cluster.revision })
end

---@param node comparison.node
---@return boolean
local function can_lose(node)
  local up, all = cluster.count_voters()
  return is_up(node) and (node.is_learner or up - 1 > all // 2)
end

local function begin_change()
  cluster.begin_slow_step()
  sleep(250*ms) -- etcd commits its database every 100 ms.
end

---@param node comparison.node
---@param how string one of HALTS
local function halt(node, how)
  local m, deadline = node.m, now() + 30*s
  if m.alive then m[how](m) end
  while m.alive and now() < deadline do sleep(50*ms) end
  observe(how, cluster.describe(node), { has_exited = not m.alive })
  if m.alive then m:crash() end
  node.state = "down"
end

-- --- requests ---

local clients = {} ---@type table<faultline.member, faultline.client>

-- The watch catches up with the history, and then sees some writes. How events fall into batches is not compared.
function situations.watch()
  cluster.await_expiry()
  if cluster.has_auth ~= cluster.options.auth then return end -- The built-in client would still log in.

  local node, key, range_end = pick(where(is_up_voter)), choose { "a", "b", "idle" }, choose { false, "z" }
  local last, oldest = cluster.revision, cluster.compacted
  local from = choose { last, last + 1, last + 2, oldest + 1, math.max(1, oldest), 1 }
  local options = {
    rev = from, ["end"] = range_end or nil, prev_kv = random(2) == 1, fragment = random(2) == 1,
  }
  clients[node.m] = clients[node.m] or cluster.c:client { endpoints = node.m, timeout = 3*s, reconnect = 200*ms }
  local watch, err = clients[node.m]:watch(key, options)

  local outcome = { status = watch and "ok" or err.code, events = {} }
  if watch then
    sleep(250*ms)
    for _ = 1, random(0, 3) do
      calls.send(choose { "Put", "Put", "Txn", "DeleteRange", "LeaseRevoke" }, cluster.leader)
    end
    sleep(250*ms)
    watch:progress()
    local event, failure = watch:next { within = 50*ms }
    while event do
      table.insert(outcome.events, {
        type = event.type, key = event.key, value = normal.value(event.value), revision = event.mod_revision,
        previous = event.prev and event.prev.mod_revision,
      })
      event, failure = watch:next { within = 50*ms }
    end
    outcome.ending, outcome.progress = failure.code, watch.revision
    watch:cancel()
  end
  clients[node.m]:disconnect()
  observe("Watch", ("%s: %s %s"):format(cluster.describe(node), key, json.encode(options)), outcome)
end

-- etcd runs the checks of a probe in the order of a Go map.
function situations.probe()
  local node = pick(where(cluster.is_running))
  if not is_up(node) then cluster.begin_slow_step() end
  local path = choose {
    "/health", "/health?serializable=true", "/health?exclude=NOSPACE", "/livez?verbose", "/readyz?verbose",
    "/readyz?exclude=linearizable_read",
  }
  local reply, err = cluster.c:http("GET", cluster.c:endpoints { node.m } .. path, { timeout = cluster.TIMEOUT })

  local lines = {}
  for line in (reply and reply.body or ""):gmatch "[^\n]+" do table.insert(lines, normal.message(line)) end
  table.sort(lines)
  local status = reply and (reply.status == 200 and "ok" or "failed") or err.code
  observe("GET " .. path:match "/%a+", cluster.describe(node) .. ": " .. path,
          { status = status, code = reply and reply.status, lines = lines })
end

function situations.bulk()
  cluster.await_expiry()
  local count, size = choose { 4, 8, 8, 30 }, choose { 1, 1, 100 }
  local width = choose { 1, 3, 3, cluster.options.quota and 3 or 40 }
  local lease = random(3) == 1 and pick(cluster.leases) or "0"
  local reply
  for i = 1, count do
    local puts = {}
    for j = 1, width do
      puts[j] = { request_put = { key = base64("n" .. i % 7 * width + j), value = ("eHh4"):rep(size), lease = lease } }
    end
    reply = cluster.admin(cluster.leader, "kv/txn", { success = puts })
  end
  sleep(20*ms)
  observe_write("Txn", ("root: %d times %d puts with lease %s"):format(count, width, lease), reply)
end

-- The sizes lie around the limits of etcd and gRPC, or exceed the quota by far more than the file's size varies.
function situations.large()
  cluster.await_expiry()
  sleep(150*ms)
  local size = choose(cluster.options.quota and { 1200000, 1200000, 1600000 } or { 300000, 1560000, 1600000, 2200000 })
  local node, place = pick(where(is_up_voter)), choose { "alone", "alone", "success", "failure" }
  local name, key = place == "alone" and "Put" or "Txn", base64 "~large"
  local put = ('{"key":"%s","value":"%s"}'):format(key, ("eHh4"):rep(size // 3))
  local body = name == "Put" and put or ('{"%s":[{"request_put":%s}]}'):format(place, put)

  local reply = cluster.admin(node, schema.calls[name].path, body)
  sleep(200*ms)
  cluster.has_alarm = cluster.has_alarm or cluster.options.quota ~= nil
  observe_write(name, ("root on %s: a put of %d bytes, %s"):format(cluster.describe(node), size, place), reply)
  if not reply.message then cluster.learn_revision(cluster.admin(cluster.leader, "kv/deleterange", { key = key })) end
  sleep(20*ms)
end

-- A follower hears nothing while the others go on. It then gets a request, whose client may leave before it catches up.
function situations.lag()
  local node = pick(where(function(other) return other ~= cluster.leader and can_lose(other) end))
  if not node then return end
  cluster.await_expiry()
  for _, user in ipairs(cluster.has_auth and { "root", table.unpack(calls.USERS) } or {}) do
    cluster.tokens[user] = cluster.tokens[user] or cluster.log_in(user)
  end
  sleep(10*ms)

  local c, leader, leaves = cluster.c, cluster.leader, random(3) == 1
  c:hold(leader.m, node.m)
  observe("lag", node.m.name .. (leaves and ", whose client leaves" or ""), true)
  for _ = 1, random(3) do
    local name = choose(random(2) == 1 and calls.QUICK or { "Put", "LeaseGrant", "LeaseRevoke", "DeleteRange" })
    if not cluster.brief_steps then calls.send(name, leader) end
  end

  node.is_lagging = true
  calls.send(choose(calls.QUICK), node, function(send)
    local caught_up = now() + 150*ms
    spawn(function()
      sleep(100*ms)
      c:release(leader.m, node.m)
    end)
    local reply = send(leaves and 50*ms or nil)
    sleep(math.max(0, caught_up - now()))
    return reply
  end)
  node.is_lagging = false
end

-- The client leaves while its member waits for the disk.
function situations.impatient()
  cluster.await_expiry()
  local node = pick(where(is_up))
  observe("disk stall", node.m.name, true)
  calls.send(choose(calls.QUICK), node, function(send)
    sleep(110*ms)
    node.m:disk { stall = 100*ms }
    local reply = send(30*ms)
    sleep(200*ms)
    return reply
  end)
end

-- --- operations ---

function situations.switch_auth()
  local node, is_on = pick(where(is_up_voter)), not cluster.has_auth or nil
  local reply = cluster.admin(node, is_on and "auth/enable" or "auth/disable")
  if not reply.message then cluster.has_auth, cluster.tokens.admin, cluster.has_new_token = is_on, nil, {} end
  sleep(10*ms)
  observe_write(is_on and "AuthEnable" or "AuthDisable", "root on " .. cluster.describe(node), reply)
end

function situations.disarm()
  local reply = cluster.admin(cluster.leader, "maintenance/alarm")
  observe("Alarm", "root: list and clear all", normal.outcome(reply))
  for _, alarm in ipairs(reply.alarms or {}) do
    alarm.action = "DEACTIVATE"
    cluster.admin(cluster.leader, "maintenance/alarm", alarm)
  end
  cluster.has_alarm = false
  sleep(10*ms)
end

function situations.new_leader()
  begin_change()
  cluster.settle(pick(where(is_up_voter)))
  observe("new leader", cluster.leader.m.name, true)
end

function situations.wait()
  cluster.begin_slow_step()
  local is_long = random(#cluster.nodes == 1 and 3 or 12) == 1 -- Leases get a checkpoint every 5 minutes.
  local duration = is_long and 6*min or choose { 3*s, 12*s }
  sleep(duration)
  observe("wait", ("%g s"):format(duration), true)
end

function situations.join()
  local count = #cluster.nodes
  if count > 5 or #cluster.listed > count or #where(is_up) < count or cluster.has_alarm then return end
  if cluster.has_auth ~= cluster.options.auth then situations.switch_auth() end
  begin_change()
  sleep(6*s)

  local is_learner = random(3) > 1
  local m, err = cluster.c:add_member { learner = is_learner, within = 30*s }
  observe("join", is_learner and "learner" or "voter", { status = m and "ok" or err.code }, { effect = m and m.name })
  if m then table.insert(cluster.nodes, { m = m, state = "up", is_learner = is_learner }) end
  cluster.read_members()
  cluster.settle()
end

-- --- faults ---

function situations.lose()
  local node, how = pick(where(can_lose)), choose { "isolate", "isolate", table.unpack(HALTS) }
  if not node then return end
  begin_change()
  if how == "isolate" then
    observe(how, cluster.describe(node), true)
    cluster.c:isolate(node.m)
    node.state = "cut off"
    sleep(6*s) -- It then knows that it has no leader.
  else
    halt(node, how)
  end
  cluster.settle()
end

function situations.repair()
  if #where(is_up) == #cluster.nodes then return end
  begin_change()
  cluster.c:heal()
  for _, node in ipairs(cluster.nodes) do
    if node.state == "down" then node.m:restart() end
    -- TCP's backoff would decide whether it is back at once or in a minute, and leases would age meanwhile.
    if node.state == "cut off" then cluster.c:reset(node.m) end
    node.state = "up"
  end
  observe("repair", "", true)
  sleep(2*s)
  cluster.settle()
  sleep(300*ms)
end

function situations.restart()
  local how, victims = choose(HALTS), random(2) == 1 and where(is_up) or { pick(where(is_up)) }
  begin_change()
  for _, node in ipairs(victims) do halt(node, how) end
  for _, node in ipairs(victims) do
    node.m:restart()
    node.state = "up"
  end
  observe("restart", #victims > 1 and "all" or victims[1].m.name, true)
  sleep(1*s)
  cluster.settle()
end

function situations.recover()
  local c = cluster.c
  situations.repair()
  if cluster.has_auth ~= cluster.options.auth then situations.switch_auth() end
  if cluster.has_alarm then situations.disarm() end
  begin_change()

  local survivor, is_forced, size = pick(where(is_up_voter)), random(2) == 1, choose { 1, 3 }
  local backup = is_forced or c:backup(survivor.m)
  observe(is_forced and "force a new cluster" or "restore", "from " .. survivor.m.name, backup and true)
  if not backup then return end

  for _, node in ipairs(cluster.nodes) do node.m:crash() end
  local members = { survivor.m }
  if is_forced then c:force_new_cluster(survivor.m) else members = c:restore(backup, { members = size }) end

  cluster.nodes, cluster.tokens, cluster.leader, clients = {}, {}, nil, {}
  for i, m in ipairs(members) do cluster.nodes[i] = { m = m, state = "up" } end
  sleep(3*s)
  cluster.settle()
  cluster.read_members()
  cluster.settle(cluster.nodes[1])
end

return situations
