-- Sequences on Raft that need etcd's operations or messages. programs/sequences.lua has the general ones.

local administration = require "etcd.administration"
local api = require "etcd.api"
local kit = require "toolkit"
local sequences = require "programs.sequences"
local traffic = require "etcd.traffic"

---@type table<string, swarm.server_sequence>
local all = {}

-- A transfer makes the leader vote. It restarts with a slow clock, so that a rival's timer fires first.
all.second_vote = {
  state = "a restarted voter was asked again in the term of its vote", voters = 3,
  run = function(on)
    local c, voter, first, rivals = on.c, on.leader, on.followers[1], { table.unpack(on.followers, 2) }
    local term, is_asked
    sleep(E / 4)
    on:separate { voter, first }
    for _, m in ipairs(rivals) do m:pause() end
    at("send MsgVoteResp", { member = voter, nth = 1 }, function(_, event)
      if on.is_over then return end
      term = event.term
      on:separate({ voter }, { first })
    end)
    spawn(function() c:move_leader(first) end)
    if not kit.await(E, function() return term end) then return false end
    kit.reboot { voter }
    sleep(E / 10)
    voter:clock { drift = -0.8 }
    for _, point in ipairs { "receive MsgVote", "receive MsgPreVote" } do
      at(point, { member = voter, nth = 1 }, function(_, event) is_asked = is_asked or event.term == term end)
    end
    on:separate { first }
    c:reset(voter)
    for _, m in ipairs(rivals) do m:resume() end
    kit.await(3 * E, function() return is_asked end)
    sleep(E / 4)
    voter:clock { drift = 0 }
    return is_asked
  end,
}

-- Figure 8 of the Raft paper. The entries are too large for one message, so a quorum has some of them before it has
-- one of the new term.
all.reelected_leader = {
  state = "a leader replicated a large tail from its earlier term", voters = 2,
  applies = function(swarm) return not swarm.world.cluster.quota and swarm.world.cluster.socket_buffer >= 64*KiB end,
  run = function(on)
    local c, leader, filler = on.c, on.leader, ("x"):rep(540*KiB)
    for _, m in ipairs(c:members()) do c:isolate(m) end
    for _ = 1, 2 do
      on.clients[leader.name]:async("txn", { failure = { { "put", "absent", filler } } })
    end
    kit.await(3 * E, function() return leader.role ~= "leader" end)
    kit.reboot { leader }
    c:reset(leader)
    local quorum = on:split(on:quorum_size())
    on:separate(quorum)
    return kit.elect(quorum) == leader and on:write(leader)
  end,
}

-- A leader drops proposals during a transfer, so it must give up one that does not finish.
all.interrupted_transfer = {
  state = "the target of a leadership transfer was behind or unreachable", voters = 3,
  run = function(on)
    local c, target = on.c, on.followers[1]
    c:hold(on.leader, target)
    if random(3) > 1 then on:write(on.leader) end
    local transfer = spawn(function() return c:move_leader(target) end)
    sleep(E / 4)
    on:send_writes(on.leader, 2)
    local is_pending = not transfer.done and on.leader.role == "leader"
    if random(2) == 1 then c:heal() else target:crash() end
    eventually(function() return on:write(c:leader()) end, { every = E / 2 })
    return is_pending
  end,
}

-- An update of a member is a change of configuration that does no harm if it takes effect late.
all.concurrent_changes = {
  state = "a leader and its successor were asked for a change while one was pending", voters = 3,
  run = function(on)
    local c = on.c
    local function ask()
      for _ = 0, #on.followers do spawn(function() c:update_member(choose(on.followers)) end) end
    end
    on:delay_peers(E / 10)
    c:hold(on.followers, on.leader)
    ask()
    ask()
    sleep(E / 2)
    kit.kill { on.leader }
    at("role:leader", { nth = 1 }, function() if not on.is_over then ask() end end)
    local new = kit.elect(on.followers)
    sleep(E)
    return new
  end,
}

all.learner_in_minority = {
  state = "a learner stayed with a leader that had lost its quorum", voters = 3,
  run = function(on)
    local c = on.c
    local learner = administration.learners(c)[1]
    -- An earlier sequence may have failed to remove a learner that never started.
    if not learner and #(on:patient_client(on.leader):members() or {}) ~= #on.followers + 1 then return false end
    learner = learner or administration.add(c, { learner = true })
    if kit.await(E, function() return learner.role == "learner" end) then
      local client = c:client { endpoints = learner, timeout = E / 4 }
      api.refuses("a write on a learner", client:put("learner", unique_value()))
      api.refuses("a transfer to a learner", c:move_leader(learner))
    end
    local is_reached = sequences.all.paused_leader.run(on)
    sleep(2 * E) -- It must step down, too.
    return is_reached
  end,
}

-- The others ignore requests for votes while they hear their leader, and a pre-vote changes no term.
all.disruptive_follower = {
  state = "a follower with a current log campaigned against a healthy leader", voters = 3,
  applies = function(swarm) return swarm.world.has_stable_leader end,
  run = function(on)
    local c, m = on.c, on.followers[1]
    local watch = on:patient_client(m):watch("absent", { require_leader = true })
    sleep(E / 2)
    local term = on.leader.term
    if not watch or c:leader() ~= on.leader then return false end
    c:partition({ m }, { on.leader })
    local _, err = watch:next { within = 10 * E }
    expect(err.code ~= "timeout", "a member without a leader ends the watches that require one")
    c:heal()
    c:reset(m, on.leader)
    sleep(E)
    expect(kit.leads(on.leader, term), "one follower cannot depose a healthy leader")
    return true
  end,
}

all.slow_apply = {
  state = "a member got reads and leadership with unapplied entries", voters = 2,
  run = function(on)
    local c, m, is_held = on.c, on.followers[1], false
    sleep(E / 4)
    at("before:func etcdserver.(*EtcdServer).applyEntryNormal", { member = m, nth = 1, hold = 2 * E }, function()
      is_held = true
    end)
    on:write(on.leader)
    on:keep_reading({ m }, E / 8)
    if random(2) == 1 then spawn(function() c:update_member(m) end) end
    sleep(E / 2)
    spawn(function() c:move_leader(m) end)
    on:send_writes(m, 2)
    sleep(2 * E)
    return is_held
  end,
}

-- Only the leader knows a lease's time, so its answers can be wrong while it is behind. Its disk does not stall too:
-- that would meet etcd's known bugs of deposed leaders, which excuse the leases for the rest of the run.
all.lagging_leader = {
  state = "clients used leases while the leader applied late", voters = 3,
  run = function(on)
    local c, leader, voters, is_held = on.c, on.leader, kit.with(on.followers, on.leader), false
    traffic.during(c, function(clients)
      clients:hold_leases(voters)
      sleep(E / 2)
      at("before:func etcdserver.(*EtcdServer).applyEntries", { member = leader, nth = 1, hold = 1.5 * E }, function()
        is_held = true
      end)
      clients:hold_leases(on.followers) -- The leader has not applied these grants when it is asked for them.
      sleep(2.5 * E)
    end)
    return is_held
  end,
}

return all
