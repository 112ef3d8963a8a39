-- SPDX-License-Identifier: Apache-2.0
-- test (sanitized): BUILD/tests/finding_rig FILE
-- finding_rig causes.lua: which rule a failure gets, and which messages prove it, on scripted exchanges.
local folder = (...):gsub("[^/]*$", "")
package.path = folder .. "../../check/finding/rig/?.lua"
local check = require "check"
local shown = require "shown"
local accept, answer, append, arrive, ask = shown.accept, shown.answer, shown.append, shown.arrive, shown.ask
local elect, replicate, restart = shown.elect, shown.replicate, shown.restart

local ELECTION_NS = 1000000
local failure_count = 0

-- m1 leads term 1, and m2 and m3 have its first entry. `expected` has a pattern for some parts of the explanation.
local function case(name, expected, body, member_count)
  shown.boot(member_count or 3, "server") -- The checkers `progress` and `expect` need those observations.
  elect(1, 1, {}, { 2, 3 })
  replicate(1, 1, { 1 }, 0, { 2, 3 })

  local cause, member, others, rule, text, proof = body()
  local found = { cause = cause, member = member, others = others, rule = rule, text = text, proof = proof }
  for part, pattern in pairs(expected) do
    if not tostring(found[part] or ""):find(pattern) then
      failure_count = failure_count + 1
      io.stderr:write(("%s: %s is %q, which lacks %q\n"):format(name, part, found[part], pattern))
    end
  end
end

local function conclude()
  shown.conclude()
  return check.shown_explain()
end

-- --- two mistakes that look alike ---

local function vote_for_stale_log_after_restart()
  replicate(1, 1, { 1, 1 }, 1, { 2 })
  restart(2)
  accept(ask(3, 2, 2, { 1 }))
end

local BOTH_RULES = "^vote only for a log.*; or make the log durable"

case("an open either", { rule = "^vote for a stale log$", text = BOTH_RULES }, function()
  vote_for_stale_log_after_restart()
  return conclude()
end)

case("a settled either", { rule = "^entries forgotten$", text = "^make the log.*; or vote only", others = "^$",
  cause = 'Either .* m2 did at .* also points to "entries forgotten"', proof = "RequestVote%(term 3" }, function()
  vote_for_stale_log_after_restart()
  ask(2, 3, 3, { 1 })
  return conclude()
end)

case("two eithers with one rule in common", { rule = "^entries forgotten$", others = "^$" }, function()
  local late = append(1, 2, 1, { 1, 1 }, 1)
  replicate(1, 1, { 1, 1, 1 }, 1, { 2 })
  arrive(late)
  restart(2)
  accept(ask(3, 2, 2, { 1 }))
  ask(2, 3, 3, { 1, 1 })
  return conclude()
end)

case("another member's breach settles nothing", { text = BOTH_RULES, others = "^entries forgotten %(m3" }, function()
  vote_for_stale_log_after_restart()
  restart(3)
  ask(3, 1, 3, {})
  return conclude()
end)

case("breaches of both rules settle nothing", { text = BOTH_RULES }, function()
  vote_for_stale_log_after_restart()
  ask(2, 3, 3, { 1 })
  elect(1, 4, { 1, 1 }, { 3 })
  replicate(1, 4, { 1, 1, 4 }, 1, { 2 })
  accept(ask(3, 2, 5, { 1 }))
  return conclude()
end)

-- A log that ends with one of the new entries shows that they have replaced the old ones.
for _, log_case in ipairs { { claim = { 1, 2 }, rule = "^entries deleted$" },
  { claim = { 1 }, rule = "^conflicting entry acknowledged$" } } do
  case("a shorter log after a replacement", { rule = log_case.rule }, function()
    replicate(1, 1, { 1, 1 }, 1, { 2 })
    elect(3, 2, { 1 }, { 4, 5 })
    replicate(3, 2, { 1, 2, 2 }, 1, { 2 })
    ask(2, 1, 3, log_case.claim)
    return conclude()
  end, 5)
end

-- --- elections ---

for _, has_arrived in ipairs { true, false } do
  local expected = { cause = "1 of 3 votes: its own%.$" }
  if has_arrived then expected = { cause = "It had received m3's refusal", proof = "Reply%(term 2, refused" } end

  case("a refusal that is counted", expected, function()
    local refusal = answer(arrive(ask(2, 3, 2, { 1 })), "refused")
    if has_arrived then arrive(refusal) end
    append(2, 3, 2, { 1 }, 1)
    return conclude()
  end)
end

-- --- a lack of progress ---

-- Only m2 stays silent, since m3 hears a leader just before the end.
local function stall(reconnecting)
  check.wait(10 * ELECTION_NS)
  arrive(append(1, 3, 1, { 1 }, 1))
  return check.shown_stall(ELECTION_NS, reconnecting)
end

case("a breach that explains nothing", { cause = "^$", rule = "^$", others = "^term forgotten %(m2 at" }, function()
  accept(ask(3, 2, 3, { 1 }))
  restart(2)
  ask(2, 1, 2, { 1 })
  return check.shown_stall(ELECTION_NS)
end)

case("a silent follower", { member = "2", rule = "^election not started$", text = "; or keep handling" }, stall)

case("a silent follower without a connection", { rule = "^election not repeated$", text = "; or campaign after" },
  function() return stall(2) end)

case("the same, if the server repeats elections", { rule = "^election not started$" }, function()
  ask(3, 1, 2, { 1 })
  ask(3, 1, 3, { 1 })
  return stall(2)
end)

case("a silent candidate", { member = "2", rule = "^election not repeated$" }, function()
  ask(2, 3, 2, { 1 })
  return stall()
end)

case("a silent winner", { member = "2", rule = "^winner does not lead$", proof = "granted" }, function()
  elect(2, 2, { 1 }, { 3 })
  return stall()
end)

case("a vote that came late", { rule = "^election not repeated$" }, function()
  local request = ask(2, 3, 2, { 1 })
  check.wait(200 * ELECTION_NS)
  accept(request)
  return stall()
end)

case("a vote of an earlier campaign", { rule = "^election not repeated$" }, function()
  elect(2, 2, { 1 }, { 3 })
  ask(2, 3, 3, { 1 })
  return stall()
end)

local function repeat_snapshot(log, outcome)
  replicate(1, 1, { 1, 1, 1 }, 1, { 3 })
  for _ = 1, 12 do
    check.wait(ELECTION_NS)
    arrive(append(1, 3, 1, { 1, 1, 1 }, 3, 3))
    arrive(shown.other("snapshot", 1, 2, 1, { 1, 1 }))
    arrive(answer(arrive(append(1, 2, 1, log, 2)), outcome))
  end
  return check.shown_stall(ELECTION_NS)
end

case("entries rejected after each snapshot", { member = "2", rule = "^snapshot without effect$", cause = "12 times",
  proof = "InstallSnapshot.*rejected" }, function() return repeat_snapshot({ 1, 1, 1 }, "refused") end)
case("heartbeats rejected during a transfer", { rule = "^$" },
  function() return repeat_snapshot({ 1, 1 }, "refused") end)
case("entries accepted after each snapshot", { rule = "^$" },
  function() return repeat_snapshot({ 1, 1, 1 }, "accepted") end)

-- --- reads ---

-- m3 leads two terms, and no message shows where the entries of either begin.
local function read_from_new_leader(outcome)
  local write = check.shown_request(1)
  local carrier = replicate(1, 1, { 1, 1 }, 1, { 2, 3 })
  check.shown_carry(write, carrier.handle, carrier.last)
  check.shown_acknowledge(write)

  elect(3, 2, { 1, 1 }, { 2 })
  append(3, 2, 2, { 1, 1, 2 }, 3, 1)
  elect(3, 3, { 1, 1, 2 }, { 2 })
  local heartbeat = append(3, 2, 3, { 1, 1, 2, 3 }, 4, 1)
  if outcome == "accepted" then arrive(shown.other("unknown", 3, 2)) end
  arrive(answer(arrive(heartbeat), outcome))
  return check.shown_misread(3, write)
end

case("a read before the first commit", { rule = "^read before the first commit$", cause = "entry 2 of term 1" },
  function() return read_from_new_leader("refused") end)
case("a read after a majority has the leader's entry", { rule = "^$" },
  function() return read_from_new_leader("accepted") end)

if failure_count > 0 then error(failure_count .. " checks failed", 0) end
