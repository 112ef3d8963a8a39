-- Short walks for cores. Requests, an operator's commands and faults are steps of one list, milliseconds or elections
-- apart, and some wait for a change of role or of the configuration. Nothing runs in the background, because load
-- repairs a member that is stuck. The audit then asks each member of the idle cluster. Some seeds have an episode of
-- faults/episodes.lua in place of the steps, and some lose a minority for good in place of the audit.

if offers("processes") then return end
if (requested_faults() or "all") ~= "all" then return end -- The user's faults replace all scripted ones.

local audits = require "audits"
local changes = require "faults.changes"
local choices = require "choices"
local dimensions = require "dimensions"
local episodes = require "faults.episodes"
local kit = require "toolkit"
local loop = require "faultline.loop"
local passage = require "paths.passage"
local stage = require "programs.stage"

local HEARTBEAT, ELECTION = 400*ms, 2*s -- Heartbeats dominate the cost of an external core, so there are few.
local FAULTS_MAX, ADDITIONS_MAX = 3, 2

audits.declare()
local is_varied = dimensions.declare()
local are_paths_named = passage.declare() or is_varied

-- Each occurs as often as its weight. The other turns of a round have none.
local EPISODES = kit.pad({
  "comeback", "comeback", "partial_partition", "partial_partition", "idle_restart", "interrupted_vote", "leader_churn",
  "late_founder", "paths", "paths", "missed_changes", "missed_changes", "paths",
}, 30, "none")

---@return swarm.walk_episode?
local function draw_episode()
  local given = declare_param("episode", { values = choices.keys(episodes, "none") })
  local given_size = tonumber(declare_param("members", {}) or "")
  local function suits(name)
    local episode = episodes[name]
    if not episode then return true end

    local _, spare = members_for_quorums(3)
    if episode.assumes_majorities and (spare == 0 or not offers("change")) then return false end

    local is_large_enough = (given_size or members_for_quorums(episode.sizes[1])) >= episode.sizes[1]
    return is_large_enough and (not episode.needs or offers(episode.needs))
  end

  local drawn = choose_evenly("episode", EPISODES)
  if are_paths_named then drawn = "paths" end
  if not suits(drawn) or declare_param("may_shrink", {}) == "true" then drawn = "none" end
  if given and not suits(given) then
    error(("--param episode: %s does not suit this core, its quorums or its size"):format(given), 0)
  end
  return episodes[param("episode", drawn)]
end

local episode = draw_episode()
-- A removal that leaves fewer than three voters can stall a correct core, so such a run checks only safety.
local may_shrink = param("may_shrink", random(6) == 1 and offers("change") and not episode)
local sizes = may_shrink and { 2, 2, 3 } or { 1, 2, 3, 3, 3, 3, 3, 4, 5, 5 }
local size = param("members", (members_for_quorums(choose(episode and episode.sizes or sizes))))
local may_lose_minority = not (episode or may_shrink) and size > 2
local loses_minority = param("lost_minority", random(6) == 1 and may_lose_minority) and may_lose_minority
if episode then loses_minority = episode.loses_minority end

---@class swarm.walk
---@field c faultline.cluster
---@field clients table<faultline.member, faultline.client>
---@field faults table[] those in force
---@field is_voter table<faultline.member, boolean>
---@field is_leaving table<faultline.member, boolean> the member's removal has been requested
---@field voter_count integer the fewest that the cluster can have
---@field command_count integer in flight
---@field addition_count integer
---@field write_count integer
---@field stalled_until number
---@field has_unknown_change? boolean
---@field is_over? boolean

---@type table<string, fun(walk: swarm.walk, m: faultline.member)> `m` is running
local steps = {}

-- --- requests ---

---@type fun(walk: swarm.walk, m: faultline.member): faultline.client
local function client_of(walk, m)
  walk.clients[m] = walk.clients[m] or walk.c:client { endpoints = m, timeout = 3 * E }
  return walk.clients[m]
end

function steps.put(walk, m)
  for _ = 1, choose { 1, 1, 3, 8 } do
    walk.write_count = walk.write_count + 1
    client_of(walk, m):async("put", "k", walk.write_count .. ("x"):rep(choose { 0, 0, 200 }))
  end
end

function steps.get(walk)
  for _, m in ipairs(kit.running(walk.c)) do client_of(walk, m):async("get", "k") end
end

-- A read can be stale only after a write has been acknowledged.
function steps.put_then_get(walk, m)
  walk.write_count = walk.write_count + 1
  local value = tostring(walk.write_count)
  spawn(function()
    if client_of(walk, m):put("k", value) then steps.get(walk, m) end
  end)
end

-- --- faults ---

---@type fun(walk: swarm.walk, kind: string, options: table)
local function inject(walk, kind, options) walk.faults[#walk.faults + 1] = walk.c:inject(kind, options) or nil end

function steps.undo(walk)
  if #walk.faults > 0 then table.remove(walk.faults, random(#walk.faults)):undo() end
end

function steps.isolate(walk, m) inject(walk, "isolate", { on = m }) end

function steps.stall(walk, m)
  local length = random() * 3 * E
  if random(2) == 1 then m:disk { stall = length } else m:stall { timer = length } end
  walk.stalled_until = math.max(walk.stalled_until, now() + length)
end

function steps.down(walk, m)
  inject(walk, choose { "crash", "power_off" }, { on = m })
  walk.clients[m] = nil -- A new client connects without a backoff.
  if random(2) == 1 then table.remove(walk.faults):undo() end
end

for _, kind in ipairs { "cut", "delay" } do
  steps[kind] = function(walk, m)
    local peers = kit.others(walk.c:members { removed = true }, m)
    if #peers == 0 then return end
    local ends = shuffle { m, random(2) == 1 and peers or choose(peers) }
    inject(walk, kind, { on = ends[1], to = ends[2] })
  end
end

-- --- triggers ---

-- Takes a step right after the next such event, on its member or on `subject`.
---@param walk swarm.walk
---@param point string
---@param member? faultline.member nil: any
---@param names string[] the steps to draw from
---@param subject? faultline.member
local function trigger(walk, point, member, names, subject)
  local has_fired = false
  at(point, { member = member, nth = 1 }, function(m)
    if has_fired then return end
    has_fired, m = true, subject or m
    spawn(function()
      if m.alive and not walk.is_over then steps[choose(names)](walk, m) end
    end)
  end)
end

local AFTER_ELECTION = { "get", "get", "put_then_get", "isolate", "delay", "down" }

function steps.at_election(walk)
  trigger(walk, choose { "role:leader", "role:leader", "role:candidate" }, nil, AFTER_ELECTION)
end

-- The leader fails when it, or one follower, learns of the next commit. The next leader gets requests at once.
---@type fun(walk: swarm.walk)
local function depose_at_commit(walk)
  local leader = walk.c:leader()
  if not leader then return end
  trigger(walk, "commit", choose(kit.running(walk.c)), { "isolate", "isolate", "down" }, leader)
  trigger(walk, "role:leader", nil, { "get", "put_then_get" })
end

function steps.at_commit(walk, m)
  depose_at_commit(walk)
  steps.put_then_get(walk, m)
end

-- --- an operator's commands ---

---@param walk swarm.walk
---@param request fun(): any, faultline.error?
local function change(walk, request)
  if random(2) == 1 then depose_at_commit(walk) end
  walk.command_count = walk.command_count + 1
  spawn(function()
    local is_done, err = request()
    walk.has_unknown_change = walk.has_unknown_change or not is_done and err.unknown
    walk.command_count = walk.command_count - 1
  end)
end

---@type fun(walk: swarm.walk, m: faultline.member): boolean, faultline.error?
local function promote(walk, m)
  local is_done, err = walk.c:promote(m)
  if is_done and not (walk.is_voter[m] or walk.is_leaving[m]) then
    walk.is_voter[m], walk.voter_count = true, walk.voter_count + 1
  end
  return is_done, err
end

if offers("change") then
  table.insert(AFTER_ELECTION, "change")
  function steps.change(walk, m)
    local c = walk.c
    if walk.command_count > 1 or not m.member_id or walk.is_leaving[m] then return end
    if m.role == "learner" and random(3) > 1 then
      change(walk, function() return promote(walk, m) end)
    elseif may_shrink and walk.voter_count > 1 or walk.voter_count > 3 and random(2) == 1 then
      walk.is_leaving[m], walk.voter_count = true, walk.voter_count - (walk.is_voter[m] and 1 or 0)
      change(walk, function() return c:remove_member(m, { within = may_shrink and 5 * E or nil }) end)
    elseif walk.addition_count < ADDITIONS_MAX and not may_shrink then
      walk.addition_count = walk.addition_count + 1
      change(walk, function() return c:add_member { learner = true } end)
    end
  end
end

if offers("transfer") then
  table.insert(AFTER_ELECTION, "transfer")
  function steps.transfer(walk, m)
    if m.role == "leader" then m = choose(kit.running(walk.c)) end
    if m.member_id then spawn(function() walk.c:move_leader(m) end) end
  end
end

-- --- the walk ---

---@param walk swarm.walk
local function take_steps(walk)
  local deck = { "put", "put", "get", "undo", may_shrink and steps.change and "change" or nil }
  for name in pairs(steps) do
    for _ = 1, choose { 0, 1, 2 } do table.insert(deck, name) end
  end

  local left, subject = random(10, 50), nil
  loop.new { steps = steps, state = walk }:run {
    is_over = function() return left == 0 end,
    draw = function()
      local members = kit.running(walk.c)
      left = left - 1
      if #members == 0 or #walk.faults >= FAULTS_MAX then return "undo" end

      local keeps_subject = subject and subject.alive and random(3) == 1
      if not keeps_subject then subject = random(3) == 1 and walk.c:leader() or choose(members) end
      return choose(deck), subject
    end,
    after = function() return random() * choose { 1*ms, 10*ms, 10*ms, 50*ms, HEARTBEAT, 3 * E } end,
  }
end

local preferred = episode and random(5) > 1 and episode.cluster or {}

---@type fun(name: string, drawn: any): any
local function option(name, drawn) return param(name, preferred[name] or drawn) end

local cluster = {
  members = size, heartbeat = HEARTBEAT, election = ELECTION, strict_reconfig = false, max_learners = ADDITIONS_MAX,
  start = episode and episode.start and "none" or nil, quota = episode and episode.quota,
  pre_vote = option("pre_vote", random(2) == 1),
  check_quorum = option("check_quorum", random(4) > 1),
  async_storage = option("async_storage", random(3) == 1),
  snapshot_entries = option("snapshot_entries", choose { 4, 10, 1000 }),
  catchup_entries = option("catchup_entries", choose { 1, 3 }),
  max_inflight = option("max_inflight", choose { 1, 2, 8, 512 }),
  max_message = option("max_message", choose { 1, 300, 300, 1*MiB }),
}

---@param c faultline.cluster
local function run_episode(c)
  if episode.start then episode.start(c) end
  c:client { timeout = 5 * E }:put("k", "first")
  sleep(E / 2)

  local are_changes_known = true
  if episode.run and c:leader() then
    local world = { cluster = cluster, has_stable_leader = cluster.pre_vote and cluster.check_quorum }
    are_changes_known = episode.run(stage.new({ c = c, world = world, clients_of = {} }, c:leader()))
    c:heal()
  elseif episode.run then
    record("skipped_sequences", 1) -- This core names no leader.
  end
  if not loses_minority then audits.run(c, audits.draw(not are_changes_known)) end
end

scenario "swarm: a short walk, then the audit" {
  tags = { "swarm", "short" }, seeds = 2000, limit = 60*min,
  tolerance = may_shrink and "exceeded" or nil,
  checks = not offers("etcd") and { ["catch-up"] = false } or nil, -- catch-up assumes pipelined batches.
  -- If the lost minority alone knew that a change had committed, the others may be left without a quorum.
  intends = { "idle_trigger", loses_minority and "no_quorum" or nil }, cluster = cluster,
  network = { tcp = param("tcp", false) },
  run = function(c)
    audits.announce(c)
    if episode then return run_episode(c) end

    local walk = {
      c = c, clients = {}, faults = {}, is_voter = {}, is_leaving = {}, voter_count = size, command_count = 0,
      addition_count = 0, write_count = 0, stalled_until = 0,
    }
    for _, m in ipairs(c:members()) do walk.is_voter[m] = true end
    c:client { timeout = 5 * E }:put("k", "first") -- Unlike c:await_leader, this suits a core that names no leader.

    c:network { reorder = choose { 0, 0.3 }, duplicate = choose { 0, 0.1 }, loss = choose { 0, 0, 0.05 } }
    take_steps(walk)
    walk.is_over = true
    c:network { reorder = 0, duplicate = 0, loss = 0 }
    while #walk.faults > 0 do table.remove(walk.faults):undo() end
    if may_shrink then return end
    if loses_minority then
      local function stays(m) return walk.is_voter[m] and not walk.is_leaving[m] end
      return changes.lose_minority(c, kit.filter(c:members { removed = true }, stays), walk.voter_count)
    end

    while walk.command_count > 0 or now() < walk.stalled_until do sleep(E / 4) end
    -- After a change of unknown outcome, nobody knows what a minority is.
    local steps_due = audits.draw(walk.has_unknown_change)
    audits.run(c, not walk.has_unknown_change and random(4) == 1 and audits.ALL or steps_due)
  end,
}
