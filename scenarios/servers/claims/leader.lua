-- The leader fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "guarantees"

scenario "a failed leader is replaced" {
  claims = { "leader.elected", "leader.election-time", "leader.no-writes" },
  measures = { ["leader.elected"] = { "terms_used" }, ["leader.election-time"] = { "election_time" },
               ["leader.no-writes"] = { "write_gap" } },
  seeds = 3 * common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local term, survivors, gap = old.term, c:followers(), nil
    common.kill(old)
    local failed = now()
    spawn(function() gap = common.time_to_write(c, survivors) end)
    local new = c:await_leader { other_than = old }
    local H = common.heartbeat -- The last heartbeat can precede the failure by this much.
    expect(gap == nil, "no write is acknowledged before the election ends")
    expect(now() - failed >= guarantees.earliest_campaign(common.election, H) - H,
      "no follower campaigns before its timeout")
    expect(new.term > term, "the new leader has a higher term")
    record("election_time", now() - failed)
    record("terms_used", new.term - term)
    eventually(function() return gap end)
    record("write_gap", gap)
  end,
  expect = { { stat = "median", of = "election_time", min = common.election - common.heartbeat,
               max = 2 * common.longest_election } },
}

scenario "a write during the election waits for the new leader" {
  claims = { "leader.queued" },
  note = guarantees.notes["leader.queued"],
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local others = shuffle(c:followers())
    local member = table.remove(others, 1)
    local client = common.client_of(c, member, common.patience)
    old:crash()
    for _, other in ipairs(others) do other:pause() end -- Prolongs the election, so that a write arrives during it.
    local failed, forwarded = now(), client:async("put", "forwarded", "v")
    eventually(function() return member.leader == nil end)
    local sent, queued = now(), client:async("put", "queued", "v")
    sleep(200*ms)
    expect(not queued.done, "the write waits")
    for _, other in ipairs(others) do other:resume() end
    expect(queued:await(), "the write succeeds after the election")
    record("queued_for", now() - sent)
    local ok, err = forwarded:await()
    expect(not ok and err.unknown, "the forwarded write ends with an unknown outcome")
    record("forwarded_fails_after", now() - failed)
  end,
}

scenario "uncommitted writes are lost, committed ones are kept" {
  claims = { "leader.uncommitted" },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client = common.client_of(c, old, 100*ms)
    for i = 1, 5 do expect(client:put("committed/" .. i, "v")) end
    c:isolate(old)
    for i = 1, 3 do expect(not client:put("uncommitted/" .. i, "v"), "an isolated leader acknowledges nothing") end
    old:power_off()
    local reader = common.client_of(c, c:await_leader { other_than = old })
    expect(reader:put("after", "v"))
    c:heal()
    old:restart()
    c:await_healthy()
    local kept, revived = reader:range("committed/", "committed0"), reader:range("uncommitted/", "uncommitted0")
    expect(#kept == 5, "every acknowledged write survives")
    expect(#revived == 0, "entries that only the old leader had are overwritten")
    record("committed_kept", #kept)
    record("uncommitted_kept", #revived)
  end,
}

scenario "a new leader extends a lease" {
  claims = { "leader.lease-extended", "leader.lease-kept" },
  measures = { ["leader.lease-extended"] = { "life_after_election" }, ["leader.lease-kept"] = { "lease_life" } },
  arms = { "lease" },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client, granted = c:client { endpoints = c:followers() }, now()
    expect(client:put("k", "v", { lease = client:grant(4*s) }))
    sleep(2*s)
    common.kill(old)
    c:await_leader { other_than = old }
    local elected = now()
    local deleted = common.await_deletion(client, "k")
    expect(deleted - elected >= 4*s, "the lease gets its full TTL again")
    record("life_after_election", deleted - elected)
    record("lease_life", deleted - granted)
  end,
}

scenario "the leader's disk stalls" {
  claims = { "disk.slow-leader" },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client = common.client_of(c, old)
    old:disk { stall = 30 * math.max(E, 1*s) }
    client:async("put", "k", "v")
    local stalled = now()
    c:await_leader { other_than = old, within = 20 * math.max(E, 1*s) }
    record("replaced_after", now() - stalled)
  end,
}
