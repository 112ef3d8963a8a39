-- SPDX-License-Identifier: Apache-2.0
-- Learns the replies to a driver's requests about leases, in its first boot.
--
-- A round takes one lease through its life, and repeats each request after the end. The second reply means "ended" only
-- if it differs from the first. The server may have flaws, so the driver is blamed only for what no flaw explains.
local require = ...
local native = require "native"
local leases = require "drivers.template_leases"
local meaning = require "drivers.reply_meaning"
local replies = require "drivers.replies"
local report = require "drivers.first_boot_report"
local requests = require "drivers.first_boot_requests"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local shared = native.shared
local driver, learned, is_template = shared.driver, shared.learned, shared.is_template
local learner = {}

local TTLS = { 20, 27, 34 } -- They differ, so that a reply's TTL becomes a slot.
local EXPIRY_PATIENCE = 35
local TOKEN = "()([%w_.-]+)()"
local NAMES = { "put_with_lease", "lookup", "renew", "revoke" }

---@class first_boot.round
---@field member integer
---@field lease any
---@field key? string
---@field grant driver.answer
---@field live table<string, driver.answer> by field
---@field ended table<string, driver.answer>
---@field renewed_lookup? driver.answer

---@type fun(name: string, id: integer, ...: any): driver.answer
local function ask(name, id, ...)
  return shared.ask_about(tasks.current(name), id, requests.TIMEOUT, { name = name }, ...)
end

---@type fun(answer: driver.answer): boolean
local function may_be_success(answer)
  if not answer.reply then return answer.is_ok end
  return not (replies.is_failure(answer.reply) or replies.is_refusal(answer.reply))
end

---@type fun(first: driver.answer?, second: driver.answer?): boolean
local function are_alike(first, second)
  if not (first and first.reply and second and second.reply) then return false end
  local match = shapes.match(shapes.of(first.reply), second.reply)
  return match ~= nil and match.distance <= shapes.NEAR
end

-- --- the id ---

---@type fun(text: string): { word: string, from: integer, after: integer }[]
local function tokens_of(text)
  local tokens = {}
  for from, word, after in text:gmatch(TOKEN) do table.insert(tokens, { word = word, from = from, after = after }) end
  return tokens
end

---@param id integer
---@param ttl integer
---@return first_boot.round
local function begin_round(id, ttl)
  ttl = math.max(ttl, driver.min_ttl or 0)
  local round = { member = id, live = {}, ended = {} }
  if not is_template.grant then
    round.grant = ask("grant", id, ttl)
    round.lease = round.grant.result
    return round
  end

  local lease = leases.new(ttl)
  round.grant = ask("grant", id, ttl, lease)
  local token = learned.id_place and round.grant.reply and tokens_of(round.grant.reply.text)[learned.id_place]
  lease.id = lease.id or token and token.word
  if may_be_success(round.grant) and (lease.id or not leases.need_ids()) then round.lease = lease end
  return round
end

---@type fun(round: first_boot.round): driver.answer
local function put_new_key(round)
  local write = requests.put(round.member, nil, nil, round.lease)
  write.is_stored = requests.may_have_stored(write) and requests.await_value(round.member, write, requests.LAG_MAX)
  return write
end

---@param round first_boot.round
local function use_lease(round)
  if driver.lookup then
    round.live.lookup = ask("lookup", round.member, round.lease)
  else
    round.live.put_with_lease = put_new_key(round)
    round.key = round.live.put_with_lease.is_stored and round.live.put_with_lease.key or nil
  end
  round.live.renew = ask("renew", round.member, round.lease)
  if driver.lookup then round.renewed_lookup = ask("lookup", round.member, round.lease) end
end

---@type fun(round: first_boot.round, lookup: driver.answer): boolean
local function looks_held(round, lookup)
  return are_alike(round.live.lookup, lookup) or are_alike(round.renewed_lookup, lookup)
end

---@type fun(round: first_boot.round, within: number): boolean
local function await_end(round, within)
  if not driver.lookup then
    return round.key ~= nil and requests.await_value(round.member, { key = round.key }, within)
  end

  local deadline = native.now() + within
  while true do
    local answer = ask("lookup", round.member, round.lease)
    if answer.reply and not looks_held(round, answer) then return true end
    if native.now() >= deadline then return false end
    tasks.sleep(within / 8)
  end
end

---The id is a word that differs between two grants. Of several, it is the one whose revocation ends the lease.
---@type fun(id: integer): string?
local function find_id(id)
  local first, second = begin_round(id, TTLS[1]).grant, begin_round(id, TTLS[1]).grant
  if not (first.reply and second.reply and may_be_success(first)) then return report.no_shape("granted", first) end

  local places, others = {}, tokens_of(second.reply.text)
  for place, token in ipairs(tokens_of(first.reply.text)) do
    if others[place] and others[place].word ~= token.word then table.insert(places, place) end
  end

  local usable = places[1]
  for slot = #places, 1, -1 do
    learned.id_place = places[slot]
    local round = begin_round(id, TTLS[1])
    if round.lease and #places > 1 then
      use_lease(round)
      ask("revoke", id, round.lease)
      if await_end(round, requests.LAG_MAX) then return nil end
      if round.key or may_be_success(round.live.renew) then usable = places[slot] end
    end
  end

  learned.id_place = usable
  if not usable then return report.no_shape("lease id", first) end
end

-- --- forms ---

---@type fun(round: first_boot.round): { reply: driver.reply, value: string? }
local function sample_of_grant(round)
  local reply = round.grant.reply
  local token = learned.id_place and tokens_of(reply.text)[learned.id_place]
  if not token then return { reply = reply } end

  local slot = shapes.VALUE_PREFIX .. "id"
  local text = reply.text:sub(1, token.from - 1) .. slot .. reply.text:sub(token.after)
  learned.has_numeric_ids = learned.has_numeric_ids ~= false and token.word:find("^-?%d+$") ~= nil
  return {
    reply = { status = reply.status, text = text, is_json = reply.is_json, object = reply.object }, value = slot,
  }
end

---Unlike a key's reply, each of these has another lease, so numbers that differ are slots even in a minority.
---@type fun(kind: string, samples: { reply: driver.reply, value: string? }[], is_other_state: boolean?)
local function add_forms(kind, samples, is_other_state)
  local forms = shapes.of_samples(samples)
  for _, form in ipairs(forms) do
    local count = 0
    for _, other in ipairs(forms) do count = count + (shapes.find_like({ other }, form) and 1 or 0) end

    local is_new_kind = (is_other_state or not learned[kind][1]) and 2 * count > #forms
    if is_new_kind or shapes.find_like(learned[kind], form) then shapes.add(learned[kind], form) end
  end
end

---Whether a lease that was not seen to end still has its first fields, as after a revocation without effect.
---@type fun(round: first_boot.round): boolean
local function has_only_gained(round)
  local live, ended = round.live.lookup, round.ended.lookup
  if round.is_gone or live.reply.status ~= ended.reply.status then return false end
  return shapes.match_fields(shapes.of(live.reply), ended.reply) ~= nil
end

---A renewal may add to a lookup's reply. On a server with flaws it may also end the lease, so the forms are compared.
---@type fun(rounds: first_boot.round[])
local function learn_renewed_lookups(rounds)
  local samples = {}
  for _, round in ipairs(rounds) do
    local renewed, ended = round.renewed_lookup, round.ended.lookup
    local is_held = renewed and renewed.reply and may_be_success(renewed) and ended and ended.reply
    if is_held and not are_alike(ended, renewed) then table.insert(samples, { reply = renewed.reply }) end
  end
  add_forms("held", samples, #samples > 1)
end

---@type fun(rounds: first_boot.round[])
local function learn_forms(rounds)
  local grants = {}
  for _, round in ipairs(rounds) do
    if round.grant.reply then table.insert(grants, sample_of_grant(round)) end
  end
  add_forms("granted", grants)

  for _, name in ipairs(NAMES) do
    local successes, denials = {}, {}
    for _, round in ipairs(rounds) do
      local live, ended = round.live[name], round.ended[name]
      local has_succeeded = live and live.reply and may_be_success(live) and live.is_stored ~= false
      if has_succeeded then table.insert(successes, { reply = live.reply }) end
      local is_distinct = has_succeeded and ended and ended.reply and not replies.is_refusal(ended.reply)
      local is_unchanged = is_distinct and (are_alike(live, ended) or name == "lookup" and has_only_gained(round))
      if is_distinct and not (ended.is_stored or is_unchanged) then
        table.insert(denials, { reply = ended.reply })
      end
    end
    add_forms(meaning.KINDS[name][1], successes)
    add_forms(meaning.KINDS[name][2], denials)
  end
  learn_renewed_lookups(rounds)
end

-- --- rounds ---

---@param round first_boot.round
local function ask_after_end(round)
  if driver.lookup then
    round.ended.lookup = ask("lookup", round.member, round.lease)
  else
    round.ended.put_with_lease = put_new_key(round)
  end
  round.ended.renew = ask("renew", round.member, round.lease)
  round.ended.revoke = ask("revoke", round.member, round.lease)
end

---@type fun(id: integer, ttl: integer): first_boot.round
local function revoke_one(id, ttl)
  local round = begin_round(id, ttl)
  if not round.lease then return round end

  use_lease(round)
  round.live.revoke = ask("revoke", id, round.lease)
  round.is_gone = await_end(round, requests.LAG_MAX)
  ask_after_end(round)
  round.is_denied = not (are_alike(round.live.renew, round.ended.renew) or round.ended.renew.result == true)
  return round
end

---Shows the replies for an ended lease if a revocation has no effect.
---@type fun(id: integer, revocation: driver.answer): first_boot.round
local function expire_one(id, revocation)
  local round = begin_round(id, 2)
  if not round.lease then return round end

  use_lease(round)
  round.live.revoke = revocation
  round.is_gone = await_end(round, 2 * (driver.min_ttl or 2) + EXPIRY_PATIENCE)
  ask_after_end(round)
  return round
end

---A line has no status. One that is the same for any lease, and unlike a write's, says that the request is unknown.
---@type fun(round: first_boot.round, name: string): boolean
local function is_not_understood(round, name)
  local live = round.live[name]
  local is_unchanged = round.is_gone and are_alike(live, round.ended[name])
  return is_unchanged and not live.reply.status and not replies.match("stored", live.reply)
end

---@type fun(round: first_boot.round, expiry: first_boot.round?): string?
local function find_problem(round, expiry)
  for _, name in ipairs(NAMES) do
    local kind = meaning.KINDS[name][1]
    if is_template[name] and not replies.is_known(kind) then return report.no_shape(kind, round.live[name]) end
  end
  if is_not_understood(expiry or round, "renew") then return report.no_shape("renewed", round.live.renew) end
  if expiry and is_not_understood(expiry, "revoke") then return report.no_shape("revoked", round.live.revoke) end
  if driver.lookup and not replies.is_known("lookup_ended") then
    return report.no_shape("lookup_ended", round.ended.lookup)
  end

  local late_write = round.ended.put_with_lease
  if is_template.put_with_lease and round.is_denied and not round.is_gone and late_write.is_stored then
    return report.no_shape("unattached", late_write)
  end
end

---@param id integer a member that accepts writes
---@return string? problem
function learner.learn(id)
  if is_template.grant and leases.need_ids() and not replies.is_known("granted") then
    local problem = find_id(id)
    if problem then return problem end
  end

  local rounds = {}
  for _, ttl in ipairs(TTLS) do
    local round = revoke_one(id, ttl)
    if not round.lease then return is_template.grant and report.no_shape("granted", round.grant) or nil end
    table.insert(rounds, round)
  end

  local last, expiry = rounds[#rounds], nil
  if not (last.is_gone or last.is_denied) and (last.key or driver.lookup) then
    expiry = expire_one(id, last.live.revoke)
  end
  if expiry and expiry.lease then rounds = { expiry, table.unpack(rounds) } end
  learn_forms(rounds)
  return find_problem(last, expiry)
end

---Another member or leader may put other numbers into the same replies.
---@param id integer
function learner.learn_more(id)
  local round = revoke_one(id, TTLS[1])
  if round.lease and round.is_gone then learn_forms { round } end
end

return learner
