-- The client API gives the same results on the model and on real etcd.

local function code(ok, err)
  expect(ok == false, "the request fails")
  return err.code
end

scenario "keys, transactions and errors" {
  cluster = { members = 1 },
  run = function(c)
    local cli = c:client()
    expect(cli:put("a", "1") == 2 and cli:put("b", "\0\255") == 3 and cli:put("c", "") == 4)
    local _, previous = cli:put("a", "2", { prev_kv = true })
    expect(previous.value == "1" and previous.version == 1)
    expect(cli:get("a", { rev = 2 }) == "1" and cli:get("b") == "\0\255" and cli:get("none") == nil)
    local range = cli:range("a", "z", { limit = 2, sort = "-mod" })
    expect(#range == 2 and range.more and range[1].key == "a" and range[2].key == "c")
    expect(cli:range("a", "z", { count_only = true }).count == 3)
    for relation, holds in pairs { ["="] = false, ["<"] = true, [">"] = false, ["!="] = true } do
      expect(cli:txn { compare = { { "a", "version", relation, 3 } } }.succeeded == holds)
    end
    local txn = cli:txn {
      compare = { { "a", "value", "=", "2" }, { "none", "create", "=", 0 }, { "b", "mod", "=", 3 } },
      success = { { "delete", "b" }, { "put", "d", "4" }, { "get", "d" } },
    }
    expect(txn.succeeded and txn.revision == 6 and txn.results[3].value == "4")
    expect(select(2, cli:delete("c", "e")) == 2)
    expect(cli:compact(5))
    expect(code(cli:get("a", { rev = 2 })) == "compacted")
    expect(code(cli:get("a", { rev = 99 })) == "future revision")
    expect(code(cli:put("", "v")) == "key is not provided")
    expect(code(cli:put("k", "v", { lease = 7 })) == "lease not found")
    expect(code(cli:put("k", ("x"):rep(1600 * KiB))) == "request too large")
    expect(cli:put("k", ("x"):rep(MiB)) and #cli:get("k") == MiB)
    expect(c[1]:defrag())
    c:await_converged()
    expect(c[1].role == "leader" and c[1].revision == 8 and cli:status(c[1]).leader == c[1].member_id)
  end,
}

scenario "leases, watches and locks across a failover" {
  arms = { "lease", "watch", "lock", "election", "vote", "log-matching" },
  run = function(c)
    local cli, rival = c:client(), c:client()
    local watch = rival:watch("k", { prev_kv = true })
    local lease = cli:grant(3*s)
    lease:auto(true)
    expect(cli:put("k", "v", { lease = lease }) and watch:next().value == "v")
    expect(select(2, lease:ttl { keys = true })[1] == "k" and lease:keepalive() == 3)
    expect(cli:leases()[1] == lease.id)
    local lock = cli:lock("lock", { lease = lease })
    local old = c:leader()
    old:crash()
    c:await_leader { other_than = old }
    sleep(5*s)
    expect(cli:get("k") == "v", "renewals keep the lease alive")
    cli:pause()
    local second = rival:lock("lock")
    expect(second.revision > lock.revision and watch:next().type == "delete")
    cli:resume()
    expect(lease:ttl() == nil and code(lease:keepalive()) == "lease not found")
    local first = rival:elect("e", { lease = second.lease, value = "a" })
    local again = rival:elect("e", { lease = second.lease, value = "b" })
    expect(again.revision == first.revision and rival:elected("e") == "b", "a second campaign keeps its key")
    expect(rival:resign(again) and rival:unlock(second))
    local revision = rival:put("other", "v")
    sleep(200*ms)
    watch:progress()
    eventually(function() return watch.revision == revision end)
    expect(rival:compact(revision))
    sleep(200*ms)
    expect(code(rival:watch("k", { rev = 2 }):next()) == "compacted")
  end,
}

scenario "membership, leadership transfer and a new address" {
  run = function(c)
    c:await_healthy()
    local learner = c:add_member { learner = true }
    eventually(function() return learner.role == "learner" end)
    eventually(function() return c:promote(learner) end, { every = 200*ms })
    c:await_healthy()
    expect(c:move_leader(learner) and c:leader() == learner)
    expect(c:remove_member(c[1]))
    eventually(function() return c[1].exit == "removed" end)
    c[2]:move()
    expect(c:update_member(c[2]))
    expect(c:client():put("k", "v"))
    c:await_converged()
    expect(#c:client():members() == 3 and c[2].store_hash == learner.store_hash)
    expect(c[2].commit == learner.commit and c[2].term == learner.term)
    learner:stop()
    eventually(function() return learner.exit == "stopped" end)
  end,
}

scenario "a quota raises an alarm until it is lifted" {
  cluster = { members = 1, quota = 256 * KiB },
  run = function(c)
    local cli = c:client()
    eventually(function() return not cli:put("k", ("x"):rep(64 * KiB)) end, { every = 150*ms })
    expect(cli:alarms()[1].alarm == "no space")
    c[1]:crash()
    c[1]:restart { quota = 16 * MiB }
    expect(cli:disarm() and #cli:alarms() == 0 and cli:put("k", "v"))
  end,
}
