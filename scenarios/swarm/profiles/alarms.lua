-- Alarm profiles: raising, replicating, enforcing and clearing the quota and corruption alarms.

local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.profile>

-- Every form of write must count against the quota.
local write_forms = {
  function(cli, key, value) return cli:put(key, value) end,
  function(cli, key, value) return cli:txn { success = { { "put", key, value } } } end,
  function(cli, key, value)
    return cli:txn { success = { { "txn", { success = { { "put", key, value } } } } } }
  end,
}

-- Every live voter must reject even the smallest write.
---@param c faultline.cluster
---@param code string
local function expect_refused(c, code)
  for _, m in ipairs(c:members()) do
    if m.alive and m.role ~= "learner" then
      local cli, write, done, err = c:client { endpoints = { m }, timeout = 5*s }, choose(write_forms), nil, nil
      eventually(function() -- Retry: the member may be losing its leader.
        done, err = write(cli, "small", "")
        return done or err.code == code
      end, { within = 60*s })
      expect(not done, "every member rejects writes during the alarm")
      eventually(function() return #(cli:alarms() or {}) > 0 end, { within = 60*s })
      expect(cli:get("small") == nil, "reads succeed during the alarm")
      local read, why = cli:txn { success = { { "get", "small" } } }
      expect(read or why.code ~= code, "read-only transactions succeed during the alarm")
    end
  end
end

---@param cli faultline.client
---@param quota integer
local function fill(cli, quota)
  local write = choose(write_forms)
  for i = 1, 500 do
    local ok, err = write(cli, "full/" .. i, ("v"):rep(quota // 100 + random(1000)))
    if not ok and err.code == "no space" then return end
  end
  expect(false, "the store reaches its quota")
end

---@param c faultline.cluster
local function restart_some(c)
  for _ = 1, random(0, 3) do
    local m = choose(c:members())
    if m.alive then m:crash() else m:restart() end
    sleep(random(0.0, 2.0) * E)
  end
  kit.start(c:members())
end

-- Deletes must work during the alarm, also inside a transaction.
---@param cli faultline.client
---@return integer|false
local function erase(cli)
  if random(2) == 1 then return (cli:delete("full/", "full0")) end
  local done = cli:txn { success = { { "delete", "full/", "full0" } } }
  return done and done.revision
end

-- Delete, compact, defragment and clear the alarm. `late` is a member that is down.
---@param c faultline.cluster
---@param cli faultline.client
---@param late faultline.member?
local function free_space(c, cli, late)
  eventually(function()
    local revision = erase(cli)
    local done, err = cli:compact(revision or 1)
    return revision and (done or err.code == "compacted")
  end, { within = 60*s, every = 100*ms })
  local commit = c:await_leader({ within = 30*s }).commit
  for _, m in ipairs(c:members()) do
    if m ~= late then c:await_applied(commit, { on = m, within = 30*s }) end
  end
  sleep(1*s)
  for _, m in ipairs(c:members()) do
    eventually(function() return m == late or (m:defrag()) end, { within = 60*s, every = 100*ms })
  end
  local raised
  eventually(function()
    raised = cli:alarms()
    return raised
  end, { within = 60*s, every = 100*ms })
  expect(#raised > 0, "an alarm persists until it is cleared")
  eventually(function()
    return cli:disarm() and cli:alarms() and cli:put("room", "x")
  end, { within = 60*s, every = 500*ms })
end

-- `late` learns only from a snapshot that the alarm was cleared.
---@param c faultline.cluster
---@param late faultline.member
---@param count integer
local function free_space_without(c, late, count)
  late:crash()
  local cli = c:client { endpoints = kit.others(c:members(), late), timeout = 5*s }
  free_space(c, cli, late)
  for i = 1, 2 * count do cli:put("room", tostring(i)) end
  sleep(1*s)
  late:restart()
  local own = c:client { endpoints = { late }, timeout = 5*s }
  eventually(function()
    if own:put("room", "too") then return true end
    late:defrag() -- If it caught up from the log instead, its file is still full.
    if #(cli:alarms() or {}) > 0 then cli:disarm() end
  end, { within = 60*s, every = 100*ms })
end

all.quota_alarm = {
  members = { 1, 5 }, needs = "model",
  suits = function(world) return world.cluster.max_request > 8*KiB end,
  shape = function(world) world.cluster.quota = choose { 64, 128, 256 } * KiB end,
}

function all.quota_alarm.run(c, world)
  local within = setup.patience()
  for _ = 1, random(2) do
    local leader = c:await_leader(within)
    local cli, m = c:client { timeout = 5*s }, choose(c:members())
    local writer = c:client { endpoints = { leader }, timeout = 5*s }
    local is_away = random(3) > 1 and m ~= leader and world.cluster.members > 2
    if is_away then c:isolate(m) end
    fill(writer, world.cluster.quota)
    if is_away and random(2) == 1 then -- The isolated member stays below quota and gets the alarm in a snapshot.
      for i = 1, 100 do writer:delete("full/" .. i) end
      local revision = writer:delete("full/", "full0")
      if revision then writer:compact(revision) end
      sleep(1*s)
    end
    c:heal()
    restart_some(c)
    c:await_leader(within)
    eventually(function() -- A leader change can drop the alarm proposal; the next write raises it again.
      cli:put("full/0", ("v"):rep(world.cluster.quota // 100 + 1000))
      return #(cli:alarms() or {}) > 0
    end, { within = 30*s, every = 100*ms })
    c:await_applied(c:await_leader(within).commit, within)
    expect_refused(c, "no space")
    local count, followers = world.cluster.snapshot_entries + world.cluster.catchup_entries + 5, c:followers()
    if count <= 70 and #followers > 1 and random(2) == 1 then
      free_space_without(c, choose(followers), count)
    else
      free_space(c, cli)
    end
  end
end

all.corruption_alarm = {
  members = { 3, 5 }, needs = "model", changes = true,
  tolerance = "lossy", -- One member lacks the writes between two backups.
  -- The members must detect the deliberate divergence before a checker reports it.
  checks = { store = false, history = false, durability = false, watch = false, progress = false },
  shape = function(world)
    local is_compacted = random(2) == 1 -- Use either the compaction hash check or the periodic check.
    world.cluster.learners, world.cluster.corrupt_check = 0, not is_compacted and 500*ms or nil
    world.cluster.initial_corrupt_check, world.cluster.compact_hash_check = false, is_compacted and 500*ms or nil
    world.cluster.compact_period = nil -- Automatic compaction would fail on the divergent member alone.
    -- Avoid snapshots, which could copy the divergent store to another member.
    world.cluster.snapshot_entries, world.cluster.catchup_entries = 10000, 5000
  end,
}

-- One member is restored from an older backup, a divergence that the log does not reveal.
function all.corruption_alarm.run(c, world)
  local cli = c:client { timeout = 5*s }
  local function write(count)
    for i = 1, count do
      eventually(function() return (cli:put("odd/" .. random(9), tostring(i))) end, { within = 60*s, every = 100*ms })
    end
  end
  local function backup(least) -- Retry: a corrupt frame aborts a backup, and the member may lag.
    local taken
    eventually(function()
      taken = c:backup(c:leader() or c[1])
      return taken and taken.revision > least
    end, { within = 60*s, every = 100*ms })
    return taken
  end
  write(random(10))
  local old = backup(0)
  write(random(10))
  local new = backup(old.revision)
  for _, m in ipairs(c:members()) do m:crash() end
  local divergent = choose(c:members())
  expect(c:restore(new, { members = c:members(), member = { [divergent.id] = old } }), "the restore succeeds")
  local raised, is_compacted = nil, world.cluster.compact_hash_check
  eventually(function()
    cli:put("more", "x")
    -- Compact at a revision that every member has reached.
    if is_compacted and divergent.alive and divergent.revision > new.revision then cli:compact(divergent.revision) end
    raised = cli:alarms()
    return #(raised or {}) > 0
  end, { within = 60*s + 30 * E, every = 100*ms })
  expect(raised[1].alarm == "corrupt", "a divergent store raises the corruption alarm")
  for _, alarm in ipairs(is_compacted and raised or {}) do -- Without a quorum of responses, the alarm has id 0.
    expect(alarm.id == divergent.member_id or not alarm.id:find("[^0]"), "the alarm names only the divergent member")
  end
  expect_refused(c, "corrupt cluster")
  setup.remove_member(c, divergent)
  eventually(function() return not divergent.alive end, { within = 60*s })
  divergent:wipe()
  eventually(function() return cli:disarm() and cli:put("more", "y") end, { within = 60*s, every = 500*ms })
  c:add_member { on = divergent }
end

return all
