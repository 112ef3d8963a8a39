-- Permanent loss of quorum. An operator rebuilds the cluster from a backup or from the
-- most up-to-date survivor (README.md S3, S17b, S18; core/member/README.md §4.5, §4.6).
-- See https://etcd.io/docs/v3.5/op-guide/recovery/

local common = require "common"

-- A recovery that loses nothing inherits a lease, and lasts until the checkers have seen it expire.
local TTL = 20*s

local function lose_majority(c)
  local survivors, order = {}, shuffle(c:members())
  local q = #order // 2 + 1
  for i, m in ipairs(order) do
    if i <= q then
      m:power_off()
      m:wipe()
    else
      survivors[#survivors + 1] = m
    end
  end
  return survivors
end

for _, n in ipairs { 3, 5, 7 } do
  scenario("a majority is lost for good: a backup is restored, n=" .. n) {
    claims = { "majority.disaster", "backup.always" },
    measures = { ["majority.disaster"] = { "restored_in", "lost_revisions" } },
    seeds = common.seeds(50, 10),
    cluster = { members = n },
    run = function(c)
      local cli = c:client()
      expect(cli:put("before", "there"), "the cluster accepts writes")
      local load = c:load { clients = 8, rate = 200, mix = { put = 1, get = 1 } }
      sleep(random() * 3*s)
      local backup = c:backup(choose(c:members()))
      expect(backup, "a backup succeeds under load")
      sleep(random() * 2*s)
      local old = c[1].cluster_id
      local survivors = lose_majority(c)
      load:stop()
      sleep(2*s)
      for _, m in ipairs(survivors) do
        expect(m.role ~= "leader", "no survivor is leader")
      end

      local t = now()
      local members = c:restore(backup)
      expect(members and #members == n, "the restored cluster has the original size")
      record("restored_in", now() - t)
      record("lost_revisions", c:lost())
      local new = c:client { endpoints = members }
      expect(new:get("before") == "there", "the restored cluster has the backed-up data")
      local revision = new:put("after", "written")
      expect(revision, "the restored cluster accepts writes")
      expect(revision > backup.revision, "revisions continue from the backup")
      for _, m in ipairs(members) do
        expect(m.cluster_id ~= old, "the restored cluster has a new id")
      end

      -- The survivors are of another cluster: refused, and harmless.
      local frozen = {}
      for i, m in ipairs(survivors) do frozen[i] = m.commit end
      sleep(5*s)
      for i, m in ipairs(survivors) do
        expect(m.cluster_id == old and m.leader == nil, "a survivor of the old cluster has no leader")
        expect(m.commit == frozen[i], "a survivor commits nothing from the new cluster")
      end
      c:await_healthy { within = 20*s }
    end,
  }
end

scenario "a majority is lost for good: the most advanced survivor goes on alone" {
  claims = { "majority.disaster" },
  measures = { ["majority.disaster"] = { "forced_in" } },
  seeds = common.seeds(50, 10),
  cluster = { members = 5 },
  run = function(c)
    local cli = c:client()
    local load = c:load { clients = 8, rate = 200, mix = { put = 1, get = 1 } }
    expect(cli:put("before", "there"), "the cluster accepts writes")
    sleep(1*s + random() * 3*s)
    local survivors = lose_majority(c)
    load:stop()
    local best = survivors[1]
    for _, m in ipairs(survivors) do
      if m.last_term > best.last_term or (m.last_term == best.last_term and m.last_index > best.last_index) then
        best = m
      end
    end
    -- Two clusters under one id must never meet: the other survivor goes first.
    for _, m in ipairs(survivors) do
      if m.alive then m:crash() end
      if m ~= best then m:wipe() end
    end
    local old = best.cluster_id
    local t = now()
    expect(c:force_new_cluster(best), "the survivor forms a new cluster")
    record("forced_in", now() - t)
    record("lost_revisions", c:lost())
    expect(best.cluster_id == old, "the forced cluster keeps its id")
    local alone = c:client { endpoints = { best } }
    expect(alone:put("after", "written"), "the forced cluster accepts writes")
    expect(alone:get("before") == "there", "the forced cluster keeps its data")
    expect(#alone:members() == 1, "the forced cluster has one member")
    best:power_off()
    best:restart()
    expect(alone:get("after") == "written", "the forced cluster survives a restart")
  end,
}

-- The survivors of a cluster under the old token are peers by name and address, and some
-- even by their ids; only the cluster's id tells them apart. It is enough.
scenario "restored under the old token: survivors are refused all the same" {
  claims = { "majority.disaster" },
  seeds = common.seeds(100, 10),
  cluster = { members = 5, token = "old" },
  run = function(c)
    local cli = c:client()
    expect(c:client():grant(TTL))
    expect(cli:put("k", "1"), "the cluster accepts writes")
    c:await_converged()
    local backup = c:backup(1)
    for i = 1, 3 do
      c[i]:power_off()
      c[i]:wipe()
    end
    local members = c:restore(backup, { members = { 1, 2, 3 }, token = "old" })
    expect(members, "the three wiped members are restored")
    local new = c:client { endpoints = members }
    expect(new:put("k", "2"), "the restored members accept writes")
    sleep(10*s)
    for i = 4, 5 do
      expect(c[i].alive and c[i].leader == nil, "a survivor of the old cluster has no leader")
      expect(c[i].cluster_id ~= c[1].cluster_id, "the misconfigured member has a different cluster id")
    end
    c:await_healthy { within = 20*s }
    sleep(2 * TTL)
  end,
}

-- Whatever else goes on: a backup is the state at its revision, or it is none.
scenario "a backup under load and faults restores to what its member had" {
  claims = { "backup.always" },
  measures = { ["backup.always"] = { "backup_bytes" } },
  seeds = common.seeds(100, 10),
  cluster = { members = 3, snapshot_entries = 200, catchup_entries = 50 },
  run = function(c)
    local cli = c:client()
    local leases = {}
    for i = 1, 3 do
      leases[i] = cli:grant(60)
      expect(leases[i] and cli:put("leased/" .. i, "x", { lease = leases[i] }), "the leased key is written")
    end
    local load = c:load { clients = 8, rate = 300, mix = { put = 3, get = 2, delete = 1, txn = 1 }, value = 500 }
    spawn(function() c:nemesis { kinds = { "crash", "isolate", "pause" }, every = exponential(2*s), during = 6*s } end)
    spawn(function()
      sleep(2*s)
      cli:compact(math.max(1, (cli:put("mark", "here") or 2) - 50))
    end)
    local backup
    eventually(function()
      sleep(random() * 1*s)
      backup = c:backup(choose(c:members()))
      return backup
    end, { within = 60*s })
    record("backup_bytes", backup.size)
    sleep(8*s)
    load:stop()
    c:heal()
    local members = c:restore(backup, { token = "elsewhere" })
    expect(members, "the restore succeeds")
    local new = c:client { endpoints = members }
    for i = 1, 3 do
      expect(new:get("leased/" .. i, { serializable = true }) == "x", "leased keys are restored")
    end
    expect(#new:leases() == 3, "leases are restored")
    local count = new:range("\1", "\0", { count_only = true, rev = backup.revision })
    expect(count, "the backup's revision can be read")
    local t = now()
    -- Nobody keeps them alive: each has its whole TTL again, from the new cluster's
    -- first leader on, and no more than etcd gives it.
    eventually(function() return new:get("leased/1") == nil end, { within = 80*s, every = 1*s })
    expect(now() - t > 55*s, "restored leases get their full TTL")
    c:await_healthy { within = 20*s }
  end,
}

scenario "a restored cluster equals the source by hash" {
  claims = { "backup.always" },
  seeds = common.seeds(50, 10),
  cluster = { members = 3 },
  run = function(c)
    local load = c:load { clients = 8, rate = 200, mix = { put = 3, delete = 1, lease = 1 } }
    sleep(4*s + random() * 2*s)
    load:stop()
    expect(c:client():grant(TTL))
    c:await_converged { within = 20*s }
    local hash = c[1].store_hash
    local backup = c:backup(choose(c:members()))
    expect(backup.hash == hash, "the backup records the store's hash")
    local members = c:restore(backup)
    expect(members, "the restore onto new machines succeeds")
    for _, m in ipairs(members) do
      expect(m.store_hash == hash, "the restored store and leases match the original")
    end
    sleep(2 * TTL)
  end,
}

-- Clients of the old cluster have seen revisions beyond the backup's: a bump takes the
-- new one beyond them, and a mark tells their watches that they have missed something.
scenario "a restored cluster need not go back in time" {
  claims = { "backup.always" },
  seeds = common.seeds(50, 10),
  cluster = { members = 3 },
  run = function(c)
    local cli = c:client()
    expect(c:client():grant(TTL))
    cli:put("k", "1")
    local backup = c:backup(choose(c:members()))
    local seen
    for i = 1, 20 do seen = cli:put("k", tostring(i)) or seen end
    local members = c:restore(backup, { bump_revision = 1000, mark_compacted = true })
    local new = c:client { endpoints = members }
    local revision = new:put("k", "new")
    expect(revision == backup.revision + 1001, "revisions continue after the bump")
    expect(revision > seen, "new revisions exceed all that clients have seen")
    local value, err = new:get("k", { rev = backup.revision })
    expect(value == false and err.code == "compacted", "older revisions are compacted")
    expect(new:get("k") == "new", "the latest value is readable")
    sleep(2 * TTL)
  end,
}

scenario "a damaged, truncated or foreign backup is refused" {
  claims = { "backup.always" },
  seeds = common.seeds(100, 10),
  cluster = { members = 3 },
  run = function(c)
    local cli = c:client()
    expect(c:client():grant(TTL))
    for i = 1, 30 do cli:put("k" .. i, ("v"):rep(200)) end
    local backup = c:backup(choose(c:members()))
    local before = #c:members()
    local damaged, err = c:restore(backup:copy():flip(random(backup.size) - 1))
    expect(damaged == false, "a backup with one flipped bit is rejected")
    expect(err.code == "backup is damaged" or err.code == "not a backup", "the error reports an invalid backup")
    damaged, err = c:restore(backup:copy():truncate(random(backup.size) - 1))
    expect(damaged == false, "a truncated backup is rejected")
    expect(err.code == "backup is damaged" or err.code == "not a backup", "the error reports an invalid backup")
    damaged, err = c:restore(choose { "", "hello", ("x"):rep(5000) })
    expect(damaged == false and err.code == "not a backup", "arbitrary data is rejected as a backup")
    expect(#c:members() == before, "a rejected restore adds no members")
    expect(c:restore(backup), "the intact backup is restored")
    sleep(2 * TTL)
  end,
}
