-- The leader fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, elections, guarantees = require "common", require "elections", require "faultline.guarantees"

---@return number seconds by which polling may delay the news of a leader
local function poll_delay() return common.on_etcd(0) or math.max(E / 2, 0.5*s) end

---A split vote can prolong any one election. For etcd the median over all seeds decides. A driver gets further
---attempts instead, so that each run has a result.
---@param c faultline.cluster
---@param failed faultline.member
---@param elapsed number the duration of the first election
local function expect_prompt_election(c, failed, elapsed)
  local bound = 2*E + poll_delay()
  for _ = 1, 3 do
    if elapsed <= bound then break end
    failed:restart()
    failed = common.settle(c)
    common.kill(failed)
    local began = now()
    common.await_successor(c, failed)
    elapsed = now() - began
  end
  expect(elapsed <= bound, "one of four elections ends within two election timeouts")
end

scenario "a failed leader is replaced" {
  claims = { "leader.elected", "leader.election-time", "leader.no-writes" },
  measures = { ["leader.elected"] = { "terms_used" }, ["leader.election-time"] = { "election_time" },
               ["leader.no-writes"] = { "write_gap" } },
  needs = common.needs("leader"),
  -- Another system than etcd may lack failover, or have too few members for it.
  intends = not common.is_etcd and { "failed_requests", "skipped_assertion" } or nil,
  seeds = (common.on_etcd(3) or 1) * common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local term, survivors = old.term, c:followers()
    local gap, has_tried, election_time
    record("detection_time", E)
    common.kill(old)
    local failed = now()
    spawn(function() gap, has_tried = common.try_to_write(c, survivors), true end)
    claim("leader.elected", function()
      local new = common.await_successor(c, old)
      election_time = now() - failed
      record("election_time", election_time)
      if common.is_etcd then expect(new.term > term, "the new leader has a higher term") end
      if offers("status") then record("terms_used", new.term - term) end
    end, common.FAULT_TOLERANT)
    while not has_tried do sleep(10*ms) end
    if gap then record("write_gap", gap) end
    claim("leader.no-writes", function()
      expect(not gap or election_time and gap + poll_delay() >= election_time,
        "no write is acknowledged before the election ends")
    end, common.FAULT_TOLERANT)
    if offers("failover") and #c > 2 then expect(gap, "a majority accepts writes after the failover") end
    claim("leader.election-time", function()
      expect(election_time, "another member becomes the leader")
      if not common.is_etcd then return expect_prompt_election(c, old, election_time) end
      local H = common.heartbeat -- The last heartbeat can precede the failure by this much.
      expect(election_time >= guarantees.earliest_campaign(common.election, H) - H,
        "no follower campaigns before its timeout")
    end, common.FAULT_TOLERANT)
  end,
  expect = common.on_etcd { { stat = "median", of = "election_time", min = common.election - common.heartbeat,
                              max = 2 * common.longest_election } },
}

scenario "a write during the election waits for the new leader" {
  claims = { "leader.queued" },
  note = common.on_etcd(guarantees.notes["leader.queued"]),
  needs = common.needs("leader"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local others = shuffle(c:followers())
    local member = table.remove(others, 1)
    local client = common.pinned_to(c, member, common.patience())
    common.put(common.client_of(c, old), "before", "v") -- A system that refutes the claim may accept no other write.
    old:crash()
    for _, other in ipairs(others) do other:pause() end -- Prolongs the election, so that a write arrives during it.
    claim("leader.queued", function()
      local failed, forwarded = now(), client:async("put", "forwarded", "v")
      common.await("the member notices that it has no leader", function() return member.leader == nil end)
      local sent, queued = now(), client:async("put", "queued", "v")
      sleep(200*ms)
      expect(not queued.done, "the write waits")
      for _, other in ipairs(others) do other:resume() end
      expect(queued:await(), "the write succeeds after the election")
      record("queued_for", now() - sent)
      if not common.is_etcd then return end
      local ok, err = forwarded:await()
      expect(not ok and err.unknown, "the forwarded write ends with an unknown outcome")
      record("forwarded_fails_after", now() - failed)
    end, common.FAULT_TOLERANT)
  end,
}

scenario "uncommitted writes are lost, committed ones are kept" {
  claims = { "leader.uncommitted" },
  needs = common.needs("leader"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client, acknowledged = common.client_of(c, old, common.scaled(100*ms)), {}
    for i = 1, 5 do
      acknowledged[i] = "committed-" .. i
      common.put(client, acknowledged[i], "v")
    end
    client = common.pinned_to(c, old, common.scaled(100*ms))
    c:isolate(old)
    claim("leader.uncommitted", function()
      for i = 1, 3 do
        if client:put("uncommitted-" .. i, "v") then table.insert(acknowledged, "uncommitted-" .. i) end
      end
      if common.is_etcd then expect(#acknowledged == 5, "an isolated leader acknowledges nothing") end
      common.power_off(old)
      local reader = common.client_of(c, common.await_successor(c, old))
      common.put(reader, "after", "v")
      c:heal()
      old:restart()
      c:await_healthy()
      for _, key in ipairs(acknowledged) do
        common.expect_value(reader, key, "v", "every acknowledged write survives")
      end
      local revived = 0
      for i = 1, 3 do revived = revived + (reader:get("uncommitted-" .. i) ~= nil and 1 or 0) end
      if common.is_etcd then expect(revived == 0, "entries that only the old leader had are overwritten") end
      record("committed_kept", #acknowledged)
      record("uncommitted_kept", revived)
      if not (offers("failover") or claim("leader.elected")) then return end
      elections.expect_witness_to_prevail(c, choose(c:followers()), common.is_durable)
      -- A stale member campaigns first in about one election of three. On etcd, the checkers see each vote.
      for _ = 1, common.on_etcd(0) or 3 do
        elections.expect_witness_to_prevail(c, choose(c:followers()), false)
        elections.expect_longer_log_to_lose(c)
      end
    end, common.FAULT_TOLERANT)
  end,
}

scenario "a new leader extends a lease" {
  claims = { "leader.lease-extended", "leader.lease-kept" },
  measures = { ["leader.lease-extended"] = { "life_after_election" }, ["leader.lease-kept"] = { "lease_life" } },
  arms = common.on_etcd { "lease" },
  needs = common.needs("leases", "leader"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client, granted = c:client { endpoints = c:followers() }, now()
    local ttl, deleted = common.put_with_lease(client, "k", math.ceil(common.scaled(4*s))), nil
    record("granted_life", ttl)
    sleep(ttl / 2)
    common.kill(old)
    claim("leader.lease-extended", function()
      common.await_successor(c, old)
      local elected = now()
      deleted = common.await_deletion(client, "k")
      record("life_after_election", deleted - elected)
      expect(deleted - elected >= ttl - poll_delay(), "the lease gets its full TTL again")
    end, common.FAULT_TOLERANT)
    claim("leader.lease-kept", function()
      expect(deleted, "the lease expires under a new leader")
      record("lease_life", deleted - granted)
      expect(deleted - granted >= ttl, "the lease lasts for its TTL")
    end, common.FAULT_TOLERANT)
  end,
}

scenario "a deposed leader is asked to renew a lease" {
  claims = { "leader.lease-kept" },
  needs = common.needs("leases", "leader"),
  seeds = 3,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client, reader = common.pinned_to(c, old, common.scaled(1*s)), c:client { endpoints = c:followers() }
    local ttl = math.ceil(10*E)
    local lease = client:grant(ttl)
    expect(client:put("k", "v", { lease = lease }))
    c:isolate(old)
    claim("leader.lease-kept", function()
      common.await_successor(c, old)
      sleep(4*E) -- By now the old leader has stepped down, and the new one's extension would not cover a renewal.
      local sent = now()
      local renewed_for = lease:keepalive()
      record("late_renewals", renewed_for and 1 or 0)
      if not renewed_for then return end
      expect(common.await_deletion(reader, "k") >= sent + renewed_for, "an acknowledged renewal lasts for its TTL")
    end, common.FAULT_TOLERANT)
  end,
}

scenario "the leader's disk stalls" {
  claims = { "disk.slow-leader" },
  needs = common.needs("leader"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local client = common.client_of(c, old)
    expect(client:put("k", "before"))
    old:disk { stall = 30 * math.max(E, 1*s) }
    client:async("put", "k", "v")
    local stalled = now()
    claim("disk.slow-leader", function()
      common.await_successor(c, old, 20 * math.max(E, 1*s))
      record("replaced_after", now() - stalled)
    end, common.FAULT_TOLERANT)
  end,
}
