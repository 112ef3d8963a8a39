-- Any user sends any call of the fuzzer's schema to any member. The fuzzer's own domains keep away from its workloads
-- and checkers. Here neither exists, so wider ones replace some of them.

local api = require "etcd.api"
local cluster = require "etcd.comparison.cluster"
local normal = require "etcd.comparison.normal"
local schema = require "etcd.requests.schema"
local values = require "etcd.requests.values"

local calls = {}

local base64, pick = api.base64, cluster.pick
local LARGEST, SMALLEST = tostring(math.maxinteger), tostring(math.mininteger)

calls.USERS = { "u1", "u2", "u3" } -- Each starts with a role of the same name.

---@param usual any[] may be empty
---@param boundaries any[]
---@return any
local function mostly(usual, boundaries) return pick(random(6) > 1 and #usual > 0 and usual or boundaries) end

---@class comparison.focus: swarm.focus
---@field call string

---@type table<string, fun(focus: comparison.focus): any>
local domains = {}

function domains.key()
  return base64(mostly({ "a", "b", "b", "c", "d" }, { "b\0", "\0", "\xff", "", "queue/", "n1" }))
end

function domains.range_end() return base64(mostly({ "c", "d", "e", "z", "\0" }, { "a", "b", "b\0", "", "\xff" })) end

function domains.value() return base64(mostly({ "1", "2", "3", "v" .. random(999) }, { "", "\0", ("x"):rep(300) })) end

function domains.ttl()
  return mostly({ "72000", "72000", "50000", "2" }, { "1", "0", "-1", "9000000000", "9000000001" })
end

function domains.revision()
  local last, oldest = cluster.revision, cluster.compacted
  local usual = { last, last, last - 1, last - 2, last + 1, oldest, oldest + 1, oldest - 1, random(last) }
  return tostring(mostly(usual, { last + 1000, 1, 0, -1, LARGEST, SMALLEST }))
end

domains.deleted_end, domains.read_revision = domains.range_end, domains.revision

function domains.lease(focus)
  if focus.call == "LeaseGrant" then return mostly({ tostring(random(6)) }, { "0", "-1", LARGEST, SMALLEST }) end
  return mostly(cluster.leases, { "0", "1", "2", "-1", LARGEST })
end

function domains.alarm() return choose { "NOSPACE", "NOSPACE", "CORRUPT", "NONE" } end

-- Root must be able to go on, and to enable authentication again.
function domains.name(focus)
  local may_harm = focus.call:find "Delete" or focus.call:find "Revoke" or focus.call == "UserChangePassword"
  return mostly(calls.USERS, { "", "absent", may_harm and "absent" or "root" })
end

-- Those that the call can change without costing the quorum.
function domains.absent_member(focus)
  local up, all = cluster.count_voters()
  local ids = {}
  for _, member in ipairs(cluster.listed) do
    local node = cluster.where(function(other) return other.id == member.ID end)[1]
    local is_spare = node and node ~= cluster.leader and (not cluster.is_up_voter(node) or up - 1 > (all - 1) // 2)
    local is_safe = not node or focus.call == "MoveLeader" or focus.call == "MemberPromote" and cluster.is_up(node)
      or focus.call == "MemberRemove" and is_spare and member.ID ~= focus.member
    if is_safe then table.insert(ids, member.ID) end
  end
  return mostly(ids, { "0", "1", "18446744073709551615" })
end

function domains.is_learner()
  local up, all = cluster.count_voters()
  return up <= (all + 1) // 2 or random(3) > 1
end

---@param name string
---@param node comparison.node
---@return string body
local function draw_body(name, node)
  local call = schema.calls[name]
  if call.fields.leader and cluster.leader_key and random(3) > 1 then
    return json.encode { leader = cluster.leader_key, value = call.fields.value and domains.value() }
  end

  local leases = {}
  for i = 1, 2 do leases[i] = math.tointeger(pick(cluster.leases) or 99) end
  local focus = { call = name, domains = domains, revision = cluster.revision, leases = leases, member = node.id }
  return values.draw(call, focus)
end

-- Old and new tokens both occur. No refusal decides when a user logs in, or one difference would cause many others.
---@param call swarm.call
---@return string user
---@return string? token
local function draw_user(call)
  if not cluster.has_auth then return "nobody" end

  local user = choose { "root", "root", "root", "root", "u1", "u1", "u2", "u2", "u3", "nobody" }
  if not call.touches:find "key" and random(3) == 1 then user = "root" end
  local is_renewed, tokens = random(8) <= (cluster.has_new_token[user] and 1 or 6), cluster.tokens
  if user ~= "nobody" and (is_renewed or not tokens[user]) then
    tokens[user], cluster.has_new_token[user] = cluster.log_in(user), true
  end
  return tokens[user] and user or "nobody", tokens[user]
end

local READS = {}
for name in ([[Range LeaseKeepAlive LeaseTimeToLive LeaseLeases MemberList Status Hash HashKV Downgrade AuthStatus
               Authenticate UserGet UserList RoleGet RoleList Leader Defragment]]):gmatch "%a+" do
  READS[name] = true
end

-- Updates what later steps draw from, after a success.
---@param name string
---@param request table
---@param reply table
local function remember(name, request, reply)
  cluster.learn_revision(reply)
  if reply.members then normal.learn(reply) end
  if (name:find "^User" or name:find "^Role") and not READS[name] then cluster.has_new_token = {} end

  if name == "Compact" then
    cluster.compacted = math.max(0, math.tointeger(request.revision))
    sleep(cluster.options.compaction_batch and 1*s or 50*ms) -- It continues in the background.
  elseif name == "UserAdd" or name == "UserChangePassword" then
    cluster.passwords[request.name] = request.password
  elseif name == "Campaign" then
    cluster.leader_key = reply.leader
  elseif name == "Alarm" and request.action == "ACTIVATE" then
    cluster.has_alarm = true
  elseif name == "LeaseGrant" and request.ID == "0" then -- The generated id contains the time, and would enter hashes.
    cluster.admin(cluster.leader, "lease/revoke", { ID = reply.ID })
    reply.ID = reply.ID and "generated"
  elseif name == "LeaseGrant" and tonumber(reply.TTL or 0) < 100 then
    cluster.brief_steps = 8
  end
  if name == "LeaseGrant" or name == "LeaseRevoke" then cluster.read_leases() end
end

-- A follower forwards these outside the log, and adds the revision that it has when the answer arrives.
local ANSWERED_BY_LEADER = { LeaseTimeToLive = true, LeaseKeepAlive = true }

calls.TOLERANCE = {
  latency = 0.5*s,
  remaining_ttl = 30*s, -- It counts from the last election.
}

---@param name string
---@param reply table
---@param is_catching_up? boolean the member applies missed entries while it answers
---@return table outcome
function calls.outcome(name, reply, is_catching_up)
  local outcome = normal.outcome(reply)
  if is_catching_up and ANSWERED_BY_LEADER[name] then
    for _, each in ipairs(outcome.replies or { outcome }) do
      if each.header then each.header.revision = "*" end
    end
  end
  if name == "Hash" and outcome.hash then outcome.hash = "*" end -- Unlike that of HashKV, it covers ids and salts.
  if name == "LeaseTimeToLive" and tonumber(outcome.TTL or 0) > 0 then
    outcome.remaining_ttl, outcome.TTL = tonumber(outcome.TTL), "positive"
  end
  return outcome
end

---@param name string
---@param body string
---@param reply table
---@return string? effect on the cluster's state, as far as the reply shows it
local function effect_of(name, body, reply)
  local is_read = READS[name] or name == "Alarm" and body:find '"GET"'
    or name == "Txn" and not body:find "request_put" and not body:find "request_delete"
  if is_read or reply.message then return nil end
  return "applied at revision " .. cluster.revision
end

local function prepare_change_of_members()
  cluster.begin_slow_step()
  if cluster.is_fresh then sleep(6*s) end -- Until then, etcd refuses the change.
  cluster.is_fresh = false
end

---@param node comparison.node
---@param call swarm.call
---@return number
local function draw_timeout(node, call)
  if call.may_wait and call.touches ~= "member" then return 300*ms end
  return cluster.is_up(node) and cluster.TIMEOUT or choose { 500*ms, 500*ms, cluster.TIMEOUT }
end

---@alias comparison.manner fun(send: fun(timeout: number?): table): table

---@param name string of a call
---@param node? comparison.node
---@param manner? comparison.manner sends the request in a special situation
function calls.send(name, node, manner)
  local call = schema.calls[name]
  node = node or pick(cluster.where(cluster.is_running))
  if not (manner or cluster.is_up_voter(node)) and random(2) == 1 then node = cluster.leader end

  local changes_members = call.may_wait and call.touches == "member"
  if changes_members then prepare_change_of_members() end
  if not cluster.is_up(node) then cluster.begin_slow_step() end
  if call.may_wait or name == "LeaseGrant" or name == "Compact" or name == "Defragment" then cluster.await_expiry() end

  local user, token = draw_user(call)
  local body, timeout = draw_body(name, node), draw_timeout(node, call)
  local function send(limit) return cluster.post(node, call.path, body, token, limit or timeout) end
  local sent = now()
  local reply = manner and manner(send) or send()
  local latency = now() - sent

  sleep(6*ms) -- Every member has then applied it.
  if not reply.message then remember(name, call.is_stream and {} or json.decode(body), reply) end
  if (reply.message or ""):find "space exceeded" then cluster.has_alarm = true end
  if latency > 1*s then cluster.was_slow = true end

  local outcome = calls.outcome(name, reply, node.is_lagging)
  outcome.latency = latency
  local sender = token and user or "a client without a token"
  observe(name, ("%s on %s: %s"):format(sender, cluster.describe(node), normal.message(body)), outcome,
          { tolerance = calls.TOLERANCE, effect = effect_of(name, body, reply) })

  if changes_members then
    local target = name == "MoveLeader" and not reply.message and json.decode(body).targetID
    sleep(100*ms)
    cluster.read_members()
    cluster.settle(cluster.where(function(other) return other.id == target and cluster.is_up_voter(other) end)[1])
  end
end

-- c:http returns nothing of a stream that stays open, so watches use the built-in client instead.
local WEIGHTS = {
  Put = 16, Range = 10, Txn = 12, DeleteRange = 4, LeaseGrant = 5, LeaseTimeToLive = 3, LeaseRevoke = 2, Compact = 2,
  HashKV = 2, UserGrantRole = 2, RoleGrantPermission = 4, UserAdd = 2, RoleAdd = 2, LeaseKeepAlive = 2, Watch = 0,
  Observe = 0,
}

-- Each seed stresses other kinds of object. A quick call neither waits nor starts anything that outlasts it.
calls.ALL, calls.QUICK = {}, {}
local emphasis = {}
for name, call in pairs(schema.calls) do
  local kind = call.touches:match "%a+"
  emphasis[kind] = emphasis[kind] or choose { 1, 1, 2, 4 }
  local is_quick = not call.may_wait and name ~= "LeaseGrant" and name ~= "Compact" and name ~= "Defragment"
  for _ = 1, (WEIGHTS[name] or 1) * (call.may_wait and 1 or emphasis[kind]) do
    table.insert(calls.ALL, name)
    if is_quick then table.insert(calls.QUICK, name) end
  end
end

return calls
