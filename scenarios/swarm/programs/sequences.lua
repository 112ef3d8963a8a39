-- Scripted sequences for any replicated server. Each leads to a state that a safety argument of consensus is about,
-- and that independent faults rarely reach. sequences/quorums.lua has the counterparts for cores.

local audits = require "audits"
local choices = require "choices"
local dimensions = require "dimensions"
local kit = require "toolkit"
local stage = require "programs.stage"

---@class swarm.server_sequence
---@field state string what it is meant to reach
---@field voters integer the fewest that it needs
---@field faults? string[] those that it injects, apart from the deaths of members
---@field kills? boolean
---@field since? integer the first version of etcd that it suits, such as 3005014
---@field loses_data? boolean only the first pass, or the user, chooses it
---@field dimensions? string[] those that it can take
---@field applies? fun(swarm: swarm.state): any
---@field run fun(on: swarm.stage): any returns whether it reached the state

---@type table<string, swarm.server_sequence>
local all = {}
local sequences = { all = all }

all.largest_minority = {
  state = "clients stayed with a deposed leader while its successor committed", voters = 3,
  faults = { "partition" },
  run = function(on)
    local near, far = on:split()
    on:separate(far)
    on:keep_reading(near)
    on:send_writes(on.leader, choose { 0, 2 })
    local has_written = on:write(kit.elect(far))
    on:send_reads(near)
    on:send_writes(on.leader, 2)
    sleep(E)
    return has_written
  end,
}

-- A leader that trusts its timers has had no chance to notice that it was deposed. It also gets late
-- acknowledgements of what it sent before the pause.
all.paused_leader = {
  state = "a deposed leader woke up to waiting requests", voters = 3,
  faults = { "partition", "pause" },
  run = function(on)
    local near, far = on:split()
    on:send_reads { on.leader }
    sleep(random() * 3 * on.swarm.world.network.latency[2])
    for _, m in ipairs(near) do m:pause() end
    sleep(E / 10)
    on:separate(far)
    local has_written = on:write(kit.elect(far))
    on:send_reads(near)
    sleep(E / 10)
    for _, m in ipairs(near) do m:resume() end
    on:keep_reading(near, E / 8)
    on:send_writes(on.leader, 1)
    sleep(E)
    return has_written
  end,
}

-- The old leader may be paused meanwhile, so that it does not step down.
all.switch_sides = {
  state = "a voter served a new leader, restarted and returned to the old one", voters = 3,
  faults = { "partition", "pause" }, kills = true,
  run = function(on)
    local near, far = on:split()
    on:separate(far)
    if random(2) == 1 then on.leader:pause() end
    local new = kit.elect(far)
    local has_written = on:write(new)
    local pivots = { table.unpack(kit.others(far, new), 1, #far - #near) }
    kit.reboot(pivots)
    on:separate(kit.others(far, table.unpack(pivots)))
    if on.leader.paused then
      sleep(E / 2)
      on.leader:resume()
    end
    on:keep_reading { on.leader }
    on:send_writes(on.leader, 2)
    sleep(3 * E)
    return has_written
  end,
}

-- Only the disks of a bare quorum have the write, and the next quorum shares as few of them as possible.
all.bare_quorum = {
  state = "the only holders of a write died right after its acknowledgement", voters = 1,
  faults = { "partition" }, kills = true,
  run = function(on)
    local quorum, behind = on:split(on:quorum_size())
    on:separate(quorum)
    sleep(choose { 0, 2 * E }) -- The others may raise their terms.
    local has_written = on:write(on.leader)
    kit.kill(quorum)
    on.c:heal()
    local witnesses = { table.unpack(quorum, #behind + 1) }
    local next_quorum = kit.join(witnesses, behind)
    kit.revive(witnesses)
    on:elect_others(next_quorum, witnesses)
    on:send_reads(next_quorum)
    sleep(E / 4)
    return has_written
  end,
}

all.longer_log_older_term = {
  state = "a long log of an old term competed with a short one of a newer term", voters = 3,
  faults = { "partition" }, kills = true,
  run = function(on)
    local near, far = on:split()
    on:separate(far)
    on:send_writes(on.leader, random(20, 40))
    local new = kit.elect(far)
    if not on:write(new) then return false end
    local voters = kit.others(far, new)
    on:separate { new }
    kit.reboot(voters)
    local has_written = on:write(on:elect_others(kit.others(on.c:members(), new), voters))
    if random(2) == 1 then kit.reboot(near) end -- The overwritten entries must not return from the disk.
    return has_written
  end,
}

-- The partition drops the message that would tell the followers of the commit.
all.unannounced_commit = {
  state = "a new leader got reads before it knew the last commit", voters = 3,
  faults = { "partition", "late" },
  run = function(on)
    on:delay_peers(E / 20)
    local has_written = on:write(on.leader)
    on:separate { on.leader }
    at("role:leader", { member = on.followers, nth = 1 }, function()
      if not on.is_over then on:keep_reading(on.followers, E / 25) end
    end)
    local new = kit.elect(on.followers)
    sleep(E / 3)
    return has_written and new
  end,
}

-- Two candidates that cannot reach each other ask the same voters, whose own requests are lost. If both win, neither
-- deposes the other before a poll sees them.
---@param on swarm.stage
---@return any is_reached
local function campaign_apart(on)
  local c, voters = on.c, shuffle(on.c:members())
  local rivals = { table.remove(voters), table.remove(voters) }
  for _, m in ipairs(voters) do c:cut(m, kit.others(c:members(), m)) end
  for _, m in ipairs(rivals) do c:hold(m, voters) end
  for i, m in ipairs(rivals) do c:cut(m, rivals[3 - i]) end
  sleep(random(2.1, 3.0) * E)
  c:heal()
  for i, m in ipairs(rivals) do c:cut(m, rivals[3 - i]) end
  sleep(E / 4)
  for _, m in ipairs(rivals) do on:send_writes(m, 1) end
  sleep(E)
  c:heal()
  return on:write(kit.elect(c:members()))
end

-- All requests for votes arrive together, and a voter may restart between two of them.
all.rival_candidates = {
  state = "all members asked for votes at once", voters = 2,
  faults = { "hold", "cut" },
  run = function(on)
    local c, members = on.c, on.c:members()
    -- On etcd, the checkers see each vote.
    if #members > 2 and not offers("revisions") and random(3) > 1 then return campaign_apart(on) end
    for _, m in ipairs(members) do c:hold(m, kit.others(members, m)) end
    sleep(random(2.1, 3.0) * E)
    c:heal()
    if random(2) == 1 and kit.can_kill() then
      sleep(random() * 6 * on.swarm.world.network.latency[2])
      kit.reboot { choose(members) }
    end
    sleep(E / 4)
    for _, m in ipairs(members) do on:send_writes(m, 1) end
    return on:write(kit.elect(members))
  end,
}

-- Learners stay with the leader. With an even number of voters, both sides have half.
all.no_quorum = {
  state = "every side of a partition was short of a quorum", voters = 2,
  faults = { "partition" },
  run = function(on)
    local near, far = on:split(math.max(on:quorum_size() - 1, 1))
    on:separate({ table.unpack(far, 1, #near) }, { far[#near + 1] })
    on:keep_reading { on.leader, far[1] }
    for _ = 1, 4 do
      on:send_writes(on.leader, 1)
      on:send_writes(far[1], 1)
      sleep(E)
    end
    return not (offers("revisions") and kit.leader_among(on:voters())) -- etcd's leader notices, and steps down.
  end,
}

-- These expect nothing, so they bear further load and faults. But they need all members, and kill none at a step.
for _, sequence in pairs(all) do sequence.dimensions = dimensions.all_but("down", "errors") end
for name, sequence in pairs(require "faults.lasting") do all[name] = sequence end

local given -- The user's sequences, each of which some seed must run.

-- Declares the parameter `sequence`. Call it once all sequences are defined.
---@return string? given
function sequences.declare()
  given = declare_param("sequence", { values = choices.keys(all, "none"), list = true })
  return given
end

---@param swarm swarm.state
---@param name string
---@return boolean
local function applies(swarm, name)
  local sequence = all[name]
  if sequence.kills and not kit.can_kill() then return false end
  for _, kind in ipairs(sequence.faults or {}) do
    if not kit.allows(kind) then return false end
  end
  return sequence.voters <= swarm.world.cluster.members and (not sequence.applies or sequence.applies(swarm))
end

---@param swarm swarm.state
---@param name string
---@param substitutes string[]
---@return string? # that sequence or, if it does not apply, another
function sequences.usable(swarm, name, substitutes)
  for _, candidate in ipairs { name, table.unpack(shuffle { table.unpack(substitutes) }) } do
    if applies(swarm, candidate) then return candidate end
  end
end

-- Keeps the drawn sequences to the faults that the user has chosen. Those that the user names run regardless.
---@param swarm swarm.state
---@param kinds string[]? nil allows all that the server tolerates
---@return string[] # the sequences that remain
function sequences.restrict(swarm, kinds)
  if not given then kit.chosen_faults = kinds end
  return kit.filter(given and {} or choices.keys(all), function(name) return applies(swarm, name) end)
end

-- With a driver, the caller has waited for the cluster to recover.
---@param swarm swarm.state
---@param name string
---@return any is_reached
function sequences.run(swarm, name)
  local c, sequence = swarm.c, all[name]
  reached(sequence.state, false)
  if offers("revisions") then audits.recovers(c) end
  local on = stage.new(swarm, c:leader() or c[1]) -- A driver need not name a leader.
  local can_run = applies(swarm, name) and #on.followers + 1 >= sequence.voters
  if given then param_used("sequence", name, can_run) end
  if not can_run then return record("skipped_sequences", 1) end
  note("sequence " .. name)
  local is_reached = dimensions.around(swarm, sequence.dimensions, on.leader, function(_, is_repeat)
    if is_repeat then on = stage.new(swarm, c:leader() or c[1]) end
    local has_reached = on:play(sequence)
    reached(sequence.state, has_reached or false)
    swarm:heal()
    return has_reached
  end)
  return is_reached
end

return sequences
