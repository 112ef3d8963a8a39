-- SPDX-License-Identifier: Apache-2.0
-- The shapes of a server's replies: what stays the same when keys, values and counters change. Nothing here does I/O,
-- or knows what a word means.
--
-- The first boot's keys and values are words that no server uses, so they become slots. So do numbers, and a shape
-- remembers which of them never changed: such a number may be all that tells a success from an error.
local require = ...
local native = require "native"
local grpc = require "drivers.grpc"
local protobuf = require "drivers.protobuf"
local fields = require "drivers.reply_fields"
local assert = native.assert
local shapes = { KEY_PREFIX = "faultlinekey", VALUE_PREFIX = "faultlinevalue" }

local KEY, VALUE, OTHER_VALUE, NUMBER = "\1", "\2", "\3", "\4"
local SLOT_NAMES = { [KEY] = "{key}", [VALUE] = "{value}", [OTHER_VALUE] = "{value}" }
local NUMBER_PATTERN = "%f[%w][%a_.-]*%d[%w_.\128-\255-]*" -- Includes names, hashes and durations.
local NEXT_NUMBER = "^(" .. NUMBER_PATTERN .. ")()"
local NOT_ZERO, ANY = "#", "*"
local PACKED_SAMPLES_MIN = 3
local TEXT_SLOTS_MAX = 4 -- Matching backtracks over each.
local WITHIN_SLOTS_MAX, WITHIN_BYTES_MAX = 30, 65536 -- Lua's patterns have 32 captures, and backtrack too.

---@class driver.reply
---@field status? integer|string of HTTP or of gRPC
---@field text string JSON is in its canonical form
---@field is_json boolean
---@field is_unlearned? boolean no learned or declared form fits it
---@field object? protobuf.object the message of gRPC that the text shows
---@field reread? fun(is_packed: protobuf.paths): protobuf.object that message, if these fields are lists of numbers
---@field is_retrieved? boolean it is what another member has at the target of a write's 303
---@field is_redirect? boolean the client has not followed it
---@field kinds? string[] of the successful replies to its request
---@field is_list? boolean it is a list or a command's output, and may contain any word
---@field declared? table<string, driver.match> by field of `replies`, once it was needed
---@field ambiguity? string which declarations contradict each other about it
---@field document? reply_fields.document|false once it was needed

---@class driver.shape
---@field status? integer|string
---@field defaults? protobuf.object for the fields that a message of gRPC may leave out
---@field skeleton string in base64, since it travels as JSON
---@field numbers string[] each is a constant, NOT_ZERO or ANY
---@field is_ambiguous? boolean a reply without a value has fitted it too
---@field is_declared? boolean the driver has given it
---@field shorter? driver.shape[] of a refusal in gRPC, without some of its strings

---@class driver.match a reply that differs from a shape at most in numbers
---@field shape driver.shape
---@field value? string as the reply has it
---@field echoes string[] the other keys and values in it
---@field numbers string[]
---@field distance integer
---@field has_defaults? boolean the reply fits only with them
---@field is_partial? boolean the reply has more than the shape
---@field size? integer of the part that fits

-- The distances of a match, by its most different number.
shapes.SAME = 0
shapes.NEAR = 1 -- A constant has another value, and neither is 0.
shapes.ZERO = 2 -- A counter is 0 for the first time, or a constant 0 has another value.
shapes.OPPOSITE = 3 -- A constant has become 0.

---@type fun(number: string): boolean
local function is_zero(number) return number:find("^0[0.]*$") ~= nil end

---@type fun(known: string, number: string): integer
local function distance_of(known, number)
  assert(known and number, "a number is compared with its counterpart")
  if known == number or known == ANY then return shapes.SAME end
  if known == NOT_ZERO and not is_zero(number) then return shapes.SAME end
  if known == NOT_ZERO or is_zero(known) then return shapes.ZERO end
  if is_zero(number) then return shapes.OPPOSITE end
  return shapes.NEAR
end

---@type fun(status: integer?, text: string, may_be_json: boolean): driver.reply
function shapes.reply(status, text, may_be_json)
  if may_be_json and text:find('^%s*[{["]') then
    local is_json, canonical = pcall(function() return native.json_encode(native.json_decode(text)) end)
    if is_json then return { status = status, text = canonical, is_json = true } end
  end
  return { status = status, text = text, is_json = false }
end

---@type fun(object: protobuf.object, reread: function?): driver.reply
function shapes.grpc_reply(object, reread)
  return { status = "OK", text = protobuf.text(object), is_json = true, object = object, reread = reread }
end

---@type fun(reply: driver.reply|driver.shape): integer 0 for a line
function shapes.http_status(reply)
  if type(reply.status) == "string" then return grpc.HTTP_STATUSES[reply.status] end
  return reply.status or 0
end

---@type fun(reply: driver.reply, text: string, at: integer, after: integer): boolean
local function is_field_number(reply, text, at, after)
  return reply.object ~= nil and text:sub(at - 2, after + 1):find('^[{,]"%d+":$') ~= nil
end

-- --- learning ---

---@param reply driver.reply
---@param value? string the one that a read has returned
---@return driver.shape
function shapes.of(reply, value)
  local text = reply.text:gsub("[\1-\4]", "?"):gsub(shapes.KEY_PREFIX .. "%l+", KEY)
  text = text:gsub(shapes.VALUE_PREFIX .. "%l+", function(word) return word == value and VALUE or OTHER_VALUE end)

  local numbers = {}
  local skeleton = text:gsub("()(" .. NUMBER_PATTERN .. ")()", function(at, number, after)
    if is_field_number(reply, text, at, after) then return nil end
    local is_part_of_time = text:sub(math.max(1, at - 6), after + 5):find("%d%d:%d%d:%d%d")
    table.insert(numbers, is_part_of_time and ANY or number)
    return NUMBER
  end)
  local defaults = reply.object and protobuf.defaults_of(reply.object, value)
  return { status = reply.status, skeleton = base64.encode(skeleton), numbers = numbers, defaults = defaults }
end

---A refusal may have an empty string, such as the address of an unknown leader. A success gets no such forms, because
---its string may be all that tells it from an error.
---@type fun(reply: driver.reply): driver.shape
function shapes.of_refusal(reply)
  local shape = shapes.of(reply)
  if not reply.object then return shape end

  shape.shorter = {}
  for _, variant in ipairs(protobuf.with_empty_strings(reply.object)) do
    if variant ~= reply.object then table.insert(shape.shorter, shapes.of(shapes.grpc_reply(variant))) end
  end
  return shape
end

---@type fun(list: driver.shape[], shape: driver.shape): driver.shape?
function shapes.find_like(list, shape)
  for _, known in ipairs(list) do
    if known.status == shape.status and known.skeleton == shape.skeleton then return known end
  end
end

---@type fun(list: driver.shape[], shape: driver.shape)
function shapes.add(list, shape)
  local known = shapes.find_like(list, shape)
  if not known then return table.insert(list, shape) end

  assert(#known.numbers == #shape.numbers, "shapes with one skeleton have equally many numbers")
  for slot, number in ipairs(shape.numbers) do
    local distance = distance_of(known.numbers[slot], number)
    if distance == shapes.NEAR then known.numbers[slot] = NOT_ZERO end
    if distance > shapes.NEAR then known.numbers[slot] = ANY end
  end
end

---Packed numbers look like any bytes. They are taken for a list if it has one length in all samples, and changes.
---@param samples { reply: driver.reply, value: string? }[]
---@return driver.shape[]
function shapes.of_samples(samples)
  local plain, candidates = {}, {}
  for slot, sample in ipairs(samples) do
    plain[slot] = shapes.of(sample.reply, sample.value)
    if sample.reply.reread then protobuf.add_packed_candidates(sample.reply.object, candidates) end
  end
  if #samples < PACKED_SAMPLES_MIN or not next(candidates) then return plain end

  local packed, has_changed = {}, false
  for slot, sample in ipairs(samples) do
    if not sample.reply.reread then return plain end
    packed[slot] = shapes.of(shapes.grpc_reply(sample.reply.reread(candidates)), sample.value)
    if packed[slot].skeleton ~= packed[1].skeleton then return plain end
    has_changed = has_changed or protobuf.differ_in(candidates, sample.reply.object, samples[1].reply.object)
  end
  if has_changed then return packed end
  return plain
end

---Adds only the shape that most samples have, because any of them may be an error.
---@type fun(list: driver.shape[], samples: driver.shape[])
function shapes.add_usual(list, samples)
  local function count(is_alike)
    local total = 0
    for _, other in ipairs(samples) do total = total + (is_alike(other) and 1 or 0) end
    return total
  end

  local similar, identical = {}, {}
  for _, shape in ipairs(samples) do
    local text = native.json_encode(shape)
    if 2 * count(function(other) return shapes.find_like({ other }, shape) end) > #samples then
      table.insert(similar, shape)
    end
    if 2 * count(function(other) return native.json_encode(other) == text end) > #samples then identical = { shape } end
  end
  for _, shape in ipairs(identical[1] and identical or similar) do shapes.add(list, shape) end
end

-- --- matching ---

---@alias shapes.part { literal: string, slot: string } the last part's slot is ""

---@type table<string, shapes.part[]> by skeleton
local compiled = {}

---@type fun(skeleton: string): shapes.part[]
local function split_skeleton(skeleton)
  local parts, at = {}, 1
  repeat
    local literal, slot, after = skeleton:match("^([^\1-\4]*)(.?)()", at)
    parts[#parts + 1], at = { literal = literal, slot = slot }, after
  until slot == ""
  return parts
end

---@type fun(shape: driver.shape): shapes.part[]
local function parts_of(shape)
  compiled[shape.skeleton] = compiled[shape.skeleton] or split_skeleton(base64.decode(shape.skeleton))
  return compiled[shape.skeleton]
end

---Fills `captures` from the part `first` on, if the text fits from `at` to its end.
---@param parts shapes.part[]
---@param first integer
---@param text string
---@param at integer
---@param captures string[]
---@param depth integer
---@return boolean
local function capture(parts, first, text, at, captures, depth)
  for i = first, #parts do
    local literal, slot = parts[i].literal, parts[i].slot
    if text:sub(at, at + #literal - 1) ~= literal then return false end
    at = at + #literal

    if slot == NUMBER then
      captures[i], at = text:match(NEXT_NUMBER, at)
      if not at then return false end
    elseif slot ~= "" then
      local following, earliest = parts[i + 1].literal, at
      if i + 1 == #parts then earliest = math.max(at, #text + 1 - #following) end
      local stop = depth < TEXT_SLOTS_MAX and text:find(following, earliest, true)
      while stop and not capture(parts, i + 1, text, stop, captures, depth + 1) do
        stop = text:find(following, stop + 1, true)
      end
      if not stop then return false end
      captures[i] = text:sub(at, stop - 1)
      return true
    end
  end
  return at == #text + 1
end

---@type table<string, protobuf.paths> by skeleton
local lists_of_numbers = {}

---Returns the reply as this shape reads it: where the shape has a list of numbers, bytes are such a list.
---@type fun(shape: driver.shape, reply: driver.reply): driver.reply
local function with_lists_of(shape, reply)
  if not reply.reread then return reply end
  local paths = lists_of_numbers[shape.skeleton] or protobuf.find_lists_of_numbers(base64.decode(shape.skeleton))
  lists_of_numbers[shape.skeleton] = paths
  if not next(paths) then return reply end
  return shapes.grpc_reply(reply.reread(paths))
end

---@type fun(shape: driver.shape, reply: driver.reply, parts: shapes.part[], captures: string[]): driver.match?
local function read_captures(shape, reply, parts, captures)
  assert(#captures == #parts - 1, "a match fills each slot")
  local match = { shape = shape, echoes = {}, numbers = {}, distance = shapes.SAME }
  for i, text in ipairs(captures) do
    if parts[i].slot == NUMBER then
      table.insert(match.numbers, text)
      match.distance = math.max(match.distance, distance_of(shape.numbers[#match.numbers], text))
    else
      local is_text, decoded = true, text
      if reply.is_json then is_text, decoded = pcall(native.json_decode, '"' .. text .. '"') end
      if not is_text then return nil end
      if parts[i].slot == VALUE then match.value = decoded else table.insert(match.echoes, decoded) end
    end
  end
  assert(#match.numbers == #shape.numbers, "a match has each number of its shape")
  return match
end

---@type fun(shape: driver.shape, reply: driver.reply): driver.match?
function shapes.match(shape, reply)
  local parts, captures = parts_of(shape), {}
  if shape.status ~= reply.status then return nil end

  reply = with_lists_of(shape, reply)
  local whole = reply.text
  if shape.defaults and reply.object then
    whole = protobuf.text(protobuf.complete(reply.object, shape.defaults))
  end

  local match = capture(parts, 1, whole, 1, captures, 0) and read_captures(shape, reply, parts, captures) or nil
  if match then match.has_defaults = whole ~= reply.text end
  return match
end

-- --- matching a part of a reply. The caller compares the statuses. ---

---@type table<string, { document: reply_fields.document, parts: shapes.part[] }|false> by skeleton and numbers
local json_forms = {}

---@type reply_fields.namer
local function is_name_of(form, name)
  return form == name or form:find("[\1-\4]") ~= nil and capture(split_skeleton(form), 1, name, 1, {}, 0)
end

---@type fun(shape: driver.shape): { document: reply_fields.document, parts: shapes.part[] }|false
local function json_form_of(shape)
  local key = shape.skeleton .. table.concat(shape.numbers, " ")
  if json_forms[key] ~= nil then return json_forms[key] end

  -- A name with a digit, such as "sha256", is a number too. It is looked for as it was seen, unless it has changed.
  local skeleton, count = base64.decode(shape.skeleton), 0
  local with_constants = skeleton:gsub(NUMBER, function()
    count = count + 1
    return shape.numbers[count] ~= ANY and shape.numbers[count] ~= NOT_ZERO and shape.numbers[count]
  end)
  local slotted = fields.parse(skeleton)
  local compact = slotted and fields.reduce(slotted, slotted, rawequal)
  json_forms[key] = compact and { document = fields.parse(with_constants), parts = split_skeleton(compact) } or false
  return json_forms[key]
end

---@type fun(shape: driver.shape): boolean
function shapes.is_object(shape)
  local form = json_form_of(shape)
  return form and form.document.root.opening == "{" and form.document.before .. form.document.after == ""
end

---Matches a reply that has the shape's fields, and any others.
---@type fun(shape: driver.shape, reply: driver.reply): driver.match?
function shapes.match_fields(shape, reply)
  local form, captures = json_form_of(shape), {}
  if not form then return nil end

  reply = with_lists_of(shape, reply)
  if reply.document == nil then reply.document = fields.parse(reply.text) or false end
  local text = reply.document and fields.reduce(reply.document, form.document, is_name_of)
  local match = text and capture(form.parts, 1, text, 1, captures, 0)
    and read_captures(shape, reply, form.parts, captures)
  if not match then return nil end

  match.is_partial, match.size = true, #text
  return match
end

---A shape that has only empty objects, such as {}, says nothing about a reply that has more.
---@type fun(shape: driver.shape): boolean
function shapes.has_content(shape) return base64.decode(shape.skeleton):find('":%s*[^%s{]') ~= nil end

---Matches a reply that contains the shape's text. A slot at either end of that text takes one word.
---@type fun(shape: driver.shape, reply: driver.reply): driver.match?
function shapes.match_within(shape, reply)
  local parts, pattern = parts_of(shape), {}
  if #parts > WITHIN_SLOTS_MAX then return nil end

  for slot, part in ipairs(parts) do
    local literal, is_at_end = part.literal, slot + 1 == #parts and parts[#parts].literal == ""
    if reply.is_json then literal = literal:gsub('":%s+', '":'):gsub(',%s+"', ',"') end
    pattern[slot] = literal:gsub("%W", "%%%0")
    if part.slot == NUMBER then
      pattern[slot] = pattern[slot] .. "(" .. NUMBER_PATTERN .. ")"
    elseif part.slot ~= "" and slot == 1 and literal == "" then
      pattern[slot] = "%f[^%s%z](%S+)"
    elseif part.slot ~= "" then
      pattern[slot] = pattern[slot] .. (is_at_end and "(%S+)" or "(.-)")
    end
  end

  local found = { reply.text:sub(1, WITHIN_BYTES_MAX):find(table.concat(pattern)) }
  local match = found[1] and read_captures(shape, reply, parts, { table.unpack(found, 3) })
  if match then match.is_partial, match.size = true, found[2] - found[1] + 1 end
  return match
end

---Returns a reply of this shape that has nothing of a client's, and any number where the shape's vary.
---@type fun(shape: driver.shape, is_json: boolean, numbers: string[]?): driver.reply
function shapes.example(shape, is_json, numbers)
  local count = 0
  local text = base64.decode(shape.skeleton):gsub("[\1-\4]", function(slot)
    if slot ~= NUMBER then return "" end
    count = count + 1
    local number = (numbers or shape.numbers)[count]
    return (number == ANY or number == NOT_ZERO) and "987654321" or number
  end)
  return { status = shape.status, text = text, is_json = is_json }
end

---@type fun(match: driver.match): string[] those that its shape does not allow
function shapes.new_numbers(match)
  local numbers = {}
  for slot, number in ipairs(match.numbers) do
    if distance_of(match.shape.numbers[slot], number) > shapes.SAME then table.insert(numbers, number) end
  end
  return numbers
end

---Whether the match differs from its shape in every number in which a refusal does. Those numbers are a status.
---@type fun(match: driver.match, refusals: driver.shape[]): boolean
function shapes.differs_like(match, refusals)
  local refusal, has_status = shapes.find_like(refusals, match.shape), false
  for slot, known in ipairs(refusal and match.shape.numbers or {}) do
    local is_constant = known ~= NOT_ZERO and known ~= ANY
    if is_constant and refusal.numbers[slot] ~= known then
      if match.numbers[slot] == known then return false end
      has_status = true
    end
  end
  return has_status
end

-- --- the notation of reports, and of a driver's `replies` ---

---@type fun(status: integer?, text: string): string
local function with_status(status, text)
  if not status then return text end
  return status .. " " .. text
end

---@param shape driver.shape
---@param numbers? string[] of a match, which replace the shape's constants
---@return string
function shapes.text(shape, numbers)
  local count = 0
  local text = base64.decode(shape.skeleton):gsub("#", "\\#"):gsub("[\1-\4]", function(slot)
    if slot ~= NUMBER then return SLOT_NAMES[slot] end
    count = count + 1
    local known, number = shape.numbers[count], (numbers or shape.numbers)[count]
    if known == ANY or known == NOT_ZERO and not is_zero(number) then return "#" end
    return number
  end)
  return with_status(shape.status, native.hide(text))
end

local UNIQUE_DIGITS = 7 -- A result of unique_value() has at least so many, and a server's counters have fewer.

---The notation for a reply that fits no shape.
---@type fun(reply: driver.reply, key: string, values: table<string, any>): string
function shapes.text_of_reply(reply, key, values)
  local text = native.hide(reply.text):gsub("#", "\\#"):gsub('("?)([%w_.-]+)("?:?)', function(quote, word, rest)
    if values[word] and #word >= UNIQUE_DIGITS then return quote .. "{value}" .. rest end
    if tonumber(word) and (quote == "" or reply.object and rest == '":') then return nil end
    if word == key then return quote .. "{key}" .. rest end
    if values[word] then return quote .. "{value}" .. rest end
  end)
  text = text:gsub("()(" .. NUMBER_PATTERN .. ")()", function(at, number, after)
    return not (is_zero(number) or is_field_number(reply, text, at, after)) and "#"
  end)
  return with_status(reply.status, text)
end

---A report shows a secret as ${NAME}, and so does a declaration that was copied from it.
---@type fun(text: string, is_json: boolean): string
local function with_secrets(text, is_json)
  return (text:gsub("%${([%w_]+)}", function(name)
    local secret = (native.shared.secrets or {})[name]
    if secret and is_json then return native.json_encode(secret):sub(2, -2) end
    return secret
  end))
end

---@type fun(status: integer?, text: string, has_value: boolean): driver.shape
function shapes.parse(status, text, has_value)
  local numbers = {}
  local has_long_id = type(status) == "string" and text:find(("%d"):rep(19)) -- JSON would round it.
  local reply = shapes.reply(status, text, not has_long_id)
  text = reply.text:gsub("[\1-\4]", "?")
  text = text:gsub("{key}", KEY):gsub("{value}", has_value and VALUE or OTHER_VALUE):gsub("\\?#", function(mark)
    if mark ~= "#" then return "#" end
    table.insert(numbers, ANY)
    return NUMBER
  end)
  return { status = status, skeleton = base64.encode(with_secrets(text, reply.is_json)), numbers = numbers }
end

return shapes
