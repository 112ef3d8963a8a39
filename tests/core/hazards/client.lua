-- Hazards of etcd's client: one stream for all lease renewals, pings at least 10 s apart, growing reconnect
-- backoff, and watches that stay silent.

scenario "client: a lease that was granted late is kept alive" {
  tags = { "client", "lease" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    -- The first call of a run waits for the first election.
    local cli = c:client()
    local lease = cli:grant(2)
    lease:auto(true)
    expect(cli:put("k", "v", { lease = lease }), "the leased key is written")
    sleep(10*s)
    expect(cli:get("k") == "v", "the client keeps its lease")
  end,
}

-- Twelve clients hold a lease each. Those whose renewal stream goes to the hung member lose theirs; clients that
-- rotate endpoints lose none.
for renew, kept in pairs { stream = 8, turn = 12 } do
  scenario("client: leases while a follower hangs, renewed by " .. renew) {
    tags = { "client", "lease", "pause" }, seeds = 50,
    cluster = { members = 3 },
    network = { tcp = false },
    run = function(c)
      c:await_leader { within = 10*s }
      local probe = c:client { endpoints = { c:leader() } }
      for i = 1, 12 do
        local cli = c:client { renew = renew }
        local lease = cli:grant(8)
        lease:auto(true)
        cli:put("k" .. i, "v", { lease = lease })
      end
      sleep(4*s)
      local follower = c:followers()[1]
      follower:pause()
      sleep(15*s)
      record("kept", #probe:range("k", "l"))
      follower:resume()
    end,
    expect = { { stat = "mean", of = "kept", near = kept, within = 0.1 } },
  }
end

-- gRPC raises the ping interval to 10 s, so only a request deadline detects a hang sooner.
scenario "client: pings notice a member that hangs after ten seconds" {
  tags = { "client", "pause" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local follower = c:followers()[1]
    local function noticed(deadline, least)
      local pings = { every = 300*ms, timeout = 300*ms, least = least or 10*s }
      local cli = c:client { endpoints = { follower }, timeout = deadline, keepalive = pings }
      cli:put("a", "1")
      follower:pause()
      local began = now()
      local ok, err = cli:put("a", "2")
      expect(not ok and err.unknown, "the write has an unknown outcome")
      follower:resume()
      return now() - began
    end
    expect(noticed(5*s) >= 5*s - 1*ms, "a short request deadline expires before the ping")
    local after = noticed(60*s)
    expect(after > 9*s and after < 11*s, "the ping detects the hang after 10 s")
    expect(noticed(60*s, 300*ms) < 1*s, "a shorter ping interval detects the hang sooner")
  end,
}

-- Reconnects happen after 1, 2.6, 5.2 … 70 and 113 s, so a member that returns after 78 s is found late.
scenario "client: a member that was away for long is found late" {
  tags = { "client", "crash" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local follower = c:followers()[1]
    local usual = c:client { endpoints = { follower }, timeout = 10*min }
    local eager = c:client { endpoints = { follower }, timeout = 10*min, reconnect = 5*s }
    expect(usual:put("a", "1") and eager:put("b", "1"), "both clients are connected")
    follower:crash()
    sleep(78*s)
    follower:restart()
    local began = now()
    local late = usual:async("put", "a", "2")
    expect(eager:put("b", "2"), "the client with a short backoff reconnects")
    expect(now() - began < 10*s, "the client reconnects within its backoff limit")
    expect(late:await(), "the client with the default backoff reconnects")
    record("found_after", now() - began)
    expect(now() - began < 75*s, "the client reconnects when its backoff ends")
  end,
}

-- A watch on an isolated member is indistinguishable from an idle one.
scenario "client: a watch may ask for a leader" {
  tags = { "client", "watch", "partition" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local follower = c:followers()[1]
    local cli = c:client { endpoints = { follower } }
    cli:put("k", "1")
    local silent, careful = cli:watch("k"), cli:watch("k", { require_leader = true })
    c:isolate(follower)
    local began = now()
    local event, err = careful:next { within = 20*s }
    expect(event == false and err.code == "no leader", "a watch that requires a leader is canceled")
    expect(now() - began >= 3*E and now() - began <= 5*E, "the watch is canceled after three election timeouts")
    expect(c:client { endpoints = { c:leader() } }:put("k", "2"), "the majority accepts writes")
    event, err = silent:next { within = 20*s }
    expect(event == false and err.code == "timeout", "an ordinary watch stays open")
    local refused = cli:watch("k", { require_leader = true })
    event, err = refused:next { within = 1*s }
    expect(event == false and err.code == "no leader", "a new watch that requires a leader is rejected")
    c:heal()
    event = silent:next { within = 20*s }
    expect(event and event.value == "2", "the watch delivers after healing")
  end,
}

-- Raft drops proposals during a transfer, here to an unresponsive member.
scenario "client: a write that was dropped is reported, and not made" {
  needs = { "model" },
  tags = { "client", "transfer" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local cli = c:client { endpoints = { leader } }
    cli:put("a", "1")
    sleep(6*s)
    local follower = c:followers()[1]
    follower:pause()
    spawn(function() c:move_leader(follower) end)
    sleep(300*ms)
    local ok, err = cli:put("x", "1")
    expect(not ok and err.code == "raft proposal dropped" and not err.unknown, "the write fails with a definite error")
    ok, err = cli:grant(5)
    expect(not ok and err.code == "raft proposal dropped", "a dropped grant is not retried")
    follower:resume()
    c:await_leader { within = 10*s }
    expect(cli:get("x") == nil, "the dropped write has no effect")
  end,
}

-- After a rolling replacement of all members, a client that never syncs has no valid endpoint.
scenario "client: endpoints follow the membership" {
  tags = { "client", "membership" }, seeds = 20,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local before = c:members()
    local left, synced = c:client { timeout = 5*s }, c:client()
    expect(left:put("k", "1") and synced:put("k", "1"), "both clients can write")
    for _, m in ipairs(before) do
      sleep(6*s)
      expect(c:add_member {}, "a member is added")
      sleep(6*s)
      expect(c:remove_member(m), "an initial member is removed")
      sleep(2*s)
      expect(#synced:sync() == 3, "sync returns three endpoints")
    end
    expect(synced:put("k", "2"), "the client with updated endpoints can write")
    expect(not left:put("k", "2"), "the client with stale endpoints cannot write")
  end,
}

-- A member restarts at a new address. Its outgoing connections work, but it receives no snapshot until its URL is
-- updated.
scenario "client: a member returns at another address" {
  needs = { "model" },
  tags = { "client", "membership" }, seeds = 20,
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 10 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local m = c:followers()[1]
    local pinned = c:client { endpoints = { m }, timeout = 5*s }
    local cli = c:client()
    expect(pinned:put("a", "1"), "the member is reachable before it moves")
    m:crash()
    for i = 1, 200 do cli:put("k" .. i % 5, "v") end
    local url = m:move()
    expect(url ~= "http://" .. m.name .. ":2380", "the member has a new URL")
    sleep(5*s)
    expect(m.applied < c:leader().applied, "snapshots sent to the old address do not arrive")
    expect(not pinned:put("a", "2"), "a client using the old address fails")
    expect(c:update_member(m), "the member's URL is updated")
    c:await_converged { within = 1*min }
    local there = c:client()
    there:sync()
    expect(there:status(m), "a client reaches the new address")
  end,
}

-- An old leader's messages are delayed until after the next election.
scenario "network: messages that were held arrive after an election" {
  tags = { "network", "partition" }, seeds = 50,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local old, others, load = c:leader(), c:followers(), c:load { clients = 4, rate = 200 }
    sleep(1*s)
    c:hold(old, others)
    sleep(50*ms)
    local commit = old.commit
    local new = c:await_leader { other_than = old, within = 20*s }
    expect(old.commit <= commit + 200, "held entries do not commit")
    sleep(random() * 3*s)
    c:release(old, others)
    sleep(2*s)
    expect(new.term >= old.term and load.ok > 0, "delayed messages do not disrupt the new leader")
  end,
}

-- The election recipe: the leader publishes a value, and its key's revision is a fencing token.
scenario "election: one leads, and whoever comes next has a later revision" {
  tags = { "client", "lock", "lease" }, seeds = 50,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local leading, terms = 0, {}
    for i = 1, 4 do
      spawn(function()
        local cli = c:client()
        for _ = 1, 3 do
          local lease = cli:grant(random(2, 5))
          if lease then lease:auto(true) end
          local election = lease and cli:elect("office", { lease = lease, value = "c" .. i, within = 20*s })
          if election then
            terms[#terms + 1], leading = election.revision, leading + 1
            sleep(random(0.1, 1.0))
            if random(4) > 1 then cli:resign(election) end
            lease:auto(false)
          end
          if lease then lease:revoke() end
        end
      end)
    end
    sleep(random(1.0, 3.0))
    c:leader():crash()
    sleep(30*s)
    for i = 2, #terms do expect(terms[i] > terms[i - 1], "fencing tokens increase") end
    sometimes("a leader is elected", leading > 0)
  end,
}

scenario "election: what the leader says can be read and changed" {
  tags = { "client" }, seeds = 5,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local first, second, reader = c:client(), c:client(), c:client()
    expect(reader:elected("office") == nil, "the election has no leader yet")
    local election = first:elect("office", { value = "first" })
    local value, record = reader:elected("office")
    expect(value == "first" and record.create_revision == election.revision,
      "the fencing token is the key's create revision")
    expect(first:proclaim(election, "still first") and reader:elected("office") == "still first",
      "the leader can update its value")
    local _, err = second:elect("office", { value = "second", within = 2*s })
    expect(err.code == "timeout", "a second candidate waits")
    local waiting = second:async("elect", "office", { value = "second" })
    sleep(1*s)
    expect(first:resign(election), "the leader resigns")
    local next_one = waiting:await()
    expect(next_one.revision > election.revision and reader:elected("office") == "second",
      "the next candidate is elected")
    local ok
    ok, err = first:proclaim(election, "again")
    expect(not ok and err.code == "election: not leader", "a resigned leader cannot proclaim")
  end,
}

scenario "a client whose attempts to connect have timed out tries again" {
  seeds = 3, network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli = c:client { timeout = 1*s }
    c:isolate(cli)
    expect(cli:put("k", "lost") == false)
    sleep(60*s)
    c:heal()
    eventually(function() return cli:put("k", "v") end, { within = 3*min })
  end,
}
