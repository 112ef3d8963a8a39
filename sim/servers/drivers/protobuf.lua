-- SPDX-License-Identifier: Apache-2.0
-- The wire format of Protocol Buffers, without a schema. Nothing here does I/O.
--
-- A message is a table from field numbers to values. The format does not tell a string from a nested message, so
-- `decode` leaves both as bytes, and only `interpret` chooses. Templates see a message as JSON, whose keys are the
-- numbers in quotes, and whose lists are repeated fields.
local require = ...
local native = require "native"
local check = require "drivers.check"
local protobuf = {}

local VARINT, FIXED64, BYTES, FIXED32 = 0, 1, 2, 5
local FIXED_FORMATS = { [FIXED64] = "<i8", [FIXED32] = "<I4" }
local NUMBER_MAX, DEPTH_MAX, FIELDS_MAX = (1 << 29) - 1, 32, 10000
local SHOWN_BYTES_MAX = 64
local UINT64_MAX = "18446744073709551615"

---@alias protobuf.message table<integer, any> a repeated field is { repeated = LIST }
---@alias protobuf.object table<string, any> as in JSON

-- --- encoding ---

---@type fun(number: integer): string
local function varint(number)
  local bytes = ""
  while number & ~0x7f ~= 0 do
    bytes, number = bytes .. string.char(number & 0x7f | 0x80), number >> 7
  end
  return bytes .. string.char(number)
end

---@type fun(what: string, number: integer, value: any, depth: integer): string
local function encode_field(what, number, value, depth)
  if type(value) == "boolean" then value = value and 1 or 0 end
  if math.type(value) == "integer" then return varint(number << 3 | VARINT) .. varint(value) end
  if math.type(value) == "float" then return varint(number << 3 | FIXED64) .. ("<d"):pack(value) end

  if type(value) ~= "string" then value = protobuf.encode(what, value, depth + 1) end
  return varint(number << 3 | BYTES) .. varint(#value) .. value
end

---@type fun(what: string, message: protobuf.message, depth: integer?): string
function protobuf.encode(what, message, depth)
  depth = depth or 1
  check.that(type(message) == "table", what, message, 'fields by number, such as { [1] = "key" }')
  check.that(depth <= DEPTH_MAX, what, message, "messages that are nested at most " .. DEPTH_MAX .. " deep")

  local parts = {}
  for number, value in pairs(message) do
    check.that(math.type(number) == "integer" and number >= 1 and number <= NUMBER_MAX, what, number,
      "the field's number from the .proto file")
    local items = type(value) == "table" and value.repeated or { value }
    check.that(type(items) == "table", what .. ": repeated", items, "a list")
    for _, item in ipairs(items) do table.insert(parts, encode_field(what, number, item, depth)) end
  end
  return table.concat(parts)
end

---@type fun(value: any): any
local function from_json(value)
  if type(value) ~= "table" then return value end
  local out = {}
  for key, item in pairs(value) do out[tostring(key):find("^%d+$") and tonumber(key) or key] = from_json(item) end
  if value[1] ~= nil then return { repeated = out } end
  return out
end

---Iterates over JSON: each step gives the text up to the next string, and that string with its quotes, or "".
---@type fun(text: string): fun(): string?, string?
local function split_at_strings(text)
  local at = 1
  return function()
    if at > #text then return nil end
    local from, open = at, text:find('"', at, true) or #text + 1
    local close = text:find('["\\]', open + 1)
    while close and text:sub(close, close) == "\\" do close = text:find('["\\]', close + 2) end
    at = (close or #text) + 1
    return text:sub(from, open - 1), text:sub(open, at - 1)
  end
end

---A uint64 has the same varint as the int64 with its bits.
---@type fun(what: string, number: string): string?
local function as_int64(what, number)
  if not number:find("^-?%d+$") or math.type(tonumber(number)) == "integer" then return nil end
  check.that(#number <= #UINT64_MAX and ("0"):rep(#UINT64_MAX - #number) .. number <= UINT64_MAX
    and not number:find("^-"), what, number, "an integer that fits in 64 bits")
  return tostring(tonumber(number:sub(1, -2)) * 10 + tonumber(number:sub(-1)))
end

---The decoder of JSON would round a uint64, and take an empty list for an empty message. So both are rewritten first.
---@type fun(what: string, text: string): string
function protobuf.encode_json(what, text)
  local parts = {}
  for between, quoted in split_at_strings(text) do
    between = between:gsub("-?%d[%d.eE+-]*", function(number) return as_int64(what, number) end)
    table.insert(parts, between:gsub("%[%s*%]", '{"repeated":[]}') .. quoted)
  end
  return protobuf.encode(what, from_json(native.json_decode(table.concat(parts))))
end

-- --- decoding ---

---@type fun(bytes: string, at: integer): integer?, integer?
local function read_varint(bytes, at)
  local number = 0
  for shift = 0, 63, 7 do
    local byte = bytes:byte(at)
    if not byte or shift == 63 and byte > 1 then return nil end
    number, at = number | (byte & 0x7f) << shift, at + 1
    if byte < 0x80 then return number, at end
  end
end

---@type fun(bytes: string, at: integer, kind: integer): integer|string|nil, integer?
local function read_value(bytes, at, kind)
  local format = FIXED_FORMATS[kind]
  if format and at + format:packsize() > #bytes + 1 then return nil end
  if format then return format:unpack(bytes, at) end

  local number, after = read_varint(bytes, at)
  if kind == VARINT or not number then return number, after end
  if number < 0 or number > #bytes + 1 - after then return nil end
  return bytes:sub(after, after + number - 1), after + number
end

---@param bytes string
---@param budget? { left: integer } of fields, which nested messages share
---@return table<integer, (integer|string)[]>? lists all values of each field
---@return string? problem
function protobuf.decode(bytes, budget)
  budget = budget or { left = FIELDS_MAX }
  local lists, at = {}, 1
  while at <= #bytes do
    local tag, start = read_varint(bytes, at)
    if not tag or tag >> 3 < 1 or tag >> 3 > NUMBER_MAX then return nil, ("byte %d begins no field"):format(at - 1) end

    local number, kind = tag >> 3, tag & 7
    if kind ~= VARINT and kind ~= BYTES and not FIXED_FORMATS[kind] then
      return nil, ("field %d at byte %d has the unsupported wire type %d"):format(number, at - 1, kind)
    end
    local value, after = read_value(bytes, start, kind)
    if not value then return nil, ("field %d at byte %d is cut short or too long"):format(number, at - 1) end
    if budget.left == 0 then return nil, ("it has more than %d fields, which is the limit"):format(FIELDS_MAX) end

    native.assert(after > at, "the decoder of messages advances")
    lists[number], budget.left, at = lists[number] or {}, budget.left - 1, after
    table.insert(lists[number], value)
  end
  return lists
end

---@alias protobuf.paths table<string, boolean> fields, each as ".OUTER.INNER"
---@alias protobuf.reading { left: integer, is_sent: table<string, boolean>, is_packed: protobuf.paths }

---@type fun(bytes: string): boolean
local function is_text(bytes) return utf8.len(bytes) ~= nil and not bytes:find("%c") end

---A repeated field of numbers may arrive in any mix of packed runs and single values.
---@type fun(list: (integer|string)[], budget: { left: integer }): integer[]?
local function unpack_numbers(list, budget)
  local numbers = {}
  for _, value in ipairs(list) do
    if type(value) == "number" then table.insert(numbers, value) end
    local at = 1
    while type(value) == "string" and at <= #value do
      local number, after = read_varint(value, at)
      if not number or budget.left == 0 then return nil end
      numbers[#numbers + 1], budget.left, at = number, budget.left - 1, after
    end
  end
  if numbers[1] then return numbers end
end

---@type fun(bytes: string, reading: protobuf.reading, depth: integer, path: string): protobuf.object?, boolean?
local function read_object(bytes, reading, depth, path)
  local lists = depth <= DEPTH_MAX and protobuf.decode(bytes, reading)
  if not lists then return nil end

  local object, has_sent = {}, false
  for number, list in pairs(lists) do
    local field = path .. "." .. number
    local numbers = reading.is_packed[field] and unpack_numbers(list, reading)
    for slot, value in ipairs(numbers or list) do
      if reading.is_sent[value] and value ~= "" then
        has_sent = true
      elseif type(value) == "string" and value ~= "" then
        local inner, inner_has_sent = read_object(value, reading, depth + 1, field)
        if inner and (inner_has_sent or not is_text(value)) then
          list[slot], has_sent = inner, has_sent or inner_has_sent
        end
      end
    end
    object[tostring(number)] = numbers or list[2] and list or list[1]
  end
  return object, has_sent
end

---Bytes are a string if a client has sent them, or if they are plain text. Otherwise they are a nested message if they
---parse as one, and so is text that parses as a message around something that was sent.
---@param bytes string which `decode` accepts
---@param is_sent table<string, boolean>
---@param is_packed? protobuf.paths these fields are lists of numbers, which no single message could show
---@return protobuf.object
function protobuf.interpret(bytes, is_sent, is_packed)
  return (read_object(bytes, { left = FIELDS_MAX, is_sent = is_sent, is_packed = is_packed or {} }, 1, ""))
end

---Adds the fields whose bytes are neither text nor a message, and parse as varints.
---@type fun(object: protobuf.object, paths: protobuf.paths, path: string?)
function protobuf.add_packed_candidates(object, paths, path)
  for key, item in pairs(object) do
    local field = (path or "") .. "." .. key
    if type(item) == "string" and not is_text(item) and unpack_numbers({ item }, { left = FIELDS_MAX }) then
      paths[field] = true
    elseif type(item) == "table" and not item[1] then
      protobuf.add_packed_candidates(item, paths, field)
    end
  end
end

---Returns the fields that are lists of numbers in the text of a message. Anything but a string or a message counts as a
---number, so the text may have slots.
---@type fun(text: string): protobuf.paths
function protobuf.find_lists_of_numbers(text)
  local paths, keys, last_string = {}, {}, ""
  for between, quoted in split_at_strings(text) do
    if between:find("^%s*:") and keys[1] then keys[#keys] = last_string:sub(2, -2) end
    if between:find("^%s*:%s*%[%s*[^%s{%]]") then paths["." .. table.concat(keys, ".")] = true end
    for brace in between:gmatch("[{}]") do
      if brace == "{" then table.insert(keys, "") else table.remove(keys) end
    end
    last_string = quoted
  end
  return paths
end

---Ids use all 64 bits, and a sign would give half of them another shape. So only what fits an int32 is negative.
---@type fun(number: integer): string
local function number_text(number)
  if number >= -(1 << 31) then return tostring(number) end
  local tens = (number >> 1) // 5
  return tens .. (number - 10 * tens)
end

---@type fun(bytes: string): string
local function to_hex(bytes) return ("%02x"):rep(#bytes):format(bytes:byte(1, -1)) end

---Canonical JSON. Bytes that are not UTF-8 appear in hexadecimal.
---@type fun(value: any): string
function protobuf.text(value)
  if type(value) == "number" then return number_text(value) end
  if type(value) == "string" and not utf8.len(value) then value = "0x" .. to_hex(value:sub(1, SHOWN_BYTES_MAX)) end
  if type(value) == "string" then return native.json_encode(value) end

  local parts = {}
  for key, item in pairs(value) do
    table.insert(parts, (value[1] and "" or '"' .. key .. '":') .. protobuf.text(item))
  end
  return (value[1] and "[%s]" or "{%s}"):format(table.concat(parts, ","))
end

---@type fun(paths: protobuf.paths, first: protobuf.object, second: protobuf.object): boolean
function protobuf.differ_in(paths, first, second)
  for path in pairs(paths) do
    local one, other = first, second
    for key in path:gmatch("%d+") do
      one, other = type(one) == "table" and one[key], type(other) == "table" and other[key]
    end
    if one ~= other then return true end
  end
  return false
end

-- --- default values, which a server does not send ---

local VARIANTS_MAX = 16 -- Enough for four strings.

---@type fun(object: protobuf.object, value: string?): protobuf.object 0 for each number, and "" for that value
function protobuf.defaults_of(object, value)
  local defaults = {}
  for key, item in pairs(object) do
    if type(item) == "number" then defaults[key] = 0 end
    if item == value then defaults[key] = "" end
    if type(item) == "table" and not item[1] then defaults[key] = protobuf.defaults_of(item, value) end
  end
  return defaults
end

---Returns a copy. A nested message that is absent stays so, since the format shows that.
---@type fun(object: protobuf.object, defaults: protobuf.object): protobuf.object
function protobuf.complete(object, defaults)
  local whole = {}
  for key, item in pairs(object) do whole[key] = item end
  for key, default in pairs(defaults) do
    local item = object[key]
    if type(default) ~= "table" then
      whole[key] = item or default
    elseif item == "" or type(item) == "table" and not item[1] then
      whole[key] = protobuf.complete(item == "" and {} or item, default)
    end
  end
  return whole
end

---Returns the messages that a server sends if some of the strings in this one are empty. The first is the message
---itself, and a message with many strings gets only some.
---@type fun(object: protobuf.object): protobuf.object[]
function protobuf.with_empty_strings(object)
  local variants = { object }
  for key, item in pairs(object) do
    local replacements = {}
    if type(item) == "string" then
      replacements = { false }
    elseif type(item) == "table" and not item[1] then
      replacements = { table.unpack(protobuf.with_empty_strings(item), 2) }
    end

    for slot = 1, #variants do
      for _, replacement in ipairs(replacements) do
        if #variants == VARIANTS_MAX then return variants end
        local variant = protobuf.complete(variants[slot], {})
        variant[key] = replacement or nil
        table.insert(variants, variant)
      end
    end
  end
  return variants
end

return protobuf
