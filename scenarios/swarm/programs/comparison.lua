-- The steps of comparison.lua for a server with a Lua driver: the operations and faults that the driver declares. Which
-- member leads depends on timing, so no step asks.

local choices = require "choices"
local kit = require "toolkit"

local KEYS, LOGS = { "a", "b", "c", "a-b", "A.b" }, { 1, 2 }
local PATIENCE = 60 -- In election timeouts.
local LATENCY_TOLERANCE = 0.5*s
local SHORT_TTL, LONG_TTL = 4, 600 -- In seconds. The second outlasts a restart.
local LONG_SIZES = { 65, 129, 257, 1025, 4097, 65537 } -- Each is just above a usual limit.

-- A driver need only carry values of 64 bytes. With longer ones, the checkers of its data might blame the server for a
-- limit that both builds have, so such a seed relies on the comparison alone.
local has_long_values = offers("registers") and param("long_values", random(2) == 1)

local c ---@type faultline.cluster
local clients = {} ---@type table<faultline.member, faultline.client>
local lost ---@type faultline.member? the member that is down or cut off
local written = {} ---@type table<string, string> the last value sent for each key

---@return faultline.member[]
local function reachable() return kit.others(c:members(), lost) end

---@param m faultline.member
---@return faultline.client
local function client_of(m)
  clients[m] = clients[m] or c:client { endpoints = m, timeout = 10*s }
  return clients[m]
end

---@param call string
---@param input string
---@param is_write boolean
---@param send fun(): any, faultline.error?
local function observe_request(call, input, is_write, send)
  local sent = now()
  local result, err = send()
  local status = result == false and err and err.code or "ok"
  observe(call, input, { status = status, result = result, latency = status == "ok" and now() - sent or nil },
          { effect = is_write and status == "ok", tolerance = { latency = LATENCY_TOLERANCE } })
end

---@return string
local function draw_value()
  if has_long_values and random(2) == 1 then
    local size, word = choose(LONG_SIZES), random(1000) .. "."
    return word:rep(size):sub(1, size)
  end
  if random(5) > 1 then return tostring(random(1000)) end
  return choose { "0", "-1", "é", ("x"):rep(60) }
end

---@param value string
---@return string
local function describe(value)
  return #value > 64 and ("%s… (%d bytes)"):format(value:sub(1, 8), #value) or value
end

-- The checkers want a value that no other step has sent, and it must not depend on which steps ran.
---@return integer
local function draw_element() return random(999999999) end

-- Each returns the input, and a function that sends the request.
---@type table<string, { needs: string, is_write: boolean?, draw: fun(cli: faultline.client): string, function }>
local operations = {}

operations.get = { needs = "registers", draw = function(cli)
  local key = choose(KEYS)
  return key, function() return cli:get(key) end
end }

operations.put = { needs = "registers", is_write = true, draw = function(cli)
  local key, value = choose(KEYS), draw_value()
  written[key] = value
  return key .. " = " .. describe(value), function() return cli:put(key, value) end
end }

operations.delete = { needs = "delete", is_write = true, draw = function(cli)
  local key = choose(KEYS)
  return key, function() return cli:delete(key) end
end }

operations.cas = { needs = "cas", is_write = true, draw = function(cli)
  local key, value = choose(KEYS), draw_value()
  local expected = random(3) > 1 and written[key]
  local compare = expected and { key, "value", "=", expected } or { key, "version", "=", 0 }
  return ("%s = %s if it is %s"):format(key, describe(value), describe(expected or "absent")), function()
    local result, err = cli:txn { compare = { compare }, success = { { "put", key, value } } }
    return result and { succeeded = result.succeeded }, err
  end
end }

operations.transact = { needs = "transactions", is_write = true, draw = function(cli)
  local appended, element, read = choose(LOGS), draw_element(), choose(LOGS)
  return ("append %d to %d, read %d"):format(element, appended, read), function()
    return cli:transact { { "append", appended, element }, { "read", read } }
  end
end }

for name, needs in pairs { append = "logs", add = "sets", enqueue = "queues" } do
  operations[name] = { needs = needs, is_write = true, draw = function(cli)
    local key, element = choose(LOGS), draw_element()
    return ("%d to %d"):format(element, key), function() return cli[name](cli, key, element) end
  end }
end

operations.read_log = { needs = "logs", draw = function(cli)
  local key, from = choose(LOGS), choose { 0, 1, 2, 1000 }
  return ("%d from %d"):format(key, from), function() return cli:read_log(key, from) end
end }

operations.read_set = { needs = "sets", draw = function(cli)
  local key = choose(LOGS)
  return tostring(key), function()
    local elements, err = cli:read_set(key)
    if elements then table.sort(elements) end
    return elements, err
  end
end }

operations.dequeue = { needs = "queues", is_write = true, draw = function(cli)
  local key = choose(LOGS)
  return tostring(key), function() return cli:dequeue(key) end
end }

local OFFERED = kit.filter(choices.keys(operations), function(name) return offers(operations[name].needs) end)

local function request()
  local name, m = choose(OFFERED), choose(reachable())
  local input, send = operations[name].draw(client_of(m))
  observe_request(name, ("%s: %s"):format(m.name, input), operations[name].is_write or false, send)
  if operations[name].is_write then sleep(50*ms) end -- A replica may serve reads.
end

-- Keys and logs may elect their leaders separately, and the driver names only one of those.
---@param cli faultline.client
---@return boolean
local function serves_reads(cli)
  if offers("registers") and cli:get(KEYS[1]) == false then return false end
  return not offers("logs") or cli:read_log(LOGS[1], 0) ~= false
end

-- A member that never serves again shows that in the steps that follow.
local function await_service()
  local deadline = now() + PATIENCE * E
  for _, m in ipairs(reachable()) do
    client_of(m):disconnect() -- It would lose its next request on a connection that is already broken.
    while not serves_reads(client_of(m)) and now() < deadline do sleep(E / 4) end
  end
end

local function settle()
  sleep(lost and 4*E or E)
  if not (lost and lost.alive) then c:await_healthy { within = PATIENCE * E } end
  await_service()
end

local function repair()
  if not lost then return end
  observe("repair", lost.name, true)
  c:heal()
  if not lost.alive then lost:restart() end
  lost = nil
  settle()
end

local function restart()
  repair()
  local kind = choose { "crash", "crash", "power_off" }
  local victims = random(2) == 1 and c:members() or { choose(c:members()) }
  if not c:tolerates(kind) then return end
  observe("restart", kind .. " of " .. (#victims > 1 and "all" or victims[1].name), true)
  for _, m in ipairs(victims) do m[kind](m) end
  for _, m in ipairs(victims) do m:restart() end
  settle()
end

-- A lease's whole life is one step, so that it does not depend on which other steps ran.
local function use_lease()
  local m, ending = choose(reachable()), choose { "revoke", "revoke", "expiry", "restart" }
  local cli, key, ttl = client_of(m), "leased" .. draw_element(), ending == "expiry" and SHORT_TTL or LONG_TTL
  local input, lease = ("%s: %s, TTL %d s"):format(m.name, key, ttl), nil
  ---@param moment string
  local function read(moment)
    if not offers("registers") then return end
    observe_request("get", input .. ", " .. moment, false, function() return cli:get(key) end)
  end

  observe_request("grant", input, true, function()
    local granted, err = cli:grant(ttl)
    lease = granted
    return granted and true, err
  end)
  if not lease then return end
  if offers("registers") then
    observe_request("put", input, true, function() return cli:put(key, "1", { lease = lease }) end)
  end

  if ending == "restart" then restart() end
  if ending == "expiry" then sleep(ttl / 2) end
  observe_request("renew", input, false, function() return lease:keepalive() end)
  sleep(ending == "expiry" and ttl * 3 / 4 or 50*ms)
  read("while the lease lasts")

  if ending == "expiry" then
    sleep(2 * ttl)
  else
    observe_request("revoke", input, true, function() return lease:revoke() end)
    sleep(50*ms)
  end
  read("after the lease's end")
  observe_request("renew", input .. ", after its end", false, function() return lease:keepalive() end)
end

local function lose()
  local kind, m = choose { "crash", "isolate" }, choose(c:members())
  if lost or #c < 3 or not offers("failover") or not c:tolerates(kind) then return repair() end
  observe("fault", kind .. " of " .. m.name, true)
  lost = m
  if kind == "crash" then m:crash() else c:isolate(m) end
  settle()
end

local function audit()
  for _, m in ipairs(offers("registers") and reachable() or {}) do
    for _, key in ipairs(KEYS) do
      observe_request("get", ("%s: %s"):format(m.name, key), false, function() return client_of(m):get(key) end)
    end
  end

  local descriptors = 0 -- The sum does not depend on who leads.
  for _, m in ipairs(reachable()) do descriptors = descriptors + (m.descriptors or 0) end
  observe("resources", "", { descriptors = descriptors }, { tolerance = { descriptors = 5 * #c } })
end

local members = param("members", 0) -- 0: the driver's.
local system = { step_count = 100, cluster = { members = members > 0 and members or nil } }
if has_long_values then system.checks = { history = false, durability = false, store = false } end

---@param cluster faultline.cluster
---@return boolean can_continue
function system.begin(cluster)
  c = cluster
  if #OFFERED == 0 then error("the driver has no operation to compare; write a scenario that calls observe", 0) end
  c:await_healthy { within = PATIENCE * E }
  await_service()
  return true
end

---@return boolean can_continue
function system.step()
  local draw = random(12)
  if draw == 1 then
    choose { restart, restart, lose, lose, audit }()
  elseif draw == 2 and offers("leases") then
    use_lease()
  else
    request()
  end
  return true
end

function system.finish()
  repair()
  audit()
end

return system
