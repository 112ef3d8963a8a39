-- Properties of sim/servers/drivers/protobuf.lua, which grpc.sh wraps as a module.
local native = { json_encode = json.encode, json_decode = json.decode, describe = tostring, shared = {} }
function native.assert(holds, invariant) expect(not not holds, invariant) end

local modules = { native = native }
local function import(name) return modules[name] end
modules["drivers.check"] = require "check" (import)
local codec = require "protobuf" (import)

local function random_bytes(most)
  local bytes = {}
  for i = 1, random(0, most) do bytes[i] = choose { 0, 1, 2, 8, 10, 0x80, 0xff, random(0, 255) } end
  return string.char(table.unpack(bytes))
end

local function random_message(depth)
  local message = {}
  for _ = 1, random(0, 4) do
    local value = choose { 0, -1, 128, math.mininteger, math.maxinteger, random_bytes(9), random_bytes(140) }
    if depth > 0 and random(3) == 1 then value = random_message(depth - 1) end
    message[choose { 1, 2, 15, 16, (1 << 29) - 1 }] = random(4) == 1 and { repeated = { value, value } } or value
  end
  return message
end

local function expect_same(message, bytes)
  local lists = codec.decode(bytes)
  for number, value in pairs(message) do
    local items = type(value) == "table" and value.repeated or { value }
    expect(#lists[number] == #items)
    for slot, item in ipairs(items) do
      if type(item) == "table" then expect_same(item, lists[number][slot]) else expect(lists[number][slot] == item) end
    end
    lists[number] = nil
  end
  expect(next(lists) == nil)
end

scenario "a message survives encoding" { run = function()
  expect(codec.encode_json("test", '{"1":150,"3":{"2":"a"},"4":[true,2]}') == "\8\150\1\26\3\18\1a\32\1\32\2")
  expect(codec.text { -1, math.mininteger } == "[-1,9223372036854775808]")
  for _ = 1, 100 do
    local message = random_message(3)
    expect_same(message, codec.encode("test", message))
  end
end }

scenario "damaged bytes give JSON or a problem" { run = function()
  for _ = 1, 500 do
    local bytes = codec.encode("test", random_message(3))
    local at = random(0, #bytes)
    bytes = bytes:sub(1, at) .. random_bytes(11) .. bytes:sub(at + random(4))
    local lists, problem = codec.decode(bytes)
    if lists then
      expect(type(json.decode(codec.text(codec.interpret(bytes, {})))) == "table")
    else
      expect(problem:find("byte %d+") ~= nil)
    end
  end
end }

scenario "depth and the number of fields are bounded" { run = function()
  local bytes = "\8\1"
  for _ = 1, 300 do bytes = codec.encode("test", { bytes }) end
  expect(select(2, codec.text(codec.interpret(bytes, {})):gsub("{", "")) == 32)
  expect(select(2, codec.decode(("\8\1"):rep(10001))):find("limit") ~= nil)
end }

scenario "each choice of empty strings is one variant" { run = function()
  for _ = 1, 50 do
    local whole, short = { ["9"] = { ["8"] = 1 } }, { ["9"] = { ["8"] = 1 } }
    local count = random(0, 6)
    for number = 1, count do
      local places = choose { { whole, short }, { whole["9"], short["9"] } }
      for slot = 1, random(2) do places[slot][tostring(number)] = "text" end
    end

    local variants, is_variant = codec.with_empty_strings(whole), {}
    for _, variant in ipairs(variants) do
      expect(variant["9"]["8"] == 1 and not is_variant[codec.text(variant)])
      is_variant[codec.text(variant)] = true
    end
    expect(#variants == 1 << math.min(count, 4))
    expect(count > 4 or is_variant[codec.text(short)])
  end
end }
