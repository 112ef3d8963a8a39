-- SPDX-License-Identifier: Apache-2.0
-- The driver's `replies`, and which of them applies to a reply. The first row that fits decides:
--
--     a declaration is the whole reply               it applies
--     declarations of two meanings match in part     none applies, and the driver is ambiguous
--     one matches in part                            it applies, unless the first boot has seen that form with another
--                                                    meaning, and the declaration would match it whatever its numbers
--
-- The last exception keeps `held = "200"` from claiming a learned `200 {"held":false}`, and `refused = "ERR"` from
-- claiming a client's value. For the same reason, the first boot uses a part only while it has learned no such reply.
local require = ...
local native = require "native"
local check = require "drivers.check"
local grpc = require "drivers.grpc"
local shapes = require "drivers.shapes"
local template = require "drivers.template"
local shared = native.shared
local learned = shared.learned
local declarations = {}

local DECLARABLE = {
  "stored", "found", "absent", "deleted", "refused", "swapped", "differs", "granted", "renewed", "revoked", "held",
  "ended", "changed", "voter",
}
local DECLARED_AS = {
  own_found = "found", own_absent = "absent", missing = "deleted", attached = "stored", attach_ended = "ended",
  renew_ended = "ended", revoke_ended = "ended", lookup_ended = "ended",
}

---@class driver.declared_shape: driver.shape
---@field field string of `replies`
---@field id string its field and its place there
---@field form string as the driver has it
---@field is_bare boolean it has no text

---@type table<string, driver.declared_shape[]> by field
local declared = {}
---@type table<string, boolean> every key and value that was sent
local is_sent = {}
declarations.is_sent = is_sent
---@type table<string, boolean> by id or text, what this run has reported
local is_reported = {}

---@type fun(kind: string): string
function declarations.field_of(kind) return DECLARED_AS[kind] or kind end

---@type fun(kind: string): boolean
function declarations.has(kind) return declared[DECLARED_AS[kind] or kind] ~= nil end

---@type fun(text: string): string
function declarations.as_lua(text)
  local escaped = text:gsub("['\\]", "\\%0")
  return "'" .. escaped:gsub("[^ -~]", function(byte) return ("\\%03d"):format(byte:byte()) end) .. "'"
end

---An echo must be something that was sent, or a shape that is only an echo would fit every error.
---@param list driver.shape[]
---@param reply driver.reply
---@param match_with? fun(shape: driver.shape, reply: driver.reply): driver.match? unless the whole reply must fit
---@return driver.match?
function declarations.find_closest(list, reply, match_with)
  local best
  for _, shape in ipairs(list) do
    local match = (match_with or shapes.match)(shape, reply)
    for _, echo in ipairs(match and match.echoes or {}) do
      if not (is_sent[echo] or is_sent[template.unescape_word(echo)]) then match = nil end
    end
    if match and (not best or match.distance < best.distance) then best = match end
  end
  return best
end

-- --- what is reported ---

---@type fun(shape: driver.declared_shape): string
local function describe(shape) return ("%s = %s"):format(shape.field, declarations.as_lua(native.hide(shape.form))) end

---Runs learn from `learned.matched` what the first boot has used.
---@param id string
local function note_use(id)
  if is_reported[id] then return end
  is_reported[id], learned.matched = true, learned.matched or {}
  learned.matched[id] = true
  native.observe_reply("matched", id, "")
end

---@param text string
local function report_ambiguity(text)
  if is_reported[text] then return end
  is_reported[text], learned.ambiguity = true, learned.ambiguity or text
  if not shared.is_first_boot then native.note(text) end
  native.observe_reply("ambiguous", text, text)
end

---@type fun(reply: driver.reply, first: driver.match, second: driver.match)
local function note_ambiguity(reply, first, second)
  reply.ambiguity = ("the driver is ambiguous: %s and %s match one reply")
    :format(describe(first.shape), describe(second.shape))
  report_ambiguity(("%s: %s"):format(check.at("replies"), reply.ambiguity))
end

---Call it once inside each run.
function declarations.announce()
  if learned.ambiguity then report_ambiguity(learned.ambiguity) end
  local function announce(id, text)
    if (learned.matched or {})[id] then return end
    native.observe_reply("unmatched", id, ("%s: %s never matched a reply"):format(check.at("replies"), text))
  end

  for _, list in pairs(declared) do
    for _, shape in ipairs(list) do announce(shape.id, describe(shape)) end
  end
  local voter = (shared.driver.replies or {}).voter
  if voter and not learned.listing then announce("voter", describe { field = "voter", form = voter }) end
end

-- --- matching ---

---@type fun(shape: driver.declared_shape, reply: driver.reply): driver.match?
local function match_part(shape, reply)
  if shape.status ~= nil and shape.status ~= reply.status or shape.is_bare and not shape.status then return nil end
  if shapes.is_object(shape) and reply.is_json then return shapes.match_fields(shape, reply) end

  local match = shapes.match_within(shape, reply)
  local object = not match and shapes.is_object(shape) and reply.text:match("%b{}")
  return match or object and shapes.match_fields(shape, { text = object, is_json = false }) or nil
end

---@type fun(match: driver.match, reply: driver.reply, kinds: string[]): boolean
local function is_overruled(match, reply, kinds)
  local rival
  for _, kind in ipairs(kinds) do
    local known = declarations.find_closest(learned[kind] or {}, reply)
    if known and known.distance == shapes.SAME then
      if declarations.field_of(kind) == match.shape.field then return false end
      rival = known
    end
  end
  if not rival then return false end

  local depends_on_numbers = match_part(match.shape, shapes.example(rival.shape, reply.is_json, rival.numbers))
    and not match_part(match.shape, shapes.example(rival.shape, reply.is_json))
  return not depends_on_numbers
end

---Only a declaration can show where an id of any other form is.
---@type fun(kind: string): boolean
local function may_use_part(kind)
  return not shared.is_first_boot or kind == "granted" or kind ~= "refused" and not learned[kind][1]
end

---Returns the matches by field. A value may look like anything, so a whole form with one contradicts no other.
---@type fun(reply: driver.reply, kinds: string[]): table<string, driver.match>
local function resolve(reply, kinds)
  -- Reports do not show the white space at the end of a reply, so a declaration need not have it.
  local trimmed = { status = reply.status, is_json = reply.is_json, text = reply.text:match("^.*%S") or "",
    reread = reply.reread }
  local matches, first = {}, nil
  for _, kind in ipairs(kinds) do
    local match = declarations.find_closest(declared[declarations.field_of(kind)] or {}, trimmed)
    if match and not match.value then
      if first and first.shape ~= match.shape then note_ambiguity(reply, first, match) end
      first = match
    end
    if match then
      matches[match.shape.field] = match
      note_use(match.shape.id)
    end
  end
  if next(matches) or reply.is_list then return matches end

  local chosen, chosen_kind, rival
  for _, kind in ipairs(kinds) do
    for _, shape in ipairs(declared[declarations.field_of(kind)] or {}) do
      local match = declarations.find_closest({ shape }, trimmed, match_part)
      if match then note_use(shape.id) end
      if match and chosen and chosen.shape.field ~= shape.field then rival = match end
      if match and not chosen then chosen, chosen_kind = match, kind end
    end
  end
  if rival then note_ambiguity(reply, chosen, rival) end
  if not chosen or rival or not may_use_part(chosen_kind) or is_overruled(chosen, reply, kinds) then return matches end
  return { [chosen.shape.field] = chosen }
end

---@type fun(kind: string, reply: driver.reply): driver.match?
function declarations.find(kind, reply)
  if not next(declared) then return nil end

  local kinds, is_listed = { "refused", table.unpack(reply.kinds or {}) }, false
  for _, own in ipairs(kinds) do is_listed = is_listed or own == kind end
  if not is_listed then table.insert(kinds, kind) end
  if shared.is_first_boot or not is_listed then return resolve(reply, kinds)[declarations.field_of(kind)] end

  reply.declared = reply.declared or resolve(reply, kinds)
  return reply.declared[declarations.field_of(kind)]
end

-- --- parsing ---

---@type fun(what: string, form: string, method: string?): (integer|string)?, string
local function split_status(what, form, method)
  local word, rest = form:match("^(%S*) ?(.*)")
  if method == "GRPC" and grpc.HTTP_STATUSES[word] then return word, rest end
  if method and method ~= "GRPC" and word:find("^%d%d%d$") then return tonumber(word), (form:gsub("^%d+ ?", "")) end

  check.that(method ~= "GRPC" or not word:find("^[%u_]*$"), what, form, 'a status and a message, as in \'OK {"1":1}\'')
  check.that(not method or form ~= "", what, form, 'a status or a body, as in "200 OK"')
  return nil, form
end

---@type fun(what: string, field: string, form: any, method: string?): driver.declared_shape
local function parse_form(what, field, form, method)
  check.that(type(form) == "string", what, form, "a reply as the first boot prints it, or a list of them")
  check.that(field ~= "found" or form:find("{value}", 1, true), what, form, "a reply with {value}")

  local status, text = split_status(what, form:match("^.*%S") or "", method)
  text = text:gsub("{lease}", field == "granted" and "{value}" or "#")
  local shape = shapes.parse(status, text, field == "found" or field == "granted")
  shape.is_declared, shape.is_bare, shape.field, shape.form = true, text == "", field, form
  return shape
end

---@type fun(given: table?, method: string?)
function declarations.add(given, method)
  for field, forms in pairs(given and check.options(check.at("replies"), given, DECLARABLE) or {}) do
    local what = check.at("replies") .. "." .. field
    if field == "voter" then -- template_changes.lua looks for it in each entry of a list.
      check.that(type(forms) == "string" and forms:find("%S"), what, forms, "a text that only a voter's entry has")
    else
      declared[field] = {}
      for _, form in pairs(type(forms) == "table" and forms or { forms }) do
        local shape = parse_form(what, field, form, method)
        table.insert(declared[field], shape)
        shape.id = field .. #declared[field]
      end
    end
  end
end

return declarations
