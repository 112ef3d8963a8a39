-- SPDX-License-Identifier: Apache-2.0
-- Maps general operations to a driver's functions, and their results to JSON. sim/check/workloads/kinds.c has
-- the formats. Results are strict, because a driver's mistake would be blamed on the server.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local shared = native.shared
local operations = {}

local HINT = "; report errors with fail() or reject()"

---The driver's function for each operation.
operations.functions = { txn = "transact", send = "append", ["read-log"] = "read_log", add = "add",
  ["read-set"] = "read_set", enqueue = "enqueue", dequeue = "dequeue" }

---Text that is no integer is damaged data, which the checkers report as a value that nobody wrote.
---@param what string
---@param value any
---@return string
local function element(what, value)
  check.that(type(value) == "number" or type(value) == "string", what, value, "an integer or its digits" .. HINT)
  local whole = (type(value) == "number" or value:find("^%-?%d+$")) and math.tointeger(tonumber(value))
  return whole and tostring(whole) or native.json_encode((tostring(value):sub(1, 40):gsub("[^ -~]", "?")))
end

---@param what string
---@param values any
---@param write fun(what: string, value: any): string
---@return string
local function list(what, values, write)
  check.that(type(values) == "table" and (#values > 0 or next(values) == nil), what, values, "a list" .. HINT)
  local parts = {}
  for i = 1, #values do parts[i] = write(what, values[i]) end
  return "[" .. table.concat(parts, ",") .. "]"
end

---@param what string
---@param value any
---@return integer
local function offset(what, value)
  local whole = (type(value) == "number" or type(value) == "string") and math.tointeger(tonumber(value))
  check.that(whole and whole >= 0, what, value, "an offset" .. HINT)
  return whole
end

---@param what string
---@param pair any
---@return string
local function entry(what, pair)
  check.that(type(pair) == "table", what, pair, "{ offset, value }")
  return ("[%d,%s]"):format(offset(what, pair[1]), element(what, pair[2]))
end

---@type table<string, fun(what: string, result: any, value: any): string>
local encoders = {}

function encoders.transact(what, reads, ops)
  check.that(type(reads) == "table", what, reads, "it to return a list with the result of each read" .. HINT)
  local parts, count = {}, 0
  for i, op in ipairs(ops) do
    count = count + (op[1] == "r" and 1 or 0)
    parts[i] = ('["%s",%d,%s]'):format(op[1], op[2], op[3] or list(what .. ": read " .. count, reads[count], element))
  end
  check.that(#reads == count, what, #reads, count .. " results, one for each read")
  return "[" .. table.concat(parts, ",") .. "]"
end

function encoders.add(what, result)
  check.that(result == true, what, result, "it to return true" .. HINT)
  return "null"
end

encoders.enqueue = encoders.add

function encoders.append(what, result) return result == true and "null" or tostring(offset(what, result)) end

function encoders.read_log(what, result) return list(what, result, entry) end

function encoders.read_set(what, result) return list(what, result, element) end

function encoders.dequeue(what, result) return result == nil and "null" or element(what, result) end

---Gives the request the name of a driver's function, and its `operands`.
---@param request table
function operations.prepare(request)
  local arguments = native.json_decode(request.arguments)
  local value, options = arguments[1], arguments[2]
  request.value, request.is_final = value, options.final or false
  request.is_custom = not operations.functions[request.name]
  request.name = operations.functions[request.name] or request.name
  if request.is_custom then
    request.operands = { value, n = 1 }
  elseif request.name == "transact" then
    local ops, levels = {}, shared.driver.isolation
    for i, op in ipairs(value) do
      ops[i] = { op[1] == "r" and "read" or "append", op[2], op[3], pause = options.pauses and options.pauses[i] or 0 }
    end
    local level = options.isolation or levels and levels.serializable and "serializable" or nil
    for name in pairs(levels or {}) do level = level or name end
    request.operands = table.pack(ops, level, request.is_final)
  else
    request.operands = table.move(value, 1, #value, 1, {})
    if request.name:find("^read_") then table.insert(request.operands, request.is_final) end
    request.operands.n = #request.operands
  end
end

---@param what string
---@param request table
---@param result any
---@param server any who served it, if not the member that was asked
---@return string json
function operations.accept(what, request, result, server)
  check.that(result ~= nil or server == nil or request.name == "dequeue", what, server, "no second result" .. HINT)
  request.member = server ~= nil and network.member_id(what .. ": the second result", server) or request.member
  return request.is_custom and native.json_encode(result) or encoders[request.name](what, result, request.value)
end

return operations
