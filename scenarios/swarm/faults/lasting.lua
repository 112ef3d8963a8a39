-- Faults that last until their damage shows. If a cluster heals at once, its leader repairs the victim long before the
-- victim's election timeout. These sequences suit cores and servers, and leave the membership as it is. The findings of
-- Antithesis and of mit-pdos/etcd-grove guided their design.

local kit = require "toolkit"
local stage = require "programs.stage"

local PATIENCE, STABLE_PERIOD = 30, 4 -- In election timeouts.

---@type table<string, swarm.server_sequence>
local all = {}

-- --- a partial partition ---

-- Replaces all cuts. The first `spared` members keep the links among them.
---@param c faultline.cluster
---@param members faultline.member[]
---@param spared integer
local function cut_links(c, members, spared)
  local is_symmetric = random(2) == 1
  c:heal()
  for i = spared + 1, #members do
    for k = 1, i - 1 do
      local is_cut = random() < 0.6
      if is_cut then c:cut(members[i], members[k]) end
      if not is_symmetric then is_cut = random() < 0.6 end
      if is_cut then c:cut(members[k], members[i]) end
    end
  end
end

-- Leaves the voters with different terms and logs.
---@param on swarm.stage
local function disturb(on)
  local is_over = false
  if offers("revisions") then
    at("role:candidate", {}, function(m)
      if not is_over and random(2) == 1 then on.c:isolate(m) end
    end)
  end

  for _ = 1, choose { 0, 1, 3 } do
    cut_links(on.c, shuffle(on:voters()), 0)
    for _, m in ipairs(on.c:leaders()) do on:send_writes(m, 1) end
    sleep(random() * 4 * E)
  end
  is_over = true
end

-- The write comes last, because it would leave a disruptive member too far behind to win an election.
---@param on swarm.stage
---@param leader faultline.member
---@return boolean
local function lasts_and_commits(on, leader)
  local term = leader.term
  local is_deposed = kit.await(STABLE_PERIOD * E, function() return not kit.leads(leader, term) end)
  return not is_deposed and on:write(leader)
end

---@param on swarm.stage
---@return boolean
local function has_lasting_leader(on)
  for _, m in ipairs(on:voters()) do
    if m.role == "leader" and lasts_and_commits(on, m) then return true end
  end
  return false
end

---@param on swarm.stage
---@return boolean
local function must_keep_leader(on)
  local has_options = on.swarm.world.has_stable_leader ~= false
  return has_options and offers("stable_leader") and offers("leader") and offers("registers")
    and checker_runs("progress")
end

-- A majority stays connected. The leader may be outside it, so not every member need serve.
all.partial_partition = {
  state = "a majority stayed connected while other links stayed cut", voters = 3, faults = { "cut" },
  run = function(on)
    local c, voters = on.c, on:voters()
    local spares_leader = random(3) == 1
    if spares_leader then
      spares_leader = lasts_and_commits(on, on.leader)
      sleep(E / 2)
    else
      disturb(on)
      shuffle(voters)
    end
    cut_links(c, voters, #kit.bare_quorum(c, voters))

    if not must_keep_leader(on) then
      sleep(STABLE_PERIOD * E)
      for _, m in ipairs(voters) do on:send_writes(m, 1) end
      on:send_reads(voters)
      sleep(E)
    elseif spares_leader then
      expect(lasts_and_commits(on, on.leader), "a leader that reaches a majority stays, and commits")
      c:heal()
      expect(lasts_and_commits(on, on.leader), "members that return from a partition do not depose the leader")
    else
      local patience = PATIENCE * E + 30*s -- After a cut, TCP waits for its next retransmission.
      local has_leader = kit.await(patience, function() return has_lasting_leader(on) end)
      expect(has_leader, "a connected majority keeps a leader that commits")
    end
    return true
  end,
}

-- --- leaders with backlogs ---

local churn_count = 0

-- Each client outwaits several elections, and then checks its write.
---@param c faultline.cluster
---@param leader faultline.member
---@param count integer
local function send_patient_writes(c, leader, count)
  for _ = 1, count do
    churn_count = churn_count + 1
    local client, key = c:client { endpoints = leader, timeout = 20 * E }, "churn" .. churn_count
    spawn(function()
      if client:put(key, unique_value(key)) then client:get(key) end
    end)
  end
end

all.leader_churn = {
  state = "a leader was elected again after it had been deposed with a backlog", voters = 3, faults = { "hold" },
  applies = function() return offers("registers") and offers("failover") end,
  run = function(on)
    local c, leader, has_led, is_reached = on.c, on.leader, {}, false
    for _ = 1, random(5, 10) do
      local peers = shuffle(kit.others(on:voters(), leader))
      c:hold(leader, peers)
      c:hold(peers, leader)
      send_patient_writes(c, leader, choose { 1, 2, 8 })
      has_led[leader] = true

      leader = kit.elect(peers)
      if not leader then break end
      is_reached = is_reached or has_led[leader]
      if random(3) > 1 then on:write(leader) end
      c:heal()
      sleep(choose { E / 20, E / 2 })
    end
    return is_reached
  end,
}

-- --- an interrupted vote ---

-- The voter misses the election of `heir`, so its last complete vote is for an earlier leader.
---@param on swarm.stage
---@param voter faultline.member
---@param former faultline.member the present leader
---@return faultline.member? heir
local function elect_without(on, voter, former)
  local rest = kit.others(on:voters(), voter)
  kit.kill { voter }
  if offers("transfer") then
    on.c:move_leader(choose(kit.others(rest, former)))
    sleep(E / 4)
  else
    kit.reboot { former }
  end

  local heir = kit.elect(rest)
  kit.revive { voter }
  kit.await(3 * E, function() return voter.leader == heir end)
  return heir
end

-- A leader that missed a write must fetch it first, as in Paxos. One that cannot may argue with its follower for ever,
-- which would make the rest of the run expensive.
---@param on swarm.stage
---@param leader faultline.member
local function require_read(on, leader)
  if not (checker_runs("history") and checker_runs("progress")) then return end
  local client = on.clients[leader.name]
  local serves = kit.await(10 * E, function() return leader.role ~= "leader" or client:get(stage.KEY) ~= false end)
  expect(serves, "a member that is elected without the last write serves a read")
end

---@param on swarm.stage
---@param former faultline.member the present leader
---@return boolean is_struck
local function interrupt_vote(on, former)
  local voter = choose(kit.others(on:voters(), former))
  local heir = elect_without(on, voter, former)
  if not heir or heir == former then return false end

  -- The former leader's side lacks a write, and becomes a majority together with the voter.
  local candidates = { former, table.unpack(kit.others(on:voters(), former, heir, voter)) }
  local stale = kit.minority(on.c, candidates, on:voters())
  local holders = kit.others(on:voters(), voter, table.unpack(stale))
  kit.kill(stale)
  local has_written = on:write(heir)
  sleep(E) -- The voter finishes what it writes in the background, so that its next syncs are those of its vote.
  kit.kill(holders)
  sleep(E / 10)

  local disarm = kit.kill_at_sync(voter, random(choose { 2, 6, 6 }))
  local function is_down() return not voter.alive end
  local is_struck = kit.await(2 * E, is_down)
  kit.revive(stale) -- With PreVote, the voter stores a vote only once it has peers.
  is_struck = is_struck or kit.await(3 * E, is_down)
  disarm()

  sleep(random() * E / 2)
  kit.revive { voter }
  table.insert(stale, voter)
  local successor = kit.elect(stale, 4 * E)
  if has_written and successor and successor ~= voter then require_read(on, successor) end
  on:write(successor)
  on:send_reads(stale)
  kit.revive(holders)
  return is_struck or false
end

all.interrupted_vote = {
  state = "a member died while it stored a vote, and returned without the leader", voters = 3, kills = true,
  applies = function(swarm) return offers("leader") and offers("failover") and swarm.c:tolerates("crash_all") end,
  run = function(on)
    local is_reached = false
    for _ = 1, on.swarm.world.vote_rounds or 3 do
      local leader = kit.elect(on:voters())
      if not leader then break end
      is_reached = interrupt_vote(on, leader) or is_reached
      sleep(E)
    end
    return is_reached
  end,
}

return all
