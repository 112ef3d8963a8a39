-- Requests that overlap on a healthy cluster. The checkers see the replies, and the audit that follows each sequence
-- sees what they have left behind.

local administration = require "etcd.administration"
local api = require "etcd.api"
local choices = require "choices"
local interleavings = require "programs.interleavings"
local kit = require "toolkit"
local schema = require "etcd.requests.schema"
local values = require "etcd.requests.values"

local KEY, NAME = values.KEY, values.NAME
local OBJECTS = { "key", "lease", "watch", "store", "member", "user", "role", "queue" }
local OBJECTS_PER_RUN, ROUNDS, HOLDS_PER_ROUND = 3, 8, 4
local ANSWER_TIME, WAITING_TIME = 30*s, 250*ms
local NOT_FOUND = 404
-- gRPC's codes that blame the server rather than the request: DeadlineExceeded, Internal and Unavailable.
local IS_SERVER_FAILURE = { [4] = true, [13] = true, [14] = true }

---@type table<string, swarm.server_sequence>
local all = {}

---@param on swarm.stage
---@return faultline.member
local function any_voter(on) return choose(on:voters()) end

---@param object string
---@return string[] names
local function calls_on(object)
  return kit.filter(choices.keys(schema.calls), function(name) return schema.calls[name].touches:find(object) end)
end

-- A version that lacks an endpoint closes the connection without reading the body, and that reset can overtake its 404.
-- A GET has no body, and an existing endpoint only refuses the method.
---@type fun(c: faultline.cluster, url: string): boolean
local function is_missing(c, url)
  local reply = c:http("GET", url, { timeout = ANSWER_TIME })
  return reply and reply.status == NOT_FOUND or false
end

---@param on swarm.stage
---@param m faultline.member
---@param name string
---@param focus swarm.focus
---@param token? string
local function send(on, m, name, focus, token)
  local c, call = on.c, schema.calls[name]
  local body, leader = values.draw(call, focus), c:await_leader()
  local term = leader.term
  note(("%s on %s: %s"):format(name, m.name, body:gsub("\n", " "):sub(1, 400)))
  local url = c:endpoints { m } .. "/v3/" .. call.path
  local reply, err = c:http("POST", url, {
    body = body, headers = { Authorization = token }, timeout = call.may_wait and WAITING_TIME or ANSWER_TIME,
  })
  local result = reply and type(reply.json) == "table" and reply.json or {}
  if result.member then focus.learner = result.member.ID end
  if call.may_wait or (reply and not IS_SERVER_FAILURE[result.code]) then return end
  if not reply and is_missing(c, url) then return end

  local has_elected = c:await_leader().term ~= term
  expect(has_elected, ("a healthy member answers %s (%s)"):format(name, reply and result.message or err.code))
end

-- Brings back what the last round has destroyed, so that most requests find their object.
---@param cli faultline.client
---@param object string
---@param focus swarm.focus
---@param has_auth boolean?
local function prepare(cli, object, focus, has_auth)
  if not focus.leases[2] or object == "lease" or object == "queue" then
    if object == "queue" and focus.leases[2] then cli:lease(focus.leases[2]):revoke() end -- The queue advances.
    local lease = cli:grant(1*hour)
    if lease then focus.leases = { lease.id, focus.leases[1] or lease.id } end
  end
  if has_auth and (object == "user" or object == "role") then
    cli:add_user(NAME, "secret")
    cli:add_role(NAME)
    cli:grant_role(NAME, NAME)
    cli:grant_permission(NAME, "readwrite", KEY)
  end
  focus.revision = cli:put(KEY, unique_value(), { lease = object == "lease" and focus.leases[1] or nil })
    or focus.revision
end

-- Two or three requests meet, through one member or several. Meanwhile a bystander reads the key, and its watch
-- catches up, because one client's request must not harm another client.
---@param on swarm.stage
---@param m faultline.member
---@param object string
---@param focus swarm.focus
---@param has_holds boolean
local function contend(on, m, object, focus, has_holds)
  local has_auth = on.swarm.world.cluster.auth
  local token = has_auth and api.log_in(on.c, m, "root", "root") or nil
  local reader = on.clients[m.name]
  if has_auth and (object == "user" or object == "role") then
    reader = on.c:client { endpoints = m, user = NAME, password = "secret", timeout = E }
    reader:get(KEY)
  end

  if has_holds then interleavings.hold_some(m, HOLDS_PER_ROUND) end
  local pending = random(2, 3)
  for _ = 1, pending do
    spawn(function()
      sleep(choose { 0, random() * 10*ms })
      send(on, choose { m, any_voter(on) }, choose(calls_on(object)), focus, token)
      pending = pending - 1
    end)
  end
  local watch = on.clients[m.name]:watch(KEY, { rev = focus.revision })
  local pause = 1*ms
  repeat
    reader:get(KEY, { serializable = true })
    sleep(pause)
    pause = math.min(2 * pause, 100*ms)
  until pending == 0
  reader:get(KEY)

  if not watch then return end
  local revision = on.clients[m.name]:put(KEY, unique_value())
  if revision then api.drain(watch, revision) end
  watch:cancel()
end

-- The sequences that follow expect no alarm and no learner, and the final reads would wait for short leases.
---@param on swarm.stage
---@param cli faultline.client
---@param is_older table<integer, boolean> the leases that existed before
---@return boolean is_clean
local function clean_up(on, cli, is_older)
  local alarms = api.post(on.swarm, on.leader, "maintenance/alarm", {})
  local leases, members = cli:leases(), cli:members()
  if not (alarms and leases and members) then return false end

  local is_clean = true
  for _, alarm in ipairs(alarms.alarms or {}) do
    if alarm.alarm == "CORRUPT" then return true end -- The audit reports it.
    alarm.action, is_clean = "DEACTIVATE", false
    api.post(on.swarm, on.leader, "maintenance/alarm", alarm)
  end
  for _, id in ipairs(leases) do
    if not is_older[id] then cli:lease(id):revoke() end
  end
  for _, listed in ipairs(members) do
    if listed.name == "" then
      is_clean = false
      api.post(on.swarm, on.leader, "cluster/member/remove", { ID = api.id { member_id = listed.id } })
    end
  end
  return is_clean
end

declare_param("objects", { values = OBJECTS, list = true })
declare_param("lock_holds", {})

---@param on swarm.stage
---@param objects string separated by commas
---@param has_holds boolean
---@return boolean is_done
local function contend_for(on, objects, has_holds)
  local cli, m, is_older = on:patient_client(on.leader), any_voter(on), {}
  for _, id in ipairs(cli:leases() or {}) do is_older[id] = true end

  for object in objects:gmatch "[^,]+" do
    local focus = { revision = 1, leases = {}, member = api.id(m) }
    for _ = 1, ROUNDS do
      prepare(cli, object, focus, on.swarm.world.cluster.auth)
      if not focus.leases[1] then return false end
      contend(on, m, object, focus, has_holds)
    end
    eventually(function() return clean_up(on, cli, is_older) end, { every = 100*ms })
  end
  return true
end

all.generated_requests = {
  state = "generated requests contended for one object", voters = 1, applies = api.has_gateway,
  run = function(on)
    local drawn = table.concat(shuffle { table.unpack(OBJECTS) }, ",", 1, OBJECTS_PER_RUN)
    return contend_for(on, param("objects", drawn), param("lock_holds", random(3) > 1))
  end,
}

all.contended_accounts = {
  state = "generated requests contended for an account that was in use", voters = 1,
  applies = function(swarm) return swarm.world.cluster.auth and api.has_gateway(swarm) end,
  run = function(on) return contend_for(on, "user,role,user,role", true) end,
}

-- A store has a boundary too. Only a request that would grow it may then be refused.
all.full_store = {
  state = "generated requests met a full store", voters = 1,
  applies = function(swarm)
    return swarm.world.cluster.quota and not api.is_overridden(swarm.c, "quota-backend") and api.has_gateway(swarm)
  end,
  run = function(on)
    local cli, m = on:patient_client(on.leader), any_voter(on)
    local focus = { revision = 1, leases = {}, member = api.id(m) }
    prepare(cli, "key", focus)
    if not focus.leases[1] then return false end

    -- etcd refuses to defragment a learner, which would then raise the alarm again and again.
    administration.remove_learners(on.c)

    -- etcd compares the size of its last commit, so a burst of writes overshoots the quota.
    api.batch(cli, 8, function(i) return "put", "full/" .. i, kit.padded_value(on.swarm.world.cluster.quota // 6) end)
    sleep(on.swarm.world.cluster.commit_interval or 200*ms)
    local is_full = not cli:put(KEY, unique_value())
    for _ = 1, 2 * ROUNDS do contend(on, m, "key", focus, false) end

    eventually(function()
      local revision = cli:delete("full/", { prefix = true })
      if revision then cli:compact(revision) end
      sleep(500*ms)
      for _, member in ipairs(on.c:members()) do
        if member.alive then member:defrag() end
      end
      return cli:disarm() and cli:put(KEY, unique_value()) and cli:delete(KEY)
    end, { every = E, within = 60*s })
    return is_full
  end,
}

-- Each gets the clients of two different members. The second uses what a reply through the first has just returned.
-- The checkers know what the answers must be.
---@type (fun(first: faultline.client, second: faultline.client): any)[]
local FOLLOW_UPS = {
  function(first, second)
    local lease = first:grant(1*hour)
    if not lease then return end
    local known = second:lease(lease.id)
    choose {
      function() second:put(KEY, unique_value(), { lease = known }) end,
      function() known:keepalive() end,
      function() known:ttl() end,
    }()
    return known:revoke()
  end,
  function(first, second)
    local revision = first:put(KEY, unique_value())
    if not revision then return end
    choose {
      function() second:get(KEY, { rev = revision }) end,
      function()
        second:txn { compare = { { KEY, "mod", "=", revision } }, success = { { "put", KEY, unique_value() } } }
      end,
      function()
        local watch = second:watch(KEY, { rev = revision })
        api.drain(watch, revision)
        if watch then watch:cancel() end
      end,
    }()
    return revision
  end,
}

-- Clients are nearer than peers, so the second member has usually not applied the first request yet.
all.follow_ups = {
  state = "a reply's lease or revision went to another member at once", voters = 2,
  run = function(on)
    local clients = { on:patient_client(on.leader) }
    for i, m in ipairs(on.followers) do clients[i + 1] = on:patient_client(m) end
    for _, cli in ipairs(clients) do cli:get(KEY) end -- Connecting would take longer than the replication.

    on:delay_peers(choose { 5*ms, E / 20 })
    local has_reply = false
    for _ = 1, 2 * ROUNDS do
      shuffle(clients)
      has_reply = choose(FOLLOW_UPS)(clients[1], clients[2]) or has_reply
    end
    return has_reply
  end,
}

return all
