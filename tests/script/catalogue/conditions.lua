-- Conditions of etcd's catalogue on made-up runs: each holds for its cause, and not when one fact differs.
local causes = require "causes"
local made_up = require "made_up"

local case, event, leads, log, run_of = made_up.case, made_up.event, made_up.leads, made_up.log, made_up.run_of

local damaged = made_up.damaged

local function parsed(time, member, reports, fields)
  fields.reports, fields.text = reports, ""
  return event(time, member, "log", fields)
end

local function switches(time, member, ...)
  return parsed(time, member, "configuration", { voters = { ... }, learners = {} })
end

local function recovers(time, member, commit, last_index)
  return parsed(time, member, "recovery", { commit = commit, last_index = last_index, last_term = 2 })
end

---@param time number
---@param member string?
---@param role string
---@return table
local function revokes(time, member, role)
  return event(time, member, "revocation", { lease_id = "ab", role_name = role })
end

---@param time number
---@param member string?
---@param request string
---@return table
local function confirms(time, member, request)
  local reply = { time = time, member = member, lease_id = "ab" }
  return event(time, "c1", "invoke", { request_name = request, reply = reply })
end

---@param time number
---@param member string?
---@param status string
---@param ... table operations
---@return table
local function call(time, member, status, ...)
  local reply = { time = time + 0.01, member = member, status_name = status, unknown = 0, revision = 2 }
  return event(time, "c2", "invoke", { request_name = "Kv", operations = { ... }, reply = reply })
end

---@param kind string
---@param branch string
---@param fields table?
---@return table
local function op(kind, branch, fields)
  local result = { kind = kind, branch = branch, key = "a", range_end = "", revision = 0 }
  for name, value in pairs(fields or {}) do result[name] = value end
  return result
end

---@param access string
---@param ... table operations
---@return table
local function lacking(access, ...)
  return run_of({ request = "txn", client = "c2", sent_at = 9, access = access, key = "a" },
                { call(9, "m1", "ok", ...) })
end

case("only nested operations skip the permission check", function()
  expect(causes.nested_transaction(lacking("write", op("put", "1s1f"))))
  expect(causes.nested_transaction(lacking("read", op("compare", "1s"))))
  expect(not causes.nested_transaction(lacking("read", op("compare", ""))))
  expect(not causes.nested_transaction(lacking("write", op("put", "1s1f"), op("delete", "1f"))))
  expect(not causes.nested_transaction(lacking("write", op("get", "1s1f"))))
end)

case("a nested range may start at a key that the user may compare", function()
  local run = lacking("read", op("compare", ""), op("get", "1s1s", { range_end = "z" }))
  expect(not causes.nested_transaction(run))
  run.finding.whole_range = true
  expect(causes.nested_transaction(run))
end)

case("only a put leaks its previous value", function()
  expect(causes.previous_value_in_transaction(lacking("read", op("put", "1s", { prev_kv = true }))))
  expect(not causes.previous_value_in_transaction(lacking("read", op("delete", "1s", { prev_kv = true }))))
  expect(not causes.previous_value_in_transaction(lacking("write", op("put", "1s", { prev_kv = true }))))
end)

case("a permission stays only beside another one", function()
  local function grant(range_end, write)
    return event(1, "c1", "invoke", { permission = { role = "r", key = "a", range_end = range_end, write = write } })
  end
  local function stays(key, ...)
    return causes.permission_not_reduced(run_of({ access = "write", key = key }, { ... }))
  end
  expect(stays("b", grant(""), grant("c", true), grant("c")))
  expect(not stays("c", grant(""), grant("c", true), grant("c")))
  expect(not stays("b", grant("c", true), grant("c")))
  expect(not stays("b", grant(""), grant("c", true)))

  local function stays_in_range(range_end)
    local finding = { access = "write", key = "", range_end = range_end, whole_range = true }
    return causes.permission_not_reduced(run_of(finding, { grant(""), grant("c", true), grant("c") }))
  end
  expect(stays_in_range "z")
  expect(not stays_in_range "0")
end)

case("a write escapes the permission check only during an alarm on its member", function()
  local function escapes(access, ...)
    local finding = { member = "m1", request = "txn", access = access, sent_at = 9, returned_at = 10 }
    return causes.write_during_alarm(run_of(finding, { ... }))
  end
  local raised = log(5, "m1", "alarm NOSPACE raised by peer")
  expect(escapes("write", raised))
  expect(not escapes("read", raised))
  expect(not escapes("write", log(5, "m2", raised.text)))
  expect(not escapes("write", raised, log(8, "m1", "alarm disarmed")))
  expect(not escapes("write", raised, event(8, "m1", "restart")))
end)

---@param rule string
---@return table
local function denial(rule)
  return { rule = rule, lease = "ab", ttl = 60, member = "m2", evidence = "denied", sent_at = 9.9 }
end

case("a new leader denies only a lease that it has not committed", function()
  local function elected(commit, extra)
    return run_of(denial "lease ended early", {
      event(1, "m1", "commit", { index = 9 }), event(1, "m2", "commit", { index = commit }), confirms(2, "m1", "Grant"),
      leads(9, "m2", 3), extra,
    })
  end
  expect(causes.lookup_before_commit(elected(8)))
  expect(not causes.lookup_before_commit(elected(9)))
  expect(not causes.lookup_before_commit(elected(8, revokes(9.5, "m3", "leader"))))
end)

case("a restarted leader denies only a lease that it has not committed", function()
  local function restarted(commit, restarted_at)
    return causes.lookup_before_commit(run_of(denial "lease ended early", {
      leads(0.5, "m3", 2), event(0.6, "m2", "role", { role_name = "follower", term = 2, leader = 3 }),
      event(1, "m1", "commit", { index = 9 }), confirms(2, "m1", "Grant"), event(restarted_at, "m3", "restart"),
      recovers(restarted_at, "m3", commit, 9),
    }))
  end
  expect(restarted(8, 9.5))
  expect(not restarted(9, 9.5))
  expect(not restarted(8, 1.5), "the grant came after the restart")
end)

case("a leader knows that its own grant is committed", function()
  expect(not causes.lookup_before_commit(run_of(denial "lease ended early", {
    leads(9, "m2", 3), event(9.98, "m1", "commit", { index = 9 }), confirms(9.99, "m1", "Grant"),
  })))
end)

case("a lookup without a countdown has one value", function()
  local function lookup(seconds)
    return run_of({ member = "m1", sent_at = 9.9, remaining = seconds }, { leads(9, "m1", 2) })
  end
  expect(causes.lookup_without_countdown(lookup(9223372036)))
  expect(not causes.lookup_without_countdown(lookup(9)))

  local function long_after(role)
    local events = { event(1, "m1", "role", { role_name = role, leader = 0 }) }
    return causes.lookup_without_countdown(run_of({ member = "m1", sent_at = 29, remaining = 9223372036 }, events, 30))
  end
  expect(long_after "candidate")
  expect(not long_after "leader")
end)

case("a leader denies only a lease that it has missed, just after it was deposed", function()
  local OLD_TERM = "lease denied in an old term"
  local function denies(rule, successor, granted, extra)
    local events = { leads(1, "m2", 3), successor, confirms(granted, "m3", "Grant"), extra }
    return causes.denied_lease(run_of(denial(rule), events))
  end
  expect(denies(OLD_TERM, leads(9, "m3", 4), 9.5))
  expect(not denies(OLD_TERM, leads(9, "m3", 4), 5))
  expect(not denies(OLD_TERM, leads(2, "m3", 4), 9.5))
  expect(not denies(OLD_TERM, leads(9, "m3", 2), 9.5))
  expect(not denies(OLD_TERM, leads(9, "m3", 4), 9.5, revokes(9.6, "m3", "leader")))
  expect(not denies("lease ended early", leads(9, "m3", 4), 9.5))
end)

case("a leader that never steps down is not merely deposed", function()
  local function renewed_at(time, revoked, ...)
    local run = run_of({ lease = "ab", ttl = 15, renewal_member = "m1", renewal_sent_at = time }, {
      leads(1, "m1", 2), confirms(1.5, "m1", "Grant"), leads(3, "m2", 3), revokes(revoked, "m2", "leader"), ...,
    }, 20)
    expect((not causes.no_leadership_check(run)) == not causes.renewal_by_deposed_leader(run))
    return causes.renewal_by_deposed_leader(run)
  end
  expect(renewed_at(4.9, 19))
  expect(not renewed_at(6.1, 19), "it has had time to step down")
  expect(not renewed_at(4.9, 12), "the successor is early by its own count")
  expect(not renewed_at(4.9, 19, confirms(9, "m2", "KeepAlive")), "the successor has seen a later renewal")
  local slow = confirms(4.9, "m1", "KeepAlive")
  slow.reply.time = 5.1
  expect(renewed_at(4.9, 18, slow, event(5, "m1", "role", { term = 3 })), "it steps down before its reply arrives")
  expect(renewed_at(12, 19, event(2, "m1", "pause"), event(11, "m1", "resume")))
  expect(not renewed_at(12, 19, event(2, "m1", "pause"), event(8, "m1", "resume")))
  expect(not renewed_at(12, 19, event(2, "m3", "pause"), event(11, "m3", "resume")))
  expect(renewed_at(12, 19, event(2, "m1", "fault", { span = 9 })))
  expect(not renewed_at(12, 19, event(2, "m1", "fault", { span = 5 }), event(7, "m1", "disk done", { span = 5 })))
  expect(renewed_at(12, 19, event(11, "m1", "receive", { term = 2, from = "m2" })), "a reply was delayed")
  expect(not renewed_at(12, 19, event(11, "m1", "receive", { term = 2, from = "m5" })), "a minority still follows it")
  expect(renewed_at(12, 19, log(0, "m1", "$ etcd --election-timeout=5000")))
end)

case("a former leader renews leases only until its stall ends", function()
  local function renewed_at(time, revoked)
    return run_of({ lease = "ab", ttl = 15, renewal_member = "m1", renewal_sent_at = time }, {
      leads(1, "m1", 2), confirms(1.5, "m1", "Grant"), event(2, "m1", "fault", { span = 6 }), leads(3, "m2", 3),
      event(3.1, "m1", "role", { role_name = "follower", term = 3 }), revokes(revoked, "m2", "leader"),
    }, 20)
  end
  expect(causes.no_leadership_check(renewed_at(7.9, 19)))
  expect(not causes.no_leadership_check(renewed_at(8.1, 19)))
  expect(not causes.no_leadership_check(renewed_at(7.9, 12)), "the successor is early by its own count")
  expect(not causes.renewal_by_deposed_leader(renewed_at(7.9, 19)), "later versions check their leadership")

  local function held_from(time)
    local run = run_of({ lease = "ab", ttl = 15, renewal_member = "m1", renewal_sent_at = 7.9 }, {
      leads(1, "m1", 2), confirms(1.5, "m1", "Grant"), event(2, "m1", "fault", { span = 4 }), leads(3, "m2", 3),
      event(3.1, "m1", "role", { role_name = "follower", term = 3 }), revokes(19, "m2", "leader"),
      event(time, "m1", "fault", { span = 2, stack = "raft.(*MemoryStorage).Entries\nraft.(*node).run" }),
    }, 20)
    return causes.renewal_by_deposed_leader(run)
  end
  expect(held_from(6))
  expect(not held_from(7), "the server has had time to hear of the step-down")
  expect(not held_from(5), "the hold has ended")
end)

case("a follower's lessor counts down a lease that was granted after its term", function()
  local function revoked(granted, time, other)
    return run_of({ lease = "ab", ttl = 4, gone_at = time + 0.1 }, {
      leads(1, "m1", 2), leads(2, "m2", 3), event(3, "m1", "role", { role_name = "follower" }),
      confirms(granted, "m2", "Grant"), revokes(time, "m1", "follower"), other,
    })
  end
  expect(causes.promotion_after_demotion(revoked(4, 9, revokes(9.2, "m3", "follower"))))
  expect(not causes.promotion_after_demotion(revoked(4, 9, revokes(8.9, "m2", "leader"))))
  expect(causes.promotion_after_demotion(revoked(4, 9)))
  expect(not causes.promotion_after_demotion(revoked(2.5, 9)))
  expect(not causes.promotion_after_demotion(revoked(4, 6)))
end)

case("a demotion overtakes no promotion that the leader has finished", function()
  local function revoked(...)
    return causes.promotion_after_demotion(run_of({ lease = "ab", ttl = 4, gone_at = 9.1 }, {
      leads(1, "m1", 2), leads(2, "m2", 3), event(3, "m1", "role", { role_name = "follower" }),
      confirms(4, "m2", "Grant"), revokes(9, "m1", "follower"), ...
    }))
  end
  local function applies(time, member, term) return event(time, member, "applied", { index = 7, term = term }) end
  expect(not revoked(applies(1.5, "m1", 2)))
  expect(not revoked(call(1.5, "m1", "ok", op("put", ""))))
  expect(revoked(applies(1.5, "m1", 1)))
  expect(revoked(applies(1.5, "m2", 2)))
  expect(revoked(applies(3.5, "m1", 2)))
  expect(revoked(applies(1.5, "m1", 2), log(1.9, "m1", "ignoring conf change")), "a dropped change promotes again")
end)

case("a wrong revocation damages its own lease, whichever checker notices", function()
  local function damage_for(finding)
    return damaged(causes.revoked_lease(causes.promotion_after_demotion)(run_of(finding, {
      leads(1, "m1", 2), leads(2, "m2", 3), event(3, "m1", "role", { role_name = "follower" }),
      confirms(4, "m2", "Grant"), event(4, "c1", "return", { lease_id = "ab", ttl = 4 }), revokes(9, "m1", "follower"),
    })))
  end
  expect(damage_for { checker = "lock", lease = "ab", winner_lease = "cd" } == "ab")
  expect(damage_for { checker = "lock", lease = "cd", winner_lease = "ab" } == "ab")
  expect(damage_for { checker = "lease", lease = "cd", ttl = 4 } == "")
end)

case("a resumed leader's first expiry scan wins its race only natively", function()
  local function revoked(time, resumed, is_native)
    local run = run_of({ lease = "ab", ttl = 4 }, {
      leads(1, "m1", 2), confirms(1.5, "m1", "Grant"), event(2, "m1", "pause"), leads(3, "m2", 3),
      event(8, resumed, "resume"), event(8.01, "m1", "role", { role_name = "follower" }),
      revokes(time, "m1", "follower"),
    })
    run.native = is_native
    return causes.revocation_after_stall(run)
  end
  expect(revoked(8.02, "m1", true))
  expect(not revoked(8.02, "m1", false))
  expect(not revoked(8.6, "m1", true))
  expect(not revoked(8.02, "m3", true))
end)

case("only a hold of Raft's own goroutines stalls a leader", function()
  local function revoked(held_in, member)
    return causes.revocation_after_stall(run_of({ lease = "ab", ttl = 4 }, {
      leads(1, "m1", 2), confirms(1.5, "m1", "Grant"), event(2, member, "fault", { held_in = held_in, span = 6 }),
      leads(3, "m2", 3), event(8.01, "m1", "role", { role_name = "candidate" }), revokes(8.02, "m1", "candidate"),
    }))
  end
  expect(revoked("(*node).run", "m1"))
  expect(not revoked("(*node).run", "m3"))
  expect(not revoked("(*treeIndex).Get", "m1"))
  expect(revoked("wal.(*WAL).Save\netcdserver.(*raftNode).start.func1", "m1"))
end)

case("the proxy is to blame only under one leader", function()
  local function proxied(...)
    return run_of({ lease = "ab", ttl = 4, renewal_proxied = true, renewal_sent_at = 5, gone_at = 8 },
                  { leads(1, "m1", 2), confirms(3, nil, "Grant"), confirms(5, nil, "KeepAlive"), ... })
  end
  expect(causes.proxy_repeats_renewal(proxied()))
  expect(not causes.proxy_repeats_renewal(proxied(leads(6, "m2", 3))))
  expect(not causes.proxy_repeats_renewal(proxied(leads(4, "m2", 3))))
end)

case("a renewal leaves a checkpoint that is in flight, dropped or forgotten", function()
  local function renewed_at(time, extra)
    local finding = { lease = "ab", ttl = 310, remaining = 9, renewal_member = "m1" }
    finding.renewal_sent_at, finding.renewal_returned_at = time, time
    return run_of(finding, {
      log(0, "m1", "$ etcd --enable-lease-checkpoint"), leads(1, "m1", 2), confirms(2, "m1", "Grant"),
      leads(306, "m2", 3), extra,
    }, 307)
  end
  local function transfer(from, to)
    return event(from, "c2", "invoke", { request_name = "MoveLeader", reply = { time = to } })
  end
  expect(causes.checkpoint_after_renewal(renewed_at(302.4)))
  expect(not causes.checkpoint_after_renewal(renewed_at(301)))
  expect(not causes.checkpoint_after_renewal(renewed_at(304)))
  expect(causes.checkpoint_after_renewal(renewed_at(304, transfer(303, 305))))
  expect(not causes.checkpoint_after_renewal(renewed_at(304, transfer(303, 303.9))))
  expect(not causes.checkpoint_after_renewal(renewed_at(304, transfer(304.1, 305))))
  local function steps_down(time, member) return event(time, member, "role", { role_name = "follower" }) end
  local function delayed(...)
    local run = renewed_at(304, ...)
    run.finding.renewal_returned_at = 305
    return run
  end
  expect(causes.checkpoint_after_renewal(delayed(steps_down(304.99, "m1"))))
  expect(not causes.checkpoint_after_renewal(delayed(steps_down(304.5, "m1"))))
  expect(not causes.checkpoint_after_renewal(delayed(steps_down(304.99, "m3"))))
  expect(causes.checkpoint_forgotten(renewed_at(305, event(303, "m1", "restart"))))
  expect(not causes.checkpoint_forgotten(renewed_at(305, event(301, "m1", "restart"))))
  expect(not causes.checkpoint_forgotten(renewed_at(305, event(303, "m3", "restart"))))
end)

case("a checkpoint overtakes a renewal only while that is held", function()
  local function matches(held_in, held_at, remaining)
    local finding = { lease = "ab", ttl = 303, remaining = remaining, renewal_sent_at = 302, renewal_returned_at = 305 }
    return causes.checkpoint_after_renewal(run_of(finding, {
      log(0, "m1", "$ etcd --enable-lease-checkpoint"), leads(1, "m1", 2), confirms(2, "m1", "Grant"),
      event(held_at, "m1", "fault", { held_in = held_in, span = 1 }),
    }, 305))
  end
  expect(matches("(*lessor).Renew", 302.1, 2))
  expect(not matches("(*lessor).Grant", 302.1, 2))
  expect(not matches("(*lessor).Renew", 304, 2))
  expect(not matches("(*lessor).Renew", 302.1, 400))
end)

case("a rejected write is replayed only if no later one was stored", function()
  local function matches(crashed_at, finding)
    return causes.rejected_write_replayed(run_of(finding or { member = "m1", other_member = "m1" }, {
      event(1, "c1", "invoke", { reply = { time = 2.01, revision = 5 } }),
      event(2.01, "c1", "return", { member = "m1", revision = 5 }), log(2, "m1", "failed to apply request: no space"),
      log(2.01, "m1", "alarm disarmed"), event(2.02, "c1", "return", { member = "m1", revision = 6 }),
      event(crashed_at, "m1", "crash"), event(4, "m1", "restart"), event(8, "m1", "crash"), event(8, "m1", "restart"),
    }))
  end
  expect(matches(2.05))
  expect(not matches(2.05, { checker = "watch", member = "m1", other_member = "m1" }))
  expect(not matches(3))

  expect(matches(2.05, { member = "m1", rule = "revision without a write" }))
  expect(not matches(2.05, { member = "m2", rule = "revision without a write" }))
  expect(matches(2.05, { member = "m1", revision = 8, expected_revision = 6 }))
  expect(not matches(2.05, { member = "m1", revision = 9, expected_revision = 6 }))
end)

case("a clock that steps back delays a lease only if its grant was sent before", function()
  local function matches(jumped_at)
    local finding = { renewal_sent_at = 2, renewed_at = 3, due_at = 9 }
    local jump = event(jumped_at, "m1", "clock", { span = -5 })
    return causes.wall_clock_lease(run_of(finding, { leads(1, "m1", 2), jump }))
  end
  expect(matches(2.5))
  expect(not matches(1.5))
end)

case("renewals are misdirected only while they keep one connection busy", function()
  local function matches(f)
    local events = {
      leads(1, "m2", 2), event(2, f.named or "m2", "fault", { fault = "lookups of its name get a wrong address" }),
      event(4, f.named or "m2", "fault", { fault = "lookups of its name work again" }),
      event(2, "c1", "invoke", { request_name = "Grant", reply = { time = 2.1, member = f.member or "m1" } }),
    }
    for time = f.first or 3, 39, f.period or 3 do
      local reply = { time = time + 1, status_name = time == f.success and "ok" or "timeout" }
      table.insert(events, event(time, "c1", "invoke", { request_name = "KeepAlive", reply = reply }))
    end
    table.insert(events, f.later)
    return causes.misdirected_renewals(run_of({ member = "m1" }, events, 40))
  end
  expect(matches {})
  expect(not matches { named = "m3" })
  expect(not matches { member = "m3" })
  expect(not matches { first = 12 })
  expect(not matches { period = 9 })
  expect(not matches { success = 15 })
  expect(not matches { later = event(20, "m1", "restart") })
end)

case("a process has cached the hash of revision 0", function()
  local function cached(revision, ...)
    return causes.cached_hash_of_revision_zero(run_of({ message = "members agree on their hashes" },
      { log(2, "m1", ('"storing new hash","revision":%d,'):format(revision)), ... }))
  end
  expect(cached(0))
  expect(not cached(5))
  expect(not cached(0, event(3, "m1", "restart")))
end)

case("the leader drops a change between two lookups", function()
  local function dropped(time, member, remaining)
    return causes.dropped_change(run_of({ earlier_at = 3, sent_at = 5, ttl = 30, remaining = remaining },
                                        { leads(1, "m1", 2), log(time, member, "ignoring conf change") }))
  end
  expect(dropped(4, "m1", 30))
  expect(not dropped(2, "m1", 30))
  expect(not dropped(4, "m2", 30))
  expect(not dropped(4, "m1", 40))
end)

case("the leader drops a change before a lease is due", function()
  local function dropped(time, member, found_at)
    local events = { leads(1, "m1", 2), log(time, member, "ignoring conf change") }
    local run = run_of({ renewed_at = 3, due_at = 12 }, events)
    run.time = found_at
    return causes.dropped_change(run)
  end
  expect(dropped(5, "m1", 13.9))
  expect(not dropped(5, "m1", 14.1))
  expect(not dropped(2, "m1", 12.1))
  expect(not dropped(5, "m2", 12.1))
end)

case("a member's own snapshot follows a newer one", function()
  local function accepted(index)
    return run_of({ member = "m1" }, {
      log(1, "m1", ("restored snapshot [index: %d,"):format(index)),
      log(2, "m1", '"saved snapshot to disk","snapshot-index":64}'), event(3, "m1", "restart"),
      log(4, "m1", '"constructed a snapshot from WAL record","snapshot-index":64,'),
    }, 4.1)
  end
  expect(causes.snapshots_out_of_order(accepted(71)) and not causes.snapshots_out_of_order(accepted(58)))
end)

case("a member sends the database that its defragmentation has put back", function()
  local function received(sender, extra)
    return damaged(causes.defragmentation_during_snapshot(run_of({ member = "m3" }, {
      event(0, "m2", "start"), event(0, "m3", "start"),
      log(1, "m2", "applying snapshot"), log(2, "m2", "starting defragment"), parsed(3, "m2", "installed snapshot", {}),
      log(4, "m2", "finished defragment"), event(8, "m3", "receive", { message_name = "MsgSnap", from = sender }),
      extra,
    }))) == "m3"
  end
  expect(received "m2")
  expect(not received "m1")
  expect(not received("m2", log(6, "m2", "applying snapshot")), "a later snapshot has replaced the file")
  expect(not received("m2", call(9, "m3", "ok", op("put", ""))), "the receiver has been up to date since")
  expect(not received("m2", log(4, "m2", "applySnapshot: opened snapshot backend")), "the snapshot came last")
end)

case("a snapshot that a crash interrupts leaves the database that a defragmentation has put back", function()
  local function explains(extra)
    return damaged(causes.defragmentation_during_snapshot(run_of({ member = "m2" }, {
      event(0, "m2", "start"),
      log(1, "m2", "applying snapshot"), log(2, "m2", "starting defragment"), parsed(3, "m2", "installed snapshot", {}),
      log(4, "m2", "finished defragment"), log(6, "m2", "applying snapshot"), event(8, "m2", "restart"), extra,
    }))) == "m2"
  end
  expect(explains())
  expect(not explains(parsed(7, "m2", "installed snapshot", {})), "the later snapshot has replaced the file")
end)

case("a defragmentation overlaps a snapshot that begins at the instant at which the one before ends", function()
  local function explains(ends_at)
    return damaged(causes.defragmentation_during_snapshot(run_of({ member = "m2" }, {
      event(0, "m2", "start"), parsed(1, "m2", "installed snapshot", {}), log(1, "m2", "applying snapshot"),
      log(2, "m2", "starting defragment"), log(2.5, "m2", "finished defragment"),
      parsed(ends_at, "m2", "installed snapshot", {}), event(8, "m2", "restart"),
    }))) == "m2"
  end
  expect(explains(3))
  expect(not explains(1.5))
end)

case("a member cannot catch up from a sender whose database a defragmentation has shortened", function()
  local function damage_of(f)
    return damaged(causes.defragmentation_during_snapshot(run_of({ member = "m1" }, {
      event(0, "m2", "start"), event(0, "m3", "start"), log(1, "m2", "applying snapshot"),
      log(f.begins_at or 2, "m2", "starting defragment"), parsed(3, "m2", "installed snapshot", {}),
      log(4, "m2", "finished defragment"), event(8, "m3", "receive", { message_name = "MsgSnap", from = "m2" }),
      log(8, "m2", "failed to write database snapshot out: " .. (f.error or "EOF")), f.extra,
    }, 100)))
  end
  expect(damage_of {} == "m3")
  expect(damage_of { begins_at = 3.5 } == "", "the defragmentation came after the snapshot")
  expect(damage_of { error = "broken pipe" } == "")
  expect(damage_of { extra = parsed(9, "m3", "installed snapshot", {}) } == "")
end)

case("a member has its former id only if it was removed and added before it started", function()
  local function damage_of(f)
    local function identity(time, member, id) return event(time, member, "identity", { member_id = id }) end
    return damaged(causes.former_id(run_of({ member = "m2" }, {
      event(0, "m1", "start"), event(0, "m2", "start"), identity(1, "m1", 0xa), identity(1, "m2", 0xb),
      event(3, "m2", f.loss or "wipe"),
      event(f.changed_at or 4, "m1", "configuration", { voter_ids = f.voters or { "a", "c" }, learner_ids = {} }),
      event(5, "m2", "restart"), identity(6, "m2", f.id or 0xb),
    })))
  end
  expect(damage_of {} == "m2")
  expect(damage_of { id = 0xc } == "")
  expect(damage_of { loss = "crash" } == "")
  expect(damage_of { voters = { "a" } } == "", "it was not added again")
  expect(damage_of { voters = { "a", "b", "c" } } == "", "it was not removed")
  expect(damage_of { changed_at = 5.5 } == "")
end)

case("a watch stalls behind the proxy only after a refusal", function()
  local function explains(has_symptom, refused_at)
    return causes.refusal_hidden_by_proxy { has_symptom = has_symptom, finding = { proxy_refused_at = refused_at } }
  end
  expect(explains(true, 2) and not explains(true, nil) and not explains(false, 2))
end)

case("a wrong store spreads with its snapshots, until a snapshot repairs it", function()
  local function damage_of(revision, ...)
    return damaged(causes.compaction_loses_revision(run_of({}, {
      event(0, "m1", "start"), event(0, "m2", "start"), log(2, "m1", "resume scheduled compaction at 9"),
      event(2.5, "m1", "applied", { revision = revision }), ...
    })))
  end
  local function snapshot(time, from, to)
    return event(time, to, "receive", { message_name = "MsgSnap", from = from })
  end
  local repair = { snapshot(4, "m3", "m1"), parsed(4.5, "m1", "installed snapshot", {}) }
  expect(damage_of(8) == "m1")
  expect(damage_of(9) == "")
  expect(damage_of(9, event(2.2, "c1", "return", { member = "m1", revision = 8 })) == "m1")
  expect(damage_of(9, event(2.2, "c1", "return", { member = "m1", revision = 0 })) == "")
  expect(damage_of(9, event(2.2, "c1", "return", { member = "m2", revision = 8 })) == "")
  expect(damage_of(9, event(2.7, "c1", "return", { member = "m1", revision = 8 })) == "")
  expect(damage_of(8, snapshot(3, "m1", "m2")) == "m1 m2")
  expect(damage_of(8, snapshot(1, "m1", "m2")) == "m1")
  expect(damage_of(8, log(3, "m2", "hashes must match")) == "m1 cluster")
  expect(damage_of(8, repair[1], repair[2], snapshot(5, "m1", "m2"), log(6, "m2", "hashes must match")) == "")
  expect(damage_of(8, event(3, "m1", "wipe")) == "")
end)

case("a member cannot start if it has lost the name of a snapshot that Raft has accepted", function()
  local function damage_of(f, ...)
    return damaged(causes.lost_snapshot_file(run_of({}, {
      event(0, "m2", "start"), log(f.accepted or 2, "m2", "[commit: 345] restored snapshot [index: 345, term: 4]"),
      event(3, "m2", "restart"), event(5, "m2", "restart"),
      event(5, f.member or "m2", f.kind or "name lost",
        { path = "/data/etcd/member/snap/" .. (f.name or "0000000000000159.snap.db"), offset = f.offset }), ...
    })))
  end
  expect(damage_of {} == "m2")
  expect(damage_of { accepted = 6 } == "", "the fix syncs the name before Raft hears of the snapshot")
  expect(damage_of { name = "0000000000000158.snap.db" } == "")
  expect(damage_of { member = "m3" } == "")
  expect(damage_of { kind = "disk lost", offset = 0 } == "")
  expect(damage_of({}, event(6, "m2", "role")) == "", "it has got through a start")
  expect(damage_of { name = "db" } == "")
  expect(damage_of({ name = "db" }, log(6, "m2", "snapshot file doesn't exist")) == "m2")
end)

case("a rejected transaction explains its keys, and one revision between two sides", function()
  local function explains(finding, members, ...)
    finding.member, finding.witness = members[1], { { member = members[1] }, { member = members[2], client = "c8" } }
    finding.checker = finding.checker or "history"
    local damage = damaged(causes.diverging_transaction(run_of(finding, {
      call(5, "m1", "compacted", op("get", "1s", { revision = 2 }), op("delete", "1s")),
      event(5, "m1", "commit"), event(5, "m2", "commit"), event(5, "m3", "commit"), ...,
    })))
    expect(damage == "cluster" or damage == "key a")
    return damage == "cluster"
  end
  local function put(time, member) return call(time, member, "ok", op("put", "", { key = "z" })) end
  expect(explains({ revision = 7, expected_revision = 8 }, { "m1", "m2" }))
  expect(not explains({ revision = 6, expected_revision = 8 }, { "m1", "m2" }))
  local function delete(key) return call(6, "m1", "ok", op("delete", "", { key = key })) end
  expect(explains({ revision = 6, expected_revision = 8 }, { "m1", "m2" }, delete "a"))
  expect(not explains({ revision = 6, expected_revision = 8 }, { "m1", "m2" }, delete "z"))
  expect(not explains({ revision = 7, expected_revision = 8 }, { "m1", "m1" }))
  expect(not explains({ revision = 7, expected_revision = 8 }, { "m3", "m2" }))
  expect(not explains({ key = "a", revision = 7, expected_revision = 8 }, { "m3", "m2" }))
  expect(explains({ key = "z" }, { "m3", "m2" }, event(6, "c8", "receive stream")), "a proxy hides the member")
  expect(not explains({ key = "z" }, { "m3", "m2" }, event(6, "c8", "receive stream", { from = "m2" })))
  expect(not explains({ key = "z" }, { "m1", "m2" }, put(6, "m1"), put(7, "m2"), put(8, "m1")))
  expect(explains({ key = "a" }, { "m1", "m2" }, put(6, "m1"), put(7, "m2"), put(8, "m1")))
  expect(explains({ checker = "lease", key = "a" }, { "m1", "m2" }))
  expect(not explains({ checker = "lease", key = "z" }, { "m1", "m2" }), "a lease of another key has ended early")
  expect(not explains({ checker = "assertion" }, { "m1", "m2" }))
  expect(explains({ checker = "assertion" }, { "m1", "m2" }, log(7, "m1", "found different hash values")))
end)

case("a rejected transaction explains a late difference only on a member that has just joined", function()
  local function explains(...)
    local finding = { checker = "history", member = "m1", revision = 7, expected_revision = 8,
      witness = { { member = "m1" }, { member = "m2", client = "c8" } } }
    return causes.diverging_transaction(run_of(finding, {
      call(-20, "m1", "compacted", op("get", "1s", { revision = 2 }), op("delete", "1s")),
      event(-20, "m1", "commit"), ...,
    }))
  end
  expect(explains(event(4, "m2", "start"), event(5, "m2", "commit")))
  expect(not explains(event(5, "m2", "commit")))
  local function change(time) return event(time, "c1", "invoke", { request_name = "MemberAdd" }) end
  expect(explains(event(-20, "m2", "commit"), change(-15), change(-8), change(-1)), "no client reads meanwhile")
  expect(not explains(event(-20, "m2", "commit"), change(-25), change(-8), change(-1)))
  expect(not explains(event(-19, "m2", "start"), event(-18, "m2", "commit")))
  expect(not explains(event(4, "m2", "start"), log(4.5, "m2", "applying snapshot"), event(5, "m2", "commit")))
end)

case("a watch from now gets only a write that overtook it", function()
  local function shown_at(time)
    return run_of({ member = "m1", key = "k", watch_key = "k", revision = 3, start_revision = 4, requested_revision = 0,
                    sent_at = 5 }, { event(time, "c1", "return", { member = "m1", revision = 3 }) })
  end
  expect(causes.write_during_watch_creation(shown_at(5.1)))
  expect(not causes.write_during_watch_creation(shown_at(4.9)))
end)

case("the acknowledged author of a revision counts, not a call that timed out", function()
  local put, delete = op("put", "1s", { key = "k" }), op("delete", "1s", { key = "j", range_end = "\0" })
  local function is_explained(first, second)
    local lost = call(1, "m1", "timeout", second, first)
    lost.reply.unknown = 1
    return "m1 key k" == damaged(causes.recreated_key_compacted(run_of({ checker = "assertion", member = "m1" }, {
      lost, call(1.1, "m1", "ok", first, second), event(1.2, "c2", "return", { revision = 2 }),
      log(2, "m1", "compact tree index 2"), log(10, "m1", 'range failed to find revision pair "revision-main":2'),
    })))
  end
  expect(is_explained(delete, put))
  expect(not is_explained(put, delete))
end)

case("a call that timed out may write much later, but not the revision of an acknowledged put", function()
  local function is_explained(other)
    local put, delete = op("put", "1s", { key = "k" }), op("delete", "1s", { key = "j", range_end = "\0" })
    local lost = call(1, "m1", "timeout", delete, put)
    lost.reply.unknown = 1
    return "m1 key k" == damaged(causes.recreated_key_compacted(run_of({ checker = "assertion", member = "m1" }, {
      lost, event(5, "c2", "return", { revision = 2 }), log(6, "m1", "compact tree index 2"),
      log(10, "m1", 'range failed to find revision pair "revision-main":2'), other,
    })))
  end
  expect(is_explained())
  expect(not is_explained(call(4, "m1", "ok", op("put", "", { key = "k" }))))
end)

case("a compaction takes only the events of its revisions", function()
  local function compacted(revision, range_end)
    local finding = { member = "m1", client = "c2", key = "k", revision = 2, start_revision = 2, sent_at = 1 }
    return run_of(finding, {
      call(1, "m1", "ok", op("put", "1s", { key = "k" }), op("delete", "1s", { key = "j", range_end = range_end })),
      log(2, "m1", "finished scheduled compaction at " .. revision),
    })
  end
  expect(causes.superseded_event_compacted(compacted(2, "\0")))
  expect(not causes.superseded_event_compacted(compacted(2, "")))
  expect(not causes.superseded_event_compacted(compacted(1, "\0")))
  local resumed = compacted(2, "\0")
  resumed.finding.start_revision, resumed.finding.requested_revision = 1, 2
  expect(causes.superseded_event_compacted(resumed))
  resumed.finding.requested_revision = 1
  expect(not causes.superseded_event_compacted(resumed))
end)

case("a lost rename brings back the snapshot's file and an older database", function()
  local function is_explained(f)
    return "m1" == damaged(causes.lost_database_rename(run_of({}, {
      event(0, "m1", "start"), log(1, "m1", 'applying snapshot "incoming-leader-snapshot-index":29,'),
      log(f.loaded or 90, "m1", 'kvstore restored "current-rev":19'),
      event(91, "m1", "name lost", { path = "/data/etcd/member/snap/" .. (f.lost or "db") }),
      event(92, "m1", "fault", { fault = f.tampering }),
      event(92, "m1", "restart"), log(92, "m1", f.start or "recovered v2 store"),
      log(92, "m1", f.line or "found unexpected non-snap file; skipping 000000000000001d.snap.db"),
      log(92, "m1", 'kvstore restored "current-rev":' .. (f.revision or 4)),
    }, 93)))
  end
  local skipping = 'Skipping snapshot backend "snapshot-index":29}'
  expect(is_explained {})
  expect(is_explained { start = "constructed a snapshot from WAL record", line = skipping })
  expect(not is_explained { line = skipping })
  expect(not is_explained { line = "found unexpected non-snap file; skipping 000000000000001c.snap.db" })
  expect(not is_explained { lost = "tmp123" })
  expect(not is_explained { tampering = "directory put back" })
  expect(not is_explained { loaded = 0.5 })
  expect(not is_explained { revision = 19 })
end)

case("a replayed update was rejected after any client had sent it", function()
  local function is_explained(sent_at, id)
    local finding = { member = "m1", listed_id = "ab", witness = { { returned_at = 10 }, { sent_at = sent_at } } }
    return causes.rejected_update_replayed(run_of(finding, {
      log(3, "m1", "Validation on configuration change failed"), event(5, "m1", "restart"),
      log(6, "m1", "updated member " .. id),
    }))
  end
  expect(is_explained(2, "ab"))
  expect(not is_explained(4, "ab"))
  expect(not is_explained(2, "cd"))
end)

case("a candidate is two changes behind only after a power loss has torn its log", function()
  local function damage_of(breaker, lost_file, commit)
    return damaged(causes.torn_commit_index(run_of({}, {
      event(8, "m3", "disk lost", { path = "/data/etcd/member/" .. lost_file, offset = 512 }),
      recovers(8.1, "m3", commit, 12), event(9, breaker, "breach", { text = "campaign two changes behind" }),
    })))
  end
  expect(damage_of("m3", "wal/0-0.wal", 9) == "cluster")
  expect(damage_of("m2", "wal/0-0.wal", 9) == "")
  expect(damage_of("m3", "snap/db", 9) == "")
  expect(damage_of("m3", "wal/0-0.wal", 11) == "")
end)

case("a removal is forgotten if a restart brings a voter back, and no member leads afterwards", function()
  local function matches(voters, commit, elected_at, leader, ...)
    return causes.forgotten_removal(run_of({}, {
      leads(elected_at, leader or "m1", 2), switches(3, "m1", "a"), event(5, "m1", "crash"), event(5, "m1", "restart"),
      recovers(5.1, "m1", commit, 7), switches(5.2, "m1", table.unpack(voters)), ...
    }))
  end
  expect(not matches({ "a", "b" }, 6, 1, "m2"), "the leader is still in office")
  expect(matches({ "a", "b" }, 6, 1, "m2", event(6, "m2", "crash")).since == 8)
  expect(not matches({ "a", "b" }, 6, 1, "m1", event(6, "m1", "commit", { index = 7 })), "that voter is a new one")
  expect(matches({ "a", "b" }, 6, 1))
  expect(not matches({ "a" }, 6, 1))
  expect(not matches({ "a", "b" }, 7, 1))
  expect(not matches({ "a", "b" }, 6, 8))
end)

case("a member uses an old configuration only while a follower has applied what it has committed", function()
  local function uses(time, member, ...)
    return event(time, member, "configuration", { voter_ids = { ... }, learner_ids = {} })
  end
  local function damage_of(f)
    return damaged(causes.two_changes_unapplied(run_of({}, {
      leads(1, f.leader or "m1", 2), uses(f.applied or 0.5, "m1", "a", "b", "c"), uses(8, "m2", "a", "b", "c", "d"),
      event(9.5, "m1", "breach", { text = (f.deed or "commit") .. " two changes behind" }),
      f.deposed and event(f.deposed, "m1", "role", { role_name = "follower" }),
    })))
  end
  expect(damage_of {} == "cluster")
  expect(damage_of { deed = "campaign", deposed = 9 } == "cluster")
  expect(damage_of { deed = "campaign", deposed = 5 } == "", "a follower waits for its changes")
  expect(damage_of { applied = 9 } == "")
  expect(damage_of { leader = "m3" } == "")
  expect(damage_of { deed = "vote" } == "")
end)

case("an update damages the entry of a learner only", function()
  local function damage_of(learner, is_listed_as_learner)
    return damaged(causes.updated_learner(run_of({ member = "m1", listed_id = "ab", learner = is_listed_as_learner }, {
      event(1, "m1", "configuration", { voter_ids = {}, learner_ids = { learner } }), log(2, "m1", "updated member ab"),
    })))
  end
  expect(damage_of("ab", false) == "ab")
  expect(damage_of("cd", false) == "")
  expect(damage_of("ab", true) == "")
end)

case("a member refuses writes only after a snapshot that skipped over 5,000 entries", function()
  local function matches(finding, index)
    local line = ("log [committed=10, applied=10] starts to restore snapshot [index: %d, term: 2]"):format(index)
    return causes.refusal_after_snapshot(run_of(finding, { log(3, "m1", line) }))
  end
  expect(matches({ member = "m1", error = "too many requests" }, 5011))
  expect(matches({ member = "m2", writer = "m1" }, 5011))
  expect(not matches({ member = "m1", error = "too many requests" }, 5010))
  expect(not matches({ member = "m1", error = "no leader" }, 5011))
  expect(not matches({ member = "m1", writer = "m2" }, 5011))
end)

case("a start is stuck on another only while that one is stuck too", function()
  local function matches(other)
    local events = { log(1, "m4", "Go Version"), log(1, "m5", "Go Version"), other }
    return causes.joint_start(run_of({ member = "m4" }, events))
  end
  expect(matches(nil))
  expect(not matches(recovers(2, "m5", 0, 0)))
  expect(not matches(event(2, "m5", "crash")))
end)

case("a removed leader answers alone only if the sole voter is another member", function()
  local function matches(...)
    return causes.read_on_removed_leader(run_of({ member = "m1", revision = 3, expected_revision = 4 }, {
      event(0, "m1", "identity", { member_id = -2 }), leads(1, "m1", 2), switches(9, "m1", ...),
    }))
  end
  expect(matches("b"))
  expect(not matches("fffffffffffffffe"))
  expect(not matches("b", "c"))
end)

case("a voter is stranded only if it never applied the removal of the last leader", function()
  local function matches(facts)
    return causes.stranded_voter(run_of({}, {
      event(0, "m1", "identity", { member_id = 0xa }), event(0, "m2", "identity", { member_id = 0xb }),
      switches(1, "m2", facts.peer or "a", "b"), leads(2, facts.leader or "m1", 2),
      switches(8, "m1", "b", facts.other_voter), event(facts.stopped or 9, "m1", "stopped"), facts.later,
    }))
  end
  expect(matches {})
  expect(not matches { peer = "c" })
  expect(not matches { leader = "m2" })
  expect(not matches { other_voter = "c" })
  expect(not matches { stopped = 5 })
  expect(not matches { later = switches(9, "m2", "b") })
  expect(not matches { later = event(9, "m2", "restart") })
end)

case("a sole voter misses only its predecessor's write, and only until its first commit", function()
  local function matches(facts)
    return causes.read_before_first_commit(run_of({ member = "m2", sent_at = facts.sent_at or 8.5, revision = 22 }, {
      event(0, "m2", "identity", { member_id = 0xb }), leads(1, facts.predecessor or "m1", 2),
      switches(8, "m2", "b", facts.other_voter),
      event(8, "c1", "return", { member = facts.writer or "m1", revision = facts.revision or 23 }),
      leads(9, "m2", 3), facts.fault and event(9, "m2", "fault", { fault = facts.fault }),
    }))
  end
  expect(matches {})
  expect(matches { sent_at = 9.01 })
  expect(not matches { sent_at = 9.5 })
  expect(not matches { other_voter = "c" })
  expect(not matches { predecessor = "m2" })
  expect(not matches { writer = "m2" })
  expect(not matches { revision = 22 })
  expect(not matches { fault = "directory put back" })
end)

case("a canceled watch seemed current only through a requested notification, while it caught up", function()
  local function matches(changes)
    local finding = {
      rule = "current watch canceled", member = "m1", progress_requested = true, sent_at = 9.9,
      requested_revision = 3, covered_revision = 5, last_revision = 0,
    }
    for name, value in pairs(changes) do finding[name] = value end
    return causes.requested_progress(run_of(finding, {}))
  end
  expect(matches {})
  expect(not matches { progress_requested = false })
  expect(not matches { requested_revision = 0 })
  expect(not matches { requested_revision = 6 })
  expect(not matches { last_revision = 5 })
  expect(not matches { sent_at = 5 })
end)

case("a forced cluster is damaged if its member leads with a learner of its snapshot", function()
  local function damage_of(learners, ...)
    return damaged(causes.learner_in_forced_snapshot(run_of({}, {
      parsed(5, "m1", "forced restart", {}),
      parsed(5, "m1", "configuration", { voters = { "9", "b" }, learners = { "a" } }),
      parsed(5.1, "m1", "configuration", { voters = { "b" }, learners = learners }), ...
    })))
  end
  expect(damage_of({ "a" }, leads(6, "m1")) == "cluster")
  expect(damage_of({ "a" }) == "")
  expect(damage_of({}, leads(6, "m1")) == "")
  expect(damage_of({ "c" }, leads(6, "m1")) == "")
end)

---@param count integer
---@param events table[]
---@return table[] events with so many messages of the watch stream of c2
local function with_watch_messages(count, events)
  for _ = 1, count do table.insert(events, event(9.9, "c2", "receive stream", { text = "receives Watch" })) end
  return events
end

---@param changes? table
---@return table finding a watch from revision 3 has missed a deletion at revision 7
local function missed_deletion(changes)
  local finding = {
    member = "m1", client = "c2", sent_at = 8, event = "delete", key = "a", watch_key = "a", revision = 7,
    requested_revision = 3, start_revision = 3,
  }
  for name, value in pairs(changes or {}) do finding[name] = value end
  return finding
end

case("a compaction hides a deletion only from a watch that goes on from its revision", function()
  local function matches(finding, compacted, message_count)
    local events = { log(9, "m1", "finished scheduled compaction at " .. compacted) }
    return causes.compacted_delete(run_of(finding, with_watch_messages(message_count, events)))
  end
  expect(matches(missed_deletion { requested_revision = 7 }, 7, 0))
  expect(matches(missed_deletion(), 7, 128))
  expect(not matches(missed_deletion(), 7, 4))

  local function is_in_progress(revision)
    local start = log(9, "m1", "store.index: compact " .. revision)
    return causes.compacted_delete(run_of(missed_deletion { requested_revision = 7 }, { start }))
  end
  expect(is_in_progress(7))
  expect(not is_in_progress(70))
  expect(not matches(missed_deletion(), 8, 128))
  expect(not matches(missed_deletion { event = "put" }, 7, 128))

  local at_start = missed_deletion { requested_revision = 7 }
  local elsewhere = log(8, "m2", "finished scheduled compaction at 7")
  expect(causes.compacted_delete(run_of(at_start, { elsewhere, log(9, "m1", "restore compact to 7") })))
  expect(not causes.compacted_delete(run_of(at_start, { elsewhere })))
end)

case("a compaction overtakes a watch unnoticed only if its queue was full", function()
  local function matches(compacted, message_count)
    local events = { log(9, "m1", "finished scheduled compaction at " .. compacted) }
    return causes.compaction_overtakes_watch(run_of(missed_deletion(), with_watch_messages(message_count, events)))
  end
  expect(matches(8, 128))
  expect(not matches(8, 4))
  expect(not matches(7, 128))
end)

case("a compaction overtakes a watch before it has finished, or while the stream's sender is held", function()
  local function matches(message_count, ...)
    return causes.compaction_overtakes_watch(run_of(missed_deletion(), with_watch_messages(message_count, { ... })))
  end
  local function compact(revision, status)
    local reply = status and { unknown = 0, status_name = status }
    return event(9, "c2", "invoke", { request_name = "Compact", compact_revision = revision, reply = reply })
  end
  expect(matches(128, compact(8, "ok")))
  expect(not matches(128, compact(7, "ok")))
  expect(not matches(128, compact(8, "future revision")))

  -- A request without a reply counts only while the member is compacting.
  local began = log(8.5, "m1", "store.index: compact 5")
  expect(matches(128, began, compact(8)))
  expect(not matches(128, compact(8)))
  expect(not matches(128, began, log(8.6, "m1", "finished scheduled compaction at 5"), compact(8)))

  local function hold(time, name) return event(time, "m1", "fault", { held_in = name }) end
  expect(matches(60, compact(8, "ok"), hold(9, "(*serverWatchStream).sendLoop")))
  expect(not matches(60, compact(8, "ok"), hold(9, "(*serverWatchStream).recvLoop")))
  expect(not matches(60, compact(8, "ok"), hold(7, "(*serverWatchStream).sendLoop")))
  expect(not matches(4, compact(8, "ok"), hold(9, "(*serverWatchStream).sendLoop")))
end)

case("a promotion is retried on a new leader only if that was elected during the call", function()
  local function matches(elected_at)
    return causes.retried_promotion(run_of({ listed_id = "ab" }, {
      leads(elected_at, "m1", 3), event(8, "c2", "invoke", { request_name = "MemberPromote", target_id = "ab" }),
      log(9.9, "m1", "error promoting member ab (membership: can only promote a learner member)"),
    }))
  end
  expect(matches(9))
  expect(not matches(7))
end)

case("a leader ignores a change only right after it has applied the previous one", function()
  local function matches(acknowledged_at, status, unknown)
    local updated = { time = acknowledged_at, status_name = status, unknown = 0 }
    return causes.change_before_advance(run_of({ checker = "expect" }, {
      event(1, "c2", "invoke", { request_name = "MemberUpdate", reply = updated }),
      event(3, "c2", "invoke", { request_name = "MemberPromote", reply = { time = 9, unknown = unknown } }),
      log(3.01, "m1", "ignoring conf change {} at config: possible unapplied conf change at index 7"),
    }))
  end
  expect(matches(3, "ok", 1))
  expect(not matches(2, "ok", 1))
  expect(not matches(4, "ok", 1))
  expect(not matches(3, "timeout", 1))
  expect(not matches(3, "ok", 0))
end)

case("a voter's log ends in an older term than it had committed", function()
  local function matches(earlier_commit, last_term)
    local function starts(time, commit, last_index, term)
      local line = { reports = "recovery", commit = commit, last_index = last_index, last_term = term }
      return event(time, "m2", "log", line)
    end
    local finding = { rule = "leader lacks a committed entry", member = "m1", term = 9 }
    return causes.truncated_entries_return(run_of(finding, {
      starts(2, earlier_commit, 70, 6), starts(8, 73, 111, last_term),
      event(9.9, "m1", "receive", { message_name = "MsgVoteResp", term = 9, from = "m2" }),
    }))
  end
  expect(matches(70, 3))
  expect(not matches(69, 3))
  expect(not matches(70, 8))
end)

case("a progress notification is older than a watch only if the sender was held at its creation", function()
  local function matches(held_at, last_revision, caller)
    local finding = { member = "m1", sent_at = 5, progress_requested = true, last_revision = last_revision }
    local stack = "mvcc.(*storeTxnRead).rangeKeys\nv3rpc." .. (caller or "(*serverWatchStream).sendLoop")
    local run = run_of(finding, { event(held_at, "m1", "fault", { stack = stack, span = 1 }) })
    run.has_symptom = true
    return causes.progress_before_creation(run)
  end
  expect(not matches(4.5, 0, "(*kvServer).Range"))
  expect(matches(4.5, 0))
  expect(not matches(3, 0))
  expect(not matches(6, 0))
  expect(not matches(4.5, 7))
end)

case("a member's log shows the rejection of a transaction whose client gave up", function()
  local function matches(logged_revision, unknown)
    local operations = { op("get", "1s", { revision = 48 }), op("delete", "1s") }
    local rejection = "failed to apply request txn:<request_range:<key:k revision:%d >> required revision is a future"
    local finding = { checker = "watch", member = "m1", key = operations[2].key, witness = {} }
    local reply = { time = 4, unknown = unknown }
    return causes.diverging_transaction(run_of(finding, {
      event(2, "c2", "invoke", { request_name = "Kv", operations = operations, reply = reply }),
      event(8, "m1", "commit"), event(8, "m2", "commit"), log(9, "m2", rejection:format(logged_revision)),
    }))
  end
  expect(matches(48, 1))
  expect(not matches(47, 1))
  expect(not matches(48, 0))
end)

case("a transaction in flight was rejected only if its member has compacted the revision", function()
  local function matches(compacted, member, client)
    local operations = { op("get", "1s", { revision = 27 }), op("put", "1s") }
    local finding = { checker = "watch", member = "m1", client = client, key = operations[2].key, witness = {} }
    return causes.diverging_transaction(run_of(finding, {
      event(2, "c2", "invoke", { request_name = "Kv", operations = operations }),
      event(8, "m1", "commit"), event(8, "m2", "commit"), log(9, member, "compact tree index " .. compacted),
    }))
  end
  expect(matches(28, "m1", "c2"))
  expect(not matches(27, "m1", "c2"))
  expect(not matches(28, "m2", "c2"))
  expect(not matches(28, "m1", "c3"))
end)

case("a warning panics only without a logger", function()
  local function matches(receiver)
    local frame = log(10, "m1", ("go.uber.org/zap.(*Logger).check(%s, 0x1)"):format(receiver))
    return causes.warning_without_logger(run_of({ member = "m1" }, { frame }))
  end
  expect(matches "0x0")
  expect(not matches "0xc000112000")
end)

case("the periodic check of 3.4 fails falsely only while an empty store is compacted", function()
  local function matches(...)
    return causes.hash_of_empty_store(run_of({ checker = "expect" }, {
      log(0, "m1", "$ etcd "), log(0, "m2", "$ etcd "), log(5, "m2", "finished scheduled compaction at 3"),
      log(6, "m1", "hash 1 at revision 4 from member ab, expected hash 2"),
      log(6.1, "m1", "alarm CORRUPT raised by peer ab"), ...
    }))
  end
  expect(matches())
  expect(not matches(call(1, "m1", "ok", op("put", ""))))
  expect(not matches(log(5.1, "m1", "finished scheduled compaction at 3")))
end)

case("a leader disagrees with itself only while it compacts an empty store", function()
  local function matches(compacted_at, ...)
    return causes.hash_of_empty_store(run_of({ checker = "expect" }, {
      log(compacted_at, "m1", "finished scheduled compaction at 3"),
      log(6, "m1", "mismatched hashes 1 and 2 for revision 4"),
      log(6.1, "m1", "alarm CORRUPT raised by peer ab"), ...
    }))
  end
  expect(matches(5.99))
  expect(not matches(5))
  expect(matches(5, log(5.5, "m1", "compact tree index")))
  expect(not matches(5.99, call(1, "m1", "ok", op("put", ""))))
end)

case("only the events that arrive with a watch's confirmation may lack their previous values", function()
  local function matches(confirmed_at)
    local finding = missed_deletion { witness = { {}, { returned_at = confirmed_at } } }
    return causes.event_before_watch_options(run_of(finding, {}))
  end
  expect(matches(10))
  expect(not matches(9.9))
end)

case("hashes differ at a start only while an empty store is compacted", function()
  local function matches(...)
    local mismatch = log(9.99, "m1", "a's hash 1 != b's hash 2 (revision 4, peer revision 4, compact revision 3)")
    local events = { log(9.9, "m1", "store.index: compact 3"), mismatch, ... }
    return causes.hash_of_empty_store(run_of({ checker = "assertion", member = "m1" }, events))
  end
  local put, delete = call(1, "m1", "ok", op("put", "")), call(2, "m1", "ok", op("delete", ""))
  expect(matches(put, delete))
  expect(matches(call(1, "m1", "ok", op("put", "", { has_lease = true }))))
  expect(not matches(put))
  expect(not matches(put, delete, call(3, "m1", "ok", op("put", ""))))
  expect(not matches(put, delete, log(9.91, "m1", "finished scheduled compaction at 3")))
end)

case("a stored hash differs only from that of a member which has not compacted an empty store", function()
  local function matches(...)
    local stored = 'finished scheduled compaction","compact-revision":4,"hash":7'
    local alarms = log(6.1, "m1", '"alarm raised","alarm":"CORRUPT"')
    return causes.hash_of_empty_store(run_of({ checker = "expect" }, {
      log(0, "m1", "$ etcd "), log(0, "m2", "$ etcd "), log(5, "m1", stored),
      log(6, "m1", 'Detected compaction hash mismatch","leader-revision":4'), alarms, ...
    }))
  end
  expect(matches())
  expect(not matches(call(1, "m1", "ok", op("put", ""))))
  expect(not matches(log(5.1, "m2", 'finished scheduled compaction","compact-revision":4,"hash":8')))
  expect(not matches(log(7, "m1", '"alarm disarmed","alarm":"CORRUPT"')))
end)

case("a follower's stored hash tells which revision the periodic check has compared", function()
  local function matches(answer, ...)
    return causes.hash_of_empty_store(run_of({ checker = "expect" }, {
      log(3, "m2", 'finished scheduled compaction","compact-revision":4,"hash":7,'),
      log(5, "m2", 'finished scheduled compaction","compact-revision":9,"hash":8,'),
      log(6, "m1", 'hashes must match","leader-compact-revision":9,"leader-hash":1,"follower-hash":' .. answer),
      log(6.1, "m1", '"alarm raised","alarm":"CORRUPT"'), ...
    }))
  end
  expect(matches(7))
  expect(not matches(70))
  expect(not matches(7, call(1, "m1", "ok", op("put", ""))))
end)

case("a check during a compaction fails falsely only if the store may be empty", function()
  local function matches(...)
    local finished = 'finished scheduled compaction","compact-revision":4,"hash":7,'
    return causes.hash_of_empty_store(run_of({ checker = "expect" }, {
      log(5, "m2", 'compact tree index","revision":4'), log(5.5, "m1", finished),
      log(5.6, "m2", finished),
      log(8, "m1", '"msg":"hashes must match","follower-compact-revision":4,"follower-hash":2'),
      log(8.1, "m1", '"alarm raised","alarm":"CORRUPT"'), ...
    }))
  end
  expect(matches())
  expect(not matches(call(1, "m1", "ok", op("put", ""))))
  expect(matches(log(5.55, "m1", "finished peer corruption check")))
  expect(not matches(log(5.7, "m1", "finished peer corruption check")), "the check began after the compactions")
end)

case("a shutdown waits for a peer only while that peer is silent", function()
  local function matches(message, ...)
    local events = {
      leads(1, "m1", 2), event(5, "m2", "power off"), log(10, "m1", "received terminated signal, shutting down..."),
      log(10.1, "m1", "finished leadership transfer"), ...
    }
    return damaged(causes.stop_beside_silent_peer(run_of({ checker = "expect", message = message }, events, 40)))
  end
  local answer = event(39, "c2", "return", { status_name = "ok" })
  expect(matches("waited 30 s for m1 to stop", answer) == "cluster")
  expect(matches "anything" == "cluster")
  expect(matches("anything", answer) == "m1")
  expect(matches "waited 30 s for m3 to stop" == "m1")
  expect(matches("anything", event(20, "m2", "restart")) == "")
  expect(matches("anything", log(11, "m1", "stopping peer b")) == "")
  expect(matches("anything", event(12, "m1", "stopped")) == "")
end)

case("a request meets a closed database only in a shutdown", function()
  local function matches(first_line, frame)
    local events = { log(9, "m1", first_line), log(10, "m1", "panic: tx closed"), log(10, "m1", frame) }
    return causes.request_after_close(run_of({ member = "m1", message = "tx closed" }, events))
  end
  local handler = "go.etcd.io/etcd/etcdserver/api/v3rpc.(*kvServer).Range"
  expect(matches("the member has been permanently removed from the cluster", handler))
  expect(matches("received terminated signal, shutting down...", handler))
  expect(not matches("stopped peer b", handler))
  expect(not matches("received terminated signal, shutting down...", "go.etcd.io/etcd/etcdserver.(*EtcdServer).apply"))
end)

case("a lease expires during its renewal only if it falls due while that is delayed", function()
  local function matches(sent_at, returned_at, ...)
    local finding = { lease = "ab", ttl = 5, renewal_sent_at = sent_at, renewal_returned_at = returned_at }
    return causes.renewal_during_expiry(run_of(finding, { leads(1, "m1", 2), confirms(2, "m1", "Grant"), ... }))
  end
  expect(matches(6.9, 8))
  expect(matches(6.9, 8, revokes(7.2, "m1", "leader")))
  local function revocation(status)
    return event(8.1, "c1", "invoke", { request_name = "Revoke", lease_id = "ab", reply = { status_name = status } })
  end
  expect(matches(6.9, 8, revokes(7.2, "m1", "leader"), revocation "lease not found"))
  expect(not matches(6.9, 8, revokes(7.2, "m1", "leader"), revocation "ok"))
  expect(not matches(4, 5))
  expect(not matches(7.1, 7.11))
  expect(not matches(7.3, 8, revokes(7.2, "m1", "leader")))
  expect(not matches(7.3, 7.6, revokes(7.5, "m1", "leader")), "the lease had expired before the renewal was sent")
  expect(matches(7.3, 7.6, confirms(2.2, "m1", "KeepAlive"), revokes(7.5, "m1", "leader")))
  expect(not matches(6.9, 8, revokes(9, "m1", "leader")))
  expect(not matches(6.9, 8, revokes(7.2, "m2", "leader")))
  expect(not matches(6.9, 8, leads(7.5, "m2", 3)))
end)
