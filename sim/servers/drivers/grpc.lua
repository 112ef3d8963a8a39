-- SPDX-License-Identifier: Apache-2.0
-- Unary calls of gRPC, for templates and for a driver's functions.
--
-- Each call has its own connection, and is sent only after the server's settings have arrived. A failure before that
-- therefore had no effect.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local protobuf = require "drivers.protobuf"
local tasks = require "drivers.tasks"
local grpc = {}

local REPLY_BYTES_MAX, METADATA_MAX = 4 << 20, 16
local MALFORMED, NO_STATUS = -2, -1 -- As in enum grpc_code.
local STATUSES = {
  [0] = { "OK", 200 }, { "CANCELLED", 500 }, { "UNKNOWN", 500 }, { "INVALID_ARGUMENT", 400 },
  { "DEADLINE_EXCEEDED", 504 }, { "NOT_FOUND", 404 }, { "ALREADY_EXISTS", 409 }, { "PERMISSION_DENIED", 403 },
  { "RESOURCE_EXHAUSTED", 429 }, { "FAILED_PRECONDITION", 400 }, { "ABORTED", 409 }, { "OUT_OF_RANGE", 400 },
  { "UNIMPLEMENTED", 405 }, { "INTERNAL", 500 }, { "UNAVAILABLE", 503 }, { "DATA_LOSS", 500 },
  { "UNAUTHENTICATED", 401 },
}

---@type table<string, integer> the status of HTTP that templates treat alike
grpc.HTTP_STATUSES = {}
for _, status in pairs(STATUSES) do grpc.HTTP_STATUSES[status[1]] = status[2] end

---@class grpc.reply
---@field status string such as "OK" or "NOT_FOUND"
---@field message string of the status
---@field body string empty unless the status is "OK"
---@field fields table<integer, integer|string> the last value of each
---@field lists table<integer, (integer|string)[]> all values of each

---@type fun(what: string, path: any)
function grpc.check_path(what, path)
  check.that(type(path) == "string" and path:find("^/[%w_.]+/[%w_]+$"), what, path, '"/PACKAGE.SERVICE/METHOD"')
end

---@type fun(headers: table?): string[]
local function list_metadata(headers)
  check.that(type(headers or {}) == "table", "grpc: headers", headers, '{ name = "value" }')
  local list = {}
  for name, value in pairs(headers or {}) do
    check.that(type(name) == "string" and name:find("^[%w_.-]+$"), "grpc: headers", name, '{ name = "value" }')
    value = check.text("grpc: headers", value)
    check.that(not value:find("[^ -~]"), "grpc: headers", value, "one line of ASCII")
    table.move({ name:lower(), value }, 1, 2, #list + 1, list)
  end
  check.that(#list <= 2 * METADATA_MAX, "grpc: headers", #list // 2, "at most " .. METADATA_MAX)
  return list
end

---The request's outcome is unknown, and the report gets a warning.
---@param problem string
local function fail_malformed(problem)
  local text = "a gRPC reply is malformed: " .. problem
  tasks.current("grpc").is_malformed = true
  native.note(text)
  tasks.raise("fail", text)
end

---@param bytes string
---@return table<integer, integer|string> fields
---@return table<integer, (integer|string)[]> lists
function grpc.decode(bytes)
  local lists, problem = protobuf.decode(bytes)
  if not lists then fail_malformed(problem) end

  local fields = {}
  for number, list in pairs(lists) do fields[number] = list[#list] end
  return fields, lists
end

---@type fun(handle: driver.handle, name: string, moment: string)
local function fail_closed(handle, name, moment)
  local cause = handle.result or ""
  tasks.raise("fail", ("%s: %s"):format(name, cause ~= "" and cause or "the connection ended before " .. moment))
end

---@type fun(bytes: string): string
local function shown(bytes) return protobuf.text(protobuf.interpret(bytes, {}) or bytes) end

---@type fun(handle: driver.handle, name: string): grpc.reply
local function read_reply(handle, name)
  if not handle.code then fail_closed(handle, name, "the reply") end
  if handle.code == NO_STATUS then tasks.raise("fail", name .. ": the call ended without a gRPC status") end
  if handle.code == MALFORMED then fail_malformed(handle.text) end

  local reply = { status = (STATUSES[handle.code] or { "UNKNOWN" })[1], body = "" }
  reply.message = handle.text:gsub("%%(%x%x)", function(digits) return string.char(tonumber(digits, 16)) end)
  if reply.status == "OK" then reply.body = table.concat(handle.pieces) end
  reply.fields, reply.lists = grpc.decode(reply.body)
  return reply
end

---@param host any
---@param given_port integer
---@param path string
---@param request protobuf.message|string or its bytes
---@param options? { headers: table<string, string>?, timeout: number?, tls: boolean|table? }
---@return grpc.reply
function grpc.call(host, given_port, path, request, options)
  options = check.options("grpc", options, { "headers", "timeout", "tls" })
  grpc.check_path("grpc", path)
  local task, metadata = tasks.current("grpc"), list_metadata(options.headers)
  local timeout = options.timeout and check.duration("grpc: timeout", options.timeout)
  local bytes = type(request) == "string" and request or protobuf.encode("grpc", request)
  local id, port, tls = network.endpoint("grpc", host, given_port, options.tls)

  local name, handle = (id == 0 and host or "m" .. id) .. ":" .. port, tasks.handle(native.open_channel(id, port, tls))
  table.insert(task.owned, handle)
  task.is_grpc, task.has_tls = true, options.tls and true
  local handshake = task.has_tls and "the handshakes of TLS and HTTP/2" or "the handshake of HTTP/2"
  tasks.wait(handle, name .. ": " .. handshake, timeout)
  if handle.result or not native.call_unary(handle.id, path, bytes, REPLY_BYTES_MAX, table.unpack(metadata)) then
    fail_closed(handle, name, handshake)
  end

  task.has_sent, task.sent, task.received = true, ("GRPC %s %s"):format(path, shown(bytes)), nil
  while not (handle.code or handle.result) do tasks.wait(handle, name, timeout) end
  local reply = read_reply(handle, name)
  task.received = reply.status .. " " .. (reply.status == "OK" and shown(reply.body) or reply.message)
  tasks.close { handle }
  return reply
end

return grpc
