-- SPDX-License-Identifier: Apache-2.0
-- Performs a driver's operations from their templates. reply_meaning.lua decides what each reply shows.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local replies = require "drivers.replies"
local meaning = require "drivers.reply_meaning"
local requests = require "drivers.template_requests"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local template = require "drivers.template"
local shared = native.shared
local assert = native.assert
local is_written = meaning.is_written
local describe_failure, note_doubt = requests.describe_failure, requests.note_doubt
local client = { KINDS = meaning.KINDS, note_write = meaning.note_write, begin_write = meaning.begin_write }

local WITNESS_KEY = "faultlinewitness"

-- --- sending ---

---@type fun(name: string, m: table, key: string, value: string?): driver.reply
local function send(name, m, key, value) return requests.send(name, m, { key = key, value = value }) end

---Makes a further request to test a reply, which stays the task's last one.
---@type fun(fn: function, ...: any): boolean, any
local function aside(fn, ...)
  local task = tasks.current("request")
  local sent, received, reply, performer = task.sent, task.received, task.reply, task.performer
  local is_ok, result = tasks.try(fn, ...)
  task.sent, task.received, task.reply, task.performer = sent, received, reply, performer
  return is_ok, result
end

---@type fun(name: string, m: table, key: string, value: string?): any
local function perform(name, m, key, value) return shared.driver[name](shared.connection_for(name, m), key, value) end

-- --- operations ---

---@type fun(name: string, m: table, key: string, value: string?): true
local function write(name, m, key, value)
  local reply = send(name, m, key, value)
  local outcome, match = meaning.of_write(name, reply)
  if outcome == "success" then return true end
  if outcome == "doubtful success" then
    note_doubt(name, reply, key)
    meaning.note_success(match)
    return true
  end

  if outcome == "read back" then
    local is_read, found = aside(perform, "get", m, key)
    if is_read and found == value then
      if match then note_doubt(name, reply, key) end
      return true
    end
  end
  tasks.raise("fail", describe_failure(name, reply, key))
end

---For a reply that may also be a failure. The member must repeat it between two requests that it serves. A read of
---an old key is tried first, because a write fails on a stale member, or brings that member up to date.
---@type fun(name: string, m: table, key: string): boolean
local function confirms_absence(name, m, key)
  local found, absent = table.unpack(client.KINDS[name])
  assert(name == "get", "only a read that needs a quorum is confirmed")
  native.note("an absent key looks like a failure, so it counted only if the member served other requests around it")
  local witness = meaning.oldest_key(key)
  local function serves_witness() return meaning.find_value(found, send(name, m, witness), witness) ~= nil end

  if not (witness and serves_witness()) then
    local value = native.unique_value()
    witness = WITNESS_KEY
    client.note_write(witness, value)
    if perform("put", m, witness, value) ~= true then return false end
  end
  return replies.match(absent, send(name, m, key)) ~= nil and serves_witness()
end

---@type fun(name: string, m: table, key: string): string?
local function read(name, m, key)
  local has_existed = meaning.must_exist(key)
  local reply = send(name, m, key)
  local outcome, match, value = meaning.of_read(name, reply, key, tasks.current(name).scope.is_session)
  if outcome == "failure" then tasks.raise("redirect", describe_failure(name, reply, key)) end

  local is_unlearned = match.distance > shapes.SAME
  if outcome == "value" then
    if is_unlearned then note_doubt(name, reply, key) end
    return value
  end

  local advice = is_unlearned and replies.note_unlearned(name, client.KINDS[name][2], reply, key, is_written)
  if outcome == "doubtful absence" then
    native.note_doubt(key, advice)
  elseif outcome == "unconfirmed absence" then
    local would_be_stale = has_existed and meaning.must_exist(key) and not shared.driver.stale_reads
    local is_ok, is_confirmed = aside(confirms_absence, name, m, key)
    if is_ok and is_confirmed then
      if advice and match.is_partial and tasks.current(name).scope.is_session then native.note_doubt(key, advice) end
      return nil
    end

    if would_be_stale then
      native.log(("driver: m%d gave the reply for an absent key to a read of %s"):format(m.id, network.quote(key)))
    end
    if not shared.driver.stale_reads then replies.exempt_unconfirmed_absence(reply, match) end
    if advice and match.is_partial then requests.note_unreadable(name, advice) end
    tasks.raise("redirect", "the read failed, or the key is absent")
  end
  return nil
end

local operations = {}

function operations.put(m, key, value, lease)
  if not lease then return write("put", m, key, value) end

  local leases = require "drivers.template_leases"
  if shared.is_template.lookup then return write("put", m, key, leases.tag(m, key, value, lease)) end
  return leases.put_with_lease(m, key, value, lease)
end

function operations.delete(m, key) return write("delete", m, key, nil) end

for _, name in ipairs { "get", "get_own" } do
  operations[name] = function(m, key)
    if not shared.is_template.lookup then return read(name, m, key) end
    return require("drivers.template_leases").read_untagged(m, function() return read(name, m, key) end)
  end
end

-- No notation says that a key must be absent, so such a swap can only fail. The shipped scenarios then use a put.
function operations.cas(m, key, expected, value)
  if not expected and perform("get", m, key) then return false end
  if not expected then tasks.raise("reject", "invalid argument") end

  replies.note_sent(expected)
  return (requests.decide("cas", m, { key = key, expected = expected, value = value }, key))
end

-- --- the driver's fields ---

local LEASE_FIELDS = { grant = true, renew = true, revoke = true, lookup = true }
local CHANGE_FIELDS = { add_member = true, remove_member = true, members = true, leave = true, compact = true }

---@type fun(name: string): function?
local function function_for(name)
  if LEASE_FIELDS[name] then return require("drivers.template_leases").operations[name] end
  if CHANGE_FIELDS[name] then return require("drivers.template_changes").operations[name] end
  return operations[name]
end

---@param driver table
local function check_leases(driver)
  local is_template = shared.is_template
  for _, name in ipairs { "renew", "revoke" } do
    check.that(not (driver.grant and driver[name]) or is_template[name] == is_template.grant, check.at(name),
      driver[name], "grant, renew and revoke to be all strings, or all functions")
  end

  check.that(not driver.put_with_lease or is_template.put and driver.grant, check.at("put_with_lease"),
    driver.put_with_lease, "it only with `grant`, and with `put` as a string")
  local has_ttl = not is_template.grant or not requests.has_fixed_ttl() or driver.min_ttl
  check.that(has_ttl, check.at("grant"), driver.grant, "a request with {ttl} or {ttl_ms}, or else the field min_ttl")
  local can_look_up = is_template.grant and is_template.put and is_template.get and not driver.put_with_lease
  check.that(not driver.lookup or can_look_up, check.at("lookup"), driver.lookup,
    "it only in place of put_with_lease, and with grant, put and get as strings")
  check.that(not (is_template.grant and is_template.put) or driver.put_with_lease or driver.lookup, check.at("grant"),
    nil, "`put_with_lease` as well, or `lookup` if the server's leases hold no keys")
end

---Replaces the driver's strings with functions.
---@param driver table
---@param names string[] of the fields that are strings
---@return template.text? port of the first request; nil if all are commands
function client.install(driver, names)
  local first
  for _, name in ipairs(names) do
    if CHANGE_FIELDS[name] and not template.is_request(driver[name]) then
      require("drivers.template_changes").add_command(name)
    else
      local request = requests.add(driver, name)
      first = first or request
    end
  end
  check_leases(driver)
  for _, name in ipairs(names) do driver[name] = function_for(name) or driver[name] end

  if requests.parsed.put then meaning.value_place = requests.parsed.put.places.value end
  replies.declare(driver.replies, first and first.method)
  requests.add_headers(driver)
  return first and first.port
end

return client
