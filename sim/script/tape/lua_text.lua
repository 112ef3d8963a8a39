-- SPDX-License-Identifier: Apache-2.0
-- Prints recorded values and actions as Lua. The caller says what members and results are called.
local concat, format, math_type, tonumber, tostring, type = table.concat, string.format, math.type, tonumber, tostring,
  type
local huge, ipairs = math.huge, ipairs

---A number, string or boolean stands for itself. Any other value is a node.
---@alias tape.value number|string|boolean|tape.node

---@class tape.node
---@field kind "code"|"table"|"member"|"result"|"concat"|"endpoints"|"function"
---@field text? string of code or a function
---@field items? tape.value[] a table's values, the parts of a string, a function's upvalues, or the endpoints' members
---@field keys? tape.value[] for a table's last items; or the names of the upvalues
---@field id? integer of a member
---@field action? integer that gave a result,
---@field slot? integer which of its results,
---@field path? (string|integer)[] the fields within that,
---@field offset? integer and what the script added
---@field is_revision? boolean
---@field literal? number|string what the result was in the recorded run

---@class tape.action
---@field form "call"|"assignment"|"hold"
---@field object? tape.value
---@field method string of an assignment, the variable
---@field args tape.value[]

---@alias tape.namer fun(node: tape.node): string

local text = {}

local keywords = {}
for word in ([[and break do else elseif end false for function goto if in local nil not or repeat return then
true until while]]):gmatch "%a+" do keywords[word] = true end

---@type fun(key: any): boolean
local function is_identifier(key) return type(key) == "string" and key:find "^[%a_][%w_]*$" and not keywords[key] end

---Digits beyond the 14th affect neither a duration nor its text.
---@type fun(x: number): string
local function number_text(x)
  if math_type(x) == "integer" then return format("%d", x) end
  if x ~= x then return "(0/0)" end
  if x == huge or x == -huge then return x > 0 and "(1/0)" or "(-1/0)" end
  if x == x // 1 and x > -1e15 and x < 1e15 then return format("%.0f", x) end
  return format("%.14g", tonumber(x))
end

---Workloads pad their values with one repeated byte.
---@type fun(x: string): string
local function string_text(x)
  local PADDING_MIN = 24
  local filler = x:sub(#x // 2 + 1, #x // 2 + 1)
  local first = #x >= PADDING_MIN and x:find(filler:rep(PADDING_MIN), 1, true)
  if not first then return (format("%q", x):gsub("\\\n", "\\n")) end

  local _, last = x:find(filler:gsub("%p", "%%%0") .. "+", first)
  local parts = { format("(%s):rep(%d)", string_text(filler), last - first + 1) }
  if first > 1 then parts = { string_text(x:sub(1, first - 1)), parts[1] } end
  if last < #x then parts[#parts + 1] = string_text(x:sub(last + 1)) end
  return concat(parts, " .. ")
end

---@type fun(values: tape.value[], name_of: tape.namer): string[]
local function texts_of(values, name_of)
  local parts = {}
  for i, value in ipairs(values) do parts[i] = text.value(value, name_of) end
  return parts
end

---@type fun(node: tape.node, name_of: tape.namer): string
local function table_text(node, name_of)
  local parts, listed = texts_of(node.items, name_of), #node.items - #node.keys
  for i, key in ipairs(node.keys) do
    local name = is_identifier(key) and key or "[" .. text.value(key, name_of) .. "]"
    parts[listed + i] = name .. " = " .. parts[listed + i]
  end
  return #parts == 0 and "{}" or "{ " .. concat(parts, ", ") .. " }"
end

---What follows the variable of a result: `.id`, or `[1].mod_revision + 1`.
---@type fun(node: tape.node): string
function text.selection(node)
  local selection = ""
  for _, key in ipairs(node.path) do
    selection = selection .. (is_identifier(key) and "." .. key or "[" .. text.value(key) .. "]")
  end

  local offset = node.offset or 0
  if offset > 0 then return selection .. " + " .. offset end
  if offset < 0 then return selection .. " - " .. -offset end
  return selection
end

---@type fun(value: tape.value, name_of: tape.namer?): string
function text.value(value, name_of)
  if type(value) == "number" then return number_text(value) end
  if type(value) == "string" then return string_text(value) end
  if type(value) == "boolean" then return tostring(value) end
  if value.kind == "code" then return value.text end
  if value.kind == "table" then return table_text(value, name_of) end
  if value.kind == "member" or value.kind == "result" then return name_of(value) end

  local parts = texts_of(value.items, name_of)
  if value.kind == "concat" then return concat(parts, " .. ") end
  if value.kind == "endpoints" then return "c:endpoints(" .. concat(parts) .. ")" end
  if #parts == 0 then return value.text end
  return format("(function(%s) return %s end)(%s)", concat(value.keys, ", "), value.text, concat(parts, ", "))
end

---@type fun(action: tape.action, name_of: tape.namer): string
function text.action(action, name_of)
  if action.form == "hold" then return 'note("hold")' end

  local args = texts_of(action.args, name_of)
  if action.form == "assignment" then return action.method .. " = " .. args[1] end

  local called = text.value(action.object, name_of) .. ":" .. action.method
  local takes_table = #args == 1 and type(action.args[1]) == "table" and action.args[1].kind == "table"
  if takes_table then return called .. " " .. args[1] end
  return called .. "(" .. concat(args, ", ") .. ")"
end

---@class tape.point
---@field name string
---@field member? tape.value
---@field peer? tape.value
---@field nth integer
---@field hold? tape.value
---@field only? integer the id of a member that did not yet exist when the point was set

---A call of `at`, up to its callback.
---@type fun(point: tape.point, name_of: tape.namer): string
function text.point(point, name_of)
  local options = {}
  for _, key in ipairs { "member", "nth", "peer", "hold" } do
    if point[key] then options[#options + 1] = key .. " = " .. text.value(point[key], name_of) end
  end
  return format("at(%q, { %s }", point.name, concat(options, ", "))
end

return text
