-- SPDX-License-Identifier: Apache-2.0
-- Raft's rules, from a server's messages alone.
local shown = require "shown"
local accept, answer, append, arrive, ask = shown.accept, shown.answer, shown.append, shown.arrive, shown.ask
local elect, replicate, restart = shown.elect, shown.replicate, shown.restart

-- m1 leads term 1, and all members have its first entry.
local function case(words, body, member_count)
  trips(words, function()
    shown.boot(member_count or 3)
    local others = table.move({ 2, 3, 4, 5 }, 1, (member_count or 3) - 1, 1, {})
    elect(1, 1, {}, others)
    replicate(1, 1, { 1 }, 0, others)
    body()
    return shown.conclude
  end)
end

local function write(member, message)
  local request = check.shown_request(member)
  local carrier = message()
  check.shown_carry(request, carrier.handle, carrier.last)
  return request, carrier
end

-- --- terms and votes ---

case("term forgotten…m2 granted a vote in term 3…after a restart accepts m1's AppendEntries of term 1. Its term",
  function()
    accept(ask(3, 2, 3, { 1 }))
    restart(2, { has_lost_unsynced = true, has_lost_state = unless("it was wiped") })
    if even_if("another member was wiped") then restart(3, { has_lost_state = true }) end
    if unless("it reads damaged data") then check.shown_damage(2, true) end
    if even_if("its disk has only failed") then check.shown_damage(2, false) end
    accept(append(1, 2, 1, { 1 }, 1))
  end)

case("term forgotten…m2 granted a vote in term 3…after a restart asks for votes in term 2", function()
  if unless("it had only campaigned") then ask(2, 3, 3, { 1 }) else accept(ask(3, 2, 3, { 1 })) end
  restart(2, { cluster_id = unless("it was restored from a backup", 1, 2) })
  ask(2, 1, 2, { 1 })
end)

case("vote forgotten…m2 voted for m3 in term 2…after a restart votes for m1…Either", function()
  accept(ask(3, 2, 2, { 1 }))
  if unless("it was wiped") then
    restart(2, { has_lost_state = true })
    if even_if("it voted again after that") then accept(ask(3, 2, 2, { 1 })) end
  end
  restart(2)
  accept(ask(1, 2, 2, { 1 }))
end)

case("term decreased…m2 granted a vote in term 3…votes for m1 in term 2", function()
  local late = ask(1, 2, 2, { 1 })
  if unless("the request had arrived before") then arrive(late) end
  accept(ask(3, 2, 3, { 1 }))
  accept(late)
end)

case("term decreased…m2 voted for m3 in term 3…votes for m1 in the same term. In between it replied in term 2. Either",
  function()
    local old = arrive(ask(1, 2, 2, { 1 }))
    accept(ask(3, 2, 3, { 1 }))
    answer(old, "refused")
    accept(ask(unless("the same candidate asks again", 1, 3), 2, 3, { 1 }))
  end)

case("deposed leader followed…m2 granted a vote in term 2…accepts m1's AppendEntries of term 1", function()
  accept(ask(3, 2, 2, { 1 }))
  local late = arrive(append(1, 2, 1, { 1, 1 }, 1))
  answer(late, unless("it rejects them", "accepted", "refused"), 2)
end)

case("vote in an old term…votes for m1 in term 2", function()
  accept(ask(3, 2, 3, { 1 }))
  answer(arrive(ask(1, 2, 2, { 1 })), unless("the reply is unclear", "accepted", "uncertain"), 3)
end)

case("double vote…m2 voted for m3 in term 2…votes for m1 in the same term", function()
  accept(ask(3, 2, 2, { 1 }, unless("the first was a pre-vote", "vote", "pre_vote")))
  accept(ask(unless("the candidate asks again", 1, 3), 2, 2, { 1 }))
end)

case("double vote…m2 voted for m3 in term 2…but leads that term", function()
  elect(2, 2, { 1 }, unless("it has a majority without itself", { 1, 4 }, { 1, 4, 5 }))
  accept(ask(3, 2, 2, { 1 }))
  append(2, 1, 2, { 1 }, 1)
end, 5)

case("vote for a stale log…m2 acknowledged entry 2 of term 1…for m3, whose log ends with entry 1 of term 1", function()
  local request = ask(3, 2, 2, { 1 })
  if unless("the request had arrived before") then arrive(request) end
  replicate(1, 1, { 1, 1 }, 1, { 2 })
  accept(request)
end)

case("candidate overstates its log…entry 2 of term 1, which no message had brought it", function()
  local message = append(1, 2, 1, { 1, 1 }, 1)
  if unless("the entry has reached it") then arrive(message) end
  if unless("an unknown message has reached it") then arrive(shown.other("unknown", 1, 2)) end
  ask(2, 3, 2, { 1, 1 })
end)

-- --- elections ---

case("elected without a quorum…m2 leads term 2 with 2 of … votes: its own and m3's", function()
  elect(2, 2, { 1 }, { 3 })
  local grant = answer(arrive(ask(2, 4, 2, { 1 })), "accepted")
  if unless("another vote has reached it") then arrive(grant) end
  if unless("two members are being removed") then
    check.shown_change(4)
    if not even_if("it is only one") then check.shown_change(5) end
  end
  append(2, 3, 2, { 1 }, 1)
end, 5)

case("leads without an election…m1 led term 1, and now leads term 2", function()
  if unless("it has asked in an unknown form") then
    arrive(shown.other("unknown", 1, 2))
    if not even_if("no member has answered") then arrive(shown.other("unknown", 2, 1)) end
  end
  append(1, 2, 2, { 1 }, 1)
end)

-- --- logs ---

case("entries forgotten…m2 acknowledged entry 2 of term 1…after a restart asks for votes…not durable", function()
  local message = arrive(append(1, 2, 1, { 1, 1 }, 1))
  if not unless("it had not acknowledged them") then answer(message, "accepted") end
  if unless("a later leader may have removed them") then
    elect(3, 2, { 1 }, { 1 })
    arrive(append(3, 2, 2, { 1, 2 }, 1))
  end
  restart(2, { has_lost_state = unless("it was wiped") })
  ask(2, 3, 3, { 1 })
end)

case("entries forgotten…after a restart rejects entries…received that entry again", function()
  accept(append(1, 2, 1, { 1, 1 }, 1))
  restart(2, { has_lost_state = unless("it was wiped") })
  answer(arrive(append(1, 2, 1, { 1, 1 }, 2)), "refused")
  local again = arrive(append(1, 2, 1, { 1, 1 }, unless("it accepts what it has rejected", 1, 2)))
  if not unless("it was only busy, and stores nothing") then check.shown_sync(2, true) end
  answer(again, "accepted")
end)

case("failed sync ignored…m2 acknowledged entry 2 of term 1", function()
  local is_earlier = unless("the sync failed before the entry arrived")
  if is_earlier then check.shown_sync(2, false) end
  local message = arrive(append(1, 2, 1, { 1, 1 }, 1))
  if not is_earlier then check.shown_sync(2, false) end
  if unless("another sync has succeeded") then check.shown_sync(2, true) end
  answer(message, unless("it rejects the entry", "accepted", "refused"))
end)

case("entry without its predecessor…m2 accepts m1's AppendEntries after entry 2 of term 1", function()
  append(1, 3, 1, { 1, 1 }, 1)
  if unless("a snapshot has brought it") then
    arrive(shown.other("snapshot", 1, even_if("that went to another member", 2, 3), 1, { 1, 1 }))
  end
  accept(append(1, 2, 1, unless("the message has no entries", { 1, 1, 1 }, { 1, 1 }), 2))
end)

-- No append has carried the entries of the snapshot.
case("entry without its predecessor…m2 accepts m1's AppendEntries after entry 3 of term 1", function()
  arrive(shown.other("snapshot", 1, 2, 1, unless("the snapshot ends with it", { 1, 1 }, { 1, 1, 1 })))
  accept(append(1, 2, 1, { 1, 1, 1, 1 }, 3))
end)

-- m1 has led term 2 without sending its entry, so no message shows what precedes that entry in its log.
case("entry without its predecessor…m2 accepts m1's AppendEntries after entry 2 of term 1", function()
  replicate(1, 1, { 1, 1, 1 }, 1, { 3 })
  elect(1, 2, { 1, 1, 1 }, { 3 })
  elect(1, 3, { 1, 1, 1, 2 }, { 3 })
  append(1, 3, 3, { 1, 1, 1, 2, 3 }, 4)
  if unless("a snapshot has brought it") then arrive(shown.other("snapshot", 1, 2, 3, { 1, 1 })) end
  if unless("an unknown message may have brought it") then arrive(shown.other("unknown", 1, 2)) end
  accept(append(1, 2, 3, { 1, 1, 1 }, 2))
end)

case("entries deleted…m2 acknowledged entry 3 of term 1…accepted a message that ends at index 2", function()
  local late = append(1, 2, 1, { 1, 1 }, 1)
  replicate(1, 1, { 1, 1, 1 }, 1, { 2 })
  accept(late)
  ask(2, 3, 2, unless("it keeps the later entries", { 1, 1 }, { 1, 1, 1 }))
end)

case("conflicting entry acknowledged…m2 acknowledged entry 2 of term 2…had to replace its log from index 2", function()
  replicate(1, 1, { 1, 1 }, 1, { 2 })
  elect(3, 2, { 1 }, { 4, 5 })
  replicate(3, 2, { 1, 2 }, 1, { 2 })
  ask(2, 3, 3, unless("it has replaced the entry", { 1, 1 }, { 1, 2 }))
end, 5)

case("entry of a later term…m1 sends entry 2 of term 2 as leader of the older term 1", function()
  append(1, 2, 1, { 1, unless("the entry is of its term", 2, 1) }, 1)
end)

case("leader's log changed…m1 sends entry 2 of term 1 with another command", function()
  local original = append(1, 2, 1, { 1, 1 }, 1)
  if unless("its disk is damaged") then check.shown_damage(1, false) end
  append(1, 3, 1, { 1, 1 }, 1, 0, original)
end)

-- --- commits ---

case("commit without a quorum…m1, leader of term 1, committed entry 2 of term 1 with 2 of 5 copies", function()
  replicate(1, 1, { 1, 1 }, 1, { 2 })
  local message = append(1, 3, 1, { 1, 1 }, 1)
  if unless("an unclear reply has reached it") then
    if even_if("the entry had not reached its sender") then
      -- The reader pairs a reply only with a request that has arrived.
      arrive(shown.send { kind = "append_reply", outcome = "uncertain", from = 3, to = 1, term = 1 })
    else
      arrive(answer(arrive(message), "uncertain"))
    end
  end
  append(1, 2, 1, { 1, 1 }, 2, 2)
end, 5)

case("commit without a quorum…acknowledged the write of \"value\", entry 4 of term 1, with 1 of 3 copies", function()
  local log, requests, carriers = { 1 }, {}, {}
  for slot = 1, 3 do
    table.insert(log, 1)
    requests[slot], carriers[slot] = write(1, function() return append(1, 2, 1, log, slot) end)
  end
  for slot = 1, unless("the last entry is acknowledged too", 2, 3) do accept(carriers[slot]) end
  for _, request in ipairs(requests) do check.shown_acknowledge(request) end
end)

case("commit of an older term's entry…m1, leader of term 3, committed entry 2 of term 1 because a majority had it",
  function()
    append(1, 2, 1, { 1, 1 }, 1)
    elect(1, 3, { 1, 1 }, { 2 })
    replicate(1, 3, unless("a majority has one of its own", { 1, 1 }, { 1, 1, 3 }), 1, { 2 })
    append(1, 3, 3, { 1, 1 }, 2, 2)
  end)

case("commit index without a source…m1 begins to lead term 2 with entry 2 of term 1 as committed", function()
  local message = append(1, 2, 1, { 1, 1 }, 1)
  if unless("a majority had acknowledged it") then accept(message) end
  restart(1)
  elect(1, 2, { 1, 1 }, { 3 })
  append(1, 3, 2, { 1, 1 }, 2, 2)
end)

case("commit index without a source…m1 begins to lead term 2 with entry 2 of term 1 as committed", function()
  local message = append(1, 2, 1, { 1, 1 }, 1)
  if unless("a majority had acknowledged it") then accept(message) end
  restart(1)
  elect(1, 2, { 1, 1 }, { 3 })
  -- The first message follows the leader's own entry, so it does not show which entry is committed.
  answer(arrive(append(1, 3, 2, { 1, 1, 2 }, 3, 2)), "refused")
  append(1, 3, 2, { 1, 1, 2 }, 1, 2)
end)

case("reply before the commit…acknowledged the write of \"value\", entry 2 of term 1, with 1 of 3 copies", function()
  local request, carrier = write(1, function() return append(1, 2, 1, { 1, 1 }, 1) end)
  if unless("a follower has acknowledged it") then accept(carrier) end
  check.shown_acknowledge(request)
end)

case("reply before the commit…entry 2 of term 1, with 1 of 3 copies", function()
  local function exchange_unknown_messages()
    arrive(shown.other("unknown", 1, 2))
    arrive(shown.other("unknown", 2, 1))
  end

  exchange_unknown_messages()
  local request = check.shown_request(1)
  if unless("an unknown message has followed the request") then exchange_unknown_messages() end
  local carrier = append(1, 3, 1, { 1, 1 }, 1, 0, nil, request)
  check.shown_carry(request, carrier.handle, carrier.last)
  if unless("the entry has reached that follower") then
    arrive(append(1, 2, 1, { 1, 1 }, 1, 0, nil, request))
    arrive(shown.other("unknown", 2, 1))
  end
  check.shown_acknowledge(request)
end)

case("reply before the commit…before any message had carried it", function()
  local request = check.shown_request(unless("a follower has passed the answer on", 1, 2))
  if unless("a majority has acknowledged an entry since") then
    replicate(1, 1, even_if("it was only a heartbeat", { 1, 1 }, { 1 }), 1, { 2 })
  end
  check.shown_acknowledge(request)
end)

case("reply for another entry…although it had accepted one of term 2", function()
  local request, carrier = write(1, function() return append(1, 2, 1, { 1, 1 }, 1) end)
  local is_kept = unless("the entry has survived")
  if is_kept then accept(carrier) end
  elect(2, 2, is_kept and { 1, 1 } or { 1 }, { 3 })
  replicate(2, 2, is_kept and { 1, 1, 2 } or { 1, 2 }, 1, { 3, 1 })
  append(2, 1, 2, is_kept and { 1, 1, 2 } or { 1, 2 }, 2, 2)
  check.shown_acknowledge(request)
end)

case("reply for another entry…entry 3 of term 1, although it had accepted one of term 2", function()
  local request = write(1, function() return append(1, 2, 1, { 1, 1, 1 }, 1) end)
  elect(2, 2, { 1 }, { 3 })
  replicate(2, 2, { 1, 2, 2 }, 1, { 3 })
  arrive(shown.other("snapshot", 2, 1, 2, { 1, 2 }))
  accept(append(2, 1, 2, { 1, 2, 2 }, 2, 3))
  if not unless("it does not answer") then check.shown_acknowledge(request) end
end)

case("uncommitted entry applied…m1 has met a higher term, but acknowledged the write", function()
  local request = write(1, function() return append(1, 2, 1, { 1, 1 }, 1) end)
  elect(2, 2, { 1 }, { 3 })
  replicate(2, 2, { 1, 2 }, 1, { 3 })
  accept(append(2, 1, 2, { 1 }, 1, 2))
  if not unless("it does not answer") then check.shown_acknowledge(request) end
end)
