-- Conditions of etcd's catalogue on made-up runs: each holds for its cause, and not when one fact differs.
local causes = require "causes"

local function run_of(signature, sentence, events)
  local run = { signature = signature, sentence = sentence, time = 10 }
  function run.select(_, kind, pattern, machine)
    local found = {}
    for _, event in ipairs(events) do
      if event.kind == kind and event.text:find(pattern or "") and (not machine or event.machine == machine) then
        found[#found + 1] = event
      end
    end
    return found
  end
  return run
end

local function event(time, machine, kind, text, fields)
  fields = fields or {}
  fields.time, fields.machine, fields.kind, fields.text = time, machine, kind, text
  return fields
end

local function permissions()
  local function lacking(access, ...)
    local sentence = "client 2's transaction on m1 (sent at 9.000 s) succeeded, but user \"u\" may not %s key \"a\""
    return run_of("", sentence:format(access), { event(9, "c2", "invoke", "txn", { operations = { ... } }) })
  end
  local function op(kind, branch, prev_kv) return { kind = kind, key = "a", branch = branch, prev_kv = prev_kv } end
  expect(causes.nested_transaction(lacking("write", op("put", "1s1f"))))
  expect(causes.nested_transaction(lacking("read", op("compare", "1s"))))
  expect(not causes.nested_transaction(lacking("read", op("compare", ""))))
  expect(not causes.nested_transaction(lacking("write", op("put", "1s1f"), op("delete", "1f"))))
  expect(not causes.nested_transaction(lacking("write", op("get", "1s1f"))))
  expect(causes.previous_value_in_transaction(lacking("read", op("put", "1s", true))))
  expect(not causes.previous_value_in_transaction(lacking("read", op("delete", "1s", true))))
  expect(not causes.previous_value_in_transaction(lacking("write", op("put", "1s", true))))

  local function granted(...)
    local events = {}
    for i, text in ipairs { ... } do events[i] = event(i, "c1", "invoke", "grant " .. text .. ' to role "r"') end
    return run_of("", 'may not write key "b"', events)
  end
  local single, wide = 'read access on "a"', 'read and write access on "a" (a range)'
  expect(causes.permission_not_reduced(granted(single, wide, single .. " (a range)")))
  expect(not causes.permission_not_reduced(granted(wide, single .. " (a range)")))
  expect(not causes.permission_not_reduced(granted(single, wide)))
end

local function leases()
  local sentence = "lease ab was gone by 10.000 s (m2 told client 1 that it does not exist)"
  local function elected(commit, extra)
    return run_of("lease: lease ended early", sentence, {
      event(1, "m1", "commit", "commits up to entry 9"), event(1, "m2", "commit", "commits up to entry " .. commit),
      event(2, "c1", "return", "← ok, lease ab", { member = "m1" }), event(9, "m2", "role", "leads", { term = 3 }),
      extra,
    })
  end
  local revocation = event(9.5, "m3", "revocation", "proposes to revoke lease ab as leader in term 4")
  expect(causes.lookup_before_commit(elected(8)))
  expect(not causes.lookup_before_commit(elected(9)))
  expect(not causes.lookup_before_commit(elected(8, revocation)))

  local function lookup(seconds) return run_of("", ("returned %d s, but its TTL is 7 s"):format(seconds), {}) end
  expect(causes.lookup_without_countdown(lookup(9223372036)))
  expect(not causes.lookup_without_countdown(lookup(9)))

  local function deposed(signature, successor_term, extra)
    return run_of(signature, sentence, {
      event(1, "m2", "role", "leads", { term = 3 }), event(2, "m3", "role", "leads", { term = successor_term }), extra,
    })
  end
  expect(causes.denied_lease(deposed("lease: lease denied in an old term", 4)))
  expect(not causes.denied_lease(deposed("lease: lease denied in an old term", 2)))
  expect(not causes.denied_lease(deposed("lease: lease denied in an old term", 4, revocation)))
  expect(not causes.denied_lease(deposed("lease: lease ended early", 4)))

  local function granted_at(time)
    return run_of("", "lease ab was gone", {
      event(1, "m1", "role", "leads", { term = 2 }), event(2, "m2", "role", "leads", { term = 3 }),
      event(3, "m1", "role", "follower"), event(time, "c1", "return", "← ok, lease ab"),
      event(9, "m1", "revocation", "proposes to revoke lease ab as follower"),
    })
  end
  expect(causes.promotion_after_demotion(granted_at(4)) and not causes.promotion_after_demotion(granted_at(2.5)))
end

local function renewals()
  local function proxied(...)
    return run_of("", "(a proxy acknowledged a TTL of 4 s for a request sent at 5.000 s)",
                  { event(1, "m1", "role", "leads", { term = 2 }), ... })
  end
  expect(causes.proxy_repeats_renewal(proxied()))
  expect(not causes.proxy_repeats_renewal(proxied(event(6, "m2", "role", "leads", { term = 3 }))))
  expect(not causes.proxy_repeats_renewal(proxied(event(4, "m2", "role", "leads", { term = 3 }))))

  local function renewed_at(time, extra)
    return run_of("", ("lease abcd (m1 acknowledged a TTL of 310 s for a request sent at %.3f s)"):format(time), {
      event(0, "m1", "log", "$ etcd --enable-lease-checkpoint"), event(2, "c1", "return", "← ok, lease abcd"),
      event(306, "m2", "role", "leads"), extra,
    })
  end
  expect(causes.checkpoint_after_renewal(renewed_at(302.4)))
  expect(not causes.checkpoint_after_renewal(renewed_at(301)))
  expect(not causes.checkpoint_after_renewal(renewed_at(304)))
  local function transfer(from, to) return event(from, "c2", "invoke", "transfer leader", { reply = { time = to } }) end
  expect(causes.checkpoint_after_renewal(renewed_at(304, transfer(303, 305))))
  expect(not causes.checkpoint_after_renewal(renewed_at(304, transfer(303, 303.9))))
  expect(not causes.checkpoint_after_renewal(renewed_at(304, transfer(304.1, 305))))

  local function dropped_at(time)
    return run_of("", "but 5 s were left at 3.000 s", { event(time, "m1", "log", "ignoring conf change") })
  end
  expect(causes.dropped_change(dropped_at(4)) and not causes.dropped_change(dropped_at(2)))
end

local function snapshots()
  local function accepted(index)
    local run = run_of("", "", {
      event(1, "m1", "log", ("restored snapshot [index: %d,"):format(index)),
      event(2, "m1", "log", '"saved snapshot to disk","snapshot-index":64}'), event(3, "m1", "restart", "restarts"),
      event(4, "m1", "log", '"constructed a snapshot from WAL record","snapshot-index":64,'),
    })
    run.machine = "m1"
    return run
  end
  expect(causes.snapshots_out_of_order(accepted(71)) and not causes.snapshots_out_of_order(accepted(58)))
end

local function watches()
  local function shown_at(time)
    return run_of("", 'on m1 delivered the put of "k" at revision 3, but it asked for "now" at 5.000 s',
                  { event(time, "c1", "return", "← ok", { member = "m1", revision = 3 }) })
  end
  expect(causes.write_during_watch_creation(shown_at(5.1)))
  expect(not causes.write_during_watch_creation(shown_at(4.9)))

  local function compacted(revision, range_end)
    local operations = {
      { kind = "put", key = "k", branch = "1s" }, { kind = "delete", key = "j", range_end = range_end, branch = "1s" },
    }
    return run_of("", 'on m1 (from revision 2) delivered revision 3 without the put of "k" at revision 2', {
      event(1, "c1", "invoke", "txn", { operations = operations, reply = { revision = 2, text = "ok" } }),
      event(2, "m1", "log", "finished scheduled compaction at " .. revision),
    })
  end
  expect(causes.superseded_event_compacted(compacted(2, "\0")))
  expect(not causes.superseded_event_compacted(compacted(2, "")))
  expect(not causes.superseded_event_compacted(compacted(1, "\0")))
  expect(causes.compaction_overtakes_watch(compacted(3, "")))
  expect(not causes.compaction_overtakes_watch(compacted(2, "")))
end

scenario "conditions" {
  seeds = 1, cluster = { members = 1 },
  run = function()
    permissions()
    leases()
    renewals()
    snapshots()
    watches()
  end,
}
