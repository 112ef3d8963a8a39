-- Expectations about single requests, and the parts of etcd's API that the built-in client lacks. The checkers also see
-- requests to the JSON gateway.

local api = {}

local BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

-- These say nothing about the request. A cluster that keeps returning them fails `progress`.
local TRANSIENT = {
  ["no leader"] = true, ["not leader"] = true, ["leader changed"] = true, ["unavailable"] = true, ["timeout"] = true,
  ["raft proposal dropped"] = true, ["corrupt cluster"] = true, ["invalid auth token"] = true,
}

---@param err faultline.error
---@return boolean
function api.is_transient(err) return err.unknown or TRANSIENT[err.code] or false end

---@param what string
---@param result any of a request that is not allowed
function api.refuses(what, result) expect(result == false, "etcd refuses " .. what) end

---@param what string
---@param result any of a valid request
---@param err? faultline.error
---@return any result
function api.accepts(what, result, err)
  if result == false then
    expect(api.is_transient(err), ("etcd accepts %s (%s)"):format(what, err.code))
  end
  return result
end

-- An expectation that depends on a default does not apply once the user has changed it.
---@param c faultline.cluster
---@param flag string in which `*` stands for any text
---@return boolean
function api.has_flag(c, flag)
  local pattern = flag:gsub("[-*]", { ["-"] = "%-", ["*"] = ".*" })
  for _, m in ipairs(c:members()) do
    if m.alive and table.concat(m:processes(), " "):find(pattern) then return true end
  end
  return false
end

-- The same for a flag that Faultline passes itself, and that --server-args repeats.
---@param c faultline.cluster
---@param flag string
---@return boolean
function api.is_overridden(c, flag) return api.has_flag(c, flag .. "*" .. flag) end

---@param bytes string
---@return string
function api.base64(bytes)
  return (bytes:gsub("..?.?", function(group)
    local bits, text = string.unpack(">I3", group .. "\0\0"), ""
    for i = 0, #group do
      local digit = (bits >> (18 - 6 * i) & 63) + 1
      text = text .. BASE64:sub(digit, digit)
    end
    return text .. ("="):rep(3 - #group)
  end))
end

local is_gateway_on -- nil until a member has answered.

-- c:http has no TLS. A configuration file or a variable can turn the gateway off too, which only a request shows.
---@param swarm swarm.state
---@return boolean
function api.has_gateway(swarm)
  local c = swarm.c
  local is_off = api.has_flag(c, "enable-grpc-gateway=false") or api.has_flag(c, "listen-client-http-urls")
  if is_off or c:endpoints():find "https:" then return false end

  if is_gateway_on == nil and c:leader() then
    local reply = c:http("POST", c:endpoints { c:leader() } .. "/v3/auth/role/list", { body = "{}" })
    if reply then is_gateway_on = reply.status ~= 404 end
    if is_gateway_on == false then record("skipped_gateway", 1) end
  end
  return is_gateway_on ~= false
end

--- A request and its reply on one line, for the report of a failure.
---@param request string
---@param reply table|false|nil from c:http
---@param err? faultline.error|string
---@return string
function api.exchange_text(request, reply, err)
  local BODY_MAX = 200
  if not reply then return ("%s ← %s"):format(request, type(err) == "table" and err.code or tostring(err)) end
  local body = (reply.body or ""):gsub("%s+", " "):gsub(" $", "")
  return ("%s ← %d %s"):format(request, reply.status, body:sub(1, BODY_MAX))
end

---@param c faultline.cluster
---@param m faultline.member
---@param path string after /v3/
---@param body table
---@param token? string
---@param exchange? { text: string? } receives the request and its reply
---@return table|false reply
---@return faultline.error? # its outcome is unknown unless etcd has blamed the request
function api.post_as(c, m, path, body, token, exchange)
  local text = next(body) and json.encode(body) or "{}"
  local options = { body = text, headers = { Authorization = token }, timeout = 3*s }
  local reply, err = c:http("POST", c:endpoints { m } .. "/v3/" .. path, options)
  if exchange then exchange.text = api.exchange_text(("POST /v3/%s %s"):format(path, text), reply, err) end
  if not reply then return false, { code = err.code, unknown = true } end
  if reply.status == 200 and reply.json then return reply.json end

  local message = type(reply.json) == "table" and reply.json.message or ("status %d"):format(reply.status)
  return false, { code = (tostring(message):gsub("^etcdserver: ", "")), unknown = reply.status >= 500 }
end

---@param c faultline.cluster
---@param m faultline.member
---@param user string
---@param password string
---@return string|false token
---@return faultline.error?
function api.log_in(c, m, user, password)
  local reply, err = api.post_as(c, m, "auth/authenticate", { name = user, password = password })
  return reply and reply.token, err
end

-- As root.
---@param swarm swarm.state
---@param m faultline.member
---@param path string
---@param body table
---@return table|false reply
---@return faultline.error?
function api.post(swarm, m, path, body)
  if not swarm.world.cluster.auth then return api.post_as(swarm.c, m, path, body) end

  local token, login_error = api.log_in(swarm.c, m, "root", "root")
  local reply, err = api.post_as(swarm.c, m, path, body, token or nil)
  if reply then return reply end
  return false, login_error or err
end

---@param m faultline.member
---@return string # its unsigned id in decimal, as the gateway wants it
function api.id(m)
  local id = tonumber(m.member_id, 16)
  local tens = (id >> 1) // 5
  return ("%d%d"):format(tens, id - tens * 10)
end

-- Starts one of the linearizable ways to read a key. etcd decides for each separately whether it needs a quorum.
---@param cli faultline.client
---@param key string
function api.send_read(cli, key)
  local get, exists = { "get", key }, { { key, "version", ">", 0 } }
  local unsafe = { "get", key, { serializable = true } }
  cli:async(table.unpack(choose {
    get, get, { "range", key, key .. "\0", { [choose { "count_only", "keys_only" }] = true } },
    { "txn", { success = { get } } }, { "txn", { compare = exists, success = { get }, failure = { get } } },
    { "txn", choose {
      { success = shuffle { get, unsafe } }, { compare = exists, success = { get }, failure = { unsafe } },
      { compare = { { key, "version", "<", 0 } }, success = { unsafe }, failure = { get } }, { compare = exists },
    } },
  }))
end

-- Sends the requests at once, so that they share messages and syncs, and waits for all.
---@param cli faultline.client
---@param count integer
---@param request fun(i: integer): ... the arguments of cli:async
---@return boolean have_all_succeeded
function api.batch(cli, count, request)
  local handles, have_all_succeeded = {}, true
  for i = 1, count do handles[i] = cli:async(request(i)) end
  for _, handle in ipairs(handles) do
    if handle:await() == false then have_all_succeeded = false end
  end
  return have_all_succeeded
end

-- Takes events until one has that revision, or none comes.
---@param watch faultline.watch|false
---@param revision integer
---@return boolean has_arrived
function api.drain(watch, revision)
  local event = watch
  while event do
    event = watch:next { within = 1*s }
    if event and event.mod_revision >= revision then return true end
  end
  return false
end

return api
