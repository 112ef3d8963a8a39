-- SPDX-License-Identifier: Apache-2.0
-- The requests of the first boot, and what it learns from their replies.
--
-- A reply has the meaning that later reads show: it is a success if its write could be read back. A write may also take
-- effect after an error, so a form counts only if most of several samples have it.
local require = ...
local native = require "native"
local network = require "drivers.network"
local replies = require "drivers.replies"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local report = require "drivers.first_boot_report"
local shared = native.shared
local learned, is_template = shared.learned, shared.is_template
local requests = { TIMEOUT = 5, LAG_MAX = 3 }

local SAMPLE_COUNT = 5
local REQUIRED_CASES = {
  "created", "replaced", "found", "absent", "own_found", "own_absent", "deleted", "swapped", "differs",
}
local VAGUENESS = { line = 1, close = 2, silence = 3 } -- Ranks the ends of replies.

---@type driver.reply[] those that hold no value
local valueless = {}

---@type fun(prefix: string): string
local function new_word(prefix) return prefix .. native.unique_word() end

---@type driver.answer[] the writes since a read has last shown the effect of one
requests.unseen_writes = {}

---@type table<string, driver.answer> each key's last put, unless a deletion has followed
local last_writes = {}
---@type table<string, boolean> by value
local is_acknowledged = {}

---@type { write: driver.answer, read: driver.answer }? the first read that has missed an acknowledged put
requests.miss = nil

---@type table<integer, integer> by member, its requests that have visibly failed
requests.failure_counts = {}

---@param id integer
local function count_failure(id) requests.failure_counts[id] = (requests.failure_counts[id] or 0) + 1 end

---The requests for one key never overlap. An unknown value may be a refusal that is not learned yet, and is no miss.
---@param answer driver.answer
local function look_for_miss(answer)
  local key, write = answer.key, last_writes[answer.key]
  if answer.name == "put" and not answer.lease then
    last_writes[key], is_acknowledged[answer.value] = answer, answer.is_ok
  elseif answer.name == "delete" or answer.name == "cas" then
    last_writes[key] = nil
  elseif answer.name == "get" and answer.is_ok and write and write.is_ok and answer.result ~= write.value then
    if answer.result == nil or is_acknowledged[answer.result] then
      requests.miss = requests.miss or { write = write, read = answer }
    end
  end
end

---Gives a replay the exchange, and the baseline of log lines the words that a server may echo.
---@param answer driver.answer
function requests.see_answer(answer)
  local quote = network.quote
  local reply = answer.received and quote(answer.received) or answer.reason or "done"
  native.log(("driver: first boot: %s on m%d: %s ← %s")
    :format(answer.name, answer.member, quote(answer.sent or answer.key), reply))
  native.note_operand(answer.key .. " " .. (answer.value or ""))
  if answer.key:find(shapes.KEY_PREFIX, 1, true) then look_for_miss(answer) end
  if learned.has_served and not answer.is_ok then count_failure(answer.member) end
  if answer.name == "put" or answer.name == "delete" then table.insert(requests.unseen_writes, answer) end
end

---@type fun(name: string, id: integer, key: string?): driver.answer
local function ask(name, id, key)
  return shared.ask(tasks.current(name), id, requests.TIMEOUT, name, key or new_word(shapes.KEY_PREFIX))
end

---@type fun(id: integer, key: string?): driver.answer
function requests.get(id, key) return ask("get", id, key) end

---@type fun(id: integer, key: string?, timeout: number?, lease: any): driver.answer
function requests.put(id, key, timeout, lease)
  key = key or new_word(shapes.KEY_PREFIX)
  local value = new_word(shapes.VALUE_PREFIX)
  return shared.ask(tasks.current("put"), id, timeout or requests.TIMEOUT, "put", key, value, lease)
end

---@type fun(write: driver.answer): boolean
function requests.may_have_stored(write)
  return write.is_ok or write.reply ~= nil and not replies.is_failure(write.reply)
end

---@type fun(read: driver.answer, write: driver.answer): boolean
local function shows(read, write)
  if not write.value then return read.is_ok and read.result == nil end
  return read.result == write.value or read.reply ~= nil and read.reply.text:find(write.value, 1, true) ~= nil
end

---@param id integer
---@param write driver.answer a put or a deletion
---@param within number
---@param name? string of the read, unless it is `get`
---@return boolean is_seen
---@return driver.answer read the last one
function requests.await_value(id, write, within, name)
  local deadline, pause = native.now() + within, 0.02
  while true do
    local read = ask(name or "get", id, write.key)
    if shows(read, write) then requests.unseen_writes = {} end
    if shows(read, write) or native.now() >= deadline then return shows(read, write), read end
    tasks.sleep(pause)
    pause = 2 * pause
  end
end

-- --- learning ---

-- What an election can falsify. A stale read or a miss stays a fact under any leader.
local REVOCABLE = { "stored", "found", "absent", "own_found", "own_absent", "deleted", "missing", "refused",
  "reply_end", "latency", "refuses_writes", "refuses_reads", "ignores_reads", "stranger", "has_redirects",
  "dead_redirect", "failover", "phrase", "keyword", "swapped", "differs", "granted", "attached", "attach_ended",
  "renewed", "renew_ended", "revoked", "revoke_ended", "held", "lookup_ended", "id_place", "has_numeric_ids" }

---@type fun(value: any): any
local function copy_of(value)
  if type(value) ~= "table" then return value end
  local copy = {}
  for key, item in pairs(value) do copy[key] = copy_of(item) end
  return copy
end

---@return fun() forget what has been learned since this call
function requests.checkpoint()
  local saved, valueless_count = {}, #valueless
  for _, name in ipairs(REVOCABLE) do saved[name] = copy_of(learned[name]) end

  return function()
    for _, name in ipairs(REVOCABLE) do learned[name] = saved[name] end
    for slot = #valueless, valueless_count + 1, -1 do valueless[slot] = nil end
  end
end

---If a reply without a value fits the shape of one with a value, then that slot may hold an error's text.
local function mark_ambiguous_shapes()
  for _, kind in ipairs { "found", "own_found" } do
    for _, shape in ipairs(learned[kind]) do
      for _, reply in ipairs(valueless) do
        local match = shapes.match(shape, reply)
        local is_empty_field = match and match.value == "" and reply.is_json
        if match and not is_empty_field then shape.is_ambiguous = true end
      end
    end
  end
end

---@param answer driver.answer to a request that had no effect
function requests.learn_refusal(answer)
  if not answer.reply then return end
  shapes.add(learned.refused, shapes.of_refusal(answer.reply))
  table.insert(valueless, answer.reply)
  mark_ambiguous_shapes()
end

---@alias first_boot.sampler fun(case: string, answer: driver.answer, is_verified: boolean, value: string?)

---Repeats a round of requests, unless all its replies are known. Then learns the usual reply in each case.
---@param round fun(sample: first_boot.sampler)
---@return table<string, driver.answer> failures the last answer of each case that has no known form
local function learn_from(round)
  local samples, last, is_all_known, reply_end = {}, {}, true, "line"
  local function sample(case, answer, is_verified, value)
    samples[case], last[case] = samples[case] or {}, answer
    if not is_verified then count_failure(answer.member) end
    if not answer.reply then return end
    if is_verified then table.insert(samples[case], { reply = answer.reply, value = value }) end
    if VAGUENESS[answer.reply_end or "line"] > VAGUENESS[reply_end] then reply_end = answer.reply_end end
    is_all_known = is_all_known and answer.is_ok
  end

  for _ = 1, SAMPLE_COUNT do
    round(sample)
    if is_all_known and learned.reply_end then break end
  end
  learned.reply_end = learned.reply_end or reply_end

  local failures = {}
  for case, list in pairs(samples) do
    local kind, answer = learned[case] and case or "stored", last[case]
    if #list > 1 then shapes.add_usual(learned[kind], shapes.of_samples(list)) end
    local has_form = list[1] and replies.is_known(kind) or answer.reply and replies.match(kind, answer.reply)
    if is_template[answer.name] and not has_form then failures[case] = answer end
  end
  mark_ambiguous_shapes()
  return failures
end

---A member may serve the keys that it has, and refuse the others.
---@type fun(kind: string, read: driver.answer): boolean
local function may_show_absence(kind, read)
  if not read.reply or read.reply.is_redirect then return false end
  table.insert(valueless, read.reply)
  if shapes.find_like(learned[kind], shapes.of(read.reply)) then return true end
  return not learned[kind][1] or learned[kind][1].status == read.reply.status and not replies.is_refusal(read.reply)
end

---@type fun(writer: integer, reader: integer, name: string): table<string, driver.answer>
local function learn_values(writer, reader, name)
  local found, absent = table.unpack(shared.template_client.KINDS[name])
  return learn_from(function(sample)
    local first, has_served = ask(name, reader), false
    local absence = first
    for _, case in ipairs { "created", "replaced" } do
      local write = requests.put(writer, first.key)
      local is_seen = false
      if requests.may_have_stored(write) then
        local read
        is_seen, read = requests.await_value(reader, write, requests.LAG_MAX, name)
        sample(found, read, is_seen, write.value)
        -- The reader may have begun to lead only now, and then its first reply was a refusal.
        if is_seen and learned[absent][1] and not absence.is_ok then absence = ask(name, reader) end
      end
      sample(case, write, is_seen)
      has_served = has_served or is_seen
    end
    sample(absent, absence, has_served and may_show_absence(absent, absence))
  end)
end

---@type fun(writer: integer, reader: integer): table<string, driver.answer>
local function learn_deletions(writer, reader)
  return learn_from(function(sample)
    local write = requests.put(writer)
    local is_stored = requests.await_value(reader, write, requests.LAG_MAX)
    local deletion = ask("delete", writer, write.key)
    local is_gone = is_stored and requests.may_have_stored(deletion)
      and requests.await_value(reader, deletion, requests.LAG_MAX)
    sample("deleted", deletion, is_gone)
    local repetition = ask("delete", writer, write.key)
    repetition.is_of_absent_key = is_gone
    sample("missing", repetition, is_gone)
  end)
end

---@type fun(id: integer, key: string, expected: string): driver.answer
local function swap(id, key, expected)
  local request = { name = "cas", key = key, expected = expected, value = new_word(shapes.VALUE_PREFIX) }
  return shared.ask_about(tasks.current("cas"), id, requests.TIMEOUT, request, key, expected, request.value)
end

---@type fun(writer: integer, reader: integer): table<string, driver.answer>
local function learn_swaps(writer, reader)
  local failures = learn_from(function(sample)
    local write = requests.put(writer)
    requests.await_value(reader, write, requests.LAG_MAX)
    local success = swap(writer, write.key, write.value)
    local is_swapped = requests.may_have_stored(success) and requests.await_value(reader, success, requests.LAG_MAX)
    sample("swapped", success, is_swapped)

    local denial = swap(writer, write.key, write.value)
    local is_kept = is_swapped and requests.await_value(reader, success, 0)
    sample("differs", denial, is_kept and denial.reply ~= nil and not denial.reply.is_redirect)
  end)

  local is_ambiguous = learned.differs[1] and native.json_encode(learned.differs) == native.json_encode(learned.swapped)
  if is_ambiguous then failures.differs = swap(writer, new_word(shapes.KEY_PREFIX), new_word(shapes.VALUE_PREFIX)) end
  return failures
end

---@type fun(failures: table<string, driver.answer>): string?
local function first_problem(failures)
  for _, case in ipairs(REQUIRED_CASES) do
    if failures[case] then return report.no_shape(case, failures[case]) end
  end
end

---Learns the replies of one member to writes, and those of another to reads.
---@param writer integer
---@param reader integer
---@return string? problem
function requests.learn_replies(writer, reader)
  if not shared.template_client then return nil end
  local problem = first_problem(learn_values(writer, reader, "get"))
  if not problem and is_template.delete then problem = first_problem(learn_deletions(writer, reader)) end
  if not problem and is_template.cas then problem = first_problem(learn_swaps(writer, reader)) end
  return problem
end

---@type fun(writer: integer, reader: integer): string?
function requests.learn_own_copy(writer, reader)
  if is_template.get_own then return first_problem(learn_values(writer, reader, "get_own")) end
end

return requests
