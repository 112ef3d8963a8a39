-- Lease sequences: renewal and expiry under faults.

local compound = require "faults.compound"
local setup = require "sequences.setup"

-- Abandoned leases expire while the leader is repeatedly isolated.
---@type swarm.sequence
local function flapping_leader(swarm)
  local c, E = swarm.c, swarm.world.cluster.election
  local cli = c:client { timeout = 2*s }
  for _ = 1, 6 do cli:grant(random(2, 6)) end
  for _ = 1, 12 do
    sleep(random() * E)
    local leader = c:leader()
    if leader then c:isolate(leader) end
    sleep(random() * 0.6 * E)
    c:heal()
  end
  -- Slow apply makes the leader's confirmation time out, so it must find the expired leases again.
  for _ = 1, 6 do cli:grant(random(2, 6)) end
  local leader = c:leader()
  if leader then
    leader:slow(1000000, "apply")
    sleep(15*s)
    leader:slow(1, "apply")
  end
  sleep(20*s)
end

-- The member that serves renewals crashes or loses its leader. The client must fail over in time.
---@type swarm.sequence
local function endpoint_failure(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or #setup.voters(c) ~= #c:members { removed = true } then return false end
  local leader = setup.quiesce(swarm)
  -- Without CheckQuorum, an isolated leader keeps the renewal stream open.
  local leads_on = m == leader and not swarm.world.cluster.check_quorum
  if leads_on or #setup.voters(c) < 3 then return setup.resume(swarm) end
  local cli, ttl = c:client { endpoints = m, timeout = 5*s, reconnect = 1*s }, math.ceil(9 * E + 2*s)
  local lease = cli:grant(ttl)
  if not lease then return setup.resume(swarm) end
  lease:auto(true)
  sleep(ttl / 2 + random() * ttl / 3) -- Let renewals start on m.
  cli:sync()
  if m ~= leader and m.alive and random(2) == 1 then
    m:crash()
  else
    c:partition({ m }, setup.others(c:members(), m)) -- Clients can still reach every member.
  end
  sleep(1.5 * ttl)
  local left = c:client { endpoints = setup.others(setup.voters(c), m), timeout = 5*s }:leases()
  expect(setup.has(left, lease.id) or not left, "a lease survives the failure of its endpoint")
  c:heal()
  compound.revive { m }
  setup.resume(swarm)
end

-- Check that the lease still exists, if there is a leader to ask, and revoke it.
---@param swarm swarm.state
---@param lease faultline.lease
---@param leader faultline.member|false
---@param what string
local function check_and_revoke(swarm, lease, leader, what)
  local left = leader and swarm.c:client { endpoints = leader, timeout = 5*s }:leases()
  expect(not left or setup.has(left, lease.id), what)
  lease:auto(false)
  lease:revoke()
end

-- The client must keep retrying renewals that a follower cannot forward or a learner rejects.
---@type swarm.sequence
local function failed_renewals(swarm, _, m)
  local c, E, ttl = swarm.c, swarm.world.cluster.election, math.ceil(9 * swarm.world.cluster.election + 30*s)
  if #setup.voters(c) < 3 then return false end
  local leader, learner = setup.quiesce(swarm), nil
  for _, other in ipairs(c:members()) do learner = other.role == "learner" and other.alive and other or learner end
  local term, cli = leader.term, c:client { endpoints = { m, learner }, timeout = 5*s, reconnect = 1*s }
  local lease = m ~= leader and #setup.voters(c) >= 3 and cli:grant(ttl)
  if lease then
    lease:auto(true)
    sleep(ttl / 3 - 1*s)
    c:cut(m, leader) -- One-way: m still receives heartbeats.
    sleep(9*s + 3 * E)
    c:heal()
    sleep(ttl + 2 * E + 3*s)
    check_and_revoke(swarm, lease, m.alive and setup.leads(leader, term) and leader, "a lease survives failed renewals")
  end
  setup.resume(swarm)
end

-- Latency is so high that the client sends a renewal before the previous response arrives.
---@type swarm.sequence
local function high_latency(swarm, _, m)
  local c, ttl = swarm.c, math.ceil(20*s + 3 * swarm.world.cluster.election)
  local leader = setup.quiesce(swarm)
  local term, cli = leader.term, c:client { endpoints = m, timeout = 5*s }
  for _, way in ipairs { { cli, m }, { m, cli } } do c:link(way[1], way[2], { latency = { 260*ms, 450*ms } }) end
  local lease = cli:grant(ttl)
  if lease then
    lease:auto(true)
    sleep(2.3 * ttl) -- Outlast a final renewal sent just before expiry.
    check_and_revoke(swarm, lease, m.alive and setup.leads(leader, term) and leader, "a lease survives high latency")
  end
  setup.resume(swarm)
end

-- The leader is isolated as it proposes a checkpoint. The uncommitted checkpoint must have no effect, even after
-- that member is re-elected.
---@type swarm.sequence
local function uncommitted_checkpoint(swarm)
  local c, E = swarm.c, swarm.world.cluster.election
  if not swarm.world.cluster.lease_checkpoint or not offers("transfer") then return false end
  local interval = swarm.world.cluster.lease_checkpoint_interval or 5*min
  if #setup.voters(c) < 3 or now() > 90*s then return false end -- This can take most of the run's time limit.
  local leader, cli, is_over = setup.quiesce(swarm), c:client { timeout = 5*s }, false
  local lease = cli:grant(math.ceil(interval + 100*s))
  sleep(interval - 1*s)
  at("before:send MsgApp", { member = leader, nth = 1 }, function() if not is_over then c:isolate(leader) end end)
  sleep(2*s + 3 * E)
  is_over = true
  c:heal()
  local held = lease and lease:keepalive()
  c:move_leader(leader)
  if held then sleep(110*s) end -- The `lease` checker detects early expiry.
  setup.resume(swarm)
end

-- Revoking one of a client's leases must not stop renewal of the others.
---@type swarm.sequence
local function one_revoked(swarm, _, m)
  local c, E, all = swarm.c, swarm.world.cluster.election, {}
  local leader = setup.quiesce(swarm)
  local term, cli, ttl = leader.term, c:client { endpoints = m, timeout = 5*s }, math.ceil(3 * E + 2*s)
  for _ = 1, random(2, 4) do
    local lease = cli:grant(ttl)
    if lease then
      lease:auto(true)
      all[#all + 1] = lease
    end
  end
  local gone = #all > 1 and table.remove(all, random(#all))
  -- Revoke through another client, without the owner's knowledge.
  if gone and c:client { timeout = 5*s }:lease(gone.id):revoke() then
    sleep(2 * ttl)
    local left = c:client { timeout = 5*s }:leases()
    for _, lease in ipairs(all) do
      local is_away = not left or not m.alive or not setup.leads(leader, term)
      expect(setup.has(left, lease.id) or is_away, "revoking one lease does not affect the others")
    end
  end
  for _, lease in ipairs(all) do
    lease:auto(false)
    lease:revoke()
  end
  setup.resume(swarm)
end

-- Leases that expire during a failing leadership transfer must be revoked soon after it.
---@type swarm.sequence
local function failed_transfer(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  local up = #setup.voters(c) -- The cluster must tolerate one unreachable member.
  if not offers("transfer") or E > 1*s or up < 3 or up ~= #c:members { removed = true } then return false end
  local leader = setup.quiesce(swarm)
  if m == leader or #setup.voters(c) < 3 then return setup.resume(swarm) end
  local term, cli, ttl = leader.term, c:client { endpoints = leader, timeout = 5*s }, math.ceil(2 * E + 1*s)
  for _ = 1, 3 do
    local began, lease, times = now(), cli:grant(ttl), choose { 1, math.ceil(3*s / E) }
    if not lease or not m.alive then break end
    sleep(ttl - random() * E / 2)
    c:cut(leader, m)
    cli:async("put", "between", "x") -- m misses this entry and cannot take over.
    spawn(function()
      for _ = 1, times do -- Do not wait: a failed transfer is reported much later.
        spawn(function() c:move_leader(m) end)
        sleep(E)
      end
    end)
    sleep(times * E + 2*s)
    local is_late = now() - began > ttl + (times - 1) * E + 2*s and setup.has(cli:leases(), lease.id)
    expect(not is_late or not setup.leads(leader, term), "a lease expires despite a failed transfer")
    c:heal()
    sleep(E)
    if not setup.leads(leader, term) then break end
  end
  setup.resume(swarm)
end

-- Leases with mixed TTLs must each expire on time, even when others are revoked.
---@type swarm.sequence
local function mixed_ttls(swarm, _, m)
  local c, E, ends = swarm.c, swarm.world.cluster.election, {}
  local leader = setup.quiesce(swarm)
  local term, cli = leader.term, c:client { endpoints = m, timeout = 5*s }
  local least = math.ceil(E) + 1 -- The server raises shorter TTLs.
  for _ = 1, 12 do
    local ttl = random(least, least + 12)
    local lease = cli:grant(ttl)
    if lease then ends[lease] = now() + ttl end
  end
  for lease in pairs(ends) do
    if random(3) == 1 then
      lease:revoke()
      ends[lease] = nil
    end
  end
  for _ = 1, least + 14 do
    sleep(1*s)
    local left, late = cli:leases(), 0
    for lease, time in pairs(ends) do
      if now() > time + E + 2*s and setup.has(left, lease.id) then late = late + 1 end
    end
    expect(late == 0 or not setup.leads(leader, term) or not m.alive, "each lease expires on time")
  end
  setup.resume(swarm)
end

return {
  expiry_under_flapping_leader = flapping_leader,
  renewal_without_leader = endpoint_failure,
  failed_renewals = failed_renewals,
  renewal_at_high_latency = high_latency,
  uncommitted_checkpoint = uncommitted_checkpoint,
  revoke_one_of_several = one_revoked,
  lease_after_failed_transfer = failed_transfer,
  mixed_ttls = mixed_ttls,
}
