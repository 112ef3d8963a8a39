-- Recovery sequences: a restarted or reconnected member catches up and serves requests.

local compound = require "faults.compound"
local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.sequence>

-- A member with a stale log rejoins, and its vote is needed immediately.
all.stale_voter = { is_portable = true, run = function(swarm, c, leader, m)
  c:isolate(m)
  setup.write(c, kit.others(kit.voters(c), m), 3)
  sleep(random(0.0, 5.0) * E)
  setup.crash_to_quorum(swarm, leader, m)
  if random(2) == 1 then sleep(random(0.0, 3.0) * E) end
end }

-- A member repeatedly loses power, so a ReadIndex response reaches a later incarnation than the one that asked.
all.read_index_across_restart = { is_portable = true, run = function(swarm, c, leader, m)
  local is_over = false
  local slow = { latency = { 0, E / 2 }, reorder = 1 } -- Keep m behind the latest write.
  local rest = compound.delay_messages(swarm, leader, m, "MsgReadIndexResp", { 0, 3 * E + 1*s }, slow)
  c:link(leader, m, slow)
  swarm.late[#swarm.late + 1] = { leader, m }
  local writer = c:client { endpoints = leader, timeout = 2*s }
  spawn(function()
    while not is_over do
      writer:put("revenant", tostring(now()))
      sleep(random() * E / 20)
    end
  end)
  for _ = 1, random(5, 15) do
    local reader = c:client { endpoints = m, timeout = 2*s }
    reader:get("revenant", { serializable = true }) -- Connect without a ReadIndex request.
    sleep(random() * E / 2)
    reader:async("get", "revenant")
    sleep(random(0.1, 1.5) * E)
    if m.alive then m:power_off() end
    if m.exit ~= "powered off" then break end
    m:restart()
  end
  is_over = true
  rest()
end }

-- A member with a corrupt latest snapshot must restart from the previous one, or from its log if that is complete.
all.corrupt_follower_snapshot = { run = function(swarm, c, _, m)
  local count, is_sent = swarm.world.cluster.snapshot_entries + 5, false
  if count > 60 then return false end
  at("receive MsgSnap", { member = m }, function() is_sent = true end) -- A received snapshot has no usable predecessor.
  for _ = 1, 2 do setup.write(c, kit.others(kit.voters(c), m), count) end
  sleep(1*s)
  if not m.alive then return end
  local is_whole = m:term_at(1) ~= nil
  m:crash()
  m:disk { rot = random(3), file = is_whole and "snapshots" or "snapshot" }
  m:restart()
  sleep(1*s)
  expect(m.alive or is_sent or m.exit == "removed", "a member restarts despite a corrupt snapshot")
end }

-- A follower must catch up although the leader's snapshot is corrupt, if necessary from a new leader.
all.corrupt_leader_snapshot = { voters = 3, is_whole = true, run = function(swarm, c, _, m)
  local count = setup.writes_to_compact(swarm)
  if not count then return false end
  setup.quiesce(swarm)
  c:isolate(m)
  for _ = 1, 2 do setup.write(c, kit.others(kit.voters(c), m), count) end
  sleep(1*s)
  local leader = c:leader()
  if leader and leader ~= m and m.alive then
    local index = leader.commit
    leader:disk { rot = random(3), file = "snapshot" }
    c:heal()
    eventually(function() return m.applied >= index end, { within = 30 * E + 30*s, every = 100*ms })
    if not leader.alive then leader:restart() end -- It exited on the corruption and has an older snapshot.
  end
  swarm:resume()
end }

-- A member learns a peer's new address only from a snapshot, and both are then needed for a quorum. The moved
-- member cannot receive snapshots yet, so the update must commit without it.
all.address_change_by_snapshot = { changes = "model", voters = 5, run = function(swarm, c, leader, m)
  local count = setup.writes_to_compact(swarm)
  if not count then return false end
  local within, other = { within = 30 * E + 60*s, every = 100*ms }, choose(kit.others(kit.voters(c), leader, m))
  swarm.moves = swarm.moves + 1
  c:isolate(m)
  other:move()
  eventually(function() return (c:update_member(other)) end, within)
  for _ = 1, 2 do setup.write(c, kit.others(kit.voters(c), m), count) end
  c:heal()
  local index = other.applied
  eventually(function() return not m.alive or m.applied >= index end, within)
  setup.crash_to_quorum(swarm, leader, m, other)
end }

-- The disk fills up while a member writes a snapshot. It must restart once there is space.
all.full_disk = { applies = setup.writes_to_compact, voters = 3, is_portable = true, run = function(swarm, c, _, m)
  local count = setup.writes_to_compact(swarm)
  local rest = kit.others(kit.voters(c), m)
  if random(2) == 1 then c:isolate(m) end
  setup.write(c, rest, random(2) == 1 and count or 1)
  if not m.alive then return end
  m:disk { full = m.disk_used + random(4000) }
  c:heal()
  setup.write(c, rest, count)
  sleep(1*s)
  m:disk { full = 1024*MiB }
  if m.alive then m:crash() end
  if m.exit ~= "removed" then m:restart() end
  sleep(1*s)
  expect(m.alive or m.exit == "removed", "a member restarts after its disk was full")
end }

-- A read on a lagging member must complete once its read index is applied, despite later writes.
all.slow_apply = { is_quiet = true, run = function(_, c, leader, m)
  local term, reader, tries = leader.term, c:client { endpoints = m, timeout = 20*s + 20 * E }, {}
  local rest = kit.others(kit.voters(c), m)
  reader:get("drill/1", { serializable = true }) -- Establish the connection.
  m:slow(100000, "apply")
  setup.write(c, rest, random(5))
  for i = 1, random(3) do
    local method = choose { "get", "members" }
    tries[i] = reader:async(method, method == "get" and "drill/1" or nil)
  end
  sleep(E / 20)
  setup.write(c, rest, random(5))
  m:slow(1, "apply")
  sleep(4*s + E)
  for _, try in ipairs(tries) do
    expect(try.done or not m.alive or not kit.leads(leader, term), "a read on a lagging member completes")
  end
end }

-- Reads, watches and lock attempts must fail over promptly, even if the next member crashes too.
all.client_failover = { voters = 3, is_whole = true, is_quiet = true, run = function(_, c, leader, m)
  local tries, watches = {}, {}
  local term, holder, waits = leader.term, c:client { timeout = 5*s }, {}
  local held = holder:lock("elsewhere", { within = 5*s })
  for i = 1, 10 do
    local cli = c:client { timeout = 30*s }
    if i < 4 then waits[i] = cli:async("lock", "elsewhere", { within = 1*min }) end
    cli:get("elsewhere", { serializable = true })
    watches[#watches + 1] = cli:watch("elsewhere")
    tries[#tries + 1] = cli:async("get", "elsewhere")
  end
  kit.crash { m }
  local up, more = kit.others(kit.voters(c), leader, m), random(0, c:spare(#c:members { removed = true }) - 1)
  for i = 1, more do
    sleep(random() * choose { E / 1000, 100*ms })
    if up[i] and up[i].alive then up[i]:crash() end
  end
  sleep(3*s + E)
  for _, try in ipairs(tries) do
    expect(try.done and not try.err or not kit.leads(leader, term), "a read fails over")
  end
  local written = c:client { timeout = 5*s }:put("elsewhere", "x")
  for _, watch in ipairs(watches) do
    local event = watch:next { within = 3*s + E }
    expect(event or not written or not kit.leads(leader, term), "a watch fails over")
    watch:cancel()
  end
  local is_free = held and holder:unlock(held)
  sleep(3*s + E)
  local has_one, is_waiting = false, false -- An attempt that was writing during the crash has failed.
  for _, wait in ipairs(waits) do
    has_one, is_waiting = has_one or wait.done and wait.value, is_waiting or not wait.done
    if more > 0 and wait.err then is_free = false end -- Its cleanup may have gone to another crashed member.
  end
  expect(has_one or not is_waiting or not is_free or not kit.leads(leader, term), "a lock attempt fails over")
end }

local writes = {
  "after:append HardState", "before:sync HardState", "after:sync HardState", "after:append Entry", "before:sync Entry",
  "after:append Snapshot", "before:sync Snapshot", "after:sync Snapshot", "after:rename snap", "after:append segment",
}

-- A member repeatedly loses power while persisting entries, a snapshot or a new term.
all.repeated_power_loss = { voters = 3, is_portable = true, run = function(swarm, c, _, m)
  local count = setup.writes_to_compact(swarm)
  for _ = 1, 8 do
    if not m.alive then break end -- The member was shutting down.
    local is_over = false
    c:isolate(m)
    setup.write(c, kit.others(kit.voters(c), m), count and random(2) == 1 and count or random(5))
    local rest = kit.others(kit.voters(c), m)
    if random(2) == 1 and #rest > 0 and offers("transfer") then c:move_leader(choose(rest)) end
    at(choose(writes), { member = m, nth = random(3) }, function()
      if not is_over then m:power_off() end
    end)
    c:heal()
    sleep(E + 0.5*s)
    is_over = true
    if m.exit == "powered off" then m:restart() end
    sleep(0.5*s)
  end
  expect(m.alive or m.exit == "removed", "the member recovers from every power loss")
end }

-- A member must not campaign while its snapshot, and so its configuration, is not yet durable.
all.stalled_snapshot_install = { is_by_name = true, applies = setup.writes_to_compact, run = function(swarm, c, _, m)
  local is_over = false
  c:isolate(m)
  setup.write(c, kit.others(kit.voters(c), m), setup.writes_to_compact(swarm))
  at("after:receive SnapshotChunk", { member = m }, function()
    if is_over then return end
    is_over = true
    m:disk { stall = 5 * E }
    kit.crash(kit.others(c:members { removed = true }, m))
  end)
  c:heal()
  sleep(6 * E)
  is_over = true
  kit.revive(c:members { removed = true })
end }

-- `lost` marks requests that may go unanswered after a leader change or a snapshot.
local single_requests = {
  { lost = false, "get", "drill/1" }, { lost = false, "members" },
  { lost = true, "put", "drill/1", "alone" }, { lost = true, "grant", 60 },
}

-- A rejoining member gets one request in an idle cluster, so no later traffic can hide a missed wakeup.
all.single_request = { is_by_name = true, is_quiet = true, run = function(swarm, c, _, m)
  local count = setup.writes_to_compact(swarm)
  count = count and random(3) > 1 and 2 * count or random(3) -- Enough for a snapshot, or a few entries.
  local cli, call, away = c:client { endpoints = m, timeout = 20*s + 20 * E }, choose(single_requests), random(4)
  cli:get("drill/1", { serializable = true }) -- Establish the connection.
  if not m.alive then away = 0 -- The member was shutting down.
  elseif away == 1 then m:crash()
  elseif away == 2 then m:pause()
  elseif away == 3 then m:slow(100000, "apply")
  else c:partition({ m }, kit.others(c:members { removed = true }, m)) end
  setup.write(c, kit.others(kit.voters(c), m), count)
  sleep(random() * 3 * E)

  local is_sent = false
  at("receive MsgSnap", { member = m }, function() is_sent = true end)
  local is_early, term, asked, try = away > 2 and not call.lost and random(2) == 1, m.term, now(), nil
  if is_early then
    try = cli:async(table.unpack(call))
    sleep(random() * E / 10)
  end
  c:heal()
  kit.revive { m }
  if m.paused then m:resume() end
  m:slow(1, "apply")
  if not is_early then
    if random(2) == 1 then sleep(random() * E) end
    term, asked, try = m.term, now(), cli:async(table.unpack(call))
  end

  local result, err = try:await()
  local is_lost = call.lost and (m.term ~= term or is_sent) or not m.alive
  local has_timed_out = result == false and err.code == "timeout"
  expect(not has_timed_out or now() - asked < 5*s or is_lost, "a lone request gets a response")
end }

return all
