-- Helpers for scenarios that run on both the built-in model and real etcd. They rely on what
-- clients see and on roles, and keep workloads light, because a real server costs far more CPU time.
local common = {}

---Seeds per scenario.
---@type integer
common.SEEDS = 8

local USUAL = { election = 1*s, heartbeat = 100*ms, pre_vote = true }

-- --server-config sets these parameters.
local asked = { election = param("election", USUAL.election), heartbeat = param("heartbeat", USUAL.heartbeat),
                pre_vote = param("pre_vote", USUAL.pre_vote) }

local deployed = deployment()
local actual = deployed or asked

---What the members run with; the shortest election timeout, if they differ.
---@type number, number, boolean
common.election, common.heartbeat, common.pre_vote = actual.election, actual.heartbeat, actual.pre_vote

---For upper bounds, which a short timeout does not lower.
---@type number
common.longest_election = deployed and deployed.E or math.max(asked.election, 1*s)

---A client's timeout that outlasts an election; nil if the default does.
---@type number?
common.patience = common.longest_election > 1*s and 7 * common.longest_election or nil

---Adds timing, TLS and authentication to a scenario's cluster options, if the parameters ask for them.
---@param options? table
---@param fewest? integer members that a deployment must have; by default 3, so that one may fail
---@return table
function common.cluster(options, fewest)
  options, fewest = options or {}, fewest or 3
  if deployed and deployed.members < fewest then options.members = options.members or fewest end
  options.tls, options.auth = param("tls", false), param("auth", false)
  for name, value in pairs(asked) do
    if value ~= USUAL[name] then options[name] = value end
  end
  return options
end

---Waits until every member serves, then for a random part of a second.
---@param c faultline.cluster
---@return faultline.member leader
function common.settle(c)
  c:await_healthy()
  sleep(random() * s)
  return c:await_leader()
end

---@param c faultline.cluster
---@param member faultline.member
---@param timeout? number
---@return faultline.client client connected to this member only
function common.client_of(c, member, timeout)
  local client = c:client { endpoints = { member }, timeout = timeout, reconnect = 1*s }
  expect(client:status(member), "the member accepts a connection")
  return client
end

---@type fun(member: faultline.member)
common.kill = require("guarantees").kill

---Retries with short deadlines, because a write that goes to a dead leader only times out.
---@param c faultline.cluster
---@param endpoints? faultline.member[]
---@return number seconds until a write succeeded
function common.time_to_write(c, endpoints)
  local began = now()
  local client = c:client { endpoints = endpoints, timeout = 200*ms, reconnect = 1*s }
  eventually(function() return client:put("probe", "x") end, { within = 60*s + 10 * E })
  return now() - began
end

---@param client faultline.client
---@param key string
---@return number time at which the key was first seen to be gone
function common.await_deletion(client, key)
  eventually(function() return client:get(key) == nil end, { within = 60*s + 10 * E, every = 200*ms })
  return now()
end

return common
