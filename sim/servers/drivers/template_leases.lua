-- SPDX-License-Identifier: Apache-2.0
-- Performs a driver's operations on leases from their templates.
--
-- Some servers have leases that hold no keys, such as locks and tokens. With `lookup`, a value that is written with
-- such a lease carries the lease's number, and reads as absent once the server says that the lease has ended.
local require = ...
local native = require "native"
local check = require "drivers.check"
local meaning = require "drivers.reply_meaning"
local requests = require "drivers.template_requests"
local tasks = require "drivers.tasks"
local shared = native.shared
local learned = shared.learned
local leases = {}

local TAG = ".lease"

---@class template.lease
---@field id? string the server's; nil if no request has {lease}
---@field number integer Faultline's
---@field ttl integer

local lease_count = 0
---@type table<string, { value: string, lease: template.lease }> by the value that the server stores
local tagged = {}

---@type fun(ttl: integer): template.lease
function leases.new(ttl)
  if requests.has_fixed_ttl() then ttl = math.tointeger(shared.driver.min_ttl) end
  lease_count = lease_count + 1
  return { number = lease_count, ttl = ttl }
end

---@return boolean # whether some request needs the id from a grant's reply
function leases.need_ids()
  for _, request in pairs(requests.parsed) do
    if request.places.lease then return true end
  end
  return not shared.is_template.put
end

---Outside a string of JSON, an id of digits is sent as a number.
---@param lease template.lease|any a driver's function `grant` may return anything
---@param values? table
---@return table
function leases.values_of(lease, values)
  values = values or {}
  if not shared.is_template.grant then
    check.that(type(lease) ~= "table", check.at("grant"), lease, "a string or a number, for {lease}")
    lease = { id = tostring(lease), number = 0, ttl = 0 }
  end

  local id = lease.id or ""
  local number = id:find("^-?[1-9]%d*$") and math.tointeger(tonumber(id))
  values.lease = number and tostring(number) == id and number or id
  values.lease_number, values.ttl, values.ttl_ms = lease.number, lease.ttl, 1000 * lease.ttl
  return values
end

---A form that is only an id would fit any error, so an id must look like those of the first boot.
---@type fun(match: driver.match): boolean
local function has_plausible_id(match)
  local id = match.value
  if not id or id == "" or match.has_defaults and id == "0" then return false end
  if learned.has_numeric_ids then return id:find("^-?%d+$") ~= nil end
  if match.is_partial and id:find("%s") then return false end
  return match.shape.is_declared or id:find("%d") ~= nil and not id:find("%s")
end

leases.operations = {}

---@param m table
---@param ttl integer
---@param lease? template.lease the first boot passes its own
---@return template.lease
---@return integer ttl
function leases.operations.grant(m, ttl, lease)
  lease = lease or leases.new(ttl)
  local _, match = requests.decide("grant", m, leases.values_of(lease), meaning.LEASES)
  if leases.need_ids() and not has_plausible_id(match) then
    tasks.raise("fail", requests.describe_failure("grant", tasks.current("grant").reply))
  end

  lease.id = match.value
  return lease, lease.ttl
end

---@type fun(m: table, lease: template.lease): boolean
function leases.operations.renew(m, lease)
  return (requests.decide("renew", m, leases.values_of(lease), meaning.LEASES))
end

---@type fun(m: table, lease: template.lease): true
function leases.operations.revoke(m, lease)
  if not requests.decide("revoke", m, leases.values_of(lease), meaning.LEASES) then
    tasks.raise("reject", "lease not found")
  end
  return true
end

---@type fun(m: table, lease: template.lease): boolean
function leases.operations.lookup(m, lease)
  return (requests.decide("lookup", m, leases.values_of(lease), meaning.LEASES))
end

---@type fun(m: table, key: string, value: string, lease: any): true
function leases.put_with_lease(m, key, value, lease)
  if not requests.decide("put_with_lease", m, leases.values_of(lease, { key = key, value = value }), key) then
    tasks.raise("reject", "lease not found")
  end
  return true
end

---A lookup changes nothing, so after its failure another member may be asked.
---@type fun(m: table, lease: template.lease): boolean
local function is_held(m, lease)
  local has_answer, result = tasks.try(leases.operations.lookup, m, lease)
  if not has_answer then tasks.raise("redirect", result.reason) end
  return result
end

---@type fun(m: table, key: string, value: string, lease: template.lease): string # what the server must store
function leases.tag(m, key, value, lease)
  if not is_held(m, lease) then tasks.raise("reject", "lease not found") end

  local stored = value .. TAG .. lease.number
  tagged[stored] = { value = value, lease = lease }
  meaning.note_write(key, stored)
  return stored
end

---The key may have been overwritten before its lease ended, so it counts as absent only if a second read agrees.
---@type fun(m: table, read: fun(): string?): string?
function leases.read_untagged(m, read)
  local stored = read()
  while tagged[stored] do
    if is_held(m, tagged[stored].lease) then return tagged[stored].value end

    local again = read()
    if again == stored then return nil end
    stored = again
  end
  return stored
end

return leases
