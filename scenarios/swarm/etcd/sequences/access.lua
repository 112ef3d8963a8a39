-- A user works right after each change of permissions, before another change can refresh a cache. The `permission`
-- checker decides reads, writes and watches; what it does not cover has expectations here.

local api = require "etcd.api"

local refuses = api.refuses

---@type table<string, swarm.server_sequence>
local all = {}

---@param swarm swarm.state
---@return boolean?
local function has_auth(swarm) return swarm.world.cluster.auth end

---@param on swarm.stage
---@param name string of a new user and of its role
---@return faultline.client root
---@return faultline.client|false user
local function enrol(on, name)
  local root, m = on:patient_client(on.leader), choose { on.leader, on.followers[1] }
  local is_done = root:add_user(name, "secret") and root:add_role(name) and root:grant_role(name, name)
  return root, is_done and on.c:client { endpoints = m, user = name, password = "secret", timeout = 3*s }
end

-- The user may read a and b, write b and c, and do both with e.
---@param user faultline.client
local function try_edges(user)
  for key in ("abcd"):gmatch "." do
    key = "access/" .. key
    local requests = {
      { "get", key }, { "put", key, unique_value() }, { "put", key, unique_value(), { prev_kv = true } },
      { "delete", key },
      { "delete", key, key .. "0", { prev_kv = true } }, { "range", key, "access/f" }, { "delete", key, "access/f" },
      { "range", key, "\0" },
      { "txn", { compare = { { key, "version", ">", 0 } }, success = { { "get", "access/e" } } } },
      { "txn", { success = { { "get", key } } } }, { "txn", { success = { { "delete", key } } } },
      { "txn", { compare = { { "access/e", "version", "<", 0 } }, failure = { { "put", key, unique_value() } } } },
    }
    api.batch(user, #requests, function(i) return table.unpack(requests[i]) end)
    local watch = user:watch(key, { ["end"] = choose { key .. "0", "access/f" } })
    if watch then watch:cancel() end
  end
end

all.changed_permissions = {
  state = "a user worked right after each kind of change to its permissions", voters = 1, applies = has_auth,
  run = function(on)
    local root, user = enrol(on, "bob")
    if not user then return false end
    local function change(method, ...)
      root[method](root, ...)
      user:get("access/e")
      user:put("access/e", unique_value())
    end
    root:grant_permission("bob", "read", "access/a", "access/c")
    root:grant_permission("bob", "write", "access/b", "access/d")
    change("grant_permission", "bob", "readwrite", "access/e", "access/f")
    try_edges(user)
    change("revoke_permission", "bob", "access/e", "access/f")
    change("grant_permission", "bob", "readwrite", "access/e")
    change("grant_permission", "bob", choose { "read", "write" }, "access/e")
    change("revoke_role", "bob", "bob")
    change("grant_role", "bob", "bob")
    change("remove_role", "bob")
    root:add_role("bob")
    change("grant_permission", "bob", "readwrite", "access/e") -- The user does not have the new role of that name.
    change("grant_role", "bob", "bob")
    change("remove_user", "bob")
    change("add_user", "bob", "secret")
    return true
  end,
}

---@param on swarm.stage
---@param root faultline.client
local function try_tokens(on, root)
  local c, m, read = on.c, on.leader, { key = api.base64 "access/own" }
  refuses("a request without a token", api.post_as(c, m, "kv/range", read))
  local token = api.log_in(c, m, "eve", "secret")
  if not token then return end
  for path, body in pairs {
    ["maintenance/defragment"] = {}, ["maintenance/hash"] = {}, ["auth/user/list"] = {},
    ["auth/user/get"] = { name = "root" },
    ["cluster/member/add"] = { peerURLs = { "http://absent1:2380" }, isLearner = true },
    ["cluster/member/update"] = { ID = api.id(m), peerURLs = { ("http://%s:2380"):format(m.name) } },
    ["cluster/member/remove"] = { ID = api.id(on.followers[1] or m) },
  } do
    refuses(path .. " from a user", api.post_as(c, m, path, body, token))
  end
  if root:set_password("eve", "secret") then
    refuses("a token from before a change of password", api.post_as(c, m, "kv/range", read, token))
  end
  local lifetime = on.swarm.world.cluster.auth_ttl
  token = lifetime < 10*s and api.log_in(c, m, "eve", "secret")
  if token then
    sleep(lifetime + 2.5*s)
    refuses("an expired token", api.post_as(c, m, "kv/range", read, token))
  end
end

all.credentials = {
  state = "wrong credentials and a user's administrative requests were refused", voters = 1, applies = has_auth,
  run = function(on)
    local root, user = enrol(on, "eve")
    local lease = root:grant(1*hour)
    if not (user and lease and root:put("access/other", unique_value(), { lease = lease })) then return false end
    root:grant_permission("eve", "readwrite", "access/own")
    root:grant_permission("eve", "read", "access/other")
    refuses("a put with the lease of another user's key", user:put("access/own", unique_value(), { lease = lease.id }))
    refuses("the revocation of another user's key", user:lease(lease.id):revoke())
    for _, call in ipairs {
      { "add_user", "friend", "secret" }, { "add_role", "friend" }, { "grant_role", "eve", "eve" },
      { "grant_permission", "eve", "readwrite", "access/other" }, { "revoke_permission", "eve", "access/own" },
      { "revoke_role", "eve", "eve" }, { "remove_role", "eve" }, { "remove_user", "eve" },
    } do
      refuses(call[1] .. " from a user", user[call[1]](user, table.unpack(call, 2)))
    end
    refuses("a user name that is in use", root:add_user("eve", "other"))
    refuses("a role name that is in use", root:add_role("eve"))
    if api.has_gateway(on.swarm) then try_tokens(on, root) end
    if not root:set_password("eve", "changed") then return false end
    local function read(password)
      return on.c:client { endpoints = on.leader, user = "eve", password = password, timeout = 1*s }:get("access/own")
    end
    refuses("an old password", read "secret")
    api.accepts("a new password", read "changed")
    return true
  end,
}

return all
