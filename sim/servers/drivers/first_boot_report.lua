-- SPDX-License-Identifier: Apache-2.0
-- Draws the conclusions of a first boot from its observations, and words them.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local shapes = require "drivers.shapes"
local shared = native.shared
local driver, learned = shared.driver, shared.learned
local quote = network.quote
local report = {}

-- Deadlines are multiples of E, and neither a start nor TCP's retransmission gets faster with a short election.
local ELECTION_MIN, ELECTION_UNKNOWN = 0.5, 1
local EXCHANGES_MAX = 3

---Returns the time of the reply, cut to milliseconds as in a timeline.
---@type fun(answer: driver.answer): number
local function time_of(answer) return math.floor(answer.ended_at * 1000) / 1000 end

---@type fun(answer: driver.answer): string
local function exchange(answer)
  local request = answer.sent and quote(answer.sent) or "not sent"
  local reply = answer.received and quote(answer.received) or "none: " .. (answer.reason or "")
  return ("\n  request to m%d: %s\n  reply: %s"):format(answer.member, request, reply)
end

---@type fun(id: integer, scope: driver.scope?): string
function report.not_ready(id, scope)
  local lead = ("%s: in the first boot, m%d"):format(check.at("start"), id)
  if not scope then return lead .. " exited" end
  if scope.join_attempt then return report.no_writer { scope.join_attempt } end
  local text = ("%s never became %s"):format(lead, scope.problem or "ready")
  return text .. "\n  hint: the driver's requests must use the port on which `start` makes the server listen"
end

---@return string
function report.no_announcement()
  local field, text = shared.announcement.field, shared.announcement.text
  return ("%s: in the first boot, writes succeeded, but no member printed %s"):format(check.at(field), quote(text))
end

---@return string
function report.stall()
  return ("writes never resumed in the %d s after m%d was cut off"):format(learned.stall.seconds, learned.stall.victim)
end

---@type fun(failure: driver.answer?, seconds: integer): string
function report.stop(failure, seconds)
  local text = ("without any fault, no member stored a value for %d s or more"):format(seconds)
  if not (failure and failure.sent) then return text end
  return ("%s; that began at %.3f s, with %s%s on m%d (reply: %s)"):format(text, time_of(failure), quote(failure.sent),
    failure.is_of_absent_key and ", for an absent key," or "", failure.member,
    failure.received and quote(failure.received) or failure.reason)
end

---@type fun(id: integer, since: number): string
function report.hang(id, since)
  return ("without any fault, m%d has sent nothing to a client or a peer since %.3f s, and no member stored a value")
    :format(id, math.floor(since * 1000) / 1000)
end

---@type fun(write: driver.answer, read: driver.answer): string
function report.miss(write, read)
  return ("m%d stored %s in key %s at %.3f s, but a read on m%d found %s at %.3f s"):format(write.member,
    quote(write.value), quote(write.key), time_of(write), read.member, read.result and quote(read.result) or "no value",
    time_of(read))
end

---Returns the timeline's rows for these requests, as native.report_flaw takes them.
---@type fun(answers: driver.answer[]): { text: string, member: integer, time: number, is_ok: boolean }[]
function report.rows(answers)
  local rows = {}
  for _, answer in ipairs(answers) do
    local request = answer.sent and quote(answer.sent) or answer.name .. " " .. quote(answer.key)
    local reply = answer.received and quote(answer.received) or answer.reason or "done"
    table.insert(rows, { text = request .. " ← " .. reply, member = answer.member, time = answer.ended_at,
      is_ok = answer.is_ok })
  end
  return rows
end

---@alias first_boot.attempt { write: driver.answer, read: driver.answer? }

---Followers refuse alike, so a reply that differs from the others says most.
---@type fun(attempts: first_boot.attempt[]): first_boot.attempt, boolean
local function most_telling(attempts)
  local best, best_score, counts = nil, -math.huge, {}
  local function gist(write) return ((write.received or ""):gsub("faultline%l+", ""):gsub("%d+", "")) end
  for _, attempt in ipairs(attempts) do counts[gist(attempt.write)] = (counts[gist(attempt.write)] or 0) + 1 end
  for _, attempt in ipairs(attempts) do
    local score = (attempt.read and #attempts or 0) - counts[gist(attempt.write)]
    if score > best_score then best, best_score = attempt, score end
  end
  return best, counts[gist(best.write)] == #attempts
end

-- Libraries of gRPC answer with INTERNAL or UNKNOWN if they cannot decode a request.
local MAY_BE_WRONG_FIELD = { INVALID_ARGUMENT = true, INTERNAL = true, UNKNOWN = true }

---@type fun(answer: driver.answer, name: string, is_unanimous: boolean): string
local function hint_for(answer, name, is_unanimous)
  local status, text = shapes.http_status(answer.reply or {}), (answer.received or ""):lower()
  if answer.is_unsupported then return "the node does not implement lin-kv, and Faultline has no other workload" end
  if answer.is_malformed then return "the method must be unary, and answer with one message of Protocol Buffers" end
  if answer.reply and answer.reply.status == "UNIMPLEMENTED" then
    return ("the path in `%s` must be /PACKAGE.SERVICE/METHOD, as the .proto file spells them"):format(name)
  end
  if not answer.sent and answer.has_tls then
    return ("the port in `%s` must serve TLS on 0.0.0.0 or {address}, with /etc/tls/cert.pem and /etc/tls/key.pem. A "
      .. "port without TLS needs GRPC"):format(name)
  end
  if not answer.sent then
    return ("check the port in `%s`; the server must listen on 0.0.0.0 or {address}, not only on 127.0.0.1%s")
      :format(name, answer.is_grpc and ". A port with TLS needs GRPCS" or "")
  end
  if not answer.received then
    return "the server did not answer. Either it speaks another protocol on this port, or it cannot commit; check the "
      .. "peers in `start`"
  end
  if is_unanimous and (text:find("leader") or status == 503 or status // 100 == 3) then
    return "every member refuses, so the cluster has no leader. Check in `start` the peers' ports, that the server "
      .. "listens for them on 0.0.0.0, and any option to bootstrap or join. Otherwise its election is wrong"
  end
  if answer.reply and MAY_BE_WRONG_FIELD[answer.reply.status] then
    return ("compare the field numbers and types in `%s` with the .proto file. If they agree, the server is wrong")
      :format(name)
  end
  if status >= 500 then return ("the server failed. If `%s` is as it expects, the server is wrong"):format(name) end
  return ("the driver's `%s` does not fit the server; compare the request with what the server expects"):format(name)
end

---Returns the members that left the write unanswered, unless all did.
---@type fun(attempts: first_boot.attempt[]): string?
local function list_unanswered(attempts)
  local names = {}
  for _, attempt in ipairs(attempts) do
    if attempt.write.sent and attempt.write.kind == "timeout" and not attempt.write.received then
      table.insert(names, "m" .. attempt.write.member)
    end
  end
  if #names == 0 or #names == #attempts then return nil end
  return table.concat(names, " and ")
end

---@type fun(attempts: first_boot.attempt[], unanswered: string): string
local function no_answer(attempts, unanswered)
  local text = ("%s: in the first boot, no member accepted a write"):format(check.at("put"))
  for slot = 1, math.min(#attempts, EXCHANGES_MAX) do text = text .. exchange(attempts[slot].write) end
  return ("%s\n  hint: %s did not answer. If that is the leader, it cannot commit; check the peers in `start`. "
    .. "Otherwise the server is stuck, or waits for more than `put` sends"):format(text, unanswered)
end

---@type fun(attempts: first_boot.attempt[]): string
function report.no_writer(attempts)
  local attempt, is_unanimous = most_telling(attempts)
  if not attempt.read and list_unanswered(attempts) then return no_answer(attempts, list_unanswered(attempts)) end

  local write, read = attempt.write, attempt.read
  learned.is_other_workload = write.is_unsupported
  if not read or read.received and read.received == write.received then
    return ("%s: in the first boot, no member accepted a write%s\n  hint: %s"):format(check.at("put"), exchange(write),
      hint_for(write, "put", is_unanimous))
  end

  local hint = "if both requests are as the server expects, it loses writes; otherwise the driver is wrong. A reply "
    .. "that encodes its value needs `get` as a function"
  local status = read.reply and read.reply.status
  local is_rejected = status == "UNIMPLEMENTED" or MAY_BE_WRONG_FIELD[status]
  if not read.received or is_rejected then hint = hint_for(read, "get", false) end
  return ("%s: in the first boot, no member returned the value of a write%s%s\n  hint: %s"):format(check.at("get"),
    exchange(write), exchange(read), hint)
end

local MISSING_SHAPES = {
  created = { "put", "the replies to successful writes had no common shape" },
  replaced = { "put", "the server refused to overwrite a key" },
  found = { "get", "the replies with a value had no common shape" },
  absent = { "get", "the reply for an absent key could not be told from a failure" },
  own_found = { "get_own", "the member did not return the values that it had stored" },
  own_absent = { "get_own", "the reply for an absent key could not be told from a failure" },
  deleted = { "delete", "a deleted key was still there, or the replies had no common shape" },
  swapped = { "cas", "a swap of the present value had no effect, or the replies had no common shape" },
  differs = { "cas", "a swap of another value took effect, or its reply could not be told from a success" },
  granted = { "grant", "the server granted no lease", "check the request. If the TTL is too short, set min_ttl" },
  ["lease id"] = { "grant", "two grants got the same reply, so it has no id for {lease}",
    "if the client names a lease, use {lease_number} in each request" },
  attached = {
    "put_with_lease", "a write with a new lease was not stored", "compare the request with the server's API",
  },
  unattached = { "put_with_lease", "this request did not attach its key: the key outlived its lease, and a write with "
    .. "an ended lease was stored too", "check how the request passes {lease}. If leases hold no keys, use `lookup`" },
  renewed = { "renew", "a new lease could not be renewed", "compare the request with the server's API" },
  revoked = { "revoke", "a new lease could not be revoked", "compare the request with the server's API" },
  held = { "lookup", "a new lease was not found", "compare the request with the server's API" },
  lookup_ended = { "lookup", "the reply was the same after the lease had ended",
    "use a request whose reply shows whether the lease is held, and check `revoke`" },
}

---@type fun(kind: string, answer: driver.answer): string
function report.no_shape(kind, answer)
  local name, text, hint = table.unpack(MISSING_SHAPES[kind])
  hint = hint or ("use another request, or write the driver's `%s` as a function"):format(name)
  return ("%s: in the first boot, %s%s\n  hint: %s"):format(check.at(name), text, exchange(answer), hint)
end

---@return string
function report.no_list()
  local changes, shown = require "drivers.template_changes", nil
  for id = #shared.members, 1, -1 do
    local listing = shared.running[id] and shared.running[id].listing or { reason = "the request failed" }
    listing.member = id
    if not (shown and listing.text and #changes.voters_in(listing.text) == #shared.members) then shown = listing end
  end

  local has_mark = shown.text and (driver.replies or {}).voter
  return ("%s: in the first boot, a member did not list all %d members%s\n  hint: each member must answer with the "
    .. "names, addresses or ids of the voters%s")
    :format(check.at("members"), #shared.members, exchange(shown), has_mark and ", each beside replies.voter" or "")
end

---Scenarios rely on a stand-in to follow a crash, so a driver of functions must have shown a failover.
---@return string
local function conclude_leader()
  if driver.leader or driver.status then return "named by the driver" end
  local words = shared.announcement and shared.announcement.text or learned.phrase and learned.phrase:sub(2, -2)
  if learned.refuses_writes and (shared.is_short or learned.failover) then
    local is_absence_vague = learned.absent[1] and shapes.http_status(learned.absent[1]) >= 500
    learned.probe = learned.refuses_reads and not is_absence_vague and "get" or "put"
    return "the member that accepts " .. (learned.probe == "get" and "reads" or "writes")
      .. (words and ", or has just printed " .. quote(words) or "")
  end

  if words then return "the member that last printed " .. quote(words) end
  return 'unknown, so reports show no roles; set leader = "a pattern that only a new leader prints"'
end

---@return number? election nil unless the first boot decides it
---@return string
local function conclude_election()
  local seen = learned.stall and report.stall() or "none seen"
  if learned.failover then seen = ("writes resumed %.2f s after a member was cut off"):format(learned.failover) end
  if not shared.is_short or driver.election or (driver.cluster or {}).election then return nil, seen end

  local longest = math.max(learned.failover or ELECTION_UNKNOWN, ELECTION_MIN, learned.boot / 10, 4 * learned.latency)
  local election = math.ceil(10 * longest) / 10
  return election, ("%s; E is %g s"):format(seen, election)
end

local SHOWN_KINDS = {
  { "stored", "attached" }, { "found" }, { "absent" }, { "deleted" }, { "swapped" }, { "differs" }, { "granted" },
  { "renewed" }, { "revoked" }, { "held" },
  { "renew_ended", "lookup_ended", "attach_ended", "revoke_ended", label = "ended" }, { "refused" },
}

---@type fun(kinds: string[]): string[]
local function list_forms(kinds)
  local forms, is_listed = {}, {}
  for _, kind in ipairs(kinds) do
    for _, shape in ipairs(learned[kind]) do
      local text = shapes.text(shape)
      if kind == "granted" then text = text:gsub("{value}", "{lease}") end
      if not is_listed[text] then table.insert(forms, quote(text)) end
      is_listed[text] = true
    end
  end
  return forms
end

---Hands what is known so far to the command and its runs.
function report.save()
  local rows, facts = {}, {}
  local function add(label, text) table.insert(rows, ("  %-9s %s\n"):format(label, text)) end
  for _, kinds in ipairs(SHOWN_KINDS) do
    local forms = list_forms(kinds)
    if forms[1] then add(kinds.label or kinds[1], table.concat(forms, " or ")) end
  end

  if learned.has_failed then
    add("failure", "the server failed, so each run repeats this boot in place of its scenario")
  elseif not (learned.has_served or learned.has_no_keys) then
    add("nothing", "the server did not store and return a value")
  elseif #shared.members > 1 and not (learned.is_brief or learned.has_no_keys) then
    local election, text = conclude_election()
    add("leader", conclude_leader())
    add("election", text)
    facts.election, facts.has_leader = election, learned.probe or learned.phrase
    facts.reads_log, facts.has_leader_reads = learned.phrase, learned.refuses_reads
  end

  if shared.first_victim then
    add("retried", ("on a fresh cluster, since writes never resumed after m%d was cut off; to see that, replay "
      .. "servers/first-boot.lua --seed 1"):format(shared.first_victim))
  end
  facts.has_failed = learned.has_failed
  if learned.stall then
    facts.stalled_victim, facts.stalled_at_first_cut = learned.stall.victim, learned.stall.is_first_cut
  end

  if learned.lacks_founders then add("members", "no list had every founder, so runs do not wait for that") end
  if learned.has_redirects == false then add("redirects", "lead nowhere, so they count as refusals") end
  local statuses, calls = learned.stop_statuses or {}, learned.optional_calls or {}
  if statuses[1] then add("stop", ("status %s after SIGTERM"):format(table.concat(statuses, " or "))) end
  if calls[1] then add("calls", "it served despite the unsupported " .. table.concat(calls, ", ")) end

  if learned.stranger and learned.refuses_writes then
    add("reads", ("m%d calls a stored key absent; a refusal needs another reply"):format(learned.stranger))
  elseif learned.stranger then
    facts.has_stranger = true
    add("peers", ("m%d did not show another member's write; check the peers in `start`"):format(learned.stranger))
  elseif learned.has_stale_reads then
    add("reads", "stale: one missed an acknowledged write")
  end
  if learned.loses_state then add("state", "lost when all members restart") end
  facts.is_suspect = learned.flaw ~= nil
  if learned.flaw and not learned.has_failed then
    add("suspect", learned.flaw .. "; to check that, replay servers/first-boot.lua --seed 1")
  end
  -- Allowing stale reads would not help a member that never shows a write.
  facts.has_stale_reads, facts.loses_state = learned.has_stale_reads and not learned.stranger, learned.loses_state
  native.save_first_boot(native.json_encode(learned), table.concat(rows), facts)
end

return report
