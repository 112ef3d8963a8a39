-- Two rivals take turns with a pivot, whose vote makes a quorum. Most of Raft's safety argument is about a leader that
-- is elected but has replicated little, and about its successor. A *round* reaches those states in any protocol:
--
--     the leader takes writes that cannot commit
--     0 to 3 short turns    a side is connected to the pivot, up to the pivot's nth step; its rival then takes writes
--     2 full turns          each side must serve with the pivot, which leads in the end
--
-- Between turns, members restart, and held messages arrive or are lost. The Raft paper's figure 8, double votes and
-- stale votes are all draws of this scheme. Nothing heals before a majority has served, and the checkers decide.
-- With five members, some rounds instead let the deposed leader return at once.
--
-- A step is a sync, or a send to a peer, in answer to a message: that is right after a vote or an append. The option
-- `slow` slows only the pivot's clock, and no quorum exists without the pivot, so reads under a lease stay correct.

local dimensions = require "dimensions"
local kit = require "toolkit"
local quorums = require "programs.quorums"

-- A turn needs all members of its quorum, and kills none at a step.
local turns = { DIMENSIONS = dimensions.all_but("down", "errors") }

local CUT_SHORT = "a turn ended at a step of the member whose vote it needed"
local RETURNED = "a leader was elected again after it had been deposed with a backlog"

---@class swarm.turn_odds the probabilities of one round; many are 0, so that its faults do not hinder each other
---@field restart number
---@field lose number
---@field pause number
---@field burst number
---@field hold_reply number
---@field overtake number
---@field slow number

---@class swarm.turn_round
---@field c faultline.cluster
---@field quorums swarm.quorums
---@field odds swarm.turn_odds
---@field pivot faultline.member
---@field sides faultline.member[][] the first member of each is its rival
---@field step "sync"|"send"
---@field is_first_turn boolean
---@field has_offered table<faultline.member, boolean> who has taken writes in this round, and so needs further steps
local round = {}
round.__index = round

---@type table<faultline.member, boolean> members that took writes without a quorum, and have not served since
local has_backlog = {}
-- A member may ignore candidates for as long as it trusts its leader, which a slow clock prolongs.
local is_pivot_loyal = false

---@type fun(probability: number): boolean
local function chance(probability) return random() < probability end

---@type fun(c: faultline.cluster): swarm.turn_odds
local function draw_odds(c)
  local odds = {}
  odds.restart = kit.can_kill() and choose { 0, 0, 0.3, 0.7 } or 0
  odds.lose = choose { 0, 0.5, 1 }
  odds.pause = #c == 3 and choose { 0.2, 1, 1 } or choose { 0, 0, 0.5 } -- A side that wakes up splits its votes.
  odds.burst = choose { 0.1, 0.8 }
  odds.hold_reply = choose { 0, 0, 0.7 }
  odds.overtake = choose { 0, 0, 0.7 }
  odds.slow = offers("clock_jumps") and 0.9 or 0
  return odds
end

-- A leader sends a long backlog in several messages, and a turn can end between them.
---@return integer
function round:draw_burst()
  if not chance(self.odds.burst) then return 1 end
  return choose { 3, 10, 10, 12, 12, 12, 20, 20, 36, 70 }
end

---@param side faultline.member[]
function round:offer_writes(side)
  for _, m in ipairs(side) do
    if self.quorums:offer(m, self.has_offered[m] and 1 or self:draw_burst()) then
      self.has_offered[m], has_backlog[m] = true, true
      return sleep(2 * self.quorums.round_trip + E / 25)
    end
  end
end

-- A deposed leader, or one that has just been elected, must not answer from its own copy.
---@param side faultline.member[]
function round:offer_read(side)
  for _, m in ipairs(side) do
    local may_lead = m.role == "leader" or self.has_offered[m] or m == side[1]
    if m.alive and may_lead then kit.send(self.c, m, m.paused and 2 * E or E / 4, "get", self.quorums.newest) end
  end
end

---@param m faultline.member
function round:reboot(m)
  if not m.alive then return end
  kit.reboot { m }
  self.quorums:doubt(m)
end

---@param side faultline.member[]
---@return table options of c:turn
function round:prepare_turn(side)
  local odds = self.odds
  local restarts = chance(self.is_first_turn and odds.restart / 3 or odds.restart)
  if restarts then self:reboot(self.pivot) end
  if chance(odds.restart / 2) then
    for _, m in ipairs(side) do self:reboot(m) end
    restarts = true
  end

  local options = { step = self.step == "send" and "send" or nil }
  options.pause, options.slow = chance(odds.pause) or nil, chance(odds.slow) or nil
  options.lose = chance(odds.lose) or restarts and chance(0.7) or nil -- Otherwise peers keep their dead connections.
  if self.is_first_turn or chance(0.15) then
    options.wait = 1.5 * E
  elseif chance(0.5) then
    options.wait = E / 30
  end
  self.is_first_turn = false
  return options
end

---@param side faultline.member[]
function round:take_short_turn(side)
  local is_first, began = self.is_first_turn, now()
  local options = self:prepare_turn(side)
  options.steps = self.has_offered[side[1]] and choose { 1, 2, 2, 2, 3 } or choose { 1, 1, 1, 2 }
  if self.step == "send" or is_pivot_loyal then options.steps = options.steps + choose { 0, 0, 1, 2 } end
  options.hold_reply = chance(self.odds.hold_reply) or nil

  reached(CUT_SHORT, self.c:turn(kit.with(side, self.pivot), options) == true)
  if is_first and options.slow and now() > began + 3 * E then is_pivot_loyal = true end

  sleep(self.quorums.round_trip + E / 25) -- The pivot's reply arrives.
  if chance(0.15) then self:offer_read(side) end
  if chance(0.8) then self:offer_writes(side) end
  if chance(0.3) then self:offer_writes { self.pivot } end
end

-- The last write overlaps the replies to earlier ones. While messages overtake each other, an older one may then reach
-- the pivot after it.
---@param server faultline.member
function round:write_last(server)
  local latency = { self.quorums.round_trip / 4, math.max(self.quorums.round_trip, E / 16) }
  local storm = chance(self.odds.overtake) and self.c:inject("storm", { latency = latency, reorder = 0.5 })
  if storm or chance(0.5) then
    self.quorums:offer(server, math.min(self:draw_burst(), 12))
    sleep(random() * 2 * (storm and latency[2] or self.quorums.round_trip))
  end
  self.quorums:write(server)
  if storm then storm:undo() end
end

---@param side faultline.member[]
---@param absent faultline.member[]
function round:take_full_turn(side, absent)
  local server = self.quorums:serve(kit.with(side, self.pivot), self:prepare_turn(side))
  if not server then return end

  reached(RETURNED, has_backlog[server] == true)
  has_backlog[server] = nil
  self:write_last(server)
  if chance(0.6) then self:offer_read(absent) end
  if chance(0.2) then self:offer_writes(absent) end
end

-- The leader keeps its side, or is alone. Its last heartbeat may be answered only in its next turn.
---@param leader faultline.member
function round:depose(leader)
  if chance(self.odds.burst / 2) then -- A successor that steps back a whole term must resend these.
    self.quorums:offer(leader, 10)
    self.quorums:write(leader)
  end

  local is_rival = leader ~= self.pivot
  if is_rival and chance(0.25) then
    self.c:turn(kit.with(self.sides[2], self.pivot), { steps = 1, step = "send", hold_reply = true })
  else
    self.c:turn(is_rival and chance(0.8) and self.sides[2] or { leader }, { steps = 0 })
  end

  if chance(is_rival and 0.8 or 0.3) then self:offer_writes { leader } end
  if chance(is_pivot_loyal and 0.7 or 0.25) then sleep(random(0.8, 2.0) * E) end
end

-- With five members, a deposed leader's side may have acknowledged entries that are then replaced. That side stays
-- paused while the leader is elected again, so nothing corrects what the leader knows of it, and its last replies come
-- late. The leader must still commit nothing with a running minority.
---@param leader faultline.member
function round:let_return(leader)
  local c, on, old_side = self.c, self.quorums, self.sides[2]
  c:turn(old_side, { steps = 0 })
  on:offer(leader, choose { 20, 36 })
  sleep(E / 5)
  if chance(0.7) then c:turn(old_side, { steps = 1, step = "send", hold_reply = true }) end
  local sleepers = kit.others(old_side, leader)
  for _, m in ipairs(sleepers) do m:pause() end

  -- The leader takes a follower's place, and then its successor's. That follower is then too far behind to win.
  local majority = kit.with(self.sides[1], self.pivot)
  local function serve_without(absent)
    local members = { leader, table.unpack(kit.others(majority, absent)) }
    return on:serve(members, { lose = true, pause = true, slow = self.odds.slow > 0 or nil })
  end
  local successor = on:serve(majority, { pause = true })
  local behind = successor and kit.others(majority, successor)[1]
  successor = successor and serve_without(behind)
  local has_returned = successor == leader or successor and serve_without(successor) == leader
  reached(RETURNED, has_returned == true)
  if has_returned then
    c:turn(kit.with(old_side, behind), { steps = 0, pause = true })
    sleep(on.round_trip)
    self:offer_writes { leader }
  end

  local rest = kit.others(c:members(), leader, has_returned and behind or nil)
  c:turn(rest, { steps = 0 })
  for _, m in ipairs(sleepers) do
    if m.paused then m:resume() end
  end
  on:serve(rest)
end

-- The pivot leads after its round, so an earlier leader with a backlog is the best one.
---@type fun(members: faultline.member[], leader: faultline.member): faultline.member
local function choose_pivot(members, leader)
  local followers = shuffle(kit.others(members, leader))
  if chance(0.3) then return leader end
  for _, m in ipairs(chance(0.8) and followers or {}) do
    if has_backlog[m] then return m end
  end
  return followers[1]
end

---@param on swarm.quorums
---@param members faultline.member[]
---@param has_syncs boolean
local function run_round(on, members, has_syncs)
  local leader = on.leader
  local self = setmetatable({ c = on.c, quorums = on, is_first_turn = true, has_offered = {} }, round)
  self.odds, self.pivot = draw_odds(on.c), choose_pivot(members, leader)
  self.step = has_syncs and chance(0.85) and "sync" or "send"
  local others = shuffle(kit.others(members, leader, self.pivot))
  if leader ~= self.pivot then table.insert(others, leader) end
  self.sides = on:sides_of(others, self.pivot)
  local are_sides_pairs = #members == 5 and #self.sides[1] == 2 and #self.sides[2] == 2 and on.c:spare(5) == 2
  if are_sides_pairs and leader ~= self.pivot and chance(0.3) then return self:let_return(leader) end

  self:depose(leader)
  local due = 1
  for _ = 1, choose { 0, 1, 1, 2, 2, 3 } do
    self:take_short_turn(self.sides[due])
    if chance(0.9) then due = 3 - due end
  end
  self:take_full_turn(self.sides[due], self.sides[3 - due])
  self:take_full_turn(self.sides[3 - due], self.sides[due])
end

---@param c faultline.cluster
---@return boolean
function turns.apply(c) return quorums.apply(c) and (checker_runs("history") or checker_runs("durability")) end

-- Ends with all members connected.
---@param swarm swarm.state
---@param round_count integer
function turns.run(swarm, round_count)
  local c, on = swarm.c, quorums.of(swarm)
  local voters = kit.filter(c:members(), function(m) return m.role ~= "learner" end)
  reached(CUT_SHORT, false)
  reached(RETURNED, false)

  local syncs = c:cost().syncs
  on.leader = c:leader() or voters[1]
  if not on:write(on.leader) then on:serve(c:members()) end
  local has_syncs = c:cost().syncs > syncs
  for _ = 1, param("rounds", round_count) do
    run_round(on, voters, has_syncs)

    c:turn(c:members(), { steps = 0, lose = chance(0.5) or nil })
    sleep(E / 2) -- A member that returns may depose the leader.
    on:serve(c:members())
    for _, m in ipairs(voters) do
      if not m.alive then return end -- An exit is a finding of its own.
    end
  end
end

return turns
