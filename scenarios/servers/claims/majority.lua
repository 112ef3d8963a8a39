-- A majority fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common = require "common"

scenario "a failed majority stops writes until it returns" {
  claims = { "majority.no-writes", "majority.recovers", "majority.lease-kept" },
  measures = { ["majority.no-writes"] = { "write_fails_after" }, ["majority.recovers"] = { "recovery_time" },
               ["majority.lease-kept"] = { "life_after_recovery" } },
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local client, failed = common.client_of(c, leader, common.patience), c:followers()
    expect(client:put("leased", "v", { lease = client:grant(4 * math.ceil(E)) }))
    for _, m in ipairs(failed) do common.kill(m) end
    local began = now()
    expect(not client:put("k", "v"), "no write succeeds without a quorum")
    record("write_fails_after", now() - began)
    expect(c:leader() == nil, "the leader has stepped down")
    for _ = 1, #c // 2 do table.remove(failed, random(#failed)):restart() end
    record("recovery_time", common.time_to_write(c, { leader }))
    local recovered = now()
    expect(client:get("leased") == "v", "an outage longer than the TTL does not expire the lease")
    record("life_after_recovery", common.await_deletion(client, "leased") - recovered)
  end,
}

scenario "the survivor of a lost majority is forced into a new cluster" {
  claims = { "majority.disaster" },
  note = "stop the survivor gracefully: after a kill, etcd's --force-new-cluster can drop applied entries from its "
    .. "log, and members added later never get them",
  tolerance = "lossy",
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local survivor = common.settle(c)
    expect(c:client():put("k", "v"))
    sleep(500*ms)
    for _, m in ipairs(c:followers()) do
      m:crash()
      m:wipe()
    end
    survivor:stop()
    eventually(function() return not survivor.alive end)
    local began = now()
    expect(c:force_new_cluster(survivor))
    common.time_to_write(c, { survivor })
    record("forced_recovery_time", now() - began)
    local added = c:add_member {}
    expect(added, "the new cluster can grow")
    c:await_healthy()
    expect(common.client_of(c, added):get("k") == "v", "a new member gets the survivor's data")
  end,
}

scenario "a backup taken under load restores" {
  claims = { "backup.always", "majority.disaster" },
  measures = { ["backup.always"] = { "revisions_lost" }, ["majority.disaster"] = { "restore_time" } },
  tolerance = "lossy",
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    common.settle(c)
    local client = c:client()
    local load = c:load { rate = 20, mix = { put = 1 }, keys = 10 }
    sleep(500*ms + random() * s)
    local backup = c:backup(choose(c:members()))
    expect(backup, "the member streams a backup")
    sleep(500*ms)
    load:stop()
    local saved = client:range("\0", "\0", { rev = backup.revision })
    for _, m in ipairs(c:members()) do m:power_off() end
    expect(not c:restore(backup:copy():flip(backup.size // 2)), "a damaged backup is refused")
    local began = now()
    expect(c:restore(backup))
    local restored = c:client():range("\0", "\0")
    record("restore_time", now() - began)
    expect(restored.revision == backup.revision and #restored == #saved, "the store is that of the backup")
    for i, pair in ipairs(saved) do
      expect(restored[i].key == pair.key and restored[i].value == pair.value, "every key has its saved value")
    end
    record("revisions_lost", saved.revision - restored.revision)
  end,
}

scenario "all members lose power under load" {
  claims = { "several.at-once" },
  arms = { "durability" },
  seeds = common.SEEDS,
  cluster = common.cluster({}, 1),
  run = function(c)
    local leader = common.settle(c)
    local load = c:load { rate = 40, clients = 2, mix = { put = 1 }, timeout = 1*s }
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
    c:heal()
    for _, m in ipairs(c:members()) do m:restart() end
    record("recovery_time", common.time_to_write(c))
  end,
}
