-- SPDX-License-Identifier: Apache-2.0
-- Compares a reply with the shapes that the driver declares and that the first boot has learned, and reports the forms
-- that neither has.
local require = ...
local native = require "native"
local network = require "drivers.network"
local declarations = require "drivers.reply_declarations"
local fields = require "drivers.reply_fields"
local shapes = require "drivers.shapes"
local shared = native.shared
local learned, quote = shared.learned, network.quote
local assert = native.assert
local find_closest, find_declared, as_lua = declarations.find_closest, declarations.find, declarations.as_lua
local replies = { is_sent = declarations.is_sent, declare = declarations.add }

local NOTES_MAX = 8
local NOTE_BYTES_MAX = 319 -- As in check_limit.
local WHOLE_BYTES_MAX, PART_BYTES_MAX, START_BYTES = 4096, 70, 40

---@type table<string, boolean>
local is_noted = {}
local note_count = 0

---@param text string
function replies.note_sent(text) replies.is_sent[text] = true end

---@type fun(shape: driver.shape, reply: driver.reply): driver.match?
local function match_with_more_fields(shape, reply)
  if shape.status ~= reply.status then return nil end
  local match = shapes.match_fields(shape, reply)
  return match and shapes.has_content(shape) and match or nil
end

---A learned form may gain fields. But one form is often a part of another, as an absent key's is of a value's. So the
---reply must have no known form as it stands, and the form that explains most of it decides. The new field may be an
---error, so the match is in doubt.
---@type fun(kind: string, reply: driver.reply): driver.match?
local function find_extended(kind, reply)
  local match = not shared.is_first_boot and find_closest(learned[kind], reply, match_with_more_fields)
  if not match or reply.ambiguity or next(reply.declared or {}) then return nil end

  for _, other in ipairs { "refused", table.unpack(reply.kinds or {}) } do
    local is_rival = declarations.field_of(other) ~= declarations.field_of(kind)
    local rival = is_rival and find_closest(learned[other], reply, match_with_more_fields)
    if rival and rival.size >= match.size or find_closest(learned[other], reply) then return nil end
  end
  match.distance = math.max(match.distance, shapes.NEAR)
  return match
end

---@type fun(reply: driver.reply): boolean
local function has_other_meaning(reply)
  local _, match = next(reply.declared or {})
  return match ~= nil and match.is_partial == true
end

---Returns nil unless the reply may be of that kind. The first boot takes only what it has learned.
---@type fun(kind: string, reply: driver.reply): driver.match?
function replies.match(kind, reply)
  assert(learned[kind], "each kind of reply has a list of shapes")
  if reply.is_redirect or find_declared("refused", reply) then return nil end
  local match = find_declared(kind, reply)
  if not (match or has_other_meaning(reply)) then
    match = find_closest(learned[kind], reply) or find_extended(kind, reply)
  end

  local refusal = match and match.has_defaults and find_closest(learned.refused, reply)
  if refusal and not refusal.has_defaults then return nil end
  if not match or match.distance == shapes.SAME then return match end
  if shared.is_first_boot or match.distance == shapes.OPPOSITE or shapes.differs_like(match, learned.refused) then
    return nil
  end
  return match
end

---@type fun(kind: string): boolean
function replies.is_known(kind) return learned[kind][1] ~= nil or declarations.has(kind) end

---@type fun(kind: string, reply: driver.reply): boolean
function replies.is_declared(kind, reply) return find_declared(kind, reply) ~= nil end

---Whether its status or the driver rules out that this reply acknowledges a write.
---@type fun(reply: driver.reply): boolean
function replies.is_failure(reply)
  return reply.is_redirect or shapes.http_status(reply) >= 400 or find_declared("refused", reply) ~= nil
end

---@type fun(reply: driver.reply): boolean
function replies.is_refusal(reply)
  if reply.is_redirect or shapes.http_status(reply) >= 500 or find_declared("refused", reply) then return true end
  if find_closest(learned.refused, reply) then return true end

  -- The first boot may yet learn that a shorter form means an absent key.
  if shared.is_first_boot then return false end
  for _, shape in ipairs(learned.refused) do
    if find_closest(shape.shorter or {}, reply) then return true end
  end
  return not reply.is_list and find_extended("refused", reply) ~= nil
end

---Returns a form that is short enough for a warning, and that matches the same reply in part.
---@type fun(form: string, reply: driver.reply): string
local function shorten(form, reply)
  local document = reply.is_json and fields.parse((form:gsub("\\#", "\1\1")))
  local start = form:sub(1, PART_BYTES_MAX):match("^(.*%w)%W") or form
  if not (document and document.root.opening == "{") then return start end

  local items, size = {}, 0
  for _, is_for_value in ipairs { true, false } do
    for _, field in ipairs(document.root) do
      local item = field.name .. ":" .. field.text
      local has_value = item:find("{value}", 1, true) ~= nil
      if has_value == is_for_value and (has_value or size + #item <= PART_BYTES_MAX) then
        items[#items + 1], size = item, size + #item + 1
      end
    end
  end
  if not items[1] then return start end
  return document.before .. "{" .. table.concat(items, ","):gsub("\1\1", "\\#") .. "}"
end

---@param name string of the operation
---@param field string of `replies`, for its likeliest meaning
---@param reply driver.reply
---@param form string
---@param has_counted boolean the reply was taken for that meaning, so refusing it could hide a finding
---@param is_short boolean the form is only a part of the reply's
---@return string
local function advise(name, field, reply, form, has_counted, is_short)
  local others = {}
  for _, kind in ipairs(name ~= "get" and name ~= "get_own" and reply.kinds or {}) do
    if declarations.field_of(kind) ~= field then table.insert(others, declarations.field_of(kind)) end
  end
  local effect = "the read is repeated"
  if name ~= "get" and name ~= "get_own" then effect = "the outcome stays unknown" end

  if has_counted then
    table.insert(others, "refused")
    return ("If it means %s, add: replies = { %s = %s }; else list it as %s")
      :format(field, field, as_lua(form), table.concat(others, " or "))
  elseif field == "granted" and shapes.http_status(reply) < 500 and is_short then -- A part may lack the id.
    return "If the TTL was too short, set min_ttl. If it is a grant, declare it as granted, with {lease} for the id"
  elseif field == "granted" and shapes.http_status(reply) < 500 then
    return "If the TTL was too short, set min_ttl. "
      .. ("If it is a grant, add: replies = { granted = %s }, with {lease} for the id"):format(as_lua(form))
  elseif replies.is_failure(reply) then
    return ("It is safe to add: replies = { refused = %s }, since %s. List it as %s only if it means that")
      :format(as_lua(form), effect, table.concat({ field, table.unpack(others) }, " or "))
  end
  return ("Listing it as refused is safe, since %s. If it means %s, add: replies = { %s = %s }%s")
    :format(effect, field, field, as_lua(form), others[1] and ", and likewise for " .. others[1] or "")
end

---Puts an unlearned form into the report, once. Returns the whole reply with the line that would declare it.
---@param name string of the operation
---@param kind string of its success
---@param reply driver.reply
---@param key string
---@param values table<string, any> those that clients have sent
---@return string
function replies.note_unlearned(name, kind, reply, key, values)
  reply.is_unlearned = true
  local match = find_closest(learned[kind], reply)
  local is_similar = match and match.distance > shapes.SAME and not match.has_defaults
  local form = is_similar and shapes.text(match.shape, match.numbers) or shapes.text_of_reply(reply, key, values)
  form = form:match("^.*%S") or ""

  local field = declarations.field_of(kind)
  if field == "found" and not form:find("{value}", 1, true) then field = "absent" end
  local has_counted = is_similar and match.distance == shapes.NEAR or find_extended(kind, reply) ~= nil
  local function describe(shown, limit, declared)
    local advice = reply.ambiguity or advise(name, field, reply, declared, has_counted, declared ~= form)
    return ("%s got the unlearned reply %s. %s"):format(name, quote(shown, limit), (advice:gsub("^%l", string.upper)))
  end

  local note = describe(form, NOTE_BYTES_MAX, form)
  if #note > NOTE_BYTES_MAX then note = describe(form, START_BYTES, shorten(form, reply)) end
  if not is_noted[note] and note_count < NOTES_MAX and not shared.is_first_boot then
    is_noted[note], note_count = true, note_count + 1
    native.note_unlearned(note)
  end

  local whole = reply.status and reply.status .. " " .. reply.text or reply.text
  return describe(whole, WHOLE_BYTES_MAX, #form > WHOLE_BYTES_MAX and shorten(form, reply) or form)
end

---A sound server's error and a stale read can have the same bytes, so the checkers can use neither. A declaration
---would turn each such error into a finding, and is therefore not offered for a known refusal.
---@type fun(reply: driver.reply, match: driver.match)
function replies.exempt_unconfirmed_absence(reply, match)
  local form = shapes.text(match.shape, match.numbers)
  if match.is_partial then form = shapes.text_of_reply(reply, "", {}) end
  form = as_lua(form:match("^.*%S") or "")
  local advice = "If no failure gets that reply, add: replies = { absent = %s }"
  if find_closest(learned.refused, reply) then
    advice = "The server needs another reply for an absent key, since it also refuses with %s"
  end
  native.exempt_read("stale reads may be hidden: a written key got the reply for an absent one, which counted as a "
    .. "failure. " .. advice:format(form))
end

return replies
