-- SPDX-License-Identifier: Apache-2.0
-- Compares the members' own copies of a server's store. The members are read one after another, and a client may write
-- in between. A difference therefore counts only if the next reading shows the same values again.
local _, native = ...
local assert = native.assert

local ETCD_KEYS_MAX = 100
local SUMMARY = "" -- No key is empty.

---@alias audit.copy table<string, string|false>

---@class audit.difference
---@field member faultline.member whose value is the rarer one
---@field other faultline.member
---@field key string

---@param audit audit
---@param m faultline.member
---@param is_repeated boolean etcd then sends all its keys, so that the checkers can name the wrong one
---@return audit.copy|false
---@return faultline.error?
local function read(audit, m, is_repeated)
  if audit.has_driver then
    local text, err = native.read_copy(m)
    return text and native.decode(text), err
  end

  local options = { serializable = true, limit = ETCD_KEYS_MAX }
  if is_repeated and audit.data_allowance == 0 then options.limit = nil end
  local records, err = audit:client(m):range("\0", "\0", options)
  if not records then return false, err end

  local copy = { [SUMMARY] = ("%d keys at revision %d"):format(records.count, records.revision) }
  for _, record in ipairs(records) do copy[record.key] = record.value end
  return copy
end

---@type fun(value: string|false|nil): string
local function show(value) return value and '"' .. value:sub(1, 40):gsub("[^ -~]", "?") .. '"' or "no value" end

---@type fun(difference: audit.difference, copies: table<faultline.member, audit.copy>): string
local function describe(difference, copies)
  local key, m, other = difference.key, difference.member, difference.other
  local subject, value, other_value = "the store", copies[m][key], copies[other][key]
  assert(value ~= other_value, "a reported difference has two values")
  if key ~= SUMMARY then subject, value, other_value = "key " .. show(key), show(value), show(other_value) end
  return ("%s has %s on %s, but %s on %s"):format(subject, value, m.name, other_value, other.name)
end

---@param members faultline.member[]
---@param copies table<faultline.member, audit.copy>
---@return audit.difference[] # by key, so that of the summary comes first
local function find_differences(members, copies)
  local is_key, differences = {}, {}
  for _, m in ipairs(members) do
    for key in pairs(copies[m]) do is_key[key] = true end
  end

  local first, third = members[1], members[3]
  for key in pairs(is_key) do
    for i, m in ipairs(members) do
      if copies[m][key] ~= copies[first][key] then
        local odd, usual = m, first
        if i == 2 and third and copies[third][key] == copies[m][key] then odd, usual = first, m end
        table.insert(differences, { member = odd, other = usual, key = key })
        break
      end
    end
  end
  return differences
end

---@type fun(audit: audit)
return function(audit)
  assert(audit.checks_store and #audit.servers > 1, "copies are compared only if several must agree")
  local copies, earlier, differences, gaps
  audit:await(function()
    local members = {}
    copies, earlier, gaps = {}, copies, {}
    for _, m in ipairs(audit.servers) do
      local copy, err = read(audit, m, earlier ~= nil)
      if copy then
        copies[m], members[#members + 1] = copy, m
      else
        table.insert(gaps, ('the copy of %s, because reading it failed with "%s"'):format(m.name, err.code))
      end
    end
    assert(#members + #gaps == #audit.servers, "each copy is either compared or reported as a gap")
    differences = find_differences(members, copies)
    return #differences == 0 and #gaps == 0
  end, nil, audit.patience)

  local function is_unchanged(m, key) return earlier and earlier[m] and earlier[m][key] == copies[m][key] end
  for i = #differences, 1, -1 do
    local m, other, key = differences[i].member, differences[i].other, differences[i].key
    if is_unchanged(m, key) and is_unchanged(other, key) then
      audit:fail(m, "members disagree", describe(differences[i], copies), other, key)
    end
  end

  if #differences > 0 then audit:skip("the keys that were still changing") end
  for _, gap in ipairs(gaps) do audit:skip(gap) end
end
