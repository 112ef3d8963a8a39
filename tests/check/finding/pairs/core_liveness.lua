-- SPDX-License-Identifier: Apache-2.0
-- Liveness and timing, as seen inside a core.
local api, core = require "requests", require "core"

trips("follower did not catch up", function()
  core.led { is_exceeded = unless "the faults exceed the tolerance" }
  local entry, way = core.commit(), { leader = 1, term = 2, bound_ns = SECOND }
  if unless "its applied index is unknown" then core.boot(2) end
  check.reachable(2, way)
  if unless "it applies the entry" then core.apply(2, entry) end
  if unless "it was cut off in between" then check.unreachable(2) end
  local now = wait(unless("the bound has not passed", 1.1, 0.9))
  check.reachable(2, with(way, { leader = unless("the leader has changed", 1, 3),
    term = unless("the term has changed", 2, 3), since_ns = unless "a fault came between" and now }))
end)

trips("slow log backtracking", function()
  core.led()
  for index = 20, 9, -1 do core.send(2, 1, "app_resp", { reject = true, index = index }) end
  core.send(2, unless("the last goes to another leader", 1, 3), "app_resp",
    { reject = true, index = unless("the last is a repetition", 8, 9), term = unless("the last is old", 2, 1) })
end)

trips("unstable leadership…the leader was stable", function()
  core.led()
  core.rest(unless("the period has just begun", 1.1, 0.9))
  if unless "a fault occurs" then check.disturbed() end
  for _, kind in ipairs { "move_leader", "defragment", "backup", "member_add", "member_remove", "member_change" } do
    if unless("a client asks for " .. kind) then core.ask { kind = kind } end
  end
  if even_if "a client asked for a backup long ago" then
    core.ask { kind = "backup" }
    wait(7)
  end
  if even_if "the leader steps down" then return check.role(1, "follower", 2) end
  check.role(2, unless("the member only enters a term", "pre_candidate", "follower"), 3)
end)

trips("latency bound exceeded", function()
  core.led()
  core.rest(2, unless("no bound is known", { service_ns = unless "the cluster is overloaded" and SECOND },
    { answer_ns = 0 }))
  local reply = core.ask(api.get "a")
  wait(unless("the reply is in time", 0.012, 0.010))
  if unless "the client hangs up" then check.hung_up(1, even_if("that is another client", core.CLIENT, 66)) end
  reply()
end)

trips("latency bound exceeded…KeepAlive", function()
  core.led()
  core.grant(unless("the lease is about to expire", 10, 2))
  if unless "a client revokes the lease" then
    core.invoke(api.lease "revoke")
    if even_if "the lease has long been gone" then core.perform(api.lease "revoke") end
  end
  if even_if "the lease has a checkpoint" then
    core.perform { kind = "lease_checkpoint", checkpoint_leases = { api.LEASE }, checkpoint_remaining_s = { 9 } }
  end
  core.rest(1.5)
  if unless "the lease has just ended" then core.call(api.lease "revoke") end
  local id = unless("the lease was never granted", api.LEASE, 8)
  if id == 8 then core.invoke(api.lease("revoke", { lease = id })) end
  core.ask(api.lease("keepalive", { lease = id }))
  core.rest(0.1)
end)

trips("latency bound exceeded…at most 2.000 s", function()
  local slow = { answer_ns = 2000000000 }
  core.led()
  core.grant(10)
  local is_late = unless "the lease can expire before its checkpoint is undone"
  if not (is_late and even_if "the lease has no checkpoint") then
    core.perform { kind = "lease_checkpoint", checkpoint_leases = { api.LEASE }, checkpoint_remaining_s = { 10 } }
  end

  core.rest(is_late and 7.1 or 6.9, slow)
  core.ask(api.lease "keepalive")
  core.rest(2.1, slow)
end)

trips("unavailable without a fault: m1", function()
  core.led()
  core.rest(2)
  local reply = core.ask(api.get "a")
  if unless "a fault occurs" then check.disturbed() end
  reply { status = unless("the error concerns the request", "unavailable", "compacted") }
end)

for _, kind in ipairs { "kv", "lease_grant", "lease_leases", "member_list" } do
  trips("unavailable without a fault: client", function()
    core.led()
    core.rest(unless("the period has just begun", 1.1, 0.9))
    local status = even_if("only a learner was asked", "timeout", "not_supported_for_learner")
    check.unserved(core.CLIENT, { kind = unless("the call is administrative", kind, "move_leader") },
      unless("the error concerns the request", status, "compacted"), wait(0))
  end)
end

trips("follower lags without a fault", function()
  core.led()
  local entry = core.commit()
  for m = 1, unless("it has applied the entry", 2, 3) do core.apply(m, entry) end
  if unless "it is down" then check.down(3) end
  if unless "its applied index is unknown" then core.boot(3) end
  if unless "the leader is down" then check.down(1) end
  core.rest(2)
  core.rest(unless("two heartbeats have not passed", 0.22, 0.2))
end)

-- The words, what the member keeps, and changes that excuse it.
for _, row in ipairs {
  { "log not trimmed", { log_first = 1 }, { log_first = 5000 } },
  { "segment not deleted", { segment_last = 100, snapshots = 2, snapshot_old = 100 },
    { segment_last = 0 }, { behind = 5000 }, { snapshots = 1 }, { snapshot_old = 99 } },
  { "snapshots not deleted", { snapshots = 3 }, { snapshots = 2 } },
  { "snapshot overdue", { every = 100 }, { every = 0 }, { every = 5000 } },
} do
  trips(row[1], function()
    core.led()
    local kept = with({ member = 1, log_first = 5000, snapshot = 500 }, row[2])
    for slot = 3, #row do
      if unless(("%s is %d"):format(next(row[slot]))) then kept = with(kept, row[slot]) end
    end

    for look = 1, 4 do
      if look == 3 and unless "a fault comes between" then check.disturbed() end
      core.rest(3)
      check.kept(with(kept, { applied = 1000 + look * unless("the cluster is idle", 200, 1) }))
    end
  end)
end

trips("missing reply: m1 exited", function()
  core.led()
  local removal = { kind = "member_remove", member = { id = 1 } }
  if not unless "it is stalled" then check.working(1, SECOND) end
  core.ask(api.get "a")
  local reply = core.ask(removal, unless("another member got the request", 1, 2))
  if unless "a second request removes it" then
    core.ask { kind = "member_change", changes = {
      { kind = even_if("that one only updates it", "remove", "update"), member = { id = 1 } } } }
  end
  if unless "the client hangs up" then check.hung_up(1, even_if("that is another client", core.CLIENT, 66)) end
  if unless "it was stalled after the request" then
    check.working(1, 0)
    check.working(1, SECOND)
  end
  if unless "it was elected after the request" then core.elect(1, 3, { 2, 3 }) end
  core.reconfigure({ voters = { 2, 3 } }, nil, unless "it has not applied its removal" and { 2 })
  if unless "it replies" then reply() end
  check.stopped(1, { ["end"] = "removed", words = "" })
end)

trips("missing reply: m1 has left", function()
  core.led()
  check.working(1, unless("it was stalled at the request", SECOND, 0))
  core.ask({ kind = unless("the request has no timeout", "member_add", "backup") }, unless("m2 got it", 1, 2))
  wait(unless("two timeouts have not passed", 2.1, 1.9))
  if unless "the leader has changed" then check.role(1, "follower", 3) end
  check.working(1, SECOND)
end)

trips("shutdown stalled", function()
  core.led()
  check.leaving(1, SECOND)
  wait(unless("it still has time", 1.1, 0.9))
  check.leaving(1, SECOND)
end)

trips("duplicate or unsolicited reply", function()
  core.led()
  local reply = core.ask(api.get "a")
  reply()
  reply { status = unless "it ends a watch for lack of a leader" and "no_leader" }
end)

trips("no backoff: client", function()
  core.led()
  if unless "the scenario itself renews" then core.invoke(api.lease "keepalive") end
  for _ = 1, unless("the burst is within the limit", 101, 100) do core.ask(api.lease "keepalive") end
end)

trips("no backoff: m1 resent", function()
  core.led()
  core.commit()
  if unless "the follower has lost its log" then check.wipe(2) end
  local append = { entries = { { index = 1, term = 2 } } }
  for _ = 1, 100 do core.send(1, 2, "app", append) end
  if unless "a heartbeat interval has passed" then wait(0.1) end
  if unless "the last one has later entries" then
    append = { index = 1, log_term = 2, entries = { { index = 2, term = 2 } } }
  end
  core.send(1, 2, "app", with(append, { term = unless("the last one has another term", 2, 3) }))
end)

-- The simulation compares the endpoints, so this checker has no condition of its own.
trips("unknown endpoint", function()
  core.led { off = unless "the checker is disabled" and "restraint" }
  check.strayed(1, core.CLIENT)
end)

trips("needless disconnect", function()
  core.led()
  core.rest(unless("a fault has just ended", 1.1, 0.9))
  check.deserted(1, core.CLIENT, wait(0))
end)

for reason, excuse in pairs { disk = "is_harmed", log = "is_anyone_harmed", stopped = "is_asked",
  bootstrap = "is_harmed" } do
  trips("unexpected exit", function()
    if reason == "bootstrap" and unless "it has no log" then core.begin() else core.led() end
    if reason == "log" and unless "a peer was wiped" then
      if even_if "that peer was in another cluster" then core.boot(3, 3, 5) end
      check.wipe(3)
    end
    if reason == "log" and unless "the cluster comes from backups" then core.restore() end
    check.stopped(2, { ["end"] = reason, words = "", [excuse] = unless(excuse) })
  end)
end

trips("unexpected exit…it was not removed", function()
  core.led()
  if unless "it was removed" then core.reconfigure { voters = { 1, even_if("that was m3", 3, 2) } } end
  if unless "a peer was forced to go on alone" then check.forced(even_if("that was the member itself", 1, 2)) end
  check.stopped(unless("it never had an id", 2, 4), { ["end"] = "removed", words = "" })
end)
