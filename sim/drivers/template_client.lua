-- SPDX-License-Identifier: Apache-2.0
-- Performs a driver's operations from their templates. reply_meaning.lua decides what each reply shows.
local require = ...
local native = require "native"
local check = require "drivers.check"
local grpc = require "drivers.grpc"
local network = require "drivers.network"
local protobuf = require "drivers.protobuf"
local replies = require "drivers.replies"
local meaning = require "drivers.reply_meaning"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local template = require "drivers.template"
local transport = require "drivers.template_transport"
local shared = native.shared
local assert = native.assert
local learned = shared.learned
local is_written = meaning.is_written
local client = { KINDS = meaning.KINDS, note_write = meaning.note_write, begin_write = meaning.begin_write }

local WITNESS_KEY = "faultlinewitness"

---@type table<string, template.request>, table<string, template.text>
local requests, headers = {}, {}
---@type table<string, integer>
local key_numbers = {}
local key_count, serial = 0, 0

-- --- sending ---

---@type fun(status: integer?, text: string): driver.reply
local function as_reply(status, text)
  local is_bare_value = is_written[text] or is_written[text:sub(1, -2)] -- A value may itself be JSON.
  return shapes.reply(status, text, not is_bare_value)
end

---@type fun(reply: grpc.reply): driver.reply
local function from_grpc(reply)
  if reply.status ~= "OK" then return shapes.reply(reply.status, reply.message, false) end
  local function read(is_packed) return protobuf.interpret(reply.body, replies.is_sent, is_packed) end
  return shapes.grpc_reply(read(), read)
end

---@type fun(name: string, m: table, key: string, value: string?): driver.reply
local function send(name, m, key, value)
  local request, task = requests[name], tasks.current(name)
  assert(request, "only an operation with a template is sent")
  if not key_numbers[key] then key_count, key_numbers[key] = key_count + 1, key_count + 1 end
  replies.note_sent(key)
  serial = serial + 1
  local values = { key = key, value = value, number = key_numbers[key], serial = serial }
  local is_encoded, body = pcall(template.fill, request.body, m, values)
  if not is_encoded then tasks.raise("reject", "invalid argument") end -- JSON has only UTF-8.

  local port = tonumber(template.fill(request.port, m))
  if not request.method then
    local function is_whole(text) return meaning.is_whole(name, as_reply(nil, text), key) end
    task.reply = as_reply(nil, transport.send_line(m, port, body, is_whole))
    return task.reply
  end

  local fields, path = {}, template.fill(request.path, m, values)
  if request.method ~= "GRPC" then
    fields = { ["Content-Type"] = request.content_type, ["Accept-Encoding"] = "identity" }
  end
  for header, parts in pairs(headers) do fields[header] = template.fill(parts, m, values) end
  if request.method == "GRPC" then
    local message = protobuf.encode_json(name, body)
    task.reply = from_grpc(grpc.call(m, port, path, message, { headers = fields, tls = request.has_tls }))
    return task.reply
  end

  local place = { id = m.id, port = port, path = path }
  local rules = {
    is_write = name == "put" or name == "delete",
    stays = name == "get_own" or not task.follows_redirects or learned.has_redirects == false,
    is_declared = function(status, text) return replies.is_declared(client.KINDS[name][1], as_reply(status, text)) end,
  }
  local status, text, origin = transport.send_http(request.method, place, { body = body, headers = fields }, rules)
  task.reply = as_reply(status, text)
  task.reply.is_redirect, task.reply.is_retrieved = origin == "redirect", origin == "retrieval"
  return task.reply
end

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

---@type fun(name: string, reply: driver.reply, key: string): string
local function describe_failure(name, reply, key)
  local task, label = tasks.current(name), "refusal"
  if shared.is_first_boot then
    label = "reply"
  elseif not (reply.is_retrieved or replies.is_refusal(reply)) then
    label = "unlearned reply"
    local advice = replies.note_unlearned(name, client.KINDS[name][1], reply, key, is_written)
    native.note_unrecognised(check.place_of(name) .. ": " .. advice)
  end
  return ("%s got the %s %s"):format(network.quote(task.sent), label, network.quote(task.received))
end

---@type fun(name: string, reply: driver.reply, key: string)
local function note_doubt(name, reply, key)
  local advice = replies.note_unlearned(name, client.KINDS[name][1], reply, key, is_written)
  if tasks.current(name).scope.is_session or name == "get_own" then native.note_doubt(key, advice) end
end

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
    if is_ok and is_confirmed then return nil end

    if would_be_stale then
      native.log(("driver: m%d gave the reply for an absent key to a read of %s"):format(m.id, network.quote(key)))
    end
    if not shared.driver.stale_reads then replies.exempt_unconfirmed_absence(reply, match) end
    tasks.raise("redirect", "the read failed, or the key is absent")
  end
  return nil
end

local operations = {}

function operations.put(m, key, value) return write("put", m, key, value) end

function operations.delete(m, key) return write("delete", m, key, nil) end

function operations.get(m, key) return read("get", m, key) end

function operations.get_own(m, key) return read("get_own", m, key) end

---Replaces the driver's strings with functions.
---@param driver table
---@return template.text port
function client.install(driver)
  local first
  for _, name in ipairs { "put", "get", "delete", "get_own" } do
    if type(driver[name]) == "string" then
      requests[name] = template.parse_request(check.at(name), driver[name], name == "put")
      check.that(driver.tls or not requests[name].has_tls, check.at(name), "GRPCS", "it only with tls = true")
      driver[name], shared.is_template[name] = operations[name], true
      first = first or requests[name]
    end
  end
  assert(first, "the client of templates has a request")
  if requests.put then meaning.value_place = requests.put.places.value end
  replies.declare(driver.replies, first.method)

  local what = check.at("headers")
  for name, text in pairs(driver.headers or {}) do
    check.that(type(name) == "string" and name:find("^[%w_-]+$"), what, name, '{ Name = "value" }')
    headers[name:lower():gsub("%f[%a]%a", string.upper)] = template.parse_header(what, check.text(what, text))
  end
  return first.port
end

return client
