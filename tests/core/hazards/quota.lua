-- A store that reaches its quota takes no more until somebody has made room and cleared
-- the alarm; everything else goes on. What counts is the file: compaction leaves gaps in
-- it, and only defragmentation, member by member, makes it smaller.
local function defragment(c)
  for _, m in ipairs(c:members()) do expect(m:defrag(), "defragmentation succeeds") end
end

scenario "quota: full is said, reads and deletions go on, room is made" {
  tags = { "quota" }, seeds = 10,
  cluster = { members = 3, quota = 64*KiB, snapshot_entries = 50, catchup_entries = 10 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    local lease = cli:grant(60*s)
    local count, err, ok = 0
    repeat
      count = count + 1
      ok, err = cli:put("k" .. count, string.rep("v", 1000))
    until not ok or count > 200
    expect(not ok and err.code == "no space", "the quota is enforced")
    expect(err.unknown, "a quota error has an unknown outcome")
    eventually(function() return #cli:alarms() > 0 end, { within = 5*s })
    expect(cli:alarms()[1].alarm == "no space", "the quota alarm is raised")
    -- While it is on nothing is added, however small and whoever is asked.
    for _, m in ipairs(c:members()) do
      local there = c:client { endpoints = { m } }
      local done, why = there:put("small", "")
      expect(not done and why.code == "no space", "every member rejects puts")
      done, why = there:txn { success = { { "put", "a", "b" } } }
      expect(not done and why.code == "no space", "every member rejects writing transactions")
      done, why = there:grant(5*s)
      expect(not done and why.code == "no space", "every member rejects lease grants")
      expect(there:get("k1") ~= nil, "reads are served")
      expect(there:txn { success = { { "get", "k1" } } }, "read-only transactions are served")
    end
    expect(lease:keepalive(), "leases can be renewed")
    -- An alarm outlives a change of leader, a crash and a snapshot.
    local old = c:leader()
    old:crash()
    c:await_leader { other_than = old, within = 20*s }
    old:restart()
    expect(#cli:alarms() > 0, "the alarm survives a leader change")
    local revision = cli:delete("k", "l")
    expect(revision, "deletes succeed during the alarm")
    expect(cli:compact(revision), "compaction succeeds during the alarm")
    sleep(500*ms)
    expect(cli:disarm(), "the alarm is cleared")
    local done, why = cli:put("again", "v")
    expect(not done and why.code == "no space", "compaction alone frees no space")
    defragment(c)
    expect(cli:disarm(), "the alarm is cleared again")
    eventually(function() return cli:put("again", "v") end, { within = 10*s })
    expect(#cli:alarms() == 0, "no alarm is left")
  end,
}

-- Who was away when it was raised learns of the alarm by a snapshot, and refuses with the
-- others: else it would take what they do not.
scenario "quota: an alarm comes with a snapshot" {
  tags = { "quota", "snapshot" }, seeds = 10,
  cluster = { members = 3, quota = 64*KiB, snapshot_entries = 20, catchup_entries = 2 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local m = choose(c:followers())
    local cli = c:client { endpoints = { leader } }
    c:isolate(m)
    local count, ok = 0, nil
    repeat
      count = count + 1
      ok = cli:put("k" .. count, string.rep("v", 1000))
    until not ok or count > 200
    eventually(function() return #cli:alarms() > 0 end, { within = 5*s })
    for i = 1, count do cli:delete("k" .. i) end
    expect(cli:compact((cli:delete("k"))), "delete and compaction succeed")
    sleep(1*s)
    c:heal()
    c:await_converged { within = 20*s }
    local there = c:client { endpoints = { m } }
    expect(#there:alarms() > 0, "the member reports the alarm")
    for _, each in ipairs { cli, there } do
      local done, err = each:put("small", "v")
      expect(not done and err.code == "no space", "every member rejects puts")
    end
    sleep(1*s)
    defragment(c)
    expect(cli:disarm() and cli:put("again", "v"), "the alarm is cleared")
  end,
}

-- Members that agree are not accused of anything.
scenario "quota: stores are compared under load and found equal" {
  tags = { "corrupt" }, seeds = 10,
  cluster = { members = 3, corrupt_check = 500*ms, snapshot_entries = 30, catchup_entries = 10 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    c:load { clients = 4, rate = 100, mix = { put = 2, delete = 1, lease = 2, txn = 1 }, keys = 20 }
    local cli = c:client()
    for round = 1, 6 do
      sleep(random() * 1*s)
      local m = choose(c:members())
      m:crash()
      sleep(random() * 1*s)
      m:restart()
      local revision = cli:status(c:await_leader { within = 20*s })
      if revision then cli:compact(revision.revision - random(0, 20)) end
    end
    expect(#cli:alarms() == 0, "identical stores raise no alarm")
  end,
}

-- The same without the judge who knows every store: what members find out by themselves.
scenario "quota: members would find a difference by themselves" {
  tags = { "corrupt" }, seeds = 10,
  cluster = { members = 3, corrupt_check = 200*ms },
  -- Nothing may be lost. These checkers would report a mutant's wrong store before the members' own alarm does.
  checks = { store = false, history = false, durability = false, watch = false, progress = false },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    c:load { clients = 4, rate = 100, mix = { put = 3, delete = 1, lease = 2, txn = 1 }, keys = 20 }
    local cli = c:client()
    for round = 1, 5 do
      sleep(1*s)
      expect(#cli:alarms() == 0, "identical stores raise no alarm")
    end
  end,
}

-- An operator restores one member from an older backup than the rest. Nothing in the
-- log says so; the comparison of stores does, and no key is written any more.
scenario "quota: a member restored from another backup is found out" {
  -- The odd member lacks the writes between the backups, so it serves other data until the alarm stops all writes.
  tags = { "corrupt", "disaster" }, seeds = 10, tolerance = "lossy",
  cluster = { members = 3, corrupt_check = 500*ms },
  checks = { store = false, history = false, durability = false, watch = false, progress = false },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli = c:client()
    for i = 1, 10 do cli:put("k" .. i, "old") end
    local old = c:backup(c[1])
    for i = 1, random(1, 10) do cli:put("k" .. i, "new") end
    local new = c:backup(c[1])
    for _, m in ipairs(c:members()) do m:crash() end
    local odd = random(3)
    expect(c:restore(new, { members = { 1, 2, 3 }, member = { [odd] = old } }), "the restore succeeds")
    local there = c:client()
    local alarms
    eventually(function()
      there:put("more", "v")
      alarms = there:alarms()
      return alarms and #alarms > 0
    end, { within = 20*s })
    expect(alarms[1].alarm == "corrupt", "the quota alarm is raised")
    local done, why = there:put("k", "v")
    expect(not done and why.code == "corrupt cluster", "writes fail during a corruption alarm")
    expect(there:get("k1"), "reads are served")
    expect(there:disarm(), "an operator can clear the alarm")
  end,
}

-- The quota is looked at when a write arrives and again when it is applied. Writes that are
-- under way together pass the first look; whoever fails the second is told "no space" of a
-- write that is made (measured on etcd: 18 refused, 18 there).
scenario "quota: what was refused for want of space is there" {
  tags = { "quota" }, seeds = 10,
  cluster = { members = 3, quota = 256*KiB },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local cli, calls = c:client(), {}
    for i = 1, 20 do cli:put("old" .. i, string.rep("v", 10000)) end
    for i = 1, 40 do calls[i] = cli:async("put", "k" .. i, string.rep("v", 10000)) end
    local refused, there = 0, 0
    for i = 1, 40 do
      local ok, err = calls[i]:await()
      if not ok then
        expect(err.code == "no space" and err.unknown, "a quota error has an unknown outcome")
        refused = refused + 1
        if cli:get("k" .. i) then there = there + 1 end
      end
    end
    record("refused", refused)
    record("refused and there", there)
    sometimes("a rejected write takes effect", there > 0)
  end,
}

-- Defragmentation writes the whole file anew. Its member applies and reads nothing meanwhile,
-- but talks to the others: the leader leads on.
scenario "quota: a member that is defragmented answers nobody until it is done" {
  tags = { "quota", "defragmentation" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local cli = c:client { endpoints = { leader } }
    for i = 1, 64 do cli:put("k" .. i % 8, string.rep("v", 1*MiB)) end
    cli:compact(cli:status(leader).revision)
    sleep(2*s)
    local before, term = leader.database, leader.term
    local t, read_after = now(), nil
    spawn(function()
      sleep(50*ms)
      cli:get("k1", { serializable = true })
      read_after = now() - t
    end)
    expect(leader:defrag(), "defragmentation succeeds")
    local took = now() - t
    sleep(100*ms)
    record("defragmentation", took)
    record("database_before", before)
    record("database_after", leader.database)
    expect(leader.database < before / 4, "defragmentation reclaims compacted space")
    expect(read_after and read_after > 0.9 * took, "a read waits for defragmentation")
    expect(c:leader() == leader and leader.term == term, "the leader and term are unchanged")
    expect(cli:put("k", "v"), "writes succeed after defragmentation")
  end,
}

-- Compaction by itself: the leader's business, by time or by number.
for name, mode in pairs { ["by time"] = { compact_period = 1*min }, ["by number"] = { compact_revisions = 100 } } do
  scenario("store: compacted by itself, " .. name) {
    tags = { "compaction" }, seeds = 10,
    cluster = { members = 3, compact_period = mode.compact_period, compact_revisions = mode.compact_revisions },
    network = { tcp = false },
    run = function(c)
      c:await_leader { within = 10*s }
      local cli = c:client()
      local function write(count)
        for i = 1, count do cli:put("k", tostring(i)) end
        return cli:status(c[1]).revision
      end
      local early = write(200)
      expect(cli:get("k", { rev = early - 50 }), "nothing is compacted yet")
      if random(2) == 1 then
        local old = c:leader()
        old:crash()
        c:await_leader { other_than = old, within = 20*s }
        old:restart()
      end
      for _ = 1, 11 do
        sleep(1*min)
        write(10)
      end
      local newest = cli:status(c[1]).revision
      local value, err = cli:get("k", { rev = early - 50 })
      expect(value == false and err.code == "compacted", "old revisions are compacted")
      expect(cli:get("k", { rev = newest - (mode.compact_revisions and 90 or 5) }), "recent revisions are readable")
    end,
  }
end

-- One member is restored from an older backup than the rest. With the check at the start it
-- does not come to serve; with the one after compactions the leader finds out who is odd, if all
-- have compacted as far.
for name, check in pairs { ["at its start"] = { initial_corrupt_check = true }, ["after a compaction"] = { compact_hash_check = 1*s } } do
  scenario("quota: a member with another store is found out " .. name) {
    -- The odd member lacks the writes between the backups, so it serves other data until it is found out.
    tags = { "corrupt", "disaster" }, seeds = 10, tolerance = "lossy",
    cluster = { members = 3, initial_corrupt_check = check.initial_corrupt_check, compact_hash_check = check.compact_hash_check },
    checks = { store = false, history = false, durability = false, watch = false, progress = false },
    network = { tcp = false },
    run = function(c)
      c:await_leader { within = 10*s }
      local cli = c:client()
      for i = 1, 10 do cli:put("k" .. i, "old") end
      local old = c:backup(c[1])
      for i = 1, 10 do cli:put("k" .. i, "new") end
      local new = c:backup(c[1])
      for _, m in ipairs(c:members()) do m:crash() end
      local odd = random(3)
      expect(c:restore(new, { members = { 1, 2, 3 }, member = { [odd] = old } }), "the restore succeeds")
      local there = c:client()
      for i = 1, 20 do there:put("more", tostring(i)) end
      if check.initial_corrupt_check then
        c[odd]:crash()
        c[odd]:restart()
        eventually(function() return not c[odd].alive end, { within = 20*s })
        expect(c[odd].exit:find("data inconsistency", 1, true),
          "the member exits with a data inconsistency: " .. c[odd].exit)
        return
      end
      there:compact(there:status(c[odd]).revision) -- A revision that all have: the odd one has fewer.
      local alarms
      eventually(function()
        alarms = there:alarms()
        return alarms and #alarms > 0
      end, { within = 30*s })
      expect(#alarms == 1 and alarms[1].alarm == "corrupt" and alarms[1].id == c[odd].member_id,
        "the alarm names the divergent member")
    end,
  }
end
