-- SPDX-License-Identifier: Apache-2.0
-- Replication, commits and durability, as seen inside a core.
local core = require "core"

trips("committed entry discarded: m3 dropped", function()
  core.led()
  core.store(core.ALL, 2, 2)
  if not unless "no leader has committed it" then check.commit(1, 2) end
  if even_if "a snapshot replaces it" then return check.restore(3, { index = 1, term = 2 }) end
  check.truncate(3, unless("the log ends before that index", 2, 3))
end)

trips("committed entry discarded: m3 truncated", function()
  core.led()
  core.store(core.ALL, 2, 2)
  if unless "its log is unknown" then
    core.boot(3)
    check.commit(3, 1)
  end
  check.truncate(3, unless("the entry is uncommitted", 1, 2))
end)

trips("leader overwrote its log", function()
  core.led()
  core.store(core.ALL, 2, 2)
  core.append(unless("a follower does so", 1, 2), unless("it appends", 2, 3), 2)
end)

trips("leader truncated its log", function()
  core.led()
  core.store(core.ALL, 2, 2)
  check.truncate(unless("a follower does so", 1, 2), 2)
end)

trips("gap in the log", function()
  core.led(core.EXTERNAL)
  if unless "its log is unknown" then core.boot(2) end
  core.append(2, unless("the entry is the next", 3, 2), 2)
end)

trips("logs differ…other contents", function()
  core.led(core.EXTERNAL)
  core.append(1, 2, 2, { data = "a" })
  if even_if "the rest of its log is unknown" then core.boot(2) end
  core.append(2, 2, unless("the terms differ", 2, 3), { data = unless("the data is equal", "b", "a") })
end)

for index = 2, 4 do -- The first entry of term 3, a later one, and a new one.
  trips("logs differ…follows a different term", function()
    core.begin(core.EXTERNAL)
    for slot, term in ipairs { 1, 3, 3 } do core.append(1, slot, term) end
    if even_if "it began with an unknown log" then core.boot(2) end
    for earlier = 1, index - 1 do core.append(2, earlier, 2) end
    if unless "its predecessor is unknown" then core.boot(2) end
    core.append(2, index, 3)
  end)
end

trips("conflict with the committed log: m3 restored", function()
  core.led()
  core.commit({}, { 1, 2 })
  check.restore(3, { index = 2, term = unless("the term is unknown", unless("the term is right", 1, 2), 0) })
end)

trips("conflict with the committed log…in a log that lacks", function()
  core.led(core.EXTERNAL)
  core.commit({}, { 1, 2 })
  core.store({ 3 }, 2, unless("it has the committed entry", 3, 2))
  core.store({ 3 }, 3, 3)
  core.sync(2, 3, 3)
  core.campaign(3, 3)
  check.commit(3, 3)
end)

trips("commit index decreased: m2 restored", function()
  core.led { off = "commit" } -- That checker would report the discarded entry first.
  core.commit()
  if unless "its log is unknown" then
    core.boot(2)
    check.commit(2, 2)
  end
  check.restore(2, { index = unless("the snapshot is as new", 1, 2), term = 2 })
end)

trips("durable entry lost", function()
  core.led()
  core.append(2, 2, 2)
  core.append(2, 3, 2)
  if not unless "the entries were not synced" then core.sync(2, 3, 2) end
  if unless "a leader had them removed" then
    check.truncate(2, 3)
    if not even_if "that was only the second one" then check.truncate(2, 2) end
  end
  local status = unless("a later leader replaced them", {}, { last_index = 2, last_term = 3 })
  core.start(2, core.status(even_if("the log is longer but older", status, { last_index = 5, last_term = 1 })))
end)

trips("leader lacks a committed entry: m3 became", function()
  core.led()
  core.commit({}, { 1, unless("it has the entry", 2, 3) })
  core.elect(3, 3)
end)

trips("earlier term committed by counting replicas", function()
  core.led()
  core.store(core.ALL, 2, 2)
  core.elect(2, 3, { 3 })
  core.store({ 2, 3 }, 3, 3)
  if unless "it is the only voter" then
    check.configuration(2, { voters = { 2 }, voters_outgoing = even_if "the configuration is joint" and core.ALL })
  end
  check.commit(2, unless("its own entry commits too", 2, 3))
end)

trips("follower ahead of the commit index", function()
  core.led(core.EXTERNAL)
  core.store(core.ALL, 2, 2)
  if unless "the leader has committed" then check.commit(1, 2) end
  if even_if "it campaigns in a later term" then core.campaign(2, 3) end
  check.role(1, "follower", 3)
  check.commit(unless("it led that term, and reports late", 2, 1), 2)
end)

trips("commit index decreased: m2 committed", function()
  core.led()
  check.commit(2, unless("it stays", 0, 1))
end)

trips("commit index beyond the log: m3 committed", function()
  core.led()
  core.commit({}, { 1, 2 })
  if unless "it has the entry" then core.append(3, 2, 2) end
  check.commit(3, 2)
end)

trips("applied index decreased: m2 applied", function()
  core.led()
  if unless "it has restarted" then core.boot(2) end
  core.apply(2, { index = 1, term = 2 })
end)

trips("entries skipped", function()
  core.led()
  local first, second = core.commit(), core.commit()
  if unless "it applies both" then core.apply(2, first) end
  if unless "its applied index is unknown" then core.boot(2) end
  core.apply(2, second)
end)

trips("wrong entry applied", function()
  core.led()
  core.apply(2, with(core.commit { data = "a" }, { data = unless("the data is equal", "b", "a") }))
end)

trips("applied index decreased: m2 installed", function()
  core.led()
  core.perform()
  if unless "it has restarted" then core.boot(2) end
  check.snapshot(2, unless("the snapshot is as new", 1, 2), 2, 0, not unless "it only saves the snapshot")
end)

trips("members disagree: command 1", function()
  core.begin { observations = "server apply" }
  core.apply(1, { index = 1, data = "a" })
  core.apply(2, { index = 1, data = unless("the commands are equal", "b", "a") })
end)

trips("match index decreased", function()
  core.led()
  check.match(1, 2, 1)
  if unless "it leads another term" then core.elect(1, 3) end
  check.match(1, 2, unless("it stays", 0, 1))
end)

trips("match index beyond the log", function()
  core.led()
  if unless "the leader's log is unknown" then core.boot(1) end
  check.match(1, 2, unless("it is the last index", 2, 1))
end)

trips("entry of a later term: m2 is in term", function()
  core.led(unless("the core is external", { is_lossy = even_if "loss is permitted, but none occurred" }, core.EXTERNAL))
  core.append(2, 2, unless("the term is its own", 3, 2))
end)

trips("append outside the leader's log", function()
  local is_lossy = unless "a disk was lost, as permitted"
  core.led { is_lossy = is_lossy }
  if is_lossy then check.wipe(3) end
  if unless "it has stepped down since" then check.role(1, "follower", 2) end
  if unless "it leads a later term by now" then core.elect(1, 3) end
  if unless "its log is unknown" then
    core.boot(1)
    check.role(1, "leader", 2, 1)
  end
  local entry = unless("it has the entry", even_if("only the term is wrong", { 2, 2 }, { 1, 1 }), { 1, 2 })
  core.send(1, 2, "app", { index = entry[1], log_term = entry[2] })
end)

local READ = { { data = "read" } }

trips("stale read index: m1 gave m2", function()
  core.led()
  if unless "its first attempt preceded the commit" then core.send(2, 1, "read_index", { entries = READ }) end
  core.commit()
  core.send(2, 1, "read_index", { entries = unless("the request has no context", READ, {}),
    from = unless("it only forwards the request", 2, 3) })
  core.deliver(3, 1, "heartbeat_resp")
  if unless "the leader reads under a lease" then check.uses_lease_reads(1) end
  if unless "the follower is gone" then check.wipe(2) end
  if unless "the leader is deposed" then check.role(1, "follower", 3) end
  core.send(1, 2, "read_index_resp",
    { index = unless("it covers the commit", 1, 2), entries = unless("the reply has no context", READ, {}) })
end)

trips("read index without a quorum: m1 gave m2", function()
  core.led()
  core.deliver(3, 1, "heartbeat_resp")
  local joint = { voters = core.ALL, voters_outgoing = { 1, 2 } }
  local is_answered = unless "m3 answers after the request"
  if is_answered and even_if "the outgoing voters have not answered" then check.configuration(1, joint) end
  core.send(2, 1, "read_index", { entries = READ })

  if is_answered then core.deliver(3, 1, "heartbeat_resp") end
  if is_answered and unless "the configuration changes afterwards" then check.configuration(1, joint) end
  if even_if "the leader has no voters any more" then check.configuration(1, {}) end
  core.send(1, 2, "read_index_resp", { index = 1, entries = READ })
end)

local function may_ignore_syncs(m)
  if unless "its disk ignores syncs" then
    check.lie(m)
    if even_if "a majority of the disks does" then check.lie(m % 3 + 1) end
  end
end

trips("vote not durable: m2 sent", function()
  core.led()
  may_ignore_syncs(2)
  if even_if "the term is durable" then core.save(2, 3) end
  if unless "the vote is durable" then core.save(2, 3, 3) end
  if unless "a later term is durable" then core.save(2, 4) end
  core.send(2, 3, "vote_resp", { term = 3 })
end)

trips("acknowledgement in an old term", function()
  core.begin()
  core.send(2, 3, "vote_resp", { term = 3, reject = unless "it refused the vote" })
  core.send(2, 1, "app_resp", { index = unless("it acknowledges nothing", 1, 0) })
end)

trips("term not durable: m2 acknowledged", function()
  core.led()
  may_ignore_syncs(2)
  if unless "the term is durable" then core.save(2, 3) end
  core.send(2, 3, "app_resp", { term = 3, index = 1 })
end)

trips("entry not durable…holds entries up to", function()
  core.led()
  core.append(2, 2, 2)
  if unless "it is synced" then core.sync(2, 2, 2) end
  core.send(2, 1, "app_resp", { index = 2 })
end)

trips("entry not durable…holds one of term", function()
  core.led()
  core.store({ 2 }, 2, 2)
  core.save(2, 3)
  core.append(2, 2, 3)
  if unless "the new entry is synced" then core.sync(2, 2, 3) end
  if unless "its log is unknown" then
    core.boot(2)
    check.vote(2, 3)
  end
  core.send(2, 3, "app_resp", { term = 3, index = 2 })
end)

trips("term not durable: m2 asked", function()
  core.begin()
  if not unless "no disk is observed" then core.save(2, unless("the term is durable", 2, 3)) end
  may_ignore_syncs(2)
  core.send(2, 3, "vote", { term = 3 })
end)

trips("vote not durable: m1 counted", function()
  core.begin { off = "election" }
  core.save(1, 2, unless("the vote is durable", 0, 1))
  may_ignore_syncs(1)
  if unless "a later term is durable" then check.durable(1, { record = "hard_state", term = 3 }) end
  if unless "the others have voted for it" then
    for m, candidate in pairs { [2] = 1, [3] = even_if("one of them chose a rival", 1, 2) } do
      core.save(m, 2, candidate)
      core.send(m, candidate, "vote_resp")
    end
  end
  check.role(1, "leader", 2, 1)
end)

trips("vote not durable: m1 counted", function()
  core.begin(core.EXTERNAL)
  core.save(1, 2)
  if not unless "it is the only voter of an external core" then return check.role(1, "leader", 2, 1) end

  check.configuration(1, { voters = { 1 }, voters_outgoing = even_if "the configuration is joint" and core.ALL })
  check.role(1, "leader", even_if("its term is not durable", 2, 3), 1)
end)

trips("replica not durable", function()
  core.led()
  for m = 1, 2 do core.append(m, 2, 2) end
  may_ignore_syncs(2)
  if unless "the follower is in a later term" then check.vote(2, 3) end
  if unless "the follower restarts from a later term" then
    core.save(2, 3)
    core.boot(2)
  end
  if unless "the follower had synced it, and was wiped" then
    if not even_if "it had synced only the entry before" then
      core.sync(2, 2, even_if("that was another entry", 2, 1))
    end
    check.wipe(2)
    core.start(2)
  end
  check.match(1, unless("the follower never ran", unless("the copy is its own", 2, 1), 9), 2)
end)

trips("committed without a quorum", function()
  core.led(core.EXTERNAL)
  core.store({ 1 }, 2, 2)
  if unless "a follower has it on a disk that ignores syncs" then
    check.lie(2)
    if not even_if "the entry has not reached it" then core.append(2, 2, 2) end
  end
  if unless "a follower has synced it" then
    core.store({ 2 }, 2, 2)
    if unless "that follower is wiped" then check.wipe(2) end
    if unless "the same step adds a voter" then check.configuration(1, { voters = { 1, 2, 3, 4 } }) end
  end
  if even_if "the same step removes a voter" then check.configuration(1, { voters = { 1, 2 } }) end
  check.commit(1, 2)
end)

trips("committed without a quorum", function()
  core.begin()
  check.role(1, "leader", 2, 1)
  core.append(1, 1, 2)
  if unless "no disk is observed" then check.match(1, 2, 1) else core.sync(1, 1, 2) end
  check.commit(1, 1)
end)

trips("committed without a quorum", function()
  core.led()
  check.lie(2)
  check.down(2, true)
  core.start(2, core.status())
  core.store({ 1, unless("the follower had it before its second loss", nil, 2) }, 2, 2)
  core.boot(2)
  check.wipe(2)
  check.commit(1, 2)
end)

trips("replica not durable", function()
  core.led_from_snapshot()
  check.match(1, 3, 6)
  core.start(4)
  check.match(1, 4, unless("the entry's term is unknown", 6, 3))
end)

trips("committed entry discarded: m3 dropped", function()
  core.begin()
  for m = 1, 3 do
    check.vote(m, 1)
    core.append(m, 1, 1)
  end
  check.commit(1, 1) -- The cluster begins with this entry, which no leader has committed.
  check.truncate(3, unless("it keeps that entry", 1, 2))
end)

trips("committed entry discarded: m4 dropped", function()
  core.led_from_snapshot()
  core.start(4, core.status({ applied = 0 }, { commit = 0 }))
  check.truncate(4, unless("the entry's term is unknown", 6, 3))
end)

trips("follower ahead of the commit index", function()
  core.led()
  core.store({ 1, 2 }, 2, 2)
  if unless "the leader has committed" then check.commit(1, 2) end
  check.restore(3, { index = 2, term = 2 }) -- A snapshot commits nothing in a cluster that has a log.
  check.commit(2, 2)
end)

trips("wrong entry applied", function()
  core.begin()
  check.vote(1, 2)
  core.append(1, 1, 2, { data = "a" })
  core.boot(2)
  core.apply(2, { index = unless("no member was seen to append it", 1, 2), term = 2, data = "b" })
end)
