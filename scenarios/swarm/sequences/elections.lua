-- Election sequences: divergent logs, inflated terms and leadership transfer.

local compound = require "faults.compound"
local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.sequence>

-- A candidate's vote requests are lost until its term exceeds all others. It is then needed for a quorum.
all.candidate_term_ahead = { is_portable = true, run = function(swarm, c, leader, m)
  if swarm.world.cluster.check_quorum then return false end -- CheckQuorum makes the other members ignore its requests.
  local term, is_over = m.term, false
  swarm:pause_clients() -- A member with a shorter log would get no pre-vote.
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
  setup.write(c, kit.others(kit.voters(c), m), 3)
  setup.crash_to_quorum(swarm, leader, m)
  swarm.load = c:load(swarm.world.work)
end }

-- A deposed leader has the longest log, with an uncommitted tail, and the others have compacted past the point of
-- divergence.
all.long_uncommitted_tail = { is_portable = true, run = function(swarm, c, leader)
  local count = setup.writes_to_compact(swarm)
  if not count then return false end
  c:isolate(leader)
  kit.async_writes(c, leader, 2 * count)
  sleep(3 * E)
  setup.write(c, kit.others(kit.voters(c), leader), count)
  c:heal()
  sleep(2 * E)
  local new = c:leader()
  if new and new ~= leader then setup.crash_to_quorum(swarm, new, leader) end
end }

-- The leader is partitioned with the learners and a minority of voters. Clients read from it while writing to the
-- majority.
all.minority_leader_reads = { voters = 3, run = function(swarm, c, leader)
  local cluster = swarm.world.cluster
  if offers("change") then
    for _ = 1, random(0, cluster.max_learners) do c:add_member { learner = true } end
  end
  local near, far, spare = { leader }, {}, random(0, math.max(0, c:spare(#kit.voters(c)) - 1))
  for _, m in ipairs(shuffle(c:members { removed = true })) do
    if m.role == "learner" or m ~= leader and spare > 0 then
      near[#near + 1] = m
      if m.role ~= "learner" then spare = spare - 1 end
    elseif m ~= leader then
      far[#far + 1] = m
    end
  end
  c:partition(near, far)
  local writes = c:load { clients = 2, rate = 50, mix = { put = 1 }, keys = 1, endpoints = far }
  local reads = c:load { clients = 2, rate = 50, mix = { get = 1 }, keys = 1, endpoints = { leader } }
  sleep(2 * E + 3 * cluster.heartbeat)
  if cluster.check_quorum then -- An earlier timer stall lasts at most ten election timeouts.
    eventually(function() return leader.role ~= "leader" end, { within = 10 * E })
  end
  sleep(random(0.0, 3.0) * E)
  writes:stop()
  reads:stop()
end }

-- A transfer to a lagging follower must bring it up to date and then succeed.
all.transfer_to_lagging = { needs = "transfer", run = function(swarm, c, leader, m)
  local writer, has_led, term = c:client { endpoints = leader, timeout = 2*s }, false, leader.term
  swarm:clean_network()
  c:link(leader, m, { latency = E / 50 })
  for _ = 1, 3 do -- A slow disk can make an attempt time out.
    if not kit.leads(leader, term) then break end
    for i = 1, 3 do writer:async("put", "heir", tostring(i)) end
    sleep(E / 100)
    if not leader.alive or not m.alive then break end
    local done, err = c:move_leader(m)
    has_led = done or err.code == "bad leader transferee" -- The target does not know yet that it was demoted.
    if has_led then break end
    sleep(E)
  end
  expect(has_led or not kit.leads(leader, term) or not m.alive, "a transfer to a reachable voter succeeds")
  swarm:set_network(swarm.world.network)
  compound.override_link(swarm, leader, m)
end }

-- The transfer target becomes unreachable, so the leader must abort the transfer and resume.
all.transfer_to_unreachable = { needs = "transfer", voters = 3, is_whole = true, run = function(swarm, c, leader, m)
  local writer, term = c:client { endpoints = leader, timeout = 5*s + 4*E }, leader.term
  swarm:clean_network()
  writer:put("absent", "before")
  c:cut(leader, m)
  writer:async("put", "absent", "meanwhile") -- The target misses this entry and cannot take over.
  sleep(E / 20)
  spawn(function() c:move_leader(m) end)
  eventually(function() -- The operator retries the transfer until its request deadline.
    if not kit.leads(leader, term) then return true end
    local done, err = writer:put("absent", "after")
    local is_told = done or err.code ~= "timeout"
    expect(is_told or not kit.leads(leader, term), "a write during a transfer fails without timing out")
    return done
  end, { within = 10*s + 10*E, every = E / 4 })
  c:network(swarm.world.network)
end }

-- One survivor has the longer log, the other the later term, and a quorum needs both.
all.longer_log_older_term = { is_portable = true, run = function(swarm, c, leader)
  c:isolate(leader)
  kit.async_writes(c, leader, random(5, 30))
  sleep(2 * E)
  local new = c:leader()
  if not new or new == leader then return end
  setup.write(c, kit.others(kit.voters(c), leader), random(2))
  setup.crash_to_quorum(swarm, new, leader)
end }

-- A re-elected leader must discard its old match indexes: a follower has since overwritten those entries.
all.reelected_leader = { needs = "transfer", voters = 4, run = function(_, c, leader, m)
  local rest = kit.others(c:members { removed = true }, leader, m)
  c:partition({ leader, m }, rest)
  kit.async_writes(c, leader, random(3, 10)) -- These replicate only to m.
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
end }

-- Requests that a follower forwarded to a failed leader must be resent to the next one.
all.forwarded_requests = { voters = 3, is_whole = true, is_quiet = true, run = function(_, c, leader, m)
  local cli, left, waited = c:client { endpoints = m, timeout = 20*s + 20 * E }, 3, {}
  local lease = cli:grant(600)
  if not lease then return end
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
    local limit = what == "ttl" and 5*s + E or 5*s -- A lookup without a leader looks for one once in each E.
    expect(time < limit or not is_soon or not m.alive, "the new leader responds promptly to " .. what)
  end
end }

-- Requests issued during an election must complete under the next leader.
all.requests_during_election = { is_by_name = true, voters = 3, is_whole = true, is_quiet = true }
function all.requests_during_election.run(_, c, leader, m)
  local cli = c:client { endpoints = m, timeout = 20*s + 20 * E }
  cli:get("between", { serializable = true }) -- Establish the connection.
  kit.crash { leader }
  local latest = now() + 10 * E + 10*s
  while m.leader == leader and now() < latest do sleep(1*ms) end

  local asked, put, grant = now(), cli:async("put", "between", "x"), cli:async("grant", 60)
  local new = c:await_leader { within = 30 * E + 10*s }
  local is_soon, term = now() - asked < 3*s, new.term
  sleep(2*s + E)
  local is_stable = is_soon and kit.leads(new, term) and m.alive and m.role ~= "learner" and m.term == term
  expect(put.done and put.value and grant.done and grant.value or not is_stable, "queued requests complete")
end

return all
