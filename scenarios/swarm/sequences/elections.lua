-- Election sequences: divergent logs, inflated terms and leadership transfer.

local compound = require "faults.compound"
local setup = require "sequences.setup"

-- A candidate's vote requests are lost until its term exceeds all others. It is then needed for a quorum.
---@type swarm.sequence
local function inflated_term(swarm, leader, m, prober)
  local c, E = swarm.c, swarm.world.cluster.election
  if swarm.world.cluster.check_quorum then return false end -- CheckQuorum makes the other members ignore its requests.
  local term, is_over = m.term, false
  setup.pause_clients(swarm) -- A member with a shorter log would get no pre-vote.
  sleep(7*s + E) -- Let all leases expire too.
  at("role:candidate", { member = m, every = 1 }, function()
    if is_over then return end
    c:isolate(m)
    spawn(function()
      sleep(E / 4)
      if is_over or m.term >= term + 3 then return end
      c:heal()
      c:cut(leader, m)
      c:cut(m, leader)
    end)
  end)
  c:cut(leader, m)
  c:cut(m, leader)
  sleep(random(6.0, 12.0) * E)
  is_over = true
  c:isolate(m)
  setup.write(c, setup.others(setup.voters(c), m), 3)
  setup.crash_to_quorum(swarm, prober, leader, m)
  swarm.load = c:load(swarm.world.work)
end

-- A deposed leader has the longest log, with an uncommitted tail, and the others have compacted past the point of
-- divergence.
---@type swarm.sequence
local function long_uncommitted_tail(swarm, leader, _, prober)
  local c, E, count = swarm.c, swarm.world.cluster.election, setup.writes_to_compact(swarm)
  if not count then return false end
  c:isolate(leader)
  compound.async_writes(c, leader, 2 * count)
  sleep(3 * E)
  setup.write(c, setup.others(setup.voters(c), leader), count)
  c:heal()
  sleep(2 * E)
  local new = c:leader()
  if new and new ~= leader then setup.crash_to_quorum(swarm, prober, new, leader) end
end

-- The leader is partitioned with the learners and a minority of voters. Clients read from it while writing to the
-- majority.
---@type swarm.sequence
local function minority_leader(swarm, leader)
  local c, cluster = swarm.c, swarm.world.cluster
  if #setup.voters(c) < 3 then return false end
  if offers("change") and swarm.operators == 0 then
    for _ = 1, random(0, cluster.max_learners) do c:add_member { learner = true } end
  end
  local near, far, spare = { leader }, {}, random(0, math.max(0, c:spare(#setup.voters(c)) - 1))
  for _, m in ipairs(shuffle(c:members { removed = true })) do
    if m.role == "learner" or m ~= leader and spare > 0 then
      near[#near + 1] = m
      if m.role ~= "learner" then spare = spare - 1 end
    elseif m ~= leader then
      far[#far + 1] = m
    end
  end
  c:partition(near, far)
  local rest = setup.probe_stale_reads(c, far, { leader })
  sleep(2 * cluster.election + 3 * cluster.heartbeat)
  if cluster.check_quorum then -- An earlier timer stall lasts at most ten election timeouts.
    eventually(function() return leader.role ~= "leader" end, { within = 10 * cluster.election })
  end
  sleep(random(0.0, 3.0) * cluster.election)
  rest()
end

-- A transfer to a lagging follower must bring it up to date and then succeed.
---@type swarm.sequence
local function transfer_to_lagging(swarm, leader, m)
  if not offers("transfer") then return false end
  local c, E = swarm.c, swarm.world.cluster.election
  local writer, has_led, term = c:client { endpoints = leader, timeout = 2*s }, false, leader.term
  setup.clean_network(swarm)
  c:link(leader, m, { latency = E / 50 })
  for _ = 1, 3 do -- A slow disk can make an attempt time out.
    if not setup.leads(leader, term) then break end
    for i = 1, 3 do writer:async("put", "heir", tostring(i)) end
    sleep(E / 100)
    if not leader.alive or not m.alive then break end
    local done, err = c:move_leader(m)
    has_led = done or err.code == "bad leader transferee" -- The target does not know yet that it was demoted.
    if has_led then break end
    sleep(E)
  end
  expect(has_led or not setup.leads(leader, term) or not m.alive, "a transfer to a reachable voter succeeds")
  setup.set_network(swarm, swarm.world.network)
  compound.override_link(swarm, leader, m)
end

-- The transfer target becomes unreachable, so the leader must abort the transfer and resume.
---@type swarm.sequence
local function transfer_to_unreachable(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  local up = #setup.voters(c)
  if not offers("transfer") or up < 3 or up ~= #c:members { removed = true } then return false end
  local writer, term = c:client { endpoints = leader, timeout = 5*s + 4*E }, leader.term
  setup.clean_network(swarm)
  writer:put("absent", "before")
  c:cut(leader, m)
  writer:async("put", "absent", "meanwhile") -- The target misses this entry and cannot take over.
  sleep(E / 20)
  spawn(function() c:move_leader(m) end)
  eventually(function() -- The operator retries the transfer until its request deadline.
    if not setup.leads(leader, term) then return true end
    local done, err = writer:put("absent", "after")
    local is_told = done or err.code ~= "timeout"
    expect(is_told or not setup.leads(leader, term), "a write during a transfer fails without timing out")
    return done
  end, { within = 10*s + 10*E, every = E / 4 })
  c:network(swarm.world.network)
end

-- One survivor has the longer log, the other the later term, and a quorum needs both.
---@type swarm.sequence
local function longer_log_older_term(swarm, leader, _, prober)
  local c, E = swarm.c, swarm.world.cluster.election
  c:isolate(leader)
  compound.async_writes(c, leader, random(5, 30))
  sleep(2 * E)
  local new = c:leader()
  if not new or new == leader then return end
  setup.write(c, setup.others(setup.voters(c), leader), random(2))
  setup.crash_to_quorum(swarm, prober, new, leader)
end

-- A re-elected leader must discard its old match indexes: a follower has since overwritten those entries.
---@type swarm.sequence
local function reelected_leader(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  local up = setup.voters(c)
  if #up < 4 or not offers("transfer") or swarm.operators > 0 then return false end
  local rest = setup.others(c:members { removed = true }, leader, m)
  c:partition({ leader, m }, rest)
  compound.async_writes(c, leader, random(3, 10)) -- These replicate only to m.
  sleep(2 * E + 1*s)
  local new = c:leader()
  if not new or new == leader or new == m then return end
  setup.write(c, { new }, random(2))
  c:heal()
  sleep(E)
  c:isolate(m)
  setup.write(c, { new }, random(3, 10))
  if new.alive and leader.alive then c:move_leader(leader) end
  sleep(E)
  c:heal()
  local now_leads = c:await_leader { within = 30 * E + 10*s }
  local commit = now_leads.commit
  eventually(function() return not m.alive or m.applied >= commit end, { within = 60*s + 30 * E })
end

-- Requests that a follower forwarded to a failed leader must be resent to the next one.
---@type swarm.sequence
local function forwarded_requests(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or #setup.voters(c) ~= #c:members { removed = true } then return false end
  local leader = setup.quiesce(swarm)
  local cli, left, waited = c:client { endpoints = m, timeout = 20*s + 20 * E }, 3, {}
  local lease = m ~= leader and #setup.voters(c) > 2 and cli:grant(600)
  if not lease then return setup.resume(swarm) end
  local asked = now()
  local function ask(what, call)
    spawn(function()
      call()
      left, waited[what] = left - 1, now() - asked
    end)
  end
  c:cut(m, leader) -- One-way: m still receives heartbeats.
  ask("get", function() cli:get("orphan") end)
  ask("members", function() cli:members() end)
  sleep(random() * E / 10)
  if leader.alive then leader:crash() end
  c:heal() -- A lookup that is lost in silence waits for its timeout, as in etcd. One that is refused does not.
  ask("ttl", function() lease:ttl() end)
  c:await_leader { within = 30 * E + 10*s }
  local is_soon = now() - asked < 3*s -- After 5 s + 2E the client's own retry would hide the bug.
  eventually(function() return left == 0 end, { within = 30*s + 30 * E })
  for what, time in pairs(waited) do
    expect(time < 5*s or not is_soon or not m.alive, "the new leader responds promptly to " .. what)
  end
  setup.resume(swarm)
end

-- Requests issued during an election must complete under the next leader.
---@type swarm.sequence
local function requests_during_election(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or #setup.voters(c) ~= #c:members { removed = true } then return false end
  local leader = setup.quiesce(swarm)
  if m == leader or #setup.voters(c) < 3 then return setup.resume(swarm) end -- A member was shutting down.
  local cli = c:client { endpoints = m, timeout = 20*s + 20 * E }
  cli:get("between", { serializable = true }) -- Establish the connection.
  if leader.alive then leader:crash() end
  local latest = now() + 10 * E + 10*s
  while m.leader == leader and now() < latest do sleep(1*ms) end
  local asked, put, grant = now(), cli:async("put", "between", "x"), cli:async("grant", 60)
  local new = c:await_leader { within = 30 * E + 10*s }
  local elected, term = now(), new.term
  sleep(2*s + E)
  local is_stable = setup.leads(new, term) and m.alive and m.role ~= "learner" and m.term == term
  is_stable = is_stable and elected - asked < 3*s
  expect(put.done and put.value and grant.done and grant.value or not is_stable, "queued requests complete")
  setup.resume(swarm)
end

return {
  candidate_term_ahead = inflated_term,
  long_uncommitted_tail = long_uncommitted_tail,
  minority_leader_reads = minority_leader,
  transfer_to_lagging = transfer_to_lagging,
  transfer_to_unreachable = transfer_to_unreachable,
  longer_log_older_term = longer_log_older_term,
  reelected_leader = reelected_leader,
  forwarded_requests = forwarded_requests,
  requests_during_election = requests_during_election,
}
