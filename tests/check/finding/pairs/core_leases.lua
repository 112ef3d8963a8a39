-- SPDX-License-Identifier: Apache-2.0
-- Leases and locks, as seen inside a core.
local api, core = require "requests", require "core"
local LEASE = api.LEASE

local function granted(ttl, options)
  core.led(options)
  check.promote(1, 2)
  core.grant(ttl)
end

local function expire(events) core.perform(api.lease "revoke", events) end

local function checkpoint(seconds)
  core.perform { kind = "lease_checkpoint", checkpoint_leases = { LEASE }, checkpoint_remaining_s = { seconds } }
end

local function work(seconds)
  for _ = 1, seconds do
    wait(1)
    core.perform()
  end
end

trips("key outlived its lease…remains", function()
  granted(2)
  core.put("a", "x", { lease = unless("the key has no lease", LEASE, 0) })
  wait(3)
  expire(unless "the key is deleted" and { api.deleted("a", 3) })
end)

trips("key outlived its lease…instead of deleting it", function()
  granted(2)
  core.put("a", "x", { lease = LEASE })
  wait(3)
  expire { unless("it deletes", api.written("a", "x", 3, { version = 2, create_revision = 2 }), api.deleted("a", 3)) }
end)

trips("key without a lease", function()
  if unless "the initial leases are unknown" then core.led_from_snapshot() else core.led() end
  if unless "the lease was granted" then
    core.grant(10)
    if even_if "it was revoked since" then core.call(api.lease "revoke") end
  end
  core.put("a", "x", { lease = LEASE })
end)

trips("key without a lease", function()
  granted(10)
  core.call(api.lease "revoke")
  core.restore { index = unless("the backup has the lease", even_if("the backup precedes the grant", 3, 1), 2) }
  core.invoke(api.put("a", "x"))
  core.perform(api.put("a", "x"), { api.written("a", "x", 2, { lease = LEASE }) })
end)

trips("lease ended early…was revoked at…expected it to last", function()
  granted(10, { drift_ppm = unless "a clock may run fast" and 20000, is_lease_unfenced = unless "leases are etcd's" })
  wait(unless("the TTL has passed", 9.9, 10))
  if unless "a client has asked for it" then core.invoke(api.lease "revoke") end
  expire()
end)

trips("lease ended early…was revoked at…expected it to last", function()
  granted(10)
  if unless "a checkpoint has shortened it" then checkpoint(even_if("the checkpoint has the whole TTL", 4, 10)) end
  core.restore()
  for _ = 1, 3 do core.perform() end
  check.promote(1, 2)
  wait(6)
  expire()
end)

trips("checkpoint overdue", function()
  granted(unless("the lease ends before one is due", 1000, 301), { is_lease_noted = true })
  if even_if "a new leader counts from a checkpoint" then
    checkpoint(unless("that leaves less than five minutes", 900, 301))
    check.promote(1, 2)
  end
  wait(301)
  if unless "the leader writes one" then checkpoint(700) end
  work(25)
end)

trips("lease did not expire…TTL 10 s)", function()
  granted(10, unless "an external core has a longer grace period" and core.EXTERNAL)
  if even_if "a new leader has restarted it" then
    core.perform()
    check.promote(1, 2)
  end
  work(unless("three attempts may have been lost", 30, 20))
  if unless "it is renewed" then check.renew(even_if("a follower renews it", 1, 2), LEASE, 10) end
  work(10)
end)

trips("lease did not expire…TTL 10 s)", function()
  granted(10, core.EXTERNAL)
  work(unless("the grace period has not passed", 50, 40))
end)

trips("lease did not expire…TTL 2 s)", function()
  granted(2)
  for id = 101, unless("more than 16 leases wait for their turn", 110, 130) do core.grant(2, id) end
  for id = 101, 110 do
    work(4)
    core.perform(api.lease("revoke", { lease = id }))
  end
end)

trips("lease did not expire…TTL 2 s)", function()
  granted(2)
  local backlog = {}
  for _ = 1, unless("entries take seconds to apply", 0, 4) do backlog[#backlog + 1] = core.commit() end
  for _ = 1, 40 do
    wait(1)
    backlog[#backlog + 1] = core.commit()
    core.apply(1, table.remove(backlog, 1))
  end
end)

trips("lease did not expire…in a fault-free period", function()
  granted(10)
  for id = 101, unless("many leases are due", 101, 117) do core.grant(10, id) end
  if unless "a fault lasted until it was due" then wait(11) end
  if unless "another member's lessor is the primary" then check.promote(2, 3) end
  local rest = unless("disks may be slow", unless "requests take seconds" and { answer_ns = 5 * SECOND },
    { answer_ns = 0 })
  core.rest(13, rest)
  if unless "another lease has just ended" then core.perform(api.lease("revoke", { lease = 101 })) end
  core.rest(unless("it is not due yet", 1, 0.4), rest)
end)

-- The cluster is idle, and the fault-free period begins after the lease was due.
trips("lease did not expire…in a fault-free period", function()
  granted(10)
  wait(20)
  core.rest(unless("the leader may still retry", 24.5, 23.5))
end)

trips("unknown lease renewed", function()
  if unless "the initial leases are unknown" then core.led_from_snapshot() else core.led() end
  if unless "the cluster comes from a backup" then core.restore() end
  if unless "it was granted" then core.grant(10) end
  check.renew(1, LEASE, 10)
end)

trips("lease lost despite keepalives", function()
  granted(10)
  if unless "a client has revoked it" then core.invoke(api.lease "revoke") end
  if unless "members raise its TTL differently" then
    check.member_options(2, with(core.OPTIONS, { election_ns = 10 * SECOND }))
  end
  core.rest(unless("a fault has just ended", 1.1, 0.9))
  check.lapsed(core.CLIENT, LEASE, wait(0))
end)

trips("lease lost despite keepalives", function()
  granted(10)
  core.rest(1.1, { answer_ns = 5 * SECOND })
  local renewal = api.lease("keepalive", { is_streamed = true })
  local answer_first = core.ask(renewal)
  local answer_second = core.ask(renewal)
  wait(unless("a renewal waits in its stream for a third of the TTL", 3.2, 3.4))
  answer_first { lease = LEASE, ttl_s = 10 }
  answer_second { lease = LEASE, ttl_s = 10 }
  check.lapsed(core.CLIENT, LEASE, wait(0))
end)

trips("revoked lease renewed", function()
  granted(2, { is_lease_unfenced = unless "leases are etcd's" })
  wait(3)
  if unless "a client has revoked it" then core.invoke(api.lease "revoke") end
  expire()
  core.invoke(api.lease(even_if("the call is a lookup", "keepalive", "time_to_live"))) {
    ttl_s = unless("the reply says that it is gone", 2, 0), status = unless "the call fails" and "no_leader" }
end)

for _, verb in ipairs { "keepalive", "time_to_live" } do
  trips("lease ended early…TTL acknowledged to client", function()
    granted(2, { is_lease_unfenced = verb == "time_to_live" and unless "a deposed leader may answer" })
    wait(1)
    local finish = core.invoke(api.lease(verb))
    wait(unless("the reply is delayed beyond the TTL", 1.5, 2))
    expire()
    finish { ttl_s = 2 }
  end)
end

trips("live lease not found", function()
  core.led { is_lease_unfenced = unless "leases are etcd's" }
  local lookup = api.lease(even_if("the call is a renewal", "time_to_live", "keepalive"))
  local finish = unless "the call preceded the grant" and core.invoke(lookup)
  core.perform(api.lease("grant", { ttl_s = 2 }), nil, unless "the grant failed" and "no_space")
  if unless "it has expired" then expire() end
  if unless "a restored cluster has not yet seen it" then core.restore({}, core.CLUSTER) end
  finish = finish or core.invoke(lookup)
  finish { ttl_s = unless("less than a second is left", -1, 0), status = unless "the call fails" and "no_leader" }
end)

trips("lease ended early…that there is no lease", function()
  granted(10, { is_lease_unfenced = true })
  wait(unless("the TTL has nearly passed", 9.7, 9.9))
  local finish = core.invoke(api.lease "keepalive")
  if unless "a client revokes it meanwhile" then core.invoke(api.lease "revoke") end
  finish { status = even_if "the reply is an error" and "lease_not_found" }
end)

trips("TTL too short", function()
  core.led()
  core.call(api.lease("grant", { ttl_s = 10 }), nil, { ttl_s = unless("it is as requested", 9, 10) })
end)

trips("TTL too short…expected at least 2 s", function()
  core.led(unless "elections are fast enough" and { election_ns = SECOND // 2 })
  core.call(api.lease("grant", { ttl_s = 1 }), nil, { ttl_s = unless("it is raised to the minimum", 1, 2) })
end)

for verb, id in pairs { grant = 8, revoke = LEASE } do
  trips("premature acknowledgement…was told that lease", function()
    granted(10)
    local request = api.lease(verb, { lease = id, ttl_s = 10 })
    if even_if "a revocation has named the id" then core.invoke(api.lease("revoke", { lease = id })) end
    local finish = core.invoke(request)
    if unless "it was applied" then core.perform(request) end
    finish { status = unless "it is rejected" and "corrupt" }
  end)
end

trips("wrong lease list…omitted", function()
  if unless "the initial leases are unknown" then core.led_from_snapshot() else core.led() end
  core.grant(10, 8)
  core.grant(10)
  if unless "the cluster comes from a backup" then
    core.restore()
    for _ = 1, 2 do core.perform() end
  end
  local listed = even_if("another id takes its place", { 8 }, { 8, 9 })
  local applied = unless("the member has not applied the grant", core.index, 2)
  if even_if "a later entry revokes it" then core.call(api.lease "revoke") end
  core.ask { kind = "lease_leases" } { leases = unless("it is listed", listed, { 8, LEASE }), applied = applied }
end)

trips("wrong lease list…expected 0", function()
  granted(10)
  core.call(api.lease "revoke")
  core.invoke(api.lease("revoke", { lease = 8 }))
  core.ask { kind = "lease_leases" } { leases = { LEASE }, applied = unless("the member lags", 3, 2) }
end)

trips("wrong key list…omitted", function()
  granted(10, { is_lease_unfenced = unless "a deposed leader may answer" })
  core.put("other", "x")
  core.put("a", "x", { lease = LEASE })
  core.put("b", "x", { lease = LEASE })
  local reply = core.ask(api.lease("time_to_live", { keys = not unless "no keys were requested" }))
  if unless "the key is written meanwhile" then
    core.put("b", "y", { lease = LEASE, version = 2, create_revision = 4 })
  end
  for key = 1, unless("too many revisions pass", 0, 201) do core.put(tostring(key), "x") end
  reply { lease = LEASE, ttl_s = unless("the lease is said to be gone", 5, -1),
    keys = { "a", unless("it is listed", nil, "b") } }
end)

trips("wrong key list…unattached", function()
  granted(10)
  core.put("a", "x", { lease = unless("it was attached at the request", 0, LEASE) })
  local reply = core.ask(api.lease("time_to_live", { keys = true }))
  core.put("a", "y", { version = 2, create_revision = 2 })
  reply { lease = LEASE, keys = { even_if("the key never existed", "a", "b") } }
end)

trips("wrong lease in reply", function()
  granted(10)
  core.ask(api.lease "keepalive") { ttl_s = 10, lease = unless("it is the same", 8, LEASE) }
end)

trips("fencing token did not increase", function()
  core.led { is_lossy = unless "the scenario permits loss" }
  check.lock_acquired(65, "lock", 5)
  check.lock_released(65, "lock")
  check.lock_acquired(unless("the same client gets it again", 66, 65), unless("the lock is another", "lock", "other"),
    unless("it is higher", even_if("it is lower", 5, 4), 6))
end)

trips("two holders: client", function()
  core.led()
  check.lock_acquired(65, "lock")
  if unless "the first has released it" then
    check.lock_released(even_if("that was another client", 65, 67), even_if("that was another lock", "lock", "other"))
  end
  check.lock_acquired(unless("it is the same client", 66, 65), unless("the lock is another", "lock", "other"))
end)

trips("lease did not expire…in a fault-free period", function()
  core.led()
  check.promote(1, 2)
  local entries, calls = {}, { api.lease("grant", { ttl_s = 2 }), api.lease "revoke",
    api.lease("grant", { ttl_s = 2 }) }
  for slot, call in ipairs(calls) do
    entries[slot] = core.commit()
    core.apply(2, entries[slot], call)
  end
  core.rest(5)
  for slot = 1, unless("the primary has only now applied the present grant", 1, 3) do core.apply(1, entries[slot],
    calls[slot]) end
  check.down(3)
  core.rest(1)
end)
