-- A majority fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, elections = require "common", require "elections"

---A second outage, which only followers survive. The member that ends it is stale, so a survivor has to lead.
---@param c faultline.cluster with a bare quorum running
---@param stale faultline.member? down since the first outage
local function lose_leader_too(c, stale)
  local leader = c:await_leader()
  local survivors = c:followers()
  if c:is_quorum(survivors, c:members()) then return end -- With weights, the leader may not be needed.

  common.kill(leader)
  claim("majority.no-writes", function()
    expect(not common.writes_during_outage(c, survivors), "followers without a quorum accept no write")
  end)
  local is_enough = stale and c:is_quorum({ stale, table.unpack(survivors) }, c:members())
  local returning = offers("failover") and is_enough and stale or leader
  returning:restart()
  claim("majority.recovers", function() common.time_to_write(c, { returning, table.unpack(survivors) }) end)
end

scenario "a failed majority stops writes until it returns" {
  claims = { "majority.no-writes", "majority.recovers", "majority.lease-kept" },
  measures = { ["majority.no-writes"] = { "write_fails_after" }, ["majority.recovers"] = { "recovery_time" },
               ["majority.lease-kept"] = { "life_after_recovery" } },
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    -- A failure would otherwise end the run before it is known that this claim does not apply.
    if not offers("leases") then claim("majority.lease-kept", function() end, "leases") end
    local leader = common.settle(c)
    local client, failed, ttl = common.client_of(c, leader, common.patience()), c:followers(), 4 * math.ceil(E)
    if offers("leases") then
      ttl = common.put_with_lease(client, "leased", ttl)
      record("granted_life", ttl)
    end
    if #c > 1 and c:is_quorum({ leader }, c:members()) then return end

    local survivors = { leader } -- Too few for a quorum.
    while #survivors + 1 < #c - c:spare(#c) do
      local m = table.remove(failed, random(#failed))
      if c:is_quorum({ m, table.unpack(survivors) }, c:members()) then
        table.insert(failed, m)
        break
      end
      table.insert(survivors, m)
    end
    for _, m in ipairs(failed) do common.kill(m) end
    local began = now()
    local has_stopped = claim("majority.no-writes", function()
      expect(not client:put("k", "v"), "no write succeeds without a quorum")
      record("write_fails_after", now() - began)
      if common.is_etcd then return expect(c:leader() == nil, "the leader has stepped down") end
      expect(not common.writes_during_outage(c, survivors), "no write succeeds later in the outage")
    end)
    if offers("leases") then sleep(math.max(began + ttl + E - now(), 0)) end
    repeat
      table.insert(survivors, table.remove(failed, random(#failed)))
      survivors[#survivors]:restart()
    until #failed == 0 or c:is_quorum(survivors, c:members())
    local has_recovered = claim("majority.recovers", function()
      record("recovery_time", common.time_to_write(c, { leader }))
    end)
    claim("majority.lease-kept", function()
      local recovered = now()
      common.expect_value(client, "leased", "v", "an outage longer than the TTL does not expire the lease")
      local life = common.await_deletion(client, "leased") - recovered
      record("life_after_recovery", life)
      -- Expiry takes a moment, so a lease whose time is over may still pass the read above.
      if common.is_etcd then expect(life >= ttl / 2, "the lease keeps the time that it had before the outage") end
    end, "leases")
    if has_stopped and has_recovered then lose_leader_too(c, failed[1]) end
  end,
}

---A rebuilt cluster must be as durable as the original, both for the key "k" that it began with and for new writes.
---@param c faultline.cluster
---@param members faultline.member[]
local function expect_durable(c, members)
  if not common.is_durable then return end
  c:await_healthy()
  common.put(c:client { endpoints = members }, "rebuilt", "v")
  for _, m in ipairs(members) do common.interrupt(m) end
  common.restart(members)
  c:await_healthy()
  local client = c:client { endpoints = members }
  for _, key in ipairs { "k", "rebuilt" } do
    common.expect_value(client, key, "v", "the rebuilt cluster keeps its data across a restart")
  end
end

scenario "the survivor of a lost majority is forced into a new cluster" {
  claims = { "majority.disaster" },
  note = common.on_etcd("stop the survivor gracefully: after a kill, etcd's --force-new-cluster can drop applied "
    .. "entries from its log, and members added later never get them"),
  needs = common.needs("force"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local survivor, size = common.settle(c), #c
    common.put(c:client { endpoints = common.all(c) }, "k", "v")
    local lease = common.is_etcd and assert(c:client { endpoints = survivor }:grant(5*s))
    sleep(common.scaled(500*ms))
    common.wipe(c:followers())
    survivor:stop()
    local deadline = now() + 10*E
    eventually(function() return not survivor.alive or not common.is_etcd and now() > deadline end)
    if survivor.alive then survivor:crash() end -- Ignoring SIGTERM breaks no guarantee of a driver.
    claim("majority.disaster", function()
      local began = now()
      expect(c:force_new_cluster(survivor), "the survivor leads a cluster of its own")
      common.time_to_write(c, { survivor })
      record("forced_recovery_time", now() - began)
      common.expect_value(common.client_of(c, survivor), "k", "v", "the survivor keeps its data")
      if lease then
        local inherited = common.client_of(c, survivor):lease(lease.id)
        common.await("an inherited lease expires", function() return inherited:ttl() == nil end)
      end
      expect_durable(c, { survivor })
      if not offers("change") then return end
      local added = c:add_member {}
      expect(added, "the new cluster can grow")
      c:await_healthy()
      common.expect_value(common.client_of(c, added), "k", "v", "a new member gets the survivor's data")
      -- On etcd, the checkers see whether a member syncs before it acknowledges.
      if common.is_etcd or not (common.is_durable and offers("failover")) then return end
      if size < common.FAULT_TOLERANT then return end
      expect(c:add_member {}, "the new cluster can grow to three members")
      c:await_healthy()
      elections.expect_witness_to_prevail(c, added, true)
    end)
  end,
}

---Takes a backup under load, and returns it with a function that checks the restored store.
---@alias claims.back_up fun(c: faultline.cluster): faultline.backup|false, fun(client: faultline.client)

---@type claims.back_up
local function back_up_revisions(c)
  local reader = c:client { endpoints = common.all(c) }
  local load = c:load { rate = 20, mix = { put = 1 }, keys = 10 }
  sleep(500*ms + random() * s)
  local backup = c:backup(choose(c:members()))
  expect(backup, "the member streams a backup")
  sleep(500*ms)
  load:stop()
  local saved = reader:range("\0", "\0", { rev = backup.revision })
  return backup, function(client)
    local restored = client:range("\0", "\0")
    expect(restored.revision == backup.revision and #restored == #saved, "the store is that of the backup")
    for i, pair in ipairs(saved) do
      expect(restored[i].key == pair.key and restored[i].value == pair.value, "every key has its saved value")
    end
    record("revisions_lost", saved.revision - restored.revision)
  end
end

---A member may lag, so only older writes must be in its backup. Of the rest, it must have the first ones.
---@type claims.back_up
local function back_up_keys(c)
  local sources = shuffle(c:members())
  common.back_up(c, sources) -- The next one must not repeat it.
  local writer = common.writer(c, c:await_leader())
  common.await("a write succeeds", function() return #writer.keys >= 3 end)
  sleep((1 + random()) * E)
  local backup = common.back_up(c, sources)
  sleep(E)
  writer.stop()
  return backup, function(client)
    local lost = 0
    for i, key in ipairs(writer.keys) do
      local value
      if i <= 3 then common.expect_value(client, key, "v", "the backup has the writes that preceded it") end
      common.await("the restored cluster serves reads", function()
        value = client:get(key)
        return value ~= false
      end)
      expect(value == nil or value == "v" and lost == 0, "the backup shows the store at one moment")
      if value == nil then lost = lost + 1 end
    end
    record("revisions_lost", lost)
  end
end

scenario "a backup taken under load restores" {
  claims = { "backup.always", "majority.disaster" },
  measures = { ["backup.always"] = { "revisions_lost" }, ["majority.disaster"] = { "restore_time" } },
  needs = { "registers", "backup" },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    common.settle(c)
    common.put(c:client { endpoints = common.all(c) }, "k", "v")
    local backup, check_contents = (common.is_etcd and back_up_revisions or back_up_keys)(c)
    local is_restored = claim("majority.disaster", function()
      expect(backup, "a member takes a backup under load")
      for _, m in ipairs(c:members()) do m:power_off() end
      if common.is_etcd then
        expect(not c:restore(backup:copy():flip(backup.size // 2)), "a damaged backup is refused")
        expect(not c:restore(backup:copy():flip(backup.size - 1)), "a backup with a wrong hash is refused")
      end
      local began = now()
      expect(c:restore(backup), "the restored cluster elects a leader")
      local client = c:client { endpoints = common.all(c) }
      common.await("the restored cluster serves reads", function() return client:get("k") ~= false end)
      record("restore_time", now() - began)
    end)
    claim("backup.always", function()
      expect(is_restored, "the backup can be restored")
      check_contents(c:client { endpoints = c:await_leader() })
    end)
    if is_restored then claim("majority.disaster", function() expect_durable(c, c:members()) end) end
  end,
}

scenario "all members lose power under load" {
  claims = { "several.at-once" },
  -- Another system than etcd may seldom sync, and then loses power at the deadline instead.
  intends = not common.is_etcd and { "idle_trigger" } or nil,
  arms = common.on_etcd { "durability" },
  needs = { "registers", "power_loss" },
  seeds = common.SEEDS,
  cluster = common.cluster({}, 1),
  run = function(c)
    local leader = common.settle(c)
    -- A driver need not enable the durability checker, so there the scenario reads its writes back.
    local writer = not common.is_etcd and common.writer(c, leader)
    if writer then common.await("a write succeeds", function() return #writer.keys > 0 end) end
    local load = c:load { rate = common.on_etcd(40) or 8, clients = 2, mix = { put = 1 }, timeout = 1*s }
    if #c >= 3 then c:isolate(choose(c:followers())) end
    local has_lost_power = false
    local function cut_power()
      if has_lost_power then return end
      has_lost_power = true
      for _, m in ipairs(c:members()) do m:power_off() end
    end
    at("before:sync", { member = leader, nth = random(10, 40) }, cut_power)
    local deadline = now() + 8*s
    eventually(function() return has_lost_power or now() > deadline end, { within = 20*s })
    cut_power() -- A server that never syncs has not reached the trigger.
    load:stop()
    if writer then writer.stop() end
    c:heal()
    for _, m in ipairs(c:members()) do m:restart() end
    claim("several.at-once", function()
      record("recovery_time", common.time_to_write(c))
      if not writer then return end
      local reader = c:client { endpoints = common.all(c) }
      for _, key in ipairs(writer.keys) do
        common.expect_value(reader, key, "v", "every acknowledged write survives")
      end
      if not (claim("several.at-once") and offers("failover") and #c >= common.FAULT_TOLERANT) then return end
      c:await_healthy()
      elections.expect_witness_to_prevail(c, c:await_leader(), true) -- A follower's copy would hide the leader's loss.
    end)
  end,
}
