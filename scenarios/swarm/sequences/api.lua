-- API sequences: each call must return the right result in an idle cluster, even with a bare quorum.

local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.sequence>

-- Returns the row of a sequence that gets a further argument `check`, and that sometimes has only a bare quorum. Its
-- failed checks are ignored if an earlier fault has removed `m` or changed the leader.
---@type fun(row: swarm.sequence): swarm.sequence
local function checked(row)
  local use = row.run
  function row.run(swarm, c, leader, m)
    local term, wrong, gone = leader.term, nil, shuffle(kit.others(c:followers(), m))[1]
    if random(2) == 1 and not row.changes and gone then
      setup.crash_to_quorum(swarm, gone, leader, m)
      sleep(2 * E)
    end
    use(swarm, c, leader, m, function(is_right, what)
      if not is_right then wrong = wrong or what end
    end)
    local is_stable = m.alive and m.role ~= "learner" and kit.leads(leader, term)
    expect(not wrong or not is_stable, wrong or "every request succeeds")
  end
  row.is_quiet = true
  return row
end

-- Exercise a lease from grant to revocation.
all.lease_api = checked { run = function(_, c, leader, m, check)
  local cli, ttl = c:client { endpoints = choose { leader, m }, timeout = 5*s }, random(100, 200)
  local lease = cli:grant(ttl)
  if not lease then return check(false, "a lease is granted") end
  local key = "service/" .. lease.id
  check(cli:put(key, "x", { lease = lease }), "a key is put with a lease")
  local left, keys = lease:ttl { keys = true }
  check(left and left >= ttl - 10 and left <= ttl + 2 * E, "a lease reports its remaining TTL")
  check(keys and #keys == 1 and keys[1] == key, "a lease reports its keys")
  check(kit.has(cli:leases(), lease.id), "a granted lease is listed")
  check(lease:keepalive() == ttl, "a renewal returns the full TTL")
  check(lease:revoke(), "a lease is revoked")
  check(not kit.has(cli:leases(), lease.id), "a revoked lease is not listed")
  check(cli:get(key) == nil, "a revoked lease's keys are deleted")
  local asked = now()
  check(not lease:keepalive(), "a revoked lease cannot be renewed")
  check(now() - asked < E + 1*s, "renewing a revoked lease fails promptly")
end }

-- An idle watch must resume from its last progress notification, despite a compaction.
all.idle_watch = checked { run = function(swarm, c, _, m, check)
  local cluster = swarm.world.cluster
  local cli, writer = c:client { endpoints = m, timeout = 5*s }, c:client { timeout = 5*s }
  local watch = cli:watch("service/seldom", { progress = true })
  local revision
  for _ = 1, 5 do revision = writer:put("service/often", "x") end
  sleep(2 * cluster.progress_notify + 1*s)
  if not revision or not watch or watch.revision < revision then return end
  writer:compact(revision)
  cli:disconnect()
  sleep(1*s)
  local written = writer:put("service/seldom", "x")
  local event = watch:next { within = 5*s + E }
  check(event or not written, "an up-to-date watch resumes after compaction")
  watch:cancel()
end }

-- Acquire and release a lock and an election.
all.locks_and_elections = checked { run = function(_, c, _, m, check)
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
end }

---@type fun(swarm: swarm.state): boolean
local function has_its_founders(swarm) return setup.may_change(swarm, "model") and swarm.moves == 0 end

-- Invalid or harmful membership changes must be rejected.
all.invalid_member_changes = checked { applies = has_its_founders, run = function(_, c, _, m, check)
  local voters = kit.voters(c)
  local other = kit.others(voters, m)[1]
  if not other then return end
  check(not c:update_member(m, "http://" .. other.name .. ":2380"), "a duplicate address is rejected")
  check(not c:promote(m), "promoting a voter is rejected")
  check(not c:change_members { demote = voters }, "demoting all voters is rejected")
  check(not c:change_members { remove = voters }, "removing all voters is rejected")
  check(not c:change_members { remove = { m }, demote = { m } }, "two changes to one member are rejected")
end }

-- A read blocked by defragmentation must resume when it ends, without other traffic. The large values also give a
-- member that is down a snapshot of several pieces.
all.defrag_api = checked { needs = "model", run = function(swarm, c, _, m, check)
  local cli, size = c:client { endpoints = m, timeout = 5*s }, swarm.world.cluster.max_request // 4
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
end }

---@type fun(swarm: swarm.state): boolean
local function takes_large_values(swarm) return swarm.world.cluster.max_request >= 400*KiB end

-- Interrupted backups must not block later ones.
all.backup_api = checked { needs = "model", applies = takes_large_values, run = function(swarm, c, _, m, check)
  local size = swarm.world.cluster.max_request // 4
  local cli = c:client { endpoints = m, timeout = 5*s }
  for i = 1, 3 do cli:put("service/backup" .. i, ("v"):rep(size)) end
  swarm:set_network { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0.05 }
  for _ = 1, 8 do c:backup(m) end
  swarm:clean_network()
  sleep(1*s)
  check(c:backup(m), "a backup succeeds after interrupted ones")
  for i = 1, 3 do cli:delete("service/backup" .. i) end
end }

-- Add, promote and remove a member.
all.add_promote_remove = checked { changes = "change", is_whole = true, run = function(_, c, _, m, check)
  local away = shuffle(kit.others(c:minority(), m))[1] -- One failed member must not prevent a join.
  if away then away:crash() end
  local fresh, err = c:add_member { learner = true, within = 20*s + 20 * E }
  if away and not away.alive then away:restart() end
  if not fresh then return check(err and err.code ~= "timeout", "a learner is added") end
  check(c:update_member(m), "a member's URL is updated")
  sleep(E + 1*s)
  check(c:promote(fresh), "the learner is promoted")
  sleep(E + 6*s) -- Wait until it counts as healthy.
  check(c:remove_member(fresh), "the new member is removed")
end }

-- Exercise the maintenance requests.
all.maintenance_api = checked { is_by_name = true, needs = "model", run = function(_, c, _, m, check)
  local cli = c:client { timeout = 5*s }
  local revision = cli:put("service/upkeep", "x")
  sleep(E) -- A backup contains only what its member has applied.
  check(m:defrag(), "defragmentation succeeds")
  local backup = c:backup(m)
  check(backup and revision and backup.revision >= revision, "a backup includes earlier writes")
  local done, err = cli:compact(revision or 1)
  check(done or err.code == "compacted", "compaction succeeds") -- Automatic compaction may come first.
  check(cli:alarms(), "alarms are listed")
  local members = cli:members()
  check(members and #members >= #kit.voters(c), "members are listed")
end }

-- An idle watch with `progress` must receive periodic notifications.
all.watch_progress_api = checked { is_by_name = true, run = function(swarm, c, _, m, check)
  local cli = c:client { endpoints = m, timeout = 5*s }
  local watch = cli:watch("service/nothing", { progress = true })
  local revision = cli:put("service/other", "x")
  sleep(2 * swarm.world.cluster.progress_notify + 1*s)
  check(not watch or not revision or watch.revision >= revision, "an idle watch gets progress notifications")
  if watch then watch:cancel() end
end }

-- All follower disks stall, so nothing commits. The `reply` checker verifies that every request still gets a
-- response by its deadline.
all.request_deadlines = { is_by_name = true, is_quiet = true, run = function(_, c, leader)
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
end }

return all
