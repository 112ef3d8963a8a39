-- A recovery that loses nothing inherits a lease, and lasts until the checkers have seen it expire.
local TTL = 20*s

-- A learner refuses nearly everything, and is backed up like any other member.
scenario "disaster: a learner is backed up" {
  tags = { "backup", "learner" }, seeds = 20,
  cluster = { members = 3, learners = 1 },
  -- The writes that the learner has not applied at its backup are lost.
  checks = { durability = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    c:load { clients = 3, rate = 100, mix = { put = 1, lease = 1 } }
    sleep(3*s)
    local backup = c:backup(c[4])
    expect(backup and backup.revision > 0, "the member returns a backup of its local state")
    for _, m in ipairs(c:members()) do
      m:power_off()
      m:wipe()
    end
    expect(c:restore(backup, { members = { 1, 2, 3 } }), "the backup can be restored")
    c:await_healthy { within = 30*s }
    sleep(2 * TTL)
  end,
}

local everything = { put = 1, get = 1, range = 1, delete = 1, txn = 1, watch = 1, lease = 1, lock = 1 }

-- Clients that go on over a restore use leases from before it, and go on with watches
-- from revisions of before it.
scenario "disaster: clients go on over two restores" {
  tags = { "backup", "restore" }, seeds = 20,
  cluster = { members = 3 },
  -- The writes that a backup's member has not applied yet are lost.
  checks = { durability = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    c:load { clients = 3, rate = 100, mix = everything }
    for _ = 1, 2 do
      sleep(3*s)
      local backup = c:backup(choose(c:members()))
      for _, m in ipairs(c:members()) do
        m:power_off()
        m:wipe()
      end
      local bump = random(2) == 1 and 100 or 0
      expect(c:restore(backup, { members = { 1, 2, 3 }, bump_revision = bump }), "the restore succeeds")
      c:await_healthy { within = 30*s }
    end
  end,
}

-- The same where one survivor goes on alone from its snapshot. The operator, too, has
-- connections to machines that lost their power.
scenario "disaster: clients go on with a survivor" {
  tags = { "force" }, seeds = 20,
  cluster = { members = 3, snapshot_entries = 30, catchup_entries = 5 },
  -- The last writes are lost, because the power fails before their commit index is synced.
  checks = { durability = false },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    c:load { clients = 3, rate = 100, mix = everything }
    sleep(3*s)
    for _, m in ipairs(c:members()) do m:power_off() end
    c[2]:wipe()
    c[3]:wipe()
    expect(c:force_new_cluster(c[1]), "a new cluster is forced")
    expect(c:add_member { on = c[2], within = 20*s }, "the forced cluster can grow")
    sleep(3*s)
  end,
}

-- All others are lost for good, and it goes on without them. Answers a client of it.
local function go_on_alone(c, m)
  c:await_applied(c:leader().commit, { within = 10*s })
  for _, other in ipairs(c:members()) do
    if other ~= m then
      other:power_off()
      other:wipe()
    end
  end
  m:crash()
  expect(c:force_new_cluster(m), "a new cluster is forced")
  return c:client { endpoints = { m } }
end

-- A learner may be all that is left. Alone it votes, or nobody would lead.
scenario "a learner is forced to go on alone" {
  tags = { "disaster" }, seeds = 10,
  cluster = { members = 3, learners = 1 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    expect(c:client():grant(TTL))
    expect(c:client():put("before", "there"), "the cluster accepts writes")
    local alone = go_on_alone(c, c[4])
    expect(alone:put("after", "written") and alone:get("before") == "there",
      "the forced cluster keeps its data and accepts writes")
    local members = alone:members()
    expect(#members == 1 and not members[1].learner, "the survivor is the only member and a voter")
    sleep(2 * TTL)
  end,
}

-- What the forced cluster has inherited took effect before: leases come and go with it.
scenario "a forced cluster goes through the leases of the one before" {
  tags = { "disaster", "lease", "judges" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    local cli = c:client()
    for i = 1, 3 do
      local lease = cli:grant(60*s)
      expect(lease and cli:put("leased/" .. i, "x", { lease = lease }), "the leased key is written")
      if i < 3 then expect(lease:revoke(), "the lease is revoked") end
    end
    local alone = go_on_alone(c, c[3])
    expect(alone:get("leased/1") == nil and alone:get("leased/3") == "x", "only the keys of unrevoked leases remain")
    expect(#alone:leases() == 1, "the unrevoked lease remains")
    sleep(70*s)
    expect(alone:get("leased/3") == nil, "the inherited lease expires")
  end,
}

-- Found by swarm/everything.lua, seed 8000470: one change alone may be a joint one as well.
scenario "disaster: a survivor goes on alone from the middle of a change" {
  tags = { "disaster", "membership" }, seeds = 10,
  cluster = { members = 3, max_learners = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    sleep(6*s)
    expect(c:client():grant(TTL))
    local best
    at("after:apply ConfChange", { nth = 1 }, function(m)
      best = m
      for _, other in ipairs(c:members()) do
        if other ~= m and other.alive then other:crash() end
      end
    end)
    spawn(function() c:change_members { learners = 1 } end)
    eventually(function() return best end, { within = 10*s })
    sleep(100*ms)
    for _, m in ipairs(c:members()) do
      if m.alive then m:crash() end
      if m ~= best then m:wipe() end
    end
    expect(c:force_new_cluster(best))
    local cli = c:client { endpoints = { best }, timeout = 5*s }
    eventually(function() return (cli:put("k", "x")) end, { within = 30*s })
    sleep(2 * TTL)
  end,
}
