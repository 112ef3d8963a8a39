-- SPDX-License-Identifier: Apache-2.0
-- Validates what the cause of an entry with scopes returns. damage.c compares that with a finding.
local damage = {}

---@class catalogue.damage
---@field scope string
---@field since_ns integer

---@type fun(pattern: string): fun(value: any): any
local function text_like(pattern)
  return function(value) return type(value) == "string" and value:find(pattern) end
end

local is_id, is_member = text_like "^%x+$", text_like "^m[1-9]%d?%d?$"

---The field that has a scope's name says what is damaged.
---@type table<string, { scope: string, expected: string, accepts: fun(value: any): any }>
local FIELDS = {
  key = { scope = "key", expected = "a string", accepts = text_like "" },
  range_end = { scope = "key", expected = "a string", accepts = text_like "" },
  lease = { scope = "lease", expected = "a hexadecimal id", accepts = is_id },
  watch = { scope = "watch", expected = "an integer", accepts = function(n) return math.type(n) == "integer" end },
  client = { scope = "watch", expected = 'a name such as "c1"', accepts = text_like "^[mca][1-9]%d*$" },
  member = {
    scope = "member", expected = 'a name such as "m1", or a hexadecimal id',
    accepts = function(value) return is_member(value) or is_id(value) end,
  },
  until_restart = {
    scope = "member", expected = "a boolean", accepts = function(flag) return type(flag) == "boolean" end,
  },
  cluster = { scope = "cluster", expected = "true", accepts = function(flag) return flag == true end },
}

---@param name string
---@return boolean
function damage.is_scope(name) return FIELDS[name] ~= nil and FIELDS[name].scope == name end

---@alias catalogue.check fun(is_good: any, what: string, found: any, expected: string)

---@param item any
---@param scopes string[]
---@param check catalogue.check
---@return catalogue.damage
local function read_one(item, scopes, check)
  check(type(item) == "table", "damage", item, 'a table such as { member = "m1", since = 2.5 }')
  local scope
  for _, name in ipairs(scopes) do
    if item[name] ~= nil then scope = name end
  end
  check(scope, "damage", nil, "a field that names one of the entry's scopes: " .. table.concat(scopes, ", "))

  local since = item.since
  check(type(since) == "number" and since >= 0 and since < 1e9, "since", since, "a time in seconds")
  check(scope ~= "watch" or item.client, "client", nil, "the watch's client")

  local own = { scope = scope, since_ns = math.floor(since * 1e9 + 0.5) }
  for name, value in pairs(item) do
    if name ~= "since" then
      local field = FIELDS[name]
      check(field and field.scope == scope, "damage", name, "only the fields of the scope " .. scope)
      check(field.accepts(value), name, value, field.expected)
      own[name] = value
    end
  end
  return own
end

---@param result any nothing, one damage, or a list of them
---@param scopes string[]
---@param check catalogue.check raises an error unless its first argument is true
---@return catalogue.damage[]
function damage.read(result, scopes, check)
  if not result then return {} end

  local is_list = type(result) == "table" and (result[1] ~= nil or next(result) == nil)
  local all = {}
  for i, item in ipairs(is_list and result or { result }) do all[i] = read_one(item, scopes, check) end
  return all
end

return damage
