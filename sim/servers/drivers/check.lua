-- SPDX-License-Identifier: Apache-2.0
-- Checks of the values that a driver supplies. The message handler adds the driver's file and line.
local require = ...
local native = require "native"
local shared = native.shared
local check = {}

---@type table<any, string> by key. Each request names its place in case it fails, and the search is slow.
local found_places = {}

---Tables record no lines, so this looks for the field in the text.
---@param key any
---@return string
function check.place_of(key)
  local place = type(shared.driver[key]) == "function" and native.place(shared.driver[key])
  if place then return place end
  if found_places[key] then return found_places[key] end

  local code = (" " .. shared.text):gsub("%f[%S]%-%- [^\n]*", "")
  local offset = code:find("%f[%w_-]" .. tostring(key):gsub("%p", "%%%0") .. "%s*=") or 1
  found_places[key] = ("%s:%d"):format(shared.path, select(2, code:sub(1, offset):gsub("\n", "")) + 1)
  return found_places[key]
end

---@param key string
---@return string
function check.at(key) return ("%s: %s"):format(check.place_of(key), key) end

---@param is_good any
---@param what string
---@param value any
---@param expected string
function check.that(is_good, what, value, expected)
  if is_good then return end
  if type(value) == "string" then value = native.hide(value) end -- A secret that is cut would not be recognised.
  error(("%s: found %s, expected %s"):format(what, native.describe(value), expected), 0)
end

---@param what string
---@param value any
---@param names string[]
function check.one_of(what, value, names)
  for _, name in ipairs(names) do
    if name == value then return end
  end
  local near = type(value) == "string" and native.nearest(value, names)
  check.that(false, what, value, near and ('"%s"'):format(near) or "one of: " .. table.concat(names, ", "))
end

---@param what string
---@param options any
---@param names string[]
---@return table
function check.options(what, options, names)
  check.that(options == nil or type(options) == "table", what, options, "a table")
  for key in pairs(options or {}) do check.one_of(what, key, names) end
  return options or {}
end

---Whole numbers lose their ".0", because durations are floats.
---@param what string
---@param value any
---@return string
function check.text(what, value)
  if type(value) == "number" then return tostring(math.tointeger(value) or value) end
  check.that(type(value) == "string", what, value, "a string")
  return value
end

---@param what string
---@param value any
---@return number
function check.duration(what, value)
  check.that(type(value) == "number" and value >= 0 and value <= 1e6, what, value, "a duration in seconds")
  return value
end

---@param what string
---@param value any
---@param most integer
---@return integer
function check.count(what, value, most)
  local number = math.tointeger(tonumber(value or "") or 0) or 0
  check.that(number >= 1 and number <= most, what, value, "a whole number from 1 to " .. most)
  return number
end

---@param what string
---@param command any
---@return { arguments: string[], environment: string[], directory: string? }
function check.command(what, command)
  check.that(type(command) == "table", what, command, 'a command such as { "program", "argument" }')
  local out, count, names = { arguments = {}, environment = {} }, 1, {}
  for key in pairs(command) do
    if math.type(key) == "integer" then count = math.max(count, key) else check.one_of(what, key, { "env", "cwd" }) end
  end
  for i = 1, count do
    out.arguments[i] = check.text(("%s: word %d of the command"):format(what, i), command[i])
    check.that(not out.arguments[i]:find("\0"), what, command[i], "no zero byte in an argument")
  end
  for i, path in ipairs(shared.driver.programs) do names[i] = path:match("[^/]*$") end
  out.arguments[1] = out.arguments[1]:match("[^/]*$")
  check.one_of(what .. ": the program must be listed in `programs`", out.arguments[1], names)
  check.that(type(command.env or {}) == "table", what .. ": env", command.env, '{ NAME = "value" }')
  for name, value in pairs(command.env or {}) do
    check.that(type(name) == "string", what .. ": env", value, '{ NAME = "value" }')
    table.insert(out.environment, name .. "=" .. check.text(what .. ": env." .. name, value))
  end
  out.directory = command.cwd and check.text(what .. ": cwd", command.cwd)
  return out
end

return check
