-- Reads the records of a member's bbolt file, without the parts that depend on timing.

local normal = require "etcd.comparison.normal"

local database = {
  has_checkpoints = false, -- Whether the cluster stores the remaining times of leases.
}

-- The layout of bbolt's pages, as offsets from their start.
local PAGE_BYTES, HEADER_BYTES, ELEMENT_BYTES = 4096, 16, 16
local FLAGS_AT, ROOT_AT, TRANSACTION_AT = 8, 32, 64
local BRANCH = 1

---@param page integer
---@return integer position in the file
local function start_of(page) return page * PAGE_BYTES + 1 end

---@param file string
---@param data string the file, or the value of a small bucket, which holds its only page
---@param at integer where the page starts
---@param visit fun(key: string, value: string)
local function walk(file, data, at, visit)
  local flags, count = string.unpack("<I2I2", data, at + FLAGS_AT)
  for i = 0, count - 1 do
    local element = at + HEADER_BYTES + ELEMENT_BYTES * i
    if flags & BRANCH ~= 0 then
      local _, _, child = string.unpack("<I4I4I8", data, element)
      walk(file, file, start_of(child), visit)
    else
      local _, offset, key_size, value_size = string.unpack("<I4I4I4I4", data, element)
      local value_at = element + offset + key_size
      visit(data:sub(element + offset, value_at - 1), data:sub(value_at, value_at + value_size - 1))
    end
  end
end

local BCRYPT_HASH = "%$2a%$%d%d%$" .. ("."):rep(53)

-- A lease has the protobuf fields 1 to 3, all numbers: its id, its TTL, and the time that remained at a checkpoint.
---@param lease string
---@return string
local function without_remaining_time(lease)
  local REMAINING_TIME = "\24"
  return (lease:gsub("(.)([\128-\255]*.)", function(tag) return tag == REMAINING_TIME and "" or nil end))
end

-- What is compared of a record, by bucket. In the other buckets, that is all of it.
---@type table<string, fun(key: string, value: string): string>
local stable_parts = {
  lease = function(key, value) return key .. (database.has_checkpoints and without_remaining_time(value) or value) end,
  authUsers = function(key, value) return key .. value:gsub(BCRYPT_HASH, "HASH") end, -- Its salt is random.
  cluster = function(key, value) return key .. value:gsub("^%d+%.%d+%.%d+$", "VERSION") end,

  -- The keys of these three contain a member's id.
  members = function(_, value) return (value:gsub('"id":%d+,', "")) end,
  members_removed = function(_, value) return value end,
  alarm = function(key) return "type " .. key:byte(-1) end,

  -- Apart from the revisions of compactions, its values are indexes, terms and ids.
  meta = function(key, value)
    return key:find "CompactRev$" and ("%s=%d"):format(key, (string.unpack(">i8", value))) or key
  end,
}

---@param bucket string
---@param key string
---@param value string
---@return string
function database.record(bucket, key, value)
  return stable_parts[bucket] and stable_parts[bucket](key, value) or key .. value
end

-- Small buckets become fields, so that accepting one difference in them does not accept all.
---@param bucket string
---@param records string[] sorted
---@return string|table
local function present(bucket, records)
  local fields = {}
  if bucket == "members" then
    for i, record in ipairs(records) do fields[i] = json.decode(record) end
  elseif bucket == "meta" then
    for _, record in ipairs(records) do fields[record:match "^[^=]*"] = record:match "=(.*)" or true end
  elseif bucket == "alarm" or bucket == "cluster" then
    fields = records
  else
    return ("%d records, %s"):format(#records, normal.digest(table.concat(records)))
  end
  return fields
end

---@param file string
---@return table<string, string|table> buckets their records, or the number and a digest of those
function database.read(file)
  local newest = start_of(0)
  if string.unpack("<I8", file, start_of(1) + TRANSACTION_AT) > string.unpack("<I8", file, newest + TRANSACTION_AT) then
    newest = start_of(1)
  end

  local buckets = {}
  walk(file, file, start_of(string.unpack("<I8", file, newest + ROOT_AT)), function(name, header)
    local records, root = {}, string.unpack("<I8", header)
    local function add(key, value) table.insert(records, database.record(name, key, value)) end
    if root == 0 then walk(file, header, HEADER_BYTES + 1, add) else walk(file, file, start_of(root), add) end

    table.sort(records)
    buckets[name] = present(name, records)
  end)
  return buckets
end

return database
