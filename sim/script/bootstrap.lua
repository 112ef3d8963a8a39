-- What an operator does, and waits for, to bootstrap real etcd: creating a discovery token, and adding the initial
-- learners. It calls the bindings directly, so that shrinking and `explain` see only the scenario's own call.
-- See https://etcd.io/docs/v3.6/dev-internal/discovery_protocol/
-- SPDX-License-Identifier: Apache-2.0
local require = ...
local native = require "native"
local cluster = native.cluster_methods
local steps = {}

-- A scenario may give these names other meanings.
local now, sleep, tonumber = now, sleep, tonumber

local REGISTRY = "/_etcd/registry/"
local PATIENCE, RETRY = 30, 0.1 -- In seconds.
local base64 = native.base64

---Asks from the service's own machine, so that partitions do not matter. It retries while the service starts.
---@param call string the scenario's, for errors
---@param method string
---@param path string
---@param json? table
---@return table reply
local function ask(call, method, path, json)
  local deadline = now() + PATIENCE
  repeat
    local response = native.http(native.cluster, method, "http://localhost:2379" .. path,
      { on = "discovery", json = json })
    if response and response.status < 500 and response.json then return response.json end
    sleep(RETRY)
  until now() > deadline
  return native.refuse(("%s: the discovery service has not answered for %d s; restart or resume it first")
    :format(call, PATIENCE))
end

local protocol ---@type integer? 2 or 3, once the service exists
local has_size = {} ---@type table<string, boolean> by token

---Starts the service if necessary, and creates the token unless it exists.
---@param token string
---@param size? string
function steps.open(token, size)
  if not protocol then
    protocol = native.start_service()
    ask("c:bootstrap", "GET", "/version")
  end
  if not size or has_size[token] then return end
  local key = REGISTRY .. token .. "/_config/size"
  if protocol == 2 then
    local escaped = size:gsub("%W", function(letter) return ("%%%02X"):format(letter:byte()) end)
    ask("c:bootstrap", "PUT", "/v2/keys" .. key .. "?value=" .. escaped)
  else
    ask("c:bootstrap", "POST", "/v3/kv/put", { key = base64(key), value = base64(size) })
  end
  has_size[token] = true
end

---@param token string
---@return integer
function steps.registered(token)
  local call, folder = "discovery:registered(token)", REGISTRY .. token
  if protocol == 2 then
    local node = ask(call, "GET", "/v2/keys" .. folder .. "?quorum=true").node
    return node and node.nodes and #node.nodes or 0
  end
  local range = { key = base64(folder .. "/members/"), range_end = base64(folder .. "/members0"), count_only = true }
  return tonumber(ask(call, "POST", "/v3/kv/range", range).count or 0)
end

---Adds and starts an initial learner once the voters have a leader. It gives up when the scenario ends.
---@param m faultline.member
function steps.join(m)
  local c = native.cluster
  while native.is_running() and native.must_join(m) do
    local is_added = c:leader() and cluster.add_member(c, { on = m, learner = true, start = false })
    if is_added and not m.alive then native.start(c, "c:bootstrap", m) else sleep(RETRY) end
  end
  native.end_join(m)
end

---Delays a scenario until its initial learners serve.
---@param run function
---@param c faultline.cluster
---@param point? table
function steps.run_with_learners(run, c, point)
  native.await_healthy(c, { within = PATIENCE + 30 * E })
  return run(c, point)
end

return steps
