-- Disaster recovery profile: destroy a quorum, then rebuild from a backup taken under faults or from the most
-- up-to-date survivor. The new cluster must match its source.

local clients = require "clients"
local faults = require "faults"
local kit = require "toolkit"

local all = {} ---@type table<string, swarm.profile>

-- Create leased, overwritten and deleted keys.
---@param cli faultline.client
local function populate(cli)
  local leases = {}
  for i = 1, random(0, 3) do
    leases[i] = cli:grant(random(60, 600))
    if leases[i] then cli:put("kept/" .. i, "leased", { lease = leases[i] }) end
  end
  for i = 1, random(5, 30) do cli:put("kept/" .. random(9), ("v"):rep(random(0, 300)) .. i) end
  if random(2) == 1 then cli:delete("kept/" .. random(9)) end
end

-- Serialize the store at a revision; nil if it cannot be read.
---@param cli faultline.client
---@param revision integer
---@return string?
local function contents(cli, revision)
  local records = cli:range("", "\0", { rev = revision })
  if not records then return nil end
  local lines = {}
  for i, r in ipairs(records) do
    lines[i] = table.concat({ r.key, r.value, r.create_revision, r.mod_revision, r.version }, " ")
  end
  return table.concat(lines, "\n")
end

-- Replace an initial member and return it. A member restored in its place must not be treated as removed.
---@param c faultline.cluster
---@return faultline.member?
local function replace(c)
  local m = choose(c:members())
  local has_joined = m.alive and m.member_id -- One of seven founders probes its peers for seconds.
  if has_joined and c:remove_member(m) then
    eventually(function() return not m.alive end, { within = 1*min })
    c:add_member {}
    return m
  end
end

-- A flipped bit or a truncation must make the restore fail without side effects.
---@param c faultline.cluster
---@param backup faultline.backup
local function restore_damaged(c, backup)
  local before = #c:members { removed = true } -- A removal may still be in flight.
  for _ = 1, random(2) do
    local bad = backup:copy()
    if random(2) == 1 then bad:flip(random(backup.size) - 1) else bad:truncate(random(backup.size) - 1) end
    local done, err = c:restore(bad)
    expect(not done and (err.code == "backup is damaged" or err.code == "not a backup"), "a damaged backup is rejected")
  end
  expect(#c:members { removed = true } == before, "a rejected restore adds no members")
end

-- Cut the power in the middle of a membership change.
---@param c faultline.cluster
local function interrupt(c)
  local is_over = false
  at("after:apply ConfChange", {}, function(m)
    if is_over then return end
    is_over = true
    for _, other in ipairs(c:members()) do
      if other ~= m and other.alive then other:power_off() end
    end
  end)
  spawn(function() c:change_members { learners = 1 } end)
  sleep(2*s)
  is_over = true
end

-- Wipe a majority of voters and some learners. Returns the members that still have a log.
---@param c faultline.cluster
---@param world swarm.config
---@return faultline.member[]
local function destroy_quorum(c, world)
  local survivors, lost, kept = {}, {}, random(0, c:spare(world.cluster.members))
  for _, m in ipairs(shuffle(c:members { removed = true })) do
    local is_learner = m.role == "learner"
    if is_learner and random(2) == 1 or not is_learner and kept > 0 then
      if not is_learner then kept = kept - 1 end
      if m.last_index > 0 then survivors[#survivors + 1] = m end
    else
      if m.alive then m:power_off() end
      lost[#lost + 1] = m
    end
  end

  -- A surviving leader may still receive their acknowledgements, and then commits what only their disks hold.
  sleep(2*s)
  for _, m in ipairs(lost) do
    if m.alive then m:power_off() end -- The end of an earlier fault has restarted it.
    m:wipe()
  end
  return survivors
end

-- The restored cluster must continue from the backup and ignore survivors of the old one.
---@param c faultline.cluster
---@param backup faultline.backup
---@param known string?
---@param is_gone boolean
---@return faultline.member[]
local function restore(c, backup, known, is_gone)
  local bump = random(2) == 1 and random(1000) or 0
  local is_marked, is_small = random(3) == 1, random(3) == 1
  -- The old token reproduces the old member ids, so use it only if no member survived.
  local token = choose { "", "elsewhere", is_gone and "cluster" or "" }
  sleep(8*s) -- Let the old cluster's lock leases expire on their clients.
  local members = c:restore(backup, {
    members = is_small and 1 or nil, bump_revision = bump, mark_compacted = is_marked,
    token = token ~= "" and token or nil,
  })
  expect(members, "an intact backup is restored")
  if bump == 0 and not is_marked then
    for _, m in ipairs(members) do expect(m.store_hash == backup.hash, "the restored store matches the backup") end
  end
  local cli = c:client { endpoints = members, timeout = 5*s }
  if known and not is_marked then
    expect(contents(cli, backup.revision) == known, "each key is as it was at the backup's revision")
  end
  local revision
  eventually(function()
    revision = cli:put("rescued", "x")
    return revision
  end, { within = 60*s })
  expect(revision > backup.revision + bump, "revisions continue after the backup")
  -- Wait for every member: an interrupted restore would have to be repeated.
  for _, m in ipairs(members) do
    local own = c:client { endpoints = { m }, timeout = 5*s }
    eventually(function() return own:get("rescued") == "x" end, { within = 60*s, every = 100*ms })
  end
  if is_marked and bump > 0 then -- Without a bump, the backup's revision stays readable.
    local value, err
    eventually(function() -- The member may still be starting.
      value, err = cli:get("rescued", { rev = backup.revision })
      return not err or err.code == "compacted"
    end, { within = 60*s, every = 100*ms })
    expect(value == false and err.code == "compacted", "earlier revisions are reported as compacted")
  end
  return members
end

-- Force a new cluster from the best survivor, wiping the others because they share its cluster id. Returns nil if
-- the survivor had been removed or has no log. `ids` are the old member ids.
---@param c faultline.cluster
---@param survivors faultline.member[]
---@param ids string[]
---@return faultline.member[]?
local function force(c, survivors, ids)
  local best = survivors[1]
  for _, m in ipairs(survivors) do
    local is_later = m.last_term > best.last_term or (m.last_term == best.last_term and m.last_index > best.last_index)
    if is_later then best = m end
  end
  for _, m in ipairs(c:members()) do
    if m.alive then m:crash() end
    if m ~= best then m:wipe() end
  end
  if not c:force_new_cluster(best) then
    local had_none = best.exit == "bootstrap: no log to force a new cluster from"
    expect(best.exit == "removed" or had_none, "the survivor forms a new cluster")
    return nil
  end
  local cli = c:client { endpoints = { best }, timeout = 5*s }
  eventually(function() return (cli:put("rescued", "x")) end, { within = 60*s })
  for _, m in ipairs(cli:members()) do -- A pending operator task may have added a member.
    expect(m.id == best.member_id or not kit.has(ids, m.id), "the other old members are removed")
  end
  return { best }
end

-- The recovered cluster must tolerate ordinary crashes.
---@param c faultline.cluster
---@param members faultline.member[]
local function crash_recovered(c, members)
  local load = c:load { endpoints = members, clients = 3, rate = 30, mix = { put = 3, get = 2, delete = 1, lease = 1 } }
  for _ = 1, random(0, 3) do
    local m = choose(members)
    sleep(random(0.0, 2.0))
    if random(2) == 1 then m:crash() else m:power_off() end
    sleep(random(0.0, 2.0))
    if not m.alive then m:restart() end
  end
  load:stop()
  local cli = c:client { endpoints = members, timeout = 5*s }
  eventually(function() return cli:get("rescued") == "x" end, { within = 60*s, every = 100*ms })
end

all.disaster_recovery = { members = { 1, 5 }, needs = "model", changes = true }

-- The writes after the backup, or after the survivor's commit index, are lost.
function all.disaster_recovery.run(c, world)
  local swarm = faults.begin(c, world)
  local cli = c:client { timeout = 5*s }
  eventually(function() return (cli:put("kept/1", "first")) end, { within = 60*s, every = 100*ms })
  populate(cli)
  local is_replaced = world.cluster.members > 2 and random(3) == 1
  local gone = is_replaced and replace(c)
  clients.employ(swarm)
  if random(3) > 1 then swarm:strike_for(random(0.0, 5.0), world.pace) end
  local backup
  eventually(function()
    local m = c[random(world.cluster.members)] -- Later machines may not have joined yet.
    backup = m ~= gone and c:backup(m)
    if not backup then swarm:heal() end -- The member may be down.
    return backup
  end, { within = 3*min, every = 500*ms })
  local known
  if random(3) > 1 then
    swarm:heal()
    known = contents(cli, backup.revision)
  end
  swarm.is_over, swarm.is_drill = true, true -- Stop operator tasks from injecting faults.
  swarm.load:stop()
  swarm:heal()
  sleep(random(0.0, 3.0))
  if random(2) == 1 then restore_damaged(c, backup) end
  if random(4) == 1 then
    interrupt(c)
  elseif choose_evenly("a change before the disaster", { true, false }) then
    c:change_members { learners = 1, start = false } -- A forced cluster must replay this joint change.
  end
  local ids = {}
  for _, m in ipairs(c:members { removed = true }) do ids[#ids + 1] = m.member_id end
  swarm.has_recovered = true -- A member that is still stopping must not restart on its wiped disk.
  local survivors = destroy_quorum(c, world)
  local is_forced = #survivors > 0 and random(2) == 1
  local members = is_forced and force(c, survivors, ids)
  crash_recovered(c, members or restore(c, backup, known, #survivors == 0))
end

return all
