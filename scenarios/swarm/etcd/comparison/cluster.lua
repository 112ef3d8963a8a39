-- What the comparison knows of its cluster, and the requests with which it keeps that cluster predictable. After each
-- change, the members settle and leadership moves to one that the seed has chosen. Roles are therefore comparable.

local kit = require "toolkit"
local normal = require "etcd.comparison.normal"

---@class comparison.node
---@field m faultline.member
---@field state "up"|"down"|"cut off"
---@field id? string
---@field is_learner? boolean
---@field is_lagging? boolean it misses entries, which it gets during the current request

---@class comparison.cluster
---@field c faultline.cluster
---@field options faultline.cluster_options
---@field leader comparison.node
---@field has_auth? boolean
---@field has_alarm? boolean
---@field is_fresh? boolean its peers may have connected less than 5 s ago
---@field is_stuck? boolean it did not settle, which ends the sequence
---@field was_slow? boolean the current step has taken a time that depends on timing
---@field brief_steps? integer for so many more steps, a lease with a short TTL may live
local cluster = {
  nodes = {}, ---@type comparison.node[]
  listed = {}, ---@type table[] etcd's members, including those that never start
  leases = {}, ---@type string[]
  tokens = {}, ---@type table<string, string>
  has_new_token = {}, ---@type table<string, boolean> nothing has happened since that may have invalidated it
  passwords = { root = "root" }, ---@type table<string, string>
  revision = 1, compacted = 0,
}

cluster.PASSWORD, cluster.TIMEOUT = "secret", 9*s -- etcd's own timeout of 7 s comes first.

---@param test fun(node: comparison.node): any
---@return comparison.node[]
function cluster.where(test) return kit.filter(cluster.nodes, test) end

---@type fun(node: comparison.node): boolean
function cluster.is_up(node) return node.state == "up" end

---@type fun(node: comparison.node): boolean
function cluster.is_running(node) return node.state ~= "down" end

---@type fun(node: comparison.node): boolean
function cluster.is_up_voter(node) return node.state == "up" and not node.is_learner end

---@param list any[]
---@return any item nil if there is none
function cluster.pick(list) return list[random(math.max(#list, 1))] end

---@return integer up
---@return integer all
function cluster.count_voters()
  local voters = kit.filter(cluster.listed, function(member) return not member.isLearner end)
  return #cluster.where(cluster.is_up_voter), #voters
end

---@param node comparison.node
---@return string # such as "follower m2"
function cluster.describe(node)
  local role = "follower"
  if node.state ~= "up" then
    role = node.state
  elseif node == cluster.leader then
    role = "leader"
  elseif node.is_learner then
    role = "learner"
  end
  return role .. " " .. node.m.name
end

-- The gateway sends a line for each reply of a stream, and wraps that in `result` or `error`.
---@param body string
---@return table
local function read_stream(body)
  local replies = {}
  for line in body:gmatch "[^\n]+" do
    local is_json, reply = pcall(json.decode, line)
    if not (is_json and type(reply) == "table") then return { message = line } end
    if reply.error and #replies == 0 then return { message = reply.error.message or line } end
    table.insert(replies, reply.result or reply)
  end
  return { replies = replies }
end

---@param node comparison.node
---@param path string after /v3/
---@param body string
---@param token? string
---@param timeout? number
---@return table reply it has a `message` exactly if the request failed
function cluster.post(node, path, body, token, timeout)
  local c = cluster.c
  local headers = { Accept = "*/*", Authorization = token } -- Those of curl.
  local options = { body = body, headers = headers, timeout = timeout or cluster.TIMEOUT }
  local reply, err = c:http("POST", c:endpoints { node.m } .. "/v3/" .. path, options)
  if not reply then return { message = err.code } end

  local decoded = reply.json
  local is_stream = type(decoded) ~= "table" or decoded.result or type(decoded.error) == "table"
  if is_stream then return read_stream(reply.body) end
  if reply.status ~= 200 then return { message = decoded.message or reply.body, code = decoded.code } end
  return decoded
end

---@param user string
---@param node? comparison.node
---@return string? token
function cluster.log_in(user, node)
  local body = json.encode { name = user, password = cluster.passwords[user] or cluster.PASSWORD }
  return cluster.post(node or cluster.leader, "auth/authenticate", body, nil, 2*s).token
end

-- A request as root, with a token of its own that is renewed when needed.
---@param node comparison.node
---@param path string
---@param body? table|string
---@param timeout? number
---@return table reply
function cluster.admin(node, path, body, timeout)
  local text, tokens = type(body) == "table" and json.encode(body) or body or "{}", cluster.tokens
  if not cluster.has_auth then return cluster.post(node, path, text, nil, timeout) end

  local reply = tokens.admin and cluster.post(node, path, text, tokens.admin, timeout)
  if reply and not reply.message then return reply end
  tokens.admin = cluster.log_in("root", cluster.is_up_voter(node) and node or nil)
  return cluster.post(node, path, text, tokens.admin, timeout)
end

-- Forgets the nodes that etcd no longer lists.
function cluster.read_members()
  local reply = cluster.admin(cluster.leader, "cluster/member/list")
  if reply.message then return end
  normal.learn(reply)
  cluster.listed = reply.members
  table.sort(cluster.listed, function(a, b) return json.encode(normal.value(a)) < json.encode(normal.value(b)) end)

  for _, node in ipairs(cluster.nodes) do
    node.id = nil
    for _, member in ipairs(cluster.listed) do
      if normal.names[member.ID] == node.m.name then node.id, node.is_learner = member.ID, member.isLearner end
    end
    if not node.id then sleep(2*s) end -- It exits by itself, unless it is cut off.
    if not node.id and node.m.alive then node.m:crash() end
  end
  cluster.nodes = cluster.where(function(node) return node.id end)
end

function cluster.read_leases()
  local reply = cluster.admin(cluster.leader, "lease/leases")
  if reply.message then return end
  cluster.leases = {}
  for i, lease in ipairs(reply.leases or {}) do cluster.leases[i] = lease.ID end
  table.sort(cluster.leases)
end

---@param reply table
function cluster.learn_revision(reply)
  local revision = reply.header and math.tointeger(reply.header.revision)
  cluster.revision = math.max(cluster.revision, revision or 0)
end

---@param leader comparison.node
---@return boolean # all connected members follow it, and have its log
local function is_settled(leader)
  local own = cluster.admin(leader, "maintenance/status", nil, 1*s)
  if own.message or own.leader ~= own.header.member_id then return false end
  if cluster.has_auth then own = cluster.admin(leader, "maintenance/status", nil, 1*s) end -- A login is an entry.

  for _, node in ipairs(cluster.where(cluster.is_up)) do
    local status = cluster.admin(node, "maintenance/status", nil, 1*s)
    if status.message or status.leader ~= own.leader or status.raftIndex ~= own.raftIndex then return false end
  end
  return true
end

---@param wanted? comparison.node the next leader; by default the present one, if it is still available
function cluster.settle(wanted)
  local substitute = cluster.pick(cluster.where(cluster.is_up_voter))
  wanted = wanted or cluster.leader and cluster.is_up_voter(cluster.leader) and cluster.leader or substitute

  local deadline = now() + 60*s
  while not cluster.is_stuck and now() < deadline do
    local actual = cluster.where(function(node) return cluster.is_up_voter(node) and node.m.role == "leader" end)[1]
    cluster.leader = actual or cluster.leader
    if actual and is_settled(actual) then
      cluster.is_fresh = true
      if actual == wanted or not wanted.id then return observe("recovery", "", { status = "ok" }, { effect = true }) end
      cluster.admin(actual, "maintenance/transfer-leadership", { targetID = wanted.id }, 3*s)
    end
    sleep(250*ms)
  end

  cluster.is_stuck, cluster.leader = true, cluster.leader or wanted
  observe("recovery", "", { status = "the cluster does not settle" }, { effect = false })
end

-- A lease with a short TTL outlives a few quick steps. Whether it outlives a slow one would depend on timing.
function cluster.await_expiry()
  if not cluster.brief_steps then return end
  cluster.brief_steps = nil
  sleep(4*s)

  cluster.read_leases()
  local reply = cluster.admin(cluster.leader, "kv/range", { key = "AA==", range_end = "AA==", count_only = true })
  cluster.learn_revision(reply)
  local outcome = { leases = cluster.leases, keys = reply.count, revision = cluster.revision }
  observe("expiry", "", outcome, { effect = outcome })
end

function cluster.begin_slow_step()
  cluster.await_expiry()
  cluster.was_slow = true
end

return cluster
