-- Deposes a leader that has unfinished work, without the restart that would clear its memory. Each round draws what is
-- unfinished, and ends with an audit. The bugs that Antithesis found in hashicorp/raft guided this design.

local audits = require "audits"
local dimensions = require "dimensions"
local kit = require "toolkit"

-- The audit after each round needs an idle cluster without faults.
local handovers = { DIMENSIONS = dimensions.all_but("overlap", "down", "stall", "errors") }

local BURST_UNIT = 20 -- The fuzzers' distance between snapshots, unless they take hardly any.
local KEY_COUNT = 8

-- Kinds of unfinished work hinder each other: a leader in a transfer accepts no write. So most rounds have only one.
local ROUNDS = { "thread", "thread", "thread", "transfer", "tail", "mixed", "overtaking" }

local write_count = 0

---@param c faultline.cluster
---@param m faultline.member
---@param prefix string of the keys, so that a successor overwrites nothing that its predecessor has applied alone
---@param count? integer default: one write, or enough to span a snapshot
local function send_writes(c, m, prefix, count)
  for _ = 1, count or choose { 1, random(BURST_UNIT, 3 * BURST_UNIT) } do
    write_count = write_count + 1
    kit.send(c, m, E, "put", prefix .. write_count % KEY_COUNT, unique_value())
  end
end

---@param c faultline.cluster
---@param m faultline.member
---@return string? # a site that a write passes, and an idle member does not
local function draw_site(c, m)
  if offers("native") then return nil end
  local is_idle = {}
  m:lock_sites()
  sleep(E / 2)
  for _, site in ipairs(m:lock_sites() or {}) do is_idle[site.name] = true end

  kit.send(c, m, E, "put", "sites", unique_value()):await()
  local site = shuffle(kit.filter(m:lock_sites() or {}, function(passed) return not is_idle[passed.name] end))[1]
  return site and site.name
end

-- Loss delays single connections, and a link that becomes faster lets datagrams pass. Newer messages thus overtake
-- older ones, while leaders come and go.
---@param swarm swarm.state
local function reorder_links(swarm)
  local c = swarm.c
  for _ = 1, 8 do
    local undos = {}
    for _, from in ipairs(c:members()) do
      for _, to in ipairs(kit.others(c:members(), from)) do
        local latency, loss = random() * E / 2, choose { 0, 0.2, 0.2, 0.9 }
        if loss > 0 then table.insert(undos, swarm:inject("loss", { on = from, to = to, loss = loss })) end
        if random(3) == 1 then
          table.insert(undos, swarm:inject("late", { on = from, to = to, latency = latency }))
        end
      end
    end
    for _ = 1, random(8) do
      for _, m in ipairs(c:leaders()) do send_writes(c, m, "late" .. write_count .. ".", 1) end
      sleep(random() * E / 3)
    end
    kit.together(undos)()
  end
end

---@param swarm swarm.state
---@param leader faultline.member
---@param work string one of ROUNDS
local function depose(swarm, leader, work)
  local c = swarm.c
  local function has(kind) return work == kind or work == "mixed" and random(2) == 1 end
  local site = has("thread") and draw_site(c, leader) -- A thread sleeps there through the election.
  local others = kit.others(c:members(), leader)
  local follower, bring_back, is_deposed = choose(others), nil, false
  if has("transfer") then -- A transfer stays unfinished for as long as its target is behind.
    local kind = choose(kit.tolerated(c, { "crash", "power_off", "pause", "isolate", "lag" }))
    bring_back = swarm.kinds[kind].act(swarm, follower)
    send_writes(c, leader, "early")
    sleep(random(2.0, 4.0) * E) -- The leader backs off.
  end

  if offers("transfer") and has("transfer") then -- An operator repeats the request until it succeeds.
    spawn(function()
      while not (is_deposed or c:move_leader(follower)) do sleep(E / 20) end
    end)
    sleep(bring_back and random(1.0, 2.0) * E or random() * 4 * swarm.world.network.latency[2])
  end

  local hold = random(3.0, 6.0) * E
  local is_held = site and pcall(leader.hold_at, leader, site, { hold = hold }) -- The process may be a new one.
  local released_at = now() + (is_held and hold or 0)
  swarm:inject("isolate", { on = leader })
  local has_tail = work == "tail" -- The uncommitted entries reach beyond the successor's next snapshot.
  send_writes(c, leader, "old", has_tail and 3 * BURST_UNIT or nil)
  if bring_back then bring_back() end

  local successor = kit.elect(others)
  is_deposed = true
  if successor then send_writes(c, successor, "new", has_tail and random(BURST_UNIT, 2 * BURST_UNIT) or nil) end
  reached("a leader was deposed with unfinished work", successor ~= nil)
  if has_tail or random(2) == 1 then sleep(1.5 * E) end
  if has_tail then c:reset(leader) end -- Otherwise TCP would deliver the successor's first entries after all.
  swarm:heal()
  sleep(math.max(0, released_at - now()) + E / 4)
end

---@type fun(c: faultline.cluster): boolean
function handovers.apply(c) return #c > 2 and offers("failover") and offers("registers") end

---@param swarm swarm.state
---@param round_count integer
function handovers.run(swarm, round_count)
  local c, rounds = swarm.c, shuffle { table.unpack(ROUNDS) }
  for number = 1, param("rounds", round_count) do
    local leader, work = kit.elect(c:members()), rounds[number % #rounds + 1]
    if not leader then return end
    if work == "overtaking" then reorder_links(swarm) else depose(swarm, leader, work) end
    if not audits.run(c, "catch_up,lead") then return end
  end
end

return handovers
