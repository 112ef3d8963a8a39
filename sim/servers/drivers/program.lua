-- SPDX-License-Identifier: Apache-2.0
-- Client programs: processes that take one operation per line of JSON, and answer it with one line.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local shared = native.shared
local program = {}

local serial = 0

---@param name string
---@return boolean
function program.performs(name)
  local client = shared.driver.client
  for _, own in ipairs(client and client.operations or {}) do
    if own == name then return true end
  end
  return false
end

---@param what string
---@return table
function program.command(what)
  local command = {}
  for key, value in pairs(shared.driver.client) do command[key] = value end
  command.operations, command.exits = nil, nil
  return check.command(what, command)
end

---@param m table
---@return { handle: driver.handle, member: table }
function program.connect(m)
  local handle = tasks.handle(native.spawn(program.command("client")))
  table.insert(tasks.current("client").owned, handle)
  return { handle = handle, member = m }
end

---@param what string
---@param handle driver.handle
---@return table
local function read_reply(what, handle)
  while #handle.pieces == 0 do
    if handle.result then tasks.raise("fail", "the client program exited with status " .. handle.result) end
    tasks.wait(handle, "the client program")
  end
  local line = table.remove(handle.pieces, 1)
  local is_json, reply = pcall(native.json_decode, line)
  check.that(is_json and type(reply) == "table", what, line,
    "a JSON object on one line; write everything else to standard error")
  return reply
end

---@param ops table[]
---@param level string
---@param is_final boolean
---@return string
local function transaction_fields(ops, level, is_final)
  local steps, pauses = {}, {}
  for i, op in ipairs(ops) do
    steps[i] = ('["%s",%d,%s]'):format(op[1] == "read" and "r" or "append", op[2], op[3] or "null")
    pauses[i] = op.pause
  end
  return ('"value":[%s],"isolation":%s,"pauses":%s,"final":%s'):format(table.concat(steps, ","),
    native.json_encode(level), native.json_encode(pauses), is_final)
end

---@param what string
---@param ops table[]
---@param done any
---@return table[]
local function reads_of(what, ops, done)
  check.that(type(done) == "table" and #done == #ops, what, done, "the transaction, with the result of each read")
  local reads = {}
  for i, op in ipairs(ops) do
    check.that(type(done[i]) == "table" and done[i][2] == op[2], what, done[i], "the operations in the same order")
    if op[1] == "read" then reads[#reads + 1] = done[i][3] or {} end
  end
  return reads
end

---@param request table
---@return string
local function request_fields(request, ...)
  if request.name == "transact" then return transaction_fields(...) end
  if request.is_custom then return '"value":' .. native.json_encode((...)) end
  local values = table.pack(...)
  local is_read = request.name:find("^read_") -- Its last argument is a field of its own.
  local count = (is_read or request.name == "put" and values[3] == nil) and values.n - 1 or values.n
  for i = 1, count do values[i] = native.json_encode(values[i]) end
  return ('"value":[%s]%s'):format(table.concat(values, ",", 1, count),
    is_read and ',"final":' .. tostring(request.is_final) or "")
end

local RETURNS_TRUE = { put = true, delete = true, revoke = true, append = true, add = true, enqueue = true }

---Acts as the driver's function for this request.
---@param request table
---@return fun(connection: table, ...): any, any
function program.operation(request)
  return function(connection, ...)
    local what = ("%s: client: reply to %s"):format(shared.path, request.name)
    local id = serial + 1
    serial = id
    tasks.current("client").has_sent = true
    native.send(connection.handle.id, ('{"id":%d,"f":"%s","member":"%s",%s}\n'):format(id, request.name,
      connection.member.name, request_fields(request, ...)))
    local reply = read_reply(what, connection.handle)
    check.that(reply.id == id, what .. ": id", reply.id, tostring(id))
    check.one_of(what .. ": type", reply.type, { "ok", "fail", "info" })
    if reply.type == "fail" and reply.redirect then
      tasks.raise("redirect", "redirected", reply.redirect ~= true and network.member_id(what, reply.redirect) or nil)
    elseif reply.type ~= "ok" then
      tasks.raise(reply.type == "fail" and "reject" or "info", tostring(reply.error or reply.type))
    end
    local result = request.name == "transact" and reads_of(what, (...), reply.value) or reply.value
    if RETURNS_TRUE[request.name] and (request.name ~= "append" or result == nil) then result = true end
    return result, request.arguments and reply.member or nil
  end
end

return program
