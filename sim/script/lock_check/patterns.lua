-- SPDX-License-Identifier: Apache-2.0
-- The options that name a program's lines. Each is a Lua pattern or a list of them, and becomes a list.
local require = ...
local native = require "native"
local pcall = pcall
local patterns = {}

---@type fun(name: string, given: any, also: string?): string[]
function patterns.read(name, given, also)
  local list = given
  if type(given) ~= "table" then list = { given } end

  local count, wrong = 0, nil
  for _, pattern in pairs(list) do
    count = count + 1
    if type(pattern) ~= "string" then wrong = wrong or "a " .. type(pattern) end
  end
  if count == 0 or count ~= #list then wrong = "a table that is empty or no list" end
  if wrong then
    native.refuse(("%s: found %s, expected a Lua pattern%s or a list of patterns"):format(name, wrong, also or ""))
  end
  return table.move(list, 1, count, 1, {})
end

---Lua finds a mistake in a pattern only when a line gets that far.
---@type fun(list: string[], line: string): boolean
function patterns.match(list, line)
  for _, pattern in ipairs(list) do
    local is_valid, result = pcall(string.find, line, pattern)
    if not is_valid then native.refuse(("the pattern %q: %s"):format(pattern, result)) end
    if result then return true end
  end
  return false
end

---@type fun(list: string[]): integer
function patterns.count_capturing(list)
  local count = 0
  for _, pattern in ipairs(list) do
    local plain = pattern:gsub("%%b..", "x"):gsub("%%.", "x"):gsub("%[.-%]", "x")
    if plain:find("(", 1, true) then count = count + 1 end
  end
  return count
end

---Whether a pattern has a hyphen after plain text, where it means a repetition.
---@type fun(list: string[]): boolean
function patterns.has_bare_hyphen(list)
  for _, pattern in ipairs(list) do
    if pattern:gsub("%%.", "."):gsub("%[.-%]", "."):find "[%w ]%-" then return true end
  end
  return false
end

---@type fun(list: string[]): string
function patterns.describe(list)
  local text = '"' .. table.concat(list, '", "') .. '"'
  if #list == 1 then return text end
  return "{ " .. text .. " }"
end

return patterns
