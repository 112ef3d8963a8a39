-- An administrator changes a user's roles and permissions while the user works. The `permission` checker decides.

local permissions = {}

local KEYS = { "app/a", "app/b", "app/c" }
local RANGES = { { "app/a" }, { "app/b" }, { "app/a", "app/c" }, { "app/b", "app0" }, { "app/", "app0" } }
local ROLES = { "app", "extra" }

---@param root faultline.client
local function grant(root)
  root:grant_permission(choose(ROLES), choose { "read", "write", "readwrite" }, table.unpack(choose(RANGES)))
end

---@type fun(root: faultline.client)[]
local CHANGES = {
  function(root) root:add_user("ada", "secret") end,
  function(root) root:add_role(choose(ROLES)) end,
  function(root) root:grant_role("ada", choose(ROLES)) end,
  grant, grant, grant,
  function(root) root:revoke_permission(choose(ROLES), table.unpack(choose(RANGES))) end,
  function(root) root:revoke_role("ada", choose(ROLES)) end,
  function(root) root:set_password("ada", "secret") end,
  function(root) root:remove_role(choose(ROLES)) end,
  function(root) root:remove_user("ada") end,
}

---@return string key
---@return string? range_end
local function random_range() return choose(KEYS), choose { false, "app/d", "app0" } or nil end

---@param depth integer
---@return faultline.txn_options
local function transaction(depth)
  local key, range_end = random_range()
  local step = choose {
    { "put", key, unique_value(), { prev_kv = random(2) == 1 } }, { "delete", key, { prev_kv = random(2) == 1 } },
    range_end and { "range", key, range_end } or { "get", key },
  }
  if depth > 0 and random(3) == 1 then step = { "txn", transaction(depth - 1) } end
  local compare = random(2) == 1 and { { choose(KEYS), "version", ">", 0 } } or {}
  return { compare = compare, [choose { "success", "success", "failure" }] = { step } }
end

---@param user faultline.client
local function watch(user)
  local key, range_end = random_range()
  local opened = user:watch(key, { ["end"] = random(4) == 1 and "\0" or range_end })
  if not opened then return end
  local _ = opened:next { within = 200*ms }
  opened:cancel()
end

---@type fun(user: faultline.client)[]
local REQUESTS = {
  function(user) user:put(choose(KEYS), unique_value(), { prev_kv = random(2) == 1 }) end,
  function(user) user:get(choose(KEYS), { serializable = random(3) == 1 }) end,
  function(user) user:range(choose(KEYS), choose { "app/d", "app0", "\0" }) end,
  function(user) user:delete(choose(KEYS), choose { false, "app/d" } or nil, { prev_kv = random(2) == 1 }) end,
  function(user) user:txn(transaction(1)) end,
  watch,
}

-- A seed makes only some kinds of request, so that a missing check in one does not end every run.
---@param swarm swarm.state
---@param root faultline.client
function permissions.run(swarm, root)
  local user = swarm.c:client { user = "ada", password = "secret", timeout = 3*s, reconnect = 1*s }
  local requests = { table.unpack(shuffle { table.unpack(REQUESTS) }, 1, 3) }
  root:add_user("ada", "secret")
  for _, role in ipairs(ROLES) do
    root:add_role(role)
    root:grant_role("ada", role)
  end
  grant(root)
  swarm:work(400*ms, function()
    if random(3) == 1 then choose(CHANGES)(root) end
    choose(requests)(user)
  end)
end

return permissions
