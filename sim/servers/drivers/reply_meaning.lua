-- SPDX-License-Identifier: Apache-2.0
-- Decides what a reply shows, from the known shapes and the values that clients have sent. Nothing here does I/O.
--
--     the reply                         a write               a value               an absent key
--     has a learned or declared form    succeeds              counts                counts
--     differs in numbers other than 0   succeeds, in doubt    counts, in doubt      must be confirmed (*)
--     has gained or lost a 0            must be read back     counts, in doubt      must be confirmed
--     has gained a field                must be read back     counts, in doubt      must be confirmed, in doubt
--     has 0 for a constant, or differs  is unknown            the read is repeated on another member
--
-- (*) If successful writes have the same new numbers, such as a cluster's id, the absence counts, in doubt.
-- An absence with a server error's status must be confirmed too, unless the driver declares more than that status.
-- A value counts in a part of a reply only if a client has written it.
--
-- A finding about a key in doubt is not judged; see advice.c. No reply counts as "had no effect", because servers use
-- one status for both "not the leader" and "leadership lost".
local require = ...
local native = require "native"
local replies = require "drivers.replies"
local shapes = require "drivers.shapes"
local template = require "drivers.template"
local shared = native.shared
local learned = shared.learned
local assert = native.assert

---@class driver.reply_meaning
---@field value_place? template.place of the value in `put`, if that is a template
local meaning = {}

---The kinds of each operation's successful replies. The first is the usual one.
---@type table<string, string[]>
meaning.KINDS = {
  put = { "stored" }, delete = { "deleted", "missing" },
  get = { "found", "absent" }, get_own = { "own_found", "own_absent" },
  cas = { "swapped", "differs" }, grant = { "granted" }, put_with_lease = { "attached", "attach_ended" },
  renew = { "renewed", "renew_ended" }, revoke = { "revoked", "revoke_ended" }, lookup = { "held", "lookup_ended" },
  add_member = { "changed" }, remove_member = { "changed" }, members = { "changed" },
  leave = { "changed" }, compact = { "changed" },
}

meaning.LEASES = "" -- Stands for a key in doubt, as in advice.c. No key is empty.

---@type table<string, boolean>
local is_written = {}
meaning.is_written = is_written
---@type table<string, table<string, boolean>> for each key, the values that were sent
local values_of = {}
---@type table<string, boolean> the numbers that have replaced constants in the replies to successful writes
local is_of_success = {}

---@type fun(key: string, value: string)
function meaning.note_write(key, value)
  values_of[key] = values_of[key] or {}
  values_of[key][value], is_written[value] = true, true
  replies.note_sent(value)
end

---@class driver.key_state
---@field removals_begun integer deletions, and puts with a lease
---@field removals_ended integer those that can have no further effect
---@field stored_after? integer so many had ended before an acknowledged put began

---@type table<string, driver.key_state>
local states = {}
---@type string[] in the order of their first acknowledgements
local stored_keys = {}

---@param name string "put" or "delete"
---@param key string
---@param has_lease? boolean
---@return fun(is_acknowledged: boolean) finish to call unless the outcome is unknown
function meaning.begin_write(name, key, has_lease)
  states[key] = states[key] or { removals_begun = 0, removals_ended = 0 }
  local state, ended_before = states[key], states[key].removals_ended
  if name == "delete" or has_lease then state.removals_begun = state.removals_begun + 1 end

  return function(is_acknowledged)
    if name == "delete" then
      state.removals_ended = state.removals_ended + 1
    elseif is_acknowledged then
      if not state.stored_after then table.insert(stored_keys, key) end
      state.stored_after = math.max(state.stored_after or 0, ended_before)
    end
  end
end

---@type fun(key: string): boolean
function meaning.must_exist(key)
  return states[key] ~= nil and states[key].stored_after == states[key].removals_begun
end

---Returns the key that a stale member is most likely to have.
---@type fun(other_than: string): string?
function meaning.oldest_key(other_than)
  for _, key in ipairs(stored_keys) do
    if key ~= other_than and meaning.must_exist(key) then return key end
  end
end

---@param match driver.match of a write's doubtful success
function meaning.note_success(match)
  for _, number in ipairs(shapes.new_numbers(match)) do is_of_success[number] = true end
end

---@type fun(match: driver.match): string
local function value_in(match)
  assert(match.value, "a value comes from a shape with a slot for it")
  local is_word = not is_written[match.value]
  if meaning.value_place then is_word = meaning.value_place == "word" end
  if is_word then return template.unescape_word(match.value) end
  return match.value
end

---@type fun(key: string, value: string): boolean
local function begins_other_value(key, value)
  for other in pairs(values_of[key] or {}) do
    if #other > #value and other:sub(1, #value) == value then return true end
  end
  return false
end

---Returns nil unless the whole reply has the form of one of that operation's outcomes.
---@type fun(name: string, reply: driver.reply): driver.match?
function meaning.match_outcome(name, reply)
  for _, kind in ipairs(meaning.KINDS[name]) do
    local match = replies.match(kind, reply)
    if match and not match.is_partial then return match end
  end
  return nil
end

---Whether no longer reply can begin with this one, which has not ended its line.
---@type fun(name: string, reply: driver.reply, key: string): boolean
function meaning.is_whole(name, reply, key)
  if not learned.reply_end then return false end
  if reply.is_json or shared.is_first_boot then return true end

  local match = meaning.match_outcome(name, reply)
  if match then return not (match.value and begins_other_value(key, value_in(match))) end
  return replies.is_refusal(reply)
end

---@param name string
---@param reply driver.reply
---@return "success"|"doubtful success"|"read back"|"unknown"
---@return driver.match|false|nil # with the usual reply
function meaning.of_write(name, reply)
  local match = not reply.is_retrieved and replies.match(meaning.KINDS[name][1], reply)
  assert(not match or match.distance < shapes.OPPOSITE, "a 0 in place of a constant acknowledges no write")
  assert(not (match and reply.is_redirect), "a redirect acknowledges no write")
  if match and match.distance == shapes.NEAR and not match.is_partial then return "doubtful success", match end
  if match and match.distance == shapes.SAME then return "success", match end

  -- The reply for deleting an absent key often looks like a refusal.
  if match or reply.is_retrieved or name == "delete" and replies.match("missing", reply) then
    return "read back", match
  end
  return "unknown"
end

---@type fun(match: driver.match): boolean
local function has_numbers_of_success(match)
  for _, number in ipairs(shapes.new_numbers(match)) do
    if not is_of_success[number] then return false end
  end
  return match.distance <= shapes.NEAR
end

---A denial says that a request had no effect, so it must be unlike any failure, unless the driver declares it.
---@type fun(kind: string?, reply: driver.reply): driver.match?
local function find_denial(kind, reply)
  local match = kind and replies.match(kind, reply)
  if not match or replies.is_declared(kind, reply) then return match end
  if has_numbers_of_success(match) and not replies.is_refusal(reply) then return match end
end

---For a request that the server may deny: a swap, or one about a lease.
---@param name string
---@param reply driver.reply
---@return "success"|"doubtful success"|"denial"|"unknown"
---@return driver.match?
function meaning.of_decision(name, reply)
  if reply.is_retrieved then return "unknown" end
  local success = replies.match(meaning.KINDS[name][1], reply)
  local denial = find_denial(meaning.KINDS[name][2], reply)
  if success and (success.distance > shapes.NEAR or success.value and replies.is_refusal(reply)) then success = nil end

  if denial and (not success or denial.distance < success.distance) then return "denial", denial end
  if not success or denial and denial.distance == success.distance then return "unknown" end
  if success.distance == shapes.NEAR then return "doubtful success", success end
  return "success", success
end

---A value that no client wrote is for the checkers, unless the same shape may as well hold an error, or the reply may
---have been cut short.
---@type fun(kind: string, reply: driver.reply, key: string): string?, driver.match?
function meaning.find_value(kind, reply, key)
  local match = replies.match(kind, reply)
  if not (match and match.value) then return nil end

  local value = value_in(match)
  if values_of[key] and values_of[key][value] then return value, match end
  if match.has_defaults and value == "" then return nil end
  local has_clear_end = reply.status or reply.is_json or learned.reply_end == "line"
  if not has_clear_end and begins_other_value(key, value) then return nil end
  local is_certain = match.distance == shapes.SAME and not (match.shape.is_ambiguous or match.is_partial)
  if is_written[value] or is_certain then return value, match end
end

---@param name string
---@param reply driver.reply
---@param key string
---@param is_checked boolean? the checkers see this read, and so can take a doubt into account
---@return "value"|"absence"|"doubtful absence"|"unconfirmed absence"|"failure"
---@return driver.match?
---@return string? value
function meaning.of_read(name, reply, key, is_checked)
  local found, absent = table.unpack(meaning.KINDS[name])
  local value, match = meaning.find_value(found, reply, key)
  local absence = replies.match(absent, reply)
  if value and not (absence and absence.distance <= match.distance) then return "value", match, value end

  -- A value may be "nil", or empty.
  local may_be_value = absence and value and match.distance == absence.distance and (values_of[key] or {})[value]
  if not absence or may_be_value then return "failure" end

  -- No client can have seen a value of a key that was never written. A member's own copy needs no quorum to answer.
  if not values_of[key] or name ~= "get" then return "absence", absence end

  -- A stale member may be unable to confirm an absence, so a doubt is better where the checkers can take one.
  local is_declared = absence.shape.is_declared and not (absence.is_partial and absence.shape.is_bare)
  local has_error_status = shapes.http_status(reply) >= 500 and not is_declared
  local is_like_success = absence.distance == shapes.NEAR and not (has_error_status or absence.is_partial)
    and has_numbers_of_success(absence)
  if is_like_success and is_checked then return "doubtful absence", absence end
  if absence.distance > shapes.SAME or has_error_status then return "unconfirmed absence", absence end
  return "absence", absence
end

return meaning
