-- The kinds of state that a member must recover. Each subject creates some while the member is present, and returns two
-- steps: `change` alters it, perhaps in the member's absence, and `verify` asks the member for it after its recovery.
-- Most replies need no expectation here, because the checkers know what they must be.

local api = require "etcd.api"
local new_value = require "programs.new_value"

---@class swarm.subject
---@field change fun()
---@field verify fun()

---`cli` uses the leader, and `own` the member `m`.
---@type table<string, fun(on: swarm.stage, cli: faultline.client, m: faultline.member, own: faultline.client): table?>
local subjects = {}

function subjects.history(on, cli, _, own)
  local newest, compacted = 1, nil
  local function write()
    api.batch(cli, 6, function(i)
      local key, other = "history/" .. random(3), "history/" .. random(4, 5)
      if i % 3 == 0 then return "delete", key end
      local second = choose { { "put", other, new_value() }, { "delete", other } }
      return "txn", { success = { { "put", key, new_value() }, second } }
    end)
    newest = cli:put("history/last", new_value()) or newest
    return newest
  end
  own:watch("history/", { ["end"] = "history0", prev_kv = true })
  cli:compact(write())
  local function change()
    local revision = write()
    write()
    function on.compact() compacted = cli:compact(revision) and revision end
  end
  local function verify()
    if compacted then
      api.refuses("a read of a compacted revision", own:get("history/last", { rev = compacted - 1 }))
      local late = own:watch("history/", { ["end"] = "history0", rev = compacted - 1 })
      api.refuses("a watch from a compacted revision", late and late:next { within = 300*ms })
    end
    local oldest = compacted or math.max(1, newest - 10)
    api.batch(own, newest - oldest + 1, function(i)
      return "range", "history/", "history0", { rev = oldest + i - 1 }
    end)
    api.drain(own:watch("history/", { ["end"] = "history0", rev = oldest + 1, prev_kv = true }), write())
  end
  return { change = change, verify = verify }
end

function subjects.leases(_, cli, _, own)
  local first, second, revoked, third = cli:grant(1*hour), cli:grant(2*hour), cli:grant(1*hour), nil
  if not (first and second and revoked) then return nil end
  local function put(name, lease) return { "put", "leased/" .. name, new_value(), { lease = lease or nil } } end
  cli:txn { success = {
    put("kept", first), put("detached", first), put("moved", first), put("recreated", first), put("updated", first),
    put("attached"), put("revoked", revoked),
  } }
  local function change()
    third = cli:grant(3*hour)
    cli:delete("leased/recreated")
    cli:txn { success = {
      put("detached"), put("moved", second), put("recreated"), put("attached", third),
      { "put", "leased/updated", new_value(), { ignore_lease = true } },
    } }
    revoked = revoked:revoke() and revoked
  end
  local function verify()
    own:leases()
    if revoked then
      api.refuses("a put with a revoked lease", own:put("leased/late", new_value(), { lease = revoked.id }))
    end
    for _, lease in ipairs { first, second, third or nil } do
      own:lease(lease.id):ttl { keys = true }
      api.accepts("the revocation of a live lease", own:lease(lease.id):revoke())
      own:range("leased/", "leased0")
    end
  end
  return { change = change, verify = verify }
end

function subjects.permissions(on, cli, m)
  if not on.swarm.world.cluster.auth then return nil end
  local name = "user" .. math.floor(now() / ms)
  local user = on.c:client { endpoints = m, user = name, password = "secret", timeout = 3*s, reconnect = 1*s }
  local function verify()
    for _, key in ipairs { "kept", "revoked", "granted", "never" } do
      user:get("private/" .. key)
      user:put("private/" .. key, new_value())
    end
  end
  cli:add_user(name, "secret")
  cli:add_role(name)
  cli:grant_role(name, name)
  cli:grant_permission(name, "readwrite", "private/kept")
  cli:grant_permission(name, "readwrite", "private/revoked")
  user:get("private/revoked")
  local function change()
    cli:grant_permission(name, "readwrite", "private/granted")
    cli:revoke_permission(name, "private/revoked")
  end
  return { change = change, verify = verify }
end

-- A learner that never starts changes the configuration, and costs no process.
function subjects.members(on, _, m, own)
  if not api.has_gateway(on.swarm) then return nil end
  local function add(host)
    local request = { peerURLs = { ("http://%s:2380"):format(host) }, isLearner = true }
    local reply = api.post(on.swarm, on.leader, "cluster/member/add", request)
    return reply and reply.member.ID
  end
  local id = random(2) == 1 and add "absent1"
  local function change()
    if id then api.post(on.swarm, on.leader, "cluster/member/remove", { ID = id }) end
    id = add "absent2"
  end
  local function verify()
    own:members()
    if id then api.post(on.swarm, m, "cluster/member/remove", { ID = id }) end
  end
  return { change = change, verify = verify }
end

-- The alarm is raised by the last change, or cleared by the first, since it stops the other subjects' writes.
function subjects.alarms(on, cli, _, own)
  if not api.has_gateway(on.swarm) or random(4) == 1 then return nil end
  local function raise()
    local request = { action = "ACTIVATE", alarm = "NOSPACE", memberID = api.id(on.leader) }
    return api.post(on.swarm, on.leader, "maintenance/alarm", request)
  end
  local is_cleared, is_known = random(2) == 1, false
  if is_cleared then raise() end
  local function change()
    if is_cleared then is_known = cli:disarm() else is_known = raise() end
  end
  local function verify()
    local alarms = is_known and own:alarms()
    if alarms and not (alarms[1] and alarms[1].alarm == "corrupt") then
      expect((#alarms == 0) == is_cleared, "a member recovers the alarms")
      if not is_cleared then api.refuses("a put during a space alarm", own:put("alarm", new_value())) end
    end
    if not (is_cleared and is_known) then eventually(function() return own:disarm() end, { every = E }) end
    api.accepts("a put after the alarms are cleared", own:put("alarm", new_value()))
  end
  return { change = change, verify = verify, is_first = is_cleared }
end

-- Combines the subjects.
---@param on swarm.stage
---@param m faultline.member
---@param names string[]
---@return swarm.subject
return function(on, m, names)
  local cli, own, list = on:patient_client(on.leader), on:patient_client(m), {}
  for _, name in ipairs(names) do
    local subject = subjects[name](on, cli, m, own)
    if subject then table.insert(list, subject.is_first and 1 or #list + 1, subject) end
  end
  own:get("history/last") -- The member has applied all this.
  local function change()
    for _, subject in ipairs(list) do subject.change() end
  end
  local function verify()
    eventually(function() return own:get("history/last") ~= false end, { within = 60*s, every = 100*ms })
    for i = #list, 1, -1 do list[i].verify() end
  end
  return { change = change, verify = verify }
end
