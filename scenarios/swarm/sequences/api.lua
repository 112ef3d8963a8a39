-- API sequences: each call must return the right result in an idle cluster, even with a bare quorum.

local setup = require "sequences.setup"

-- Run `use(check, leader)`, sometimes with a bare quorum unless `is_whole`. Failed checks are ignored if an
-- earlier fault removed `m` or changed the leader.
---@param swarm swarm.state
---@param m faultline.member
---@param use fun(check: fun(ok: any, what: string), leader: faultline.member)
---@param is_whole boolean?
local function with_checks(swarm, m, use, is_whole)
  local leader, wrong = setup.quiesce(swarm), nil
  local gone = shuffle(setup.others(swarm.c:followers(), m))[1]
  local term = leader.term
  if random(2) == 1 and not is_whole and gone then
    setup.crash_to_quorum(swarm, swarm.c:client { timeout = 5*s }, gone, leader, m)
    sleep(2 * swarm.world.cluster.election)
  end
  use(function(is_right, what)
    if not is_right then wrong = wrong or what end
  end, leader)
  local is_stable = m.alive and m.role ~= "learner" and setup.leads(leader, term)
  expect(not wrong or not is_stable, wrong or "every request succeeds")
  setup.resume(swarm)
end

-- Exercise a lease from grant to revocation.
---@type swarm.sequence
local function lease_lifecycle(swarm, _, m)
  local E = swarm.world.cluster.election
  with_checks(swarm, m, function(check, leader)
    local cli, ttl = swarm.c:client { endpoints = choose { leader, m }, timeout = 5*s }, random(100, 200)
    local lease = cli:grant(ttl)
    if not lease then return check(false, "a lease is granted") end
    local key = "service/" .. lease.id
    check(cli:put(key, "x", { lease = lease }), "a key is put with a lease")
    local left, keys = lease:ttl { keys = true }
    check(left and left >= ttl - 10 and left <= ttl + 2 * E, "a lease reports its remaining TTL")
    check(keys and #keys == 1 and keys[1] == key, "a lease reports its keys")
    check(setup.has(cli:leases(), lease.id), "a granted lease is listed")
    check(lease:keepalive() == ttl, "a renewal returns the full TTL")
    check(lease:revoke(), "a lease is revoked")
    check(not setup.has(cli:leases(), lease.id), "a revoked lease is not listed")
    check(cli:get(key) == nil, "a revoked lease's keys are deleted")
    local asked = now()
    check(not lease:keepalive(), "a revoked lease cannot be renewed")
    check(now() - asked < E + 1*s, "renewing a revoked lease fails promptly")
  end)
end

-- An idle watch with `progress` must receive periodic notifications.
---@type swarm.sequence
local function periodic_progress(swarm, _, m)
  local cluster = swarm.world.cluster
  with_checks(swarm, m, function(check)
    local cli = swarm.c:client { endpoints = m, timeout = 5*s }
    local watch = cli:watch("service/nothing", { progress = true })
    local revision = cli:put("service/other", "x")
    sleep(2 * cluster.progress_notify + 1*s)
    check(not watch or not revision or watch.revision >= revision, "an idle watch gets progress notifications")
    if watch then watch:cancel() end
  end)
end

-- An idle watch must resume from its last progress notification, despite a compaction.
---@type swarm.sequence
local function idle_watch_resumes(swarm, _, m)
  local cluster = swarm.world.cluster
  with_checks(swarm, m, function(check)
    local cli, writer = swarm.c:client { endpoints = m, timeout = 5*s }, swarm.c:client { timeout = 5*s }
    local watch = cli:watch("service/seldom", { progress = true })
    local revision
    for _ = 1, 5 do revision = writer:put("service/often", "x") end
    sleep(2 * cluster.progress_notify + 1*s)
    if not revision or not watch or watch.revision < revision then return end
    writer:compact(revision)
    cli:disconnect()
    sleep(1*s)
    local written = writer:put("service/seldom", "x")
    local event = watch:next { within = 5*s + cluster.election }
    check(event or not written, "an up-to-date watch resumes after compaction")
    watch:cancel()
  end)
end

-- Acquire and release a lock and an election.
---@type swarm.sequence
local function locks_and_elections(swarm, _, m)
  with_checks(swarm, m, function(check)
    local c = swarm.c
    local cli, other = c:client { endpoints = m, timeout = 5*s }, c:client { timeout = 5*s }
    local name = "service" .. cli.id
    for _ = 1, 2 do
      local lock = cli:lock(name, { within = 5*s })
      check(lock, "a free lock is acquired")
      check(not other:lock(name, { within = 1*s }), "a held lock is not acquired")
      check(lock and cli:unlock(lock), "a lock is released")
    end
    local lease = cli:grant(100)
    local first = lease and cli:lock(name, { lease = lease, within = 5*s })
    check(first and cli:lock(name, { lease = lease, within = 5*s }), "a lock is reentrant for its lease")
    check(lease and lease:revoke(), "the holder's lease is revoked")
    local next = other:lock(name, { within = 5*s })
    check(next and other:unlock(next), "revoking the lease releases the lock")
    local election = cli:elect(name, { value = "one", within = 5*s })
    if not election then return check(false, "a sole candidate is elected") end
    check(other:elected(name) == "one", "other clients see the elected value")
    check(cli:proclaim(election, "two") and other:elected(name) == "two", "the leader updates its value")
    check(cli:resign(election) and other:elected(name) == nil, "the leader resigns")
  end)
end

-- Exercise the maintenance requests.
---@type swarm.sequence
local function maintenance(swarm, _, m)
  if not offers("model") then return false end
  with_checks(swarm, m, function(check)
    local c = swarm.c
    local cli = c:client { timeout = 5*s }
    local revision = cli:put("service/upkeep", "x")
    sleep(swarm.world.cluster.election) -- A backup contains only what its member has applied.
    check(m:defrag(), "defragmentation succeeds")
    local backup = c:backup(m)
    check(backup and revision and backup.revision >= revision, "a backup includes earlier writes")
    local done, err = cli:compact(revision or 1)
    check(done or err.code == "compacted", "compaction succeeds") -- Automatic compaction may come first.
    check(cli:alarms(), "alarms are listed")
    local members = cli:members()
    check(members and #members >= #setup.voters(c), "members are listed")
  end)
end

-- Invalid or harmful membership changes must be rejected.
---@type swarm.sequence
local function invalid_changes(swarm, _, m)
  if not offers("model") or not setup.may_change(swarm, "joint") or swarm.moves > 0 then return false end
  with_checks(swarm, m, function(check)
    local c = swarm.c
    local all = setup.voters(c)
    local other = setup.others(all, m)[1]
    if not other then return end
    check(not c:update_member(m, "http://" .. other.name .. ":2380"), "a duplicate address is rejected")
    check(not c:promote(m), "promoting a voter is rejected")
    check(not c:change_members { demote = all }, "demoting all voters is rejected")
    check(not c:change_members { remove = all }, "removing all voters is rejected")
    check(not c:change_members { remove = { m }, demote = { m } }, "two changes to one member are rejected")
  end)
end

-- All follower disks stall, so nothing commits. The `reply` checker verifies that every request still gets a
-- response by its deadline.
---@type swarm.sequence
local function request_deadlines(swarm)
  local c, E = swarm.c, swarm.world.cluster.election
  local leader = setup.quiesce(swarm)
  local cli, length = c:client { endpoints = leader, timeout = 1*min }, 14*s + 7 * E
  local lease = cli:grant(math.ceil(E))
  for _, m in ipairs(c:members()) do
    if m ~= leader and m.alive then m:disk { stall = length + E + 2*s } end
  end
  sleep(E + 2*s) -- The lease is now overdue but cannot be revoked.
  for _, call in ipairs { "keepalive", "ttl", "revoke" } do
    if lease then spawn(function() lease[call](lease) end) end
  end
  for _, call in ipairs { { "put", "frozen", "x" }, { "get", "frozen" }, { "grant", 60 }, { "members" } } do
    cli:async(table.unpack(call))
  end
  sleep(length)
  setup.resume(swarm)
end

-- A read blocked by defragmentation must resume when it ends, without other traffic.
---@type swarm.sequence
local function read_during_defrag(swarm, _, m)
  if not offers("model") then return false end
  local E, size = swarm.world.cluster.election, swarm.world.cluster.max_request // 4
  with_checks(swarm, m, function(check)
    local cli = swarm.c:client { endpoints = m, timeout = 5*s }
    for i = 1, 5 do cli:put("service/defrag" .. i, ("v"):rep(size)) end
    for _ = 1, 5 do
      local try, asked
      spawn(function()
        sleep(random() * E / 50)
        asked, try = now(), cli:async("get", "service/defrag1")
      end)
      m:defrag()
      sleep(E / 50)
      try:await()
      check(now() - asked < E + 1*s, "a read resumes promptly after defragmentation")
    end
    for i = 1, 5 do cli:delete("service/defrag" .. i) end
  end)
end

-- Interrupted backups must not block later ones.
---@type swarm.sequence
local function interrupted_backups(swarm, _, m)
  local E, size = swarm.world.cluster.election, swarm.world.cluster.max_request // 4
  if not offers("model") or size < 100*KiB then return false end
  with_checks(swarm, m, function(check)
    local c = swarm.c
    local cli = c:client { endpoints = m, timeout = 5*s }
    for i = 1, 3 do cli:put("service/backup" .. i, ("v"):rep(size)) end
    setup.set_network(swarm, { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0.05 })
    for _ = 1, 8 do c:backup(m) end
    setup.clean_network(swarm)
    sleep(1*s)
    check(c:backup(m), "a backup succeeds after interrupted ones")
    for i = 1, 3 do cli:delete("service/backup" .. i) end
  end)
end

-- Add, promote and remove a member.
---@type swarm.sequence
local function member_lifecycle(swarm, _, m)
  if not setup.may_change(swarm, "change") then return false end
  local c, cluster = swarm.c, swarm.world.cluster
  if #setup.voters(c) ~= #c:members { removed = true } then return false end
  with_checks(swarm, m, function(check)
    local away = shuffle(setup.others(c:minority(), m))[1] -- One failed member must not prevent a join.
    if away then away:crash() end
    local fresh, err = c:add_member { learner = true, within = 20*s + 20 * cluster.election }
    if away and not away.alive then away:restart() end
    if not fresh then return check(err and err.code ~= "timeout", "a learner is added") end
    check(c:update_member(m), "a member's URL is updated")
    sleep(cluster.election + 1*s)
    check(c:promote(fresh), "the learner is promoted")
    sleep(cluster.election + 6*s) -- Wait until it counts as healthy.
    check(c:remove_member(fresh), "the new member is removed")
  end, true)
end

return {
  lease_api = lease_lifecycle,
  watch_progress_api = periodic_progress,
  idle_watch = idle_watch_resumes,
  locks_and_elections = locks_and_elections,
  maintenance_api = maintenance,
  invalid_member_changes = invalid_changes,
  request_deadlines = request_deadlines,
  defrag_api = read_during_defrag,
  backup_api = interrupted_backups,
  add_promote_remove = member_lifecycle,
}
