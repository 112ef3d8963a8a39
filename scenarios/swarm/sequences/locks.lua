-- Lock sequences: contention, abandoned attempts and failover.

local kit = require "toolkit"

local all = {} ---@type table<string, swarm.sequence>

-- Lock clients pause, process stale responses, and pause again.
all.paused_lock_holders = { run = function(_, c)
  local owners, is_over = {}, false
  for i = 1, 3 do
    local cli = c:client { timeout = 3*s }
    owners[i] = cli
    spawn(function()
      while not is_over do
        local lease = cli:grant(2)
        if lease then
          lease:auto(true)
          local lock = cli:lock("drill", { lease = lease, within = 10*s })
          sleep(random(1.0, 3.0))
          if lock then cli:unlock(lock) end
          lease:auto(false)
          lease:revoke()
        end
        sleep(100*ms)
      end
    end)
  end
  for _ = 1, 6 do
    sleep(random() * 1*s)
    local cli = choose(owners)
    for _, length in ipairs { random(0.5, 1.5), 4.0 } do
      cli:pause()
      sleep(length)
      cli:resume()
      sleep(random(0.0, 0.6))
    end
  end
  is_over = true
end }

-- A follower crashes during a lock attempt. The failed attempt must leave no key behind, although its lease
-- survives.
all.lock_cleanup_after_crash = { run = function(swarm, c, leader, m)
  local term, left = leader.term, 0
  swarm:clean_network()
  local other = c:client { timeout = 5*s }
  for _ = 1, 5 do
    local cli = c:client { endpoints = m, timeout = 30*s, reconnect = 1*s } -- Allow time for the restart.
    local lease, name = cli:grant(120), "room" .. cli.id
    local try = lease and cli:async("lock", name, { lease = lease, within = 20*s })
    sleep(random() * E / 50)
    if m.alive then m:crash() end
    sleep(random() * E)
    kit.revive { m }
    local lock, err
    if try then lock, err = try:await() end
    if lock then cli:unlock(lock) end
    if not kit.leads(leader, term) then break end -- A leader change can drop the cleanup request.
    if err and not other:lock(name, { within = 10*s }) and not other:lock(name, { within = 10*s }) then
      left = left + 1
    end
  end
  -- A restarting member may drop one cleanup request.
  expect(left <= 1, "a failed attempt does not block the lock")
  swarm:set_network(swarm.world.network)
end }

-- High-latency clients contend for one lock, so waiters act on stale information.
all.lock_contention = { run = function(swarm, c)
  local count, over = random(3, 5), 0
  swarm:clean_network()
  for _ = 1, count do
    local cli = c:client { timeout = 10*s }
    for _, m in ipairs(c:members()) do
      c:link(cli, m, { latency = { 0, 200*ms } })
      c:link(m, cli, { latency = { 0, 200*ms } })
    end
    spawn(function()
      for _ = 1, random(2, 6) do
        local lease = cli:grant(5) -- The TTL bounds the delay after a lost unlock.
        if lease then
          lease:auto(true)
          local asked, lock = now(), cli:lock("gate", { lease = lease, within = 1*min })
          -- An early failure is a lost request.
          expect(lock or now() - asked < 1*min, "every waiter acquires the lock")
          if lock then cli:unlock(lock) end
          lease:auto(false)
          lease:revoke()
        end
      end
      over = over + 1
    end)
  end
  eventually(function() return over == count end, { within = 5*min })
  swarm:set_network(swarm.world.network)
end }

-- Attempts share a lease, and some time out just as the lock is released. They must neither release it for the
-- others nor leave a key behind.
all.locks_sharing_a_lease = { is_quiet = true, run = function(_, c, leader, m)
  local term, cli, other = leader.term, c:client { endpoints = m, timeout = 5*s }, c:client { timeout = 5*s }
  local lease, left, is_sent = cli:grant(600), 0, false
  -- Writes applied through a snapshot get no response.
  at("receive MsgSnap", { member = m }, function() is_sent = true end)
  for round = 1, lease and 8 or 0 do
    local name, tries, locks, patience = "bench" .. cli.id .. "/" .. round, {}, {}, random(0.05, 0.1) * E
    local held = random(4) > 1 and other:lock(name, { within = 5*s })
    for i = 1, random(2, 4) do
      tries[i] = cli:async("lock", name, { lease = lease, within = choose { patience, patience, 5*s } })
      sleep(random() * E / 200)
    end
    sleep(patience - random() * E / 30)
    if held then other:unlock(held) end
    for _, try in ipairs(tries) do locks[#locks + 1] = try:await() or nil end
    local early = #locks > 0 and other:lock(name, { within = E / 4 })
    expect(not early or not m.alive, "a timed-out attempt does not release a shared lock")
    if #locks > 0 then cli:unlock(choose(locks)) end -- This unlocks for every attempt on the lease.
    sleep(E / 10)
    local lock = early or other:lock(name, { within = 5*s })
    if lock then other:unlock(lock) else left = left + 1 end
  end
  local is_stable = kit.leads(leader, term) and m.alive and not is_sent
  expect(left == 0 or not is_stable, "the lock is free after all attempts end")
  if lease then lease:revoke() end
end }

-- A waiter must still get the lock after earlier waiters time out.
all.earlier_waiters_time_out = { is_quiet = true, run = function(_, c, leader, m)
  local holder, tries = c:client { timeout = 5*s }, {}
  local term, held = leader.term, holder:lock("patient", { within = 5*s })
  for i = 1, 3 do
    local patience = i == 3 and 1*min or random(1.0, 2.0)
    tries[i] = c:client { endpoints = m, timeout = 5*s }:async("lock", "patient", { within = patience })
    sleep(0.2*s)
  end
  sleep(4*s)
  if held then holder:unlock(held) end
  local is_stable = held and m.alive and kit.leads(leader, term)
  expect(tries[3]:await() or not is_stable, "every waiter acquires the lock")
end }

-- A member is partitioned between creating a waiter's key and reading its position. The failed attempt must delete
-- the key.
all.lock_cleanup_after_partition = { is_quiet = true, run = function(_, c, leader, m)
  local other = c:client { timeout = 5*s }
  local term, cli = leader.term, c:client { endpoints = m, timeout = E / 2 }
  for round = 1, 3 do
    local lease, name, before = cli:grant(120), "severed" .. cli.id .. "/" .. round, m.revision
    if not lease or not kit.leads(leader, term) then break end
    local is_over = false
    when(function(one) return one == m and not is_over and m.revision > before end, function()
      c:partition({ m }, kit.others(c:members { removed = true }, m))
    end)
    local try = cli:async("lock", name, { lease = lease, within = 10*s })
    sleep(0.45 * E) -- Heal in time for the cleanup request.
    is_over = true
    c:heal()
    if not try:await() then
      local lock = other:lock(name, { within = 5*s })
      expect(lock or not m.alive or not kit.leads(leader, term), "a failed attempt does not block the lock")
    end
  end
end }

-- Clients wait for a lock whose key predates a compaction. The `restraint` checker verifies that they do not
-- busy-loop.
all.lock_across_compaction = { is_quiet = true, run = function(_, c, leader, m)
  local term, holder, writer, waits = leader.term, c:client { timeout = 5*s }, c:client { timeout = 5*s }, {}
  local held, is_early = holder:lock("lasting", { within = 5*s }), random(2) == 1
  local function line_up()
    for i = 1, 3 do
      local cli = c:client { endpoints = m, timeout = 5*s }
      waits[i] = { cli = cli, try = cli:async("lock", "lasting", { within = 30*s }) }
      sleep(0.1*s)
    end
  end
  if is_early then line_up() end
  local revision
  for i = 1, 5 do revision = writer:put("lasts", tostring(i)) end
  if held and revision then
    writer:compact(revision)
    if not is_early then line_up() end
    for _, wait in ipairs(waits) do
      if is_early then wait.cli:disconnect() end
    end
    sleep(10*s)
    holder:unlock(held)
    sleep(2*s)
    local is_stable = m.alive and kit.leads(leader, term)
    expect(waits[1].try.done and waits[1].try.value or not is_stable, "the first waiter acquires the lock")
  end
end }

-- Two attempts share a lease, and the first times out as the lock is released. The second must keep its place.
all.overlapping_lock_attempts = { is_by_name = true, run = function(_, c)
  local holder, waiter, third = c:client { timeout = 3*s }, c:client { timeout = 3*s }, c:client { timeout = 3*s }
  local held, lease = holder:lock("door", { within = 5*s }), waiter:grant(60)
  if not held or not lease then return end
  local again, why, waited
  spawn(function() local _ = waiter:lock("door", { lease = lease, within = 2*s }) end)
  sleep(1*s)
  spawn(function()
    local began = now()
    again, why = waiter:lock("door", { lease = lease, within = 20*s })
    waited = now() - began
  end)
  sleep(0.7*s)
  local queue = third:range("door/", "door0") -- A waiter's value has one mark per attempt.
  local waits = queue and #queue == 2 and #queue[1].value ~= #queue[2].value
  sleep(random(0.1, 0.4))
  holder:unlock(held)
  local other = third:lock("door", { within = 3*s })
  -- A corrupt frame or a request timeout also ends the attempt.
  local is_cut_off = why and (why.code == "unavailable" or why.code == "timeout" and waited < 20*s)
  expect(again or not other or not waits or is_cut_off, "the first waiter acquires the lock")
  sleep(2*s)
end }

return all
