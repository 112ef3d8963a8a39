-- SPDX-License-Identifier: Apache-2.0
-- Raft's rules, from a server's messages and write-ahead log.
local box = require "box"
local ALL = { 1, 2, 3 }

local function plain(index, term) return { index = index, term = term or 2 } end

local function change(index, kind, id, term, urls)
  return with(plain(index, term), { type = "conf_change_v2",
    data = check.encode_observed_change { kind = kind, id = id, urls = urls or { id } } })
end

local function sync(m)
  check.rules_sync_begun(m)
  check.rules_synced(m)
end

local function write_state(m, term, vote, commit)
  check.rules_hard_state(m, { term = term, vote = vote, commit = commit or 4 })
end

local function save_state(m, ...)
  write_state(m, ...)
  sync(m)
end

local function save(m, entry)
  check.rules_entry(m, entry)
  sync(m)
end

local function pass(from, to, type, more, is_lost)
  local message = with({ type = type, from = from, to = to, term = 2 }, more)
  check.rules_sent(from, message)
  if not is_lost then check.rules_delivered(to, from, 7, message) end
end

local function announce(commit) pass(1, 2, "app", { index = 4, log_term = 2, commit = commit }) end

local function replicate(entry, followers)
  save(1, entry)
  for _, m in ipairs(followers or { 2, 3 }) do
    save(m, entry)
    pass(m, 1, "app_resp", { index = entry.index })
  end
end

local function commit(entry, followers)
  replicate(entry, followers)
  announce(entry.index)
end

local function campaign(m, term, last)
  save_state(m, term, m, term == 2 and 3 or 4)
  pass(m, m % 3 + 1, "vote", { term = term, index = last.index, log_term = last.term })
end

local function vote(m, candidate, term, ...)
  save_state(m, term, candidate, term == 2 and 3 or 4)
  pass(m, candidate, "vote_resp", { term = term }, ...)
end

local function open(m)
  check.rules_opened(m, 7, m)
  for id = 1, 3 do check.rules_entry(m, change(id, "add_voter", id, 1)) end
end

local function restart(m, last, term, voted, is_corrupt)
  open(m)
  for index = 4, last do check.rules_entry(m, plain(index)) end
  write_state(m, term or 2, voted or 1)
  check.rules_recovered(m, is_corrupt)
end

-- m1 leads term 2, and the three voters have committed entry 4.
local function led(options)
  box.begin(with({ observations = "server peer_traffic syncs" }, options))
  for m = 1, 3 do
    open(m)
    check.rules_recovered(m)
    save_state(m, 1, 0, 3)
  end
  campaign(1, 2, plain(3, 1))
  for m = 2, 3 do vote(m, 1, 2) end
  commit(plain(4))
  for m = 1, 3 do save_state(m, 2, 1) end
end

local function elect_m2(last)
  campaign(2, 3, last or plain(4))
  vote(3, 2, 3)
end

local function join(m)
  restart(m, 4)
  sync(m)
end

trips("vote not synced", function()
  led()
  if even_if "the term is synced" then save_state(3, 3) end
  write_state(3, 3, 2)
  if unless "it is synced" then sync(3) end
  if unless "a later term is synced" then save_state(3, 4) end
  if even_if "a peer has lost data" then restart(2, 3) end
  pass(3, 2, "vote_resp", { term = 3, reject = unless "it refuses" })
end)

trips("term not synced", function()
  led()
  elect_m2()
  pass(2, 1, "heartbeat", { term = 3 })
  write_state(1, 3)
  if unless "it is synced" then sync(1) end
  pass(1, 2, unless("it only tells its term", "heartbeat_resp", "app_resp"), { term = 3 })
end)

trips("entry not synced", function()
  led()
  save(1, plain(5))
  if unless "a later leader may have replaced it" then save_state(2, 3) end
  check.rules_entry(2, plain(5))
  if unless "it is synced" then sync(2) end
  pass(2, 1, "app_resp", { index = 5, reject = unless "it rejects the append" })
end)

for words, is_written in pairs { ["entry not synced"] = true, ["conflicting entry acknowledged"] = false } do
  trips(words, function()
    led()
    save(1, plain(5))
    elect_m2()
    save(2, plain(5, 3))
    save_state(1, 3)
    if is_written then check.rules_entry(1, plain(5, 3)) end
    if unless "it has saved the leader's entry" then save(1, plain(5, 3)) end
    pass(1, 2, "app_resp", { term = 3, index = 5 })
  end)
end

trips("recovered record not synced…a vote", function()
  led()
  if even_if "the term was synced" then save_state(3, 3) end
  restart(3, 4, 3, 2)
  if unless "it syncs after its start" then sync(3) end
  if unless "the kernel has written it back" then check.rules_written_back(3) end
  pass(3, 2, "vote_resp", { term = 3 })
end)

trips("recovered record not synced…an entry", function()
  led()
  save(1, plain(5))
  local term = unless("a later term was synced", 2, 3)
  save_state(2, term, 1)
  restart(2, 5, term)
  pass(2, 1, "app_resp", { index = unless("it acknowledges a synced one", 5, 4) })
end)

trips("elected without a quorum: m2 leads", function()
  led()
  if unless "a member has lost a synced entry" then restart(3, 3) end
  if unless "a member has lost its vote" then restart(3, 4, 2, 0) end
  if unless "a member has lost its term" then restart(3, 4, 1) end
  if unless "a member has read corrupted files" then restart(3, 4, 2, 1, true) end
  campaign(2, 3, plain(4))
  vote(3, 2, 3, not unless "the vote has arrived")
  if even_if "another cluster's vote arrives" then
    check.rules_delivered(2, 3, 8, { type = "vote_resp", from = 3, to = 2, term = 3 })
  end
  pass(2, 3, "heartbeat", { term = 3 })
end)

trips("campaign of a learner", function()
  led()
  commit(change(5, unless("it is a voter", "add_learner", "add_voter"), 4))
  join(4)
  pass(4, 1, "pre_vote", { term = 3, index = 4, log_term = 2 })
end)

trips("leader did not step down", function()
  led()
  for tick = 1, unless("three timeouts have not passed", 33, 32) do
    local context = unless("new reads cause the heartbeats", "", tostring(tick))
    if even_if "one read waits all the time" then
      context = "read"
      check.rules_heartbeat(1, { to = 2, term = 2, context = context }, { heartbeat_ns = 100 })
    end
    check.rules_heartbeat(1, { to = 2, term = 2, context = context },
      { now_ns = tick * unless("they leave in a burst", 100, 10), heartbeat_ns = 100, election_ns = 1000 })
    if tick == 20 and unless "a follower answers" then pass(2, 1, "heartbeat_resp") end
  end
end)

trips("vote for a stale log: m3 has", function()
  led()
  replicate(plain(5), { 3 })
  if not unless "the request was not observed" then campaign(2, 3, plain(4)) end
  save_state(3, 3, 2)
  if unless "the voter is in a later term by now" then save_state(3, 4) end
  pass(3, 2, "vote_resp", { term = 3 })
end)

trips("vote for a stale log: m1 has", function()
  led()
  save(1, plain(5))
  elect_m2()
  save(2, plain(5, 3))
  save_state(1, 3, 2)
  if unless "the winner has extended the voter's log" then save(1, plain(5, 3)) end
  pass(1, 2, "vote_resp", { term = 3 })
end)

trips("candidate overstates its log", function()
  led()
  save_state(1, 3, 1)
  if unless "it is in a later term by now" then save_state(1, 4) end
  if unless "another leader may have cut its log" then
    elect_m2()
    save(2, plain(5, 3))
  end
  pass(1, 2, "vote", { term = 3, index = unless("the claim is true", 5, 4), log_term = 2 })
end)

trips("term decreased: m2 saved", function()
  led()
  write_state(2, unless("it stays", 1, 2), 1)
end)

trips("vote forgotten", function()
  led()
  write_state(2, unless("the term is new", 2, 3), 0)
end)

trips("commit index decreased: m2 saved", function()
  led()
  write_state(2, 2, 1, unless("it stays", 3, 4))
end)

trips("commit index beyond the log: m3 saved", function()
  led()
  for index = 5, 6 do commit(plain(index), { 2 }) end
  if unless "a snapshot has the entry" then
    check.rules_snapshot(3, plain(even_if("the snapshot is beyond the commit index", 5, 6)))
    check.rules_snapshot(3, plain(4)) -- One of its own does not replace the leader's.
  end
  write_state(3, 2, 1, 5)
end)

trips("deposed leader followed", function()
  led()
  elect_m2()
  pass(2, 3, "heartbeat", { term = 3 })
  pass(3, unless("it answers the new leader", 1, 2), "heartbeat_resp", { term = 3 })
end)

trips("leader overwrote an entry", function()
  led()
  replicate(plain(5))
  save(unless("a follower does so", 1, 2), plain(5))
end)

trips("leader's log changed", function()
  led()
  pass(1, 2, "app", { index = 4, log_term = unless("the term is right", 1, 2) })
end)

trips("entry without its predecessor", function()
  led()
  for index = 5, 6 do commit(plain(index), { 2 }) end
  if unless "a snapshot has the predecessor" then
    pass(1, 3, "snap", { snapshot = with(plain(5), { configuration = { voters = ALL } }) })
  end
  save(3, plain(unless("the record is no entry", 6, 0)))
end)

trips("entry of a later term: m1 sent", function()
  led { off = "append_only" } -- That checker would report first that the leader's log has changed.
  elect_m2()
  save(2, plain(5, 3))
  pass(1, 3, "app", { index = 4, log_term = 2, entries = { plain(5, unless("the term is its own", 3, 2)) } })
end)

trips("snapshot of a later term", function()
  led()
  pass(1, 3, "snap", { term = unless("the message has that term", 1, 2),
    snapshot = with(plain(4), { configuration = { voters = ALL } }) })
end)

trips("commit without a quorum", function()
  led(unless "the scenario demands no syncs" and { is_lossy = true, off = "persisted" })
  check.rules_entry(1, plain(5))
  if unless "the leader has synced it" then sync(1) end
  check.rules_entry(2, plain(5))
  if not unless "the scenario demands no syncs" then sync(2) end
  local is_synced = unless "the leader has synced it"
  pass(2, 1, "app_resp", { index = 5, reject = is_synced and even_if "the follower rejects it" },
    is_synced and even_if "the acknowledgement has not arrived")
  announce(5)
end)

trips("commit of an older term's entry", function()
  led()
  for m = 1, 3 do save(m, plain(5)) end
  elect_m2(plain(5))
  for m = 2, 3 do save(m, plain(6, 3)) end
  pass(3, 2, "app_resp", { term = 3, index = unless("a quorum has the leader's own entry", 5, 6) })
  pass(2, 3, "app", { term = 3, index = 6, log_term = 3, commit = 5 })
end)

-- Five voters replace three, unless the last one is in doubt.
local function grow()
  commit(change(5, "add_voter", 4))
  local urls = unless("the second may be rejected for its URL", { 5 }, { 1 })
  urls = unless("the second has too many URLs to compare", urls, { 5, 6, 7, 8, 9, 10, 11, 12 })
  commit(change(6, unless("the second adds a learner", "add_voter", "add_learner"), 5, 2, urls))
end

trips("commit two changes behind", function()
  led()
  grow()
  commit(plain(7), unless("a majority of the five has it", { 2 }, { 2, 3 }))
end)

trips("campaign two changes behind: m2 asked", function()
  led()
  grow()
  if unless "it has applied the first" then check.rules_applied(2, 5) end
  if unless "it is a pre-vote, whose configuration is unknown" then
    if even_if "it has stated the old one" then
      check.rules_switched(2, { voters = unless("that was a newer one", ALL, { 1, 2, 3, 4 }) })
    end
    return pass(2, 3, "pre_vote", { term = 3, index = 6, log_term = 2 })
  end
  campaign(2, 3, plain(6))
end)

trips("campaign two changes behind: m2 leads", function()
  led()
  grow()
  save_state(2, 3, 2)
  vote(3, 2, 3)
  if unless "a majority of the five has voted" then vote(1, 2, 3) end
  pass(2, 3, "heartbeat", { term = 3 })
end)

trips("snapshot of an uncommitted entry", function()
  led()
  replicate(plain(5), unless("a quorum has it", {}, { 2 }))
  pass(1, 3, "snap", { snapshot = with(plain(5), { configuration = { voters = ALL } }) })
end)

trips("conflicting commits", function()
  led()
  save(1, plain(5))
  elect_m2()
  for m = 2, 3 do save(m, plain(5, 3)) end
  pass(3, 2, "app_resp", { term = 3, index = 5 })
  save_state(2, 3, 2, 5)
  announce(unless("the old leader commits nothing new", 5, 4))
end)

trips("committed entry overwritten", function()
  led { off = "vote" } -- That checker would report the vote for a stale log first.
  commit(plain(5), { 3 })
  elect_m2()
  save(2, plain(5, 3))
  save_state(3, 3, 2, unless("it has not committed the entry", 5, 4))
  save(3, plain(5, unless("it writes the same entry again", 3, 2)))
end)

trips("heartbeat commits unmatched entries", function()
  led()
  commit(plain(5), { 2 })
  pass(1, unless("that follower has the entry", 3, 2), "heartbeat", { commit = 5 })
end)

local READ = { { data = "read" } }

local function confirm(leader, follower, term, context)
  pass(leader, follower, "heartbeat", { term = term, context = context })
  pass(follower, leader, "heartbeat_resp", { term = term, context = context })
end

trips("stale read index: m1 gave a read", function()
  led()
  commit(plain(5))
  if not unless "the request was not observed" then
    pass(2, 1, "read_index", { entries = READ }, unless "its arrival was not observed")
  end
  confirm(1, 3, 2, "read")
  pass(1, 2, "read_index_resp", { entries = READ, index = unless("it covers the commit", 4, 5) })
end)

trips("read index without a quorum: m1 gave a read", function()
  led()
  confirm(1, 3, 2, "earlier")
  pass(2, 1, "read_index", { entries = READ })
  confirm(1, 3, 2, unless("the heartbeat is for a read", "", "read"))
  pass(1, 2, "read_index_resp", { entries = READ, index = 4 })
end)

trips("read index before the first commit", function()
  led()
  elect_m2()
  for m = 2, 3 do save(m, plain(5, 3)) end
  pass(3, 2, "app_resp", { term = 3, index = 5 })
  pass(3, 2, "read_index", { entries = READ })
  confirm(2, 3, 3, "read")
  pass(2, 3, "read_index_resp", { term = 3, entries = READ, index = unless("it is the leader's own entry", 4, 5) })
end)

trips("two pending changes: m1 appended", function()
  led()
  replicate(change(5, "add_learner", 4), unless("a quorum has the first", {}, { 2 }))
  save(1, change(6, "remove", 4))
end)

trips("two pending changes: m1 sent a membership change", function()
  led()
  replicate(change(5, "add_learner", 4))
  local entry = change(6, "remove", 4)
  local append = { index = 5, log_term = 2, entries = { entry }, commit = unless("it commits the first", 4, 5) }
  if unless "a later leader only passes it on" then
    replicate(entry)
    elect_m2(entry)
    return pass(2, 3, "app", with(append, { term = 3 }))
  end
  pass(1, 2, "app", append)
end)

trips("wrong configuration in a snapshot", function()
  led()
  commit(change(5, "remove", 3))
  commit(change(6, "add_voter", unless("the addition may be rejected for its id", 4, 3), 2, { 3 }))
  local voters = unless("it has the new voter", even_if("it has a stranger", { 1, 2 }, { 1, 2, 4, 9 }), { 1, 2, 4 })
  if unless "the member only reads it back" then open(2) end
  check.rules_snapshot(2, { index = 6, term = unless("its entry is unknown", 2, 9),
    configuration = { voters = voters } },
    not unless "the record has no configuration")
end)

trips("wrong configuration in use", function()
  led()
  local addition = change(5, "add_learner", 4)
  commit(addition)
  if not unless "the addition may have been rejected" then
    join(4)
    save(4, addition)
    pass(4, 1, "app_resp", { index = 5 })
  end
  check.rules_switched(2, { voters = ALL, learners = unless "it has the learner" and { 4 } })
  check.rules_applied(2, unless("it has not applied the change", 5, 4))
end)

trips("lagging learner promoted: m1 promotes", function()
  led()
  commit(change(5, "add_learner", 4))
  join(4)
  pass(4, 1, "app_resp", { index = unless("it has nine tenths", 3, 4) })
  if unless "it is removed, so the promotion fails" then commit(change(6, "remove", 4)) else commit(plain(6)) end
  save(1, change(7, "promote", 4))
end)

trips("vote for a stale log: m3 has", function()
  led()
  save(1, plain(5))
  campaign(2, 3, plain(4))
  save_state(3, 3, 2)
  if unless "another leader of that term may have sent the entry" then
    check.rules_delivered(1, 2, 7, { type = "vote_resp", from = 2, to = 1, term = 3 })
    pass(1, 3, "heartbeat", { term = 3 })
  end
  save(3, plain(5))
  pass(3, 2, "vote_resp", { term = 3 })
end)

trips("commit without a quorum", function()
  led()
  for m = 1, 3 do save(m, plain(5)) end
  elect_m2(plain(5))
  for m = 2, 3 do save(m, plain(6, 3)) end
  pass(3, 2, "app_resp", { term = 3, index = 6 })
  write_state(1, unless("it has reached the term that committed the entry", 2, 3), 1, 5)
end)

trips("snapshot of an uncommitted entry", function()
  led()
  save(1, plain(5))
  elect_m2()
  for m = 2, 3 do save(m, plain(5, 3)) end
  pass(3, 2, "app_resp", { term = 3, index = 5 })
  pass(2, 1, "snap", { term = 3,
    snapshot = with(plain(5, unless("it is the entry that the quorum has", 2, 3)),
      { configuration = { voters = ALL } }) })
end)

trips("recovered record not synced", function()
  led()
  save(1, plain(5))
  save_state(3, 3, unless("only an entry was unsynced, and not the vote", 0, 2))
  restart(3, 5, 3, 2)
  pass(3, 2, "vote_resp", { term = 3 })
end)

trips("term decreased: m1 saved", function()
  led()
  for index = 5, 6 do save(1, plain(index)) end
  elect_m2()
  save(2, plain(5, 3))
  open(1)
  for _, entry in ipairs { plain(4), plain(5, unless("it has lost an entry, which no leader replaced", 3, 2)) } do
    check.rules_entry(1, entry)
  end
  write_state(1, 3)
  check.rules_recovered(1)
  write_state(1, 2)
end)

trips("commit index beyond the log: m4 saved", function()
  led()
  if not unless "its log was never opened" then join(4) end
  check.rules_entry(4, plain(5))
  write_state(4, 2, 1, 6)
end)

-- m1 goes on alone, from its log of term 2.
local function forced()
  led()
  box.replace()
  restart(1, 4)
end

trips("commit index decreased: m1 saved", function()
  forced()
  write_state(1, unless("it rewrites what it has inherited", 3, 2), 1, 3)
end)

trips("wrong configuration in a snapshot", function()
  forced()
  save_state(1, 3, 1)
  save(1, plain(5, 3))
  local configuration = unless("the other member is an old learner", { voters = { 1, 2 } },
    { voters = { 1 }, learners = { 2 } })
  pass(1, 2, "snap", { term = 3,
    snapshot = with(unless("the snapshot is inherited", plain(5, 3), plain(4)), { configuration = configuration }) })
end)

trips("wrong configuration in a snapshot", function()
  led()
  commit(change(5, "update", 3, 2,
    unless("a member has too many URLs to compare", { 5 }, { 5, 6, 7, 8, 9, 10, 11, 12 })))
  commit(change(6, "add_voter", 4))
  check.rules_snapshot(2, with(plain(6), { configuration = { voters = ALL } }), true)
end)

trips("wrong configuration in a snapshot", function()
  led()
  commit(change(5, "add_learner", 4))
  commit(change(6, "remove", 4))
  if unless "the leader replicates because of a later addition" then commit(change(7, "add_learner", 4)) end
  join(4)
  pass(4, 1, "app_resp", { index = 4 })
  check.rules_snapshot(2, with(plain(unless("it follows the removal", 5, 6)), { configuration = { voters = ALL } }),
    true)
end)

trips("unsafe quorums", function() led { quorums = unless("two members commit", "commit=1", "commit=2") } end)
