-- Performs random operations on leases and their keys. It expects nothing: the checker `lease` reads each lease at both
-- of its ends.

local kit = require "toolkit"

local leases = { LONG_TTL = 1*hour }

local BURST_COUNT = 20

local key_count = 0

---@return string
local function new_key()
  key_count = key_count + 1
  return "lease" .. key_count
end

-- Each key is written once, so that no write of unknown outcome hides its lease.
---@param client faultline.client
---@param ttl number
---@param count? integer of keys; default 1
---@return faultline.lease? lease nil unless the first key was stored
---@return string[] keys
---@return string value of the first key
function leases.hold(client, ttl, count)
  local lease, keys, value = client:grant(ttl), {}, unique_value()
  -- A driver that emulates leases, as with a TTL on each key, may know only the life of a single key.
  if lease and lease:emulated() then count = 1 end
  for _ = 1, lease and (count or 1) or 0 do
    local key = new_key()
    if not client:put(key, #keys == 0 and value or unique_value(), { lease = lease }) then break end
    table.insert(keys, key)
  end
  return #keys > 0 and lease or nil, keys, value
end

---@class swarm.held_lease
---@field client faultline.client
---@field lease faultline.lease
---@field ttl number
---@field due number its end, as far as the holder knows
---@field key string the key that was attached last
---@field value string of that key

---@param held swarm.held_lease
---@return any is_renewed
local function renew(held)
  local began = now()
  local is_renewed = held.lease:keepalive()
  if is_renewed then held.due = began + held.ttl end
  return is_renewed
end

-- What a holder can do with any lease, whether or not it has ended.
---@type fun(held: swarm.held_lease)[]
local ON_LEASE = {
  renew,
  function(held) -- Renewals must not add up.
    for _ = 1, BURST_COUNT do
      if not renew(held) then return end
    end
  end,
  function(held) held.lease:revoke() end,
  function(held) held.client:get(held.key) end,
  function(held) leases.hold(held.client, held.ttl) end, -- The next holder must not be affected.
}

-- What it can do if the server knows which keys belong to the lease.
---@type fun(held: swarm.held_lease)[]
local ON_KEYS = {
  function(held)
    held.key, held.value = new_key(), unique_value()
    held.client:put(held.key, held.value, { lease = held.lease })
  end,
  function(held) held.client:put(held.key, unique_value()) end,
  function(held) held.client:put(held.key, held.value) end,
  function(held) held.client:put(held.key, unique_value(), { lease = held.client:grant(3 * held.ttl) or nil }) end,
  function(held)
    if offers("delete") then held.client:delete(held.key) end
    held.client:put(held.key, unique_value())
  end,
}

leases.OPERATION_COUNT = #ON_LEASE + #ON_KEYS

-- Each returns how long the holder waits before an operation: not at all, until some time before the lease's end, until
-- a round trip before it, until just after it, and until it is long past.
---@type (fun(left: number, round_trip: number): number)[]
local PAUSES = {
  function() return 0 end,
  function(left) return random() * left end,
  function(left, round_trip) return left - random() * round_trip end,
  function(left) return left + random() * E / 2 end,
  function(left) return left + 2*s end,
}

---@param held swarm.held_lease
---@param deck string
local function operate(held, deck)
  local card = kit.deal(deck, leases.OPERATION_COUNT) -- A few leases thus have all operations.
  if card <= #ON_LEASE or held.lease:emulated() then
    ON_LEASE[(card - 1) % #ON_LEASE + 1](held)
  else
    ON_KEYS[card - #ON_LEASE](held)
  end
end

---@param client faultline.client
---@param ttl number
---@return swarm.held_lease?
local function take(client, ttl)
  local began = now()
  local lease, keys, value = leases.hold(client, ttl, random(3))
  return lease and { client = client, lease = lease, ttl = ttl, due = began + ttl, key = keys[1], value = value }
end

-- Takes a lease, performs one operation at once, and leaves the lease to its fate.
---@param client faultline.client
---@param ttl number
function leases.use_once(client, ttl)
  local held = take(client, ttl)
  if held then operate(held, "at once") end
end

-- Takes a lease, and performs one operation after its end.
---@param client faultline.client
---@param ttl number
function leases.use_late(client, ttl)
  local held = take(client, ttl)
  if not held then return end

  if random(2) == 1 then held.lease:revoke() else sleep(ttl + 2*s) end
  operate(held, "late")
end

-- Takes a lease, and performs a few operations at random times, also around and after its end.
---@param client faultline.client
---@param ttl number
function leases.use(client, ttl)
  local began = now()
  local held = take(client, ttl)
  local round_trip = (now() - began) / 2
  for _ = 1, held and random(0, 4) or 0 do
    sleep(math.max(0, choose(PAUSES)(math.max(0, held.due - now()), round_trip)))
    operate(held, "at any time")
  end
end

-- One step of a client under random faults.
---@param client faultline.client
function leases.step(client)
  if random(8) == 1 then leases.hold(client, leases.LONG_TTL) end -- A long lease must not delay short ones.
  leases.use(client, random(2, 5))
end

---@return boolean
function leases.apply() return offers("leases") and offers("registers") and checker_runs("lease") end

-- Takes leases that live through a scripted case, without any request during it.
---@param c faultline.cluster
---@return fun() release shows whether the present leader still knows the long lease, and its keys
function leases.accompany(c)
  if not leases.apply() then return function() end end

  local client = c:client { timeout = 3 * math.max(E, 1*s), reconnect = 1*s }
  local long = leases.hold(client, 24*hour, 2)
  leases.hold(client, math.ceil(8 * E))
  return function()
    if long and long:keepalive() then long:revoke() end
  end
end

return leases
