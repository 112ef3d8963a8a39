-- SPDX-License-Identifier: Apache-2.0
-- Turns a running script's values into data (lua_text.lua), and remembers which reply each came from.
--
-- Objects and tables are known by their identity, and ids by their value, which is unique. A revision is a small
-- number, so it is recognized only where the API takes one.
local require = ...
local native = require "native"
local globals = native.globals
local format, math_type, unpack = string.format, math.type, table.unpack
local ipairs, pairs, pcall, rawget, type = ipairs, pairs, pcall, rawget, type

local DEPTH_MAX, REPLY_DEPTH_MAX, REPLY_ITEMS_MAX, ID_DIGITS_MIN, REVISION_DISTANCE_MAX = 20, 3, 32, 10, 100
local FUNCTION_COUNT_MAX = 500 -- Copies of copies multiply, so a callback that reaches a large program never ends.
local NIL = { kind = "code", text = "nil" }
local ID_FIELDS = { id = true, ID = true, token = true }
local REVISION_FIELDS = { revision = true, mod_revision = true, create_revision = true }
local RETURNS_REVISION = { put = true, delete = true }

local origins = {}

---@type table<any, tape.node>
local objects = {}
---@type table<string, tape.node> by their text
local ids = {}
---@type table<integer, tape.node>
local revisions = {}
---@type table<string, tape.node>
local endpoints = {}

---@type fun(node: tape.node, key: string|integer|nil, literal: any): tape.node
local function part_of(node, key, literal)
  local path = { unpack(node.path) }
  path[#path + 1] = key
  return { kind = "result", action = node.action, slot = node.slot, path = path, literal = literal }
end

-- --- replies ---

---@type fun(id: any, node: tape.node, key: string|integer)
local function learn_id(id, node, key)
  local text = math_type(id) == "integer" and format("%d", id) or id
  if type(text) == "string" and #text >= ID_DIGITS_MIN and not ids[text] then ids[text] = part_of(node, key, id) end
end

---@type fun(revision: any, node: tape.node, key: string?)
local function learn_revision(revision, node, key)
  if math_type(revision) == "integer" and not revisions[revision] then revisions[revision] = part_of(node, key) end
end

---@type fun(reply: table, node: tape.node, lists_ids: boolean?)
local function learn_table(reply, node, lists_ids)
  -- The reply's own revision comes first: on another seed, a transaction may take the other branch.
  learn_revision(rawget(reply, "revision"), node, "revision")
  for key, value in pairs(reply) do
    if math_type(key) == "integer" and key > REPLY_ITEMS_MAX and not lists_ids then break end
    if lists_ids or ID_FIELDS[key] then learn_id(value, node, key) end
    if REVISION_FIELDS[key] then learn_revision(value, node, key) end

    if type(value) == "table" and #node.path < REPLY_DEPTH_MAX then
      learn_table(value, part_of(node, key))
    elseif type(value) == "userdata" and native.kind(value) and not objects[value] then
      objects[value] = part_of(node, key)
    end
  end
end

---@type fun(method: string, value: any): string?
local function noun_of(method, value)
  if not value or objects[value] then return nil end
  if method == "inject" then return "fault" end
  if method == "lock" or method == "elect" then return "lock" end
  if method == "add_member" then return "added" end
  return type(value) == "userdata" and native.kind(value) or nil
end

---@param action integer
---@param method string
---@param results any[]
---@return string? noun for the object that the call has made
function origins.learn(action, method, results)
  ---@type fun(slot: integer): tape.node
  local function result(slot) return { kind = "result", action = action, slot = slot, path = {} } end

  local noun = noun_of(method, results[1])
  if noun then objects[results[1]] = result(1) end
  if method == "grant" and noun then learn_id(results[1].id, result(1), "id") end
  if RETURNS_REVISION[method] then learn_revision(results[1], result(1)) end
  for slot = 1, 2 do
    if type(results[slot]) == "table" then learn_table(results[slot], result(slot), method == "leases") end
  end
  return noun
end

---For an object that exists in every run.
---@type fun(object: any, code: string)
function origins.name(object, code) objects[object] = { kind = "code", text = code } end

---@type fun(text: string, members: any)
function origins.learn_endpoints(text, members)
  if text == "" then return end
  endpoints[text] = { kind = "endpoints", items = { members and origins.describe(members) }, literal = text }
end

-- --- values ---

---A URL may begin with a member's endpoint, and a request's body may contain ids.
---@type fun(x: string): tape.value
local function describe_string(x)
  if endpoints[x] then return endpoints[x] end
  local parts, at = {}, 1
  local host = x:match "^https?://[^/]+"
  if endpoints[host] then parts[1], at = endpoints[host], #host + 1 end

  for first, word, after in x:gmatch "()([%w.]+)()" do
    if first >= at and ids[word] then
      if first > at or #parts == 0 then parts[#parts + 1] = x:sub(at, first - 1) end
      parts[#parts + 1], at = ids[word], after
    end
  end
  if #parts == 0 then return x end
  if at <= #x then parts[#parts + 1] = x:sub(at) end
  return { kind = "concat", items = parts }
end

---Refers to the nearest revision that a reply has given.
---@type fun(x: any, depth: integer?): tape.value
function origins.describe_revision(x, depth)
  for distance = 0, math_type(x) == "integer" and x > 1 and REVISION_DISTANCE_MAX or -1 do
    local offset = revisions[x - distance] and distance or -distance
    if revisions[x - offset] then
      local node = part_of(revisions[x - offset], nil, x)
      node.offset, node.is_revision = offset, true
      return node
    end
  end
  return origins.describe(x, depth)
end

---@type fun(reason: string): tape.node
local function refuse(reason)
  native.fail(reason)
  return NIL
end

---@type fun(x: table, depth: integer): tape.node
local function describe_table(x, depth)
  if depth > DEPTH_MAX then return refuse "cannot serialize a table that contains itself" end
  if not pcall(pairs, x) then return refuse "found a table key that cannot be serialized" end

  local items, keys, size = {}, {}, #x
  local compares_revision = rawget(x, 2) == "mod" or rawget(x, 2) == "create"
  ---@type fun(key: any, value: any)
  local function add(key, value)
    local is_revision = key == "rev" or (key == 4 and compares_revision)
    items[#items + 1] = (is_revision and origins.describe_revision or origins.describe)(value, depth + 1)
  end

  for i = 1, size do add(i, x[i]) end
  for key, value in pairs(x) do
    if not (math_type(key) == "integer" and key >= 1 and key <= size) then
      keys[#keys + 1] = origins.describe(key)
      add(key, value)
    end
  end
  return { kind = "table", items = items, keys = keys }
end

local shared, is_taken = {}, { c = true, till = true, try = true, is_over = true }
local function_count = 0 -- For the current callback.

---An upvalue becomes a global, so that callbacks still share it. If its name is taken, each gets a copy.
---@type fun(x: function, depth: integer): tape.node
local function describe_function(x, depth)
  function_count = depth == 0 and 1 or function_count + 1
  if function_count > FUNCTION_COUNT_MAX then
    return refuse(format("found a callback that needs more than %d functions", FUNCTION_COUNT_MAX))
  end
  local text, upvalues = native.source(x)
  if not text or depth > DEPTH_MAX then return refuse "found a function that cannot be serialized" end

  local node = { kind = "function", text = text, keys = {}, items = {} }
  for _, upvalue in ipairs(upvalues) do
    local name, value, id = upvalue.name, upvalue.value, upvalue.id
    local is_provided = name == "_ENV" or name == "operand__" or name == "spy__"
    if not (is_provided or shared[id] or (value and globals[name] == value)) then
      local is_global = not is_taken[name] and globals[name] == nil
      shared[id], is_taken[name] = is_global, true
      local described = origins.describe(value, depth + 1)
      if is_global then
        origins.assign(name, described)
      elseif type(described) ~= "table" or described.text ~= name then
        node.keys[#node.keys + 1], node.items[#node.items + 1] = name, described
      end
    end
  end
  return node
end

---@type fun(name: string, value: tape.value) set by the recorder
origins.assign = nil

---A function is accepted only with a depth.
---@type fun(x: any, depth: integer?): tape.value
function origins.describe(x, depth)
  local kind = type(x)
  if x == nil then return NIL end
  if math_type(x) == "integer" then return ids[format("%d", x)] or x end
  if kind == "number" or kind == "boolean" then return x end
  if kind == "string" then return describe_string(x) end

  local written = kind == "userdata" and native.written(x)
  if objects[x] and written then objects[x].id = written end
  if objects[x] then return objects[x] end
  if kind == "table" then return describe_table(x, depth or 0) end
  if kind == "function" and depth then return describe_function(x, depth) end

  if math_type(written) == "integer" then return { kind = "member", id = written } end
  if written then return { kind = "code", text = written } end
  return refuse("found a " .. kind .. " that cannot be serialized")
end

return origins
