-- SPDX-License-Identifier: Apache-2.0
-- Votes, elections and leader stickiness, as seen inside a core.
local core = require "core"

trips("elected without a quorum", function()
  core.begin()
  core.campaign(1, 2)
  if even_if "m2 voted for it in another term" then core.save(2, 1, 1) end
  local term = unless("m2's vote is too old to be remembered", 2, 18)
  local candidate = unless("m2 voted for it", 3, 1)
  core.save(2, term, candidate)
  core.send(2, candidate, "vote_resp", { term = term })
  check.role(1, "leader", 2, 1)
end)

trips("two leaders: m2 became", function()
  core.begin()
  core.elect(1, 2)
  if even_if "a later term has a leader" then core.elect(3, 5) end
  core.elect(2, unless("the terms differ", 2, 3))
end)

trips("leadership not transferred", function()
  core.begin()
  if not unless "no election was observed" then core.elect(1, 2) end
  local finish = core.invoke { kind = "move_leader", member = { id = even_if("the target never ran", 2, 9) } }
  if unless "the target has won" then
    core.elect(2, 3)
    if unless "it has stepped down again" then check.role(2, "follower", 4) end
  end
  finish { status = unless "the transfer failed" and "bad_leader_transferee" }
end)

trips("term decreased: m2 went back", function()
  core.led()
  check.role(2, "follower", unless("the term stays", 1, 2))
end)

trips("double vote: m2 voted", function()
  core.led()
  if unless "it restarted in a term in which it has not voted" then
    core.start(2, core.status({}, { term = 3, vote = 0 }))
    return check.vote(2, 3, 3)
  end
  check.vote(2, unless("the term is new", 2, 3), unless("it repeats its vote", 3, 1))
end)

trips("double vote: m2 gave", function()
  core.begin()
  core.send(2, 1, "vote_resp")
  core.send(2, unless("it repeats its vote", 3, 1), "vote_resp",
    { term = unless("the term is a much later one", 2, 18), reject = unless "it refuses" })
end)

trips("vote cleared", function()
  core.led(core.EXTERNAL)
  check.vote(unless("it was its own vote", 2, 1), unless("the term is new", 2, 3), 0)
end)

trips("disruptive pre-vote", function()
  core.led { is_sticky = not unless "members need not be sticky" }
  core.deliver(unless("the sender is no voter", 1, 9), 2, "heartbeat", { term = unless("the leader is deposed", 2, 1) })
  if unless "a later term has begun" then check.vote(2, 3) end
  wait(unless("half a timeout has passed", 0.4, 0.6))

  local term = unless("the request is for the present term", 4, 2)
  core.deliver(3, 2, "pre_vote", { term = term, index = 1, log_term = 2 })
  core.send(2, unless("it answers another member", 3, 1), "pre_vote_resp", { term = term })
end)

trips("pre-vote for a stale log", function()
  core.led()
  core.commit()
  if unless "the voter's log is unknown" then core.boot(2) end
  local log = even_if("the candidate's log is longer but older", { 1, 2 }, { 9, 1 })
  core.deliver(3, 2, "pre_vote", { term = 4, index = unless("the logs are equal", log[1], 2),
    log_term = unless("the candidate's last term is later", log[2], 3) })
  core.send(2, 3, "pre_vote_resp", { term = 4, reject = unless "it refuses" })
end)

trips("campaign without pre-votes", function()
  core.begin()
  if not unless "the member does not use PreVote" then check.asks_first(1) end
  if unless "a leader told it to" then core.deliver(2, 1, "timeout_now") end
  if even_if "a stranger has granted a later term" then core.deliver(9, 1, "pre_vote_resp", { term = 4 }) end
  if unless "m2 has granted a later term, before a restart" then core.deliver(2, 1, "pre_vote_resp", { term = 4 }) end
  if unless "m2 has granted one, after a stranger's grant of a later term" then
    core.deliver(9, 1, "pre_vote_resp", { term = 4 })
    core.deliver(2, 1, "pre_vote_resp", { term = 3 })
  end
  if unless "m2 has granted one" then
    core.deliver(2, 1, "pre_vote_resp",
      { term = even_if("that was for an older term", 3, 2), reject = even_if "that was a refusal" })
  end
  if even_if "a late grant follows that of a stranger" then
    core.deliver(9, 1, "pre_vote_resp", { term = 3 })
    core.deliver(2, 1, "pre_vote_resp", { term = 2 })
  end
  core.campaign(1, 3)
end)

trips("wrong vote request", function()
  core.led()
  if unless "it has voted for another member" then core.save(2, 3, 3) else core.campaign(2, 3) end
  if unless "it has restarted since its own vote" then core.start(2, core.status({}, { term = 3, vote = 2 })) end
  if unless "it campaigns again by now" then core.campaign(2, 4) end
  if unless "its log is unknown" then
    core.boot(2)
    check.vote(2, 3, 2)
  end
  local log = unless("the claim is true", even_if("only the term is wrong", { 2, 2 }, { 1, 3 }), { 1, 2 })
  core.send(2, 3, "vote", { term = 3, index = log[1], log_term = log[2] })
end)

trips("term lost…was durable", function()
  core.begin()
  core.save(2, 3)
  core.start(2, { hard_state = { term = unless("it keeps the term", 2, 3) } })
end)

trips("term lost…had voted or acknowledged", function()
  core.begin()
  core.send(2, 1, "vote_resp", { term = 3 })
  core.start(2, { hard_state = { term = unless("it keeps the term", 2, 3) } })
end)

trips("vote lost", function()
  core.begin()
  core.save(2, 2, unless("no vote was durable", 1, 0))
  core.start(2, { hard_state = { term = unless("the term is later", 2, 3), vote = unless("it keeps it", 3, 1) } })
end)

trips("vote for a stale log: m2 voted", function()
  core.led()
  core.store({ 1, 2 }, 2, 2)
  if unless "the candidate has that entry too" then core.append(3, 2, 2) end
  if unless "the candidate's log is unknown" then core.boot(3) end
  if unless "the voter's log is unknown" then core.boot(2) end
  core.campaign(3, 3)
  if unless "the candidate has given up" then check.role(3, "follower", 3) end
  if unless "the candidate is in a later term" then core.campaign(3, 4) end
  core.save(2, 3, 3)
  if even_if "the voter restarts before it replies" then
    core.start(2, core.status({ last_index = 2 }, { term = 3, vote = 3 }))
  end
  core.send(2, 3, "vote_resp", { term = 3 })
end)

trips("vote for a stale log: m2 voted", function()
  core.begin()
  check.vote(2, 2)
  check.vote(3, 3)
  for index = 1, 2 do core.append(2, index, 2) end
  core.append(3, 1, unless("the shorter log has a later term", 1, 3))
  check.role(3, "candidate", 4)
  check.vote(2, 4, even_if("the voter has not recorded its vote", 3, 0))
  core.send(2, 3, "vote_resp", { term = 4 })
end)

trips("disruptive vote", function()
  core.led { is_sticky = not unless "members need not be sticky" }
  core.deliver(1, 2, even_if("the message was an append", "heartbeat", "app"))
  if unless "the leader has asked for a transfer" then core.deliver(1, 3, "timeout_now") end
  core.deliver(3, 2, unless("it has heard of the later term otherwise", "vote", "app_resp"), { term = 3 })
  wait(unless("half a timeout has passed", 0.4, 0.6))
  check.stop_clock()
  check.vote(2, 3)
  if unless "it entered the term earlier" then wait(0.01) end
  check.vote(2, unless("it had left the leader's term before", 3, 4), 3)
end)

trips("disruptive vote: m1", function()
  core.led { is_sticky = true, election_ns = unless("the run is younger than half a timeout", 1, 9) * SECOND }
  core.deliver(2, 1, "heartbeat_resp", { term = unless("the follower's answer is old", 2, 1) })
  if unless "a follower has told it of the later term" then core.deliver(3, 1, "app_resp", { term = 3 }) end
  check.stop_clock()
  check.vote(1, 3)
  check.vote(1, 3, 3)
end)

trips("premature election", function()
  core.led { is_patient = not unless "members may campaign at any time" }
  wait(unless("it has only just started", 11, 9))
  if unless "it was stalled when the heartbeat came" then check.working(2, 0) end
  core.deliver(1, 2, "heartbeat")
  check.stop_clock()
  check.working(2, unless("it is stalled now", SECOND, 0))
  if unless "the leader told it to" then core.deliver(1, 2, "timeout_now") end
  wait(unless("the timer expired as the heartbeat came", unless("half a timeout has passed", 0.4, 0.6), 0))
  check.role(2, "candidate", 3)
end)

trips("unstable leadership…a quorum responded", function()
  core.led { election_ns = unless("the run is younger than half a timeout", 1, 9) * SECOND }
  core.deliver(2, 1, "heartbeat_resp", { term = unless("the response is of an old term", 2, 1) })
  wait(unless("that was half a timeout ago", 0.4, 0.6))
  check.role(1, unless("it stays the leader", "follower", "leader"), 2)
end)

trips("unstable leadership…a quorum responded", function()
  core.led()
  check.configuration(1, { voters = { 1 }, voters_outgoing = unless "it was an outgoing voter" and { 1, 2 },
    learners = unless "it was a learner" and { 2 } })
  check.configuration(1, { voters = { 1, 2 } }) -- A new member counts as heard from.
  check.role(1, "follower", unless("it has seen a later term", 2, 3))
end)

trips("clusters mixed: m2", function()
  core.begin()
  check.receive(2, 4, { kind = even_if("it is part of a snapshot", "raft", "snapshot_chunk"), from = 9,
    cluster_id = unless("the cluster is its own", 5, core.CLUSTER) })
  check.vote(2, 2, unless("it votes for another member", 9, 1))
end)

trips("served without a quorum", function()
  core.begin({}, nil, unless("two founders have started", { 1 }, { 1, 2 }))
  core.invoke { kind = "range", key = "a" } {}
end)

trips("clusters mixed: clusters", function()
  core.begin({}, even_if "one founder never ran" and { 1, 2, 3, 9 })
  if unless "m3 was wiped in between" then check.wipe(3) end
  core.boot(unless("they share no machine", 3, 4), 13, 5)
  if unless "m3 has left the second one" then check.wipe(3) end
  for _, id in ipairs(unless("one follows the other", { 5, core.CLUSTER, 5 }, { core.CLUSTER, 5, 5 })) do
    core.invoke { kind = "range", key = "a" } { cluster_id = id }
  end
end)

trips("unsafe quorums", function()
  local commit = unless("two members commit", "1", "2")
  if unless "all members elect" then return core.led { quorums = "elect=all; commit=" .. commit } end
  core.led { quorums = even_if("the rule names members", "commit=" .. commit, "commit=m3") }
end)
