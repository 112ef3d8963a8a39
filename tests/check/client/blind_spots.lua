-- The scenarios of blind_spots.sh.

-- The compaction deletes the live value, which shows after a restart. https://github.com/etcd-io/etcd/issues/22376
scenario "a key is deleted and put in one revision" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    client:watch("k", { prev_kv = true })
    expect(client:put("k", "old"))
    local reply = assert(client:txn { success = { { "delete", "k", "\0" }, { "get", "k" }, { "put", "k", "new" } } })
    expect(client:txn { success = { { "put", "z", "new" }, { "get", "z" }, { "delete", "z", "\0" } } })
    expect(client:get("k") == "new")
    sleep(1*s) -- A poll reads the store after a write. It must not be the first read after the compaction.
    if param("compact", true) then expect(client:compact(reply.revision)) end
    sleep(30*ms)
    c[1]:crash()
    c[1]:restart()
  end,
}

-- The leader's apply loop is late, and it renews a lease whose revocation a follower has acknowledged.
scenario "a lease is renewed after its revocation" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local holder, operator = c:client { endpoints = c:leader() }, c:client { endpoints = c:followers()[1] }
    local lease = assert(holder:grant(10*s))
    expect(holder:put("k", "v", { lease = lease }))
    at("before:func lease.(*lessor).Revoke", { member = c:leader(), nth = 1, hold = 300*ms }, function() end)
    expect(operator:lease(lease.id):revoke())
    expect(operator:get("k") == nil)
    lease:keepalive()
  end,
}

scenario "a lease is looked up through renewals and an election" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local client = c:client { timeout = 1*s }
    local lease = assert(client:grant(20*s))
    for i = 1, 24 do
      client:put("k" .. i % 3, "v", { lease = i % 2 == 0 and lease or nil })
      if i % 10 == 0 then lease:keepalive() end
      if i == 12 then c:leader():crash() end
      lease:ttl { keys = true }
      sleep(400*ms)
    end
  end,
}

-- The voter's wall clock is behind, so its tokens have expired on the learner, which issues none.
scenario "a learner refuses every token" {
  seeds = 1, limit = 40*s,
  cluster = { members = 1, auth = true, auth_token = "jwt", auth_ttl = 3*s },
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    expect(c:add_member { learner = true })
    c[1]:clock { jump = -10*s }
    sleep(4*s)
  end,
}

scenario "a watch is cancelled without a connection" {
  seeds = 1, cluster = { members = 1 }, limit = 30*s,
  run = function(c)
    c:await_healthy()
    local watch = c:client { reconnect = 1*s }:watch("k")
    sleep(100*ms)
    c[1]:crash()
    sleep(100*ms)
    watch:cancel()
    c[1]:restart()
    c:await_healthy()
    expect(c:client():put("k", "v"))
  end,
}

-- Like Go's client, the built-in one puts its watches on one stream, which keeps its first token.
-- https://github.com/etcd-io/etcd/issues/12385
scenario "a second watch follows the expiry of a token" {
  seeds = 1, cluster = { members = 1, auth = true, auth_ttl = 3*s },
  run = function(c)
    local client = c:client()
    local first, cancelled = client:watch("a"), client:watch("c")
    expect(client:put("a", "value") and first:next { within = 2*s })
    cancelled:cancel()
    if not param("keep", true) then first:cancel() end
    sleep(6*s)
    local second = client:watch("b")
    sleep(100*ms)
    expect(client:put("b", "value"))
    expect(second:next { within = 2*s }, "the second watch works")
  end,
}
