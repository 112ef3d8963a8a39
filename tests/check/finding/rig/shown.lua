-- SPDX-License-Identifier: Apache-2.0
-- Plays the messages of a server whose Raft is recognised. A log is a list of its entries' terms.
local check = require "check"
local shown = {}

local voters

local function place(log, index) return { index = index, term = log[index] or 0 } end

function shown.restart(member, options)
  options = options or {}
  options.cluster_id, options.voters = options.cluster_id or 1, voters
  check.shown_start(member, options)
end

function shown.boot(count, observations)
  check.reset { observations = "peer_traffic syncs " .. (observations or ""),
    guarantees = "election vote persisted append_only log_matching commit expect progress" }
  voters = (1 << count) - 1
  for member = 1, count do shown.restart(member) end
end

local function send(fields, request, entries, original, write)
  fields.handle = check.shown_send({ kind = fields.kind, outcome = fields.outcome, from = fields.from, to = fields.to,
    term = fields.term, previous = fields.previous, last = fields.last, commit = fields.commit },
    request and request.handle, entries, original and original.handle, write)
  return fields
end

shown.send = send

function shown.arrive(message)
  check.shown_arrive(message.handle)
  return message
end

function shown.ask(from, to, term, log, kind)
  return send { kind = kind or "vote", from = from, to = to, term = term, last = place(log, #log) }
end

---Sends the entries of `log` after index `previous`. `write` is the request whose value is in the last one.
function shown.append(from, to, term, log, previous, commit, original, write)
  local entries = {}
  for index = previous + 1, #log do table.insert(entries, place(log, index)) end
  return send({ kind = "append", from = from, to = to, term = term, previous = place(log, previous),
    last = place(log, #log), commit = commit }, nil, entries, original, write)
end

function shown.other(kind, from, to, term, log)
  return send { kind = kind, from = from, to = to, term = term, last = log and place(log, #log) }
end

function shown.answer(request, outcome, term)
  local is_acknowledgement = outcome == "accepted" and request.kind == "append"
  return send({ kind = request.kind .. "_reply", outcome = outcome, from = request.to, to = request.from,
    term = term or request.term, last = is_acknowledgement and request.last or nil }, request)
end

---The request arrives and is accepted, and the reply arrives too.
function shown.accept(request, term)
  return shown.arrive(shown.answer(shown.arrive(request), "accepted", term))
end

function shown.elect(leader, term, log, electors)
  for _, voter in ipairs(electors) do shown.accept(shown.ask(leader, voter, term, log)) end
end

function shown.replicate(leader, term, log, previous, followers)
  local message
  for _, follower in ipairs(followers) do
    message = shown.append(leader, follower, term, log, previous)
    shown.accept(message)
  end
  return message
end

---Ends the run as check.conclude does, with the cause and the culprit after the sentence.
function shown.conclude()
  check.shown_report()
  local checker, sentence, rule = check.conclude()
  if not rule then return checker, sentence end

  local cause, member, others = check.shown_explain()
  return checker, sentence .. "; cause: " .. cause, rule, member, others
end

return shown
