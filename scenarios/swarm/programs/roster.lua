-- The voters of a driver's cluster while a script changes them, and the tests of whether the members agree on them.
-- A member with a wrong configuration either needs too many peers, which a bare quorum shows, or too few, which a
-- partition shows to the checkers.

local audits = require "audits"
local compaction_requests = require "programs.compaction_requests"
local kit = require "toolkit"
local quorums = require "programs.quorums"

local FILLER_COUNT, WAVE = 120, 8 -- Twice the threshold that the manual recommends for a compaction.
local SPLIT_ELECTIONS = 6

---@class swarm.roster
---@field c faultline.cluster
---@field quorums swarm.quorums
---@field voters faultline.member[] by the acknowledged changes, oldest first
---@field returned faultline.member[] removed members that run again
---@field is_stuck? boolean the script must end, so that the final checks tell the cause
local roster = {}
roster.__index = roster

---@param swarm swarm.state
---@return swarm.roster
function roster.new(swarm)
  return setmetatable({ c = swarm.c, quorums = quorums.of(swarm), voters = swarm.c:members(), returned = {} }, roster)
end

---@return faultline.member # any voter if the driver names no leader
function roster:leader()
  local leader = self.c:leader()
  return kit.has(self.voters, leader) and leader or choose(self.voters)
end

function roster:heal()
  self.c:heal()
  for _, m in ipairs(self.voters) do
    if m.paused then m:resume() end
  end
  kit.revive(self.voters)
end

-- Connects only these voters until they have served, and reads the old keys.
---@param members faultline.member[]
function roster:serve(members)
  if self.is_stuck then return end
  if quorums.apply(self.c) then
    self.is_stuck = not self.quorums:serve(members, { lose = true })
    self.c:turn(self.c:members { removed = true }, { steps = 0, lose = true })
  else
    self.is_stuck = not audits.recovers(self.c)
  end
end

-- --- changes ---

-- Each hinders a change for a while. They run beside it, and so may strike before its request or after its commit.
---@type table<string, fun(on: swarm.roster)>
local hindrances = {}

function hindrances.none() end

function hindrances.isolate_leader(on) on.c:isolate(on:leader()) end

function hindrances.isolate_follower(on) on.c:isolate(choose(kit.others(on.voters, on:leader()))) end

function hindrances.kill_leader(on)
  if kit.can_kill() then kit.kill { on:leader() } end
end

---@param hindrance? string default: any
---@param change fun(): any, faultline.error?
---@return any result of the change
---@return faultline.error?
function roster:under_fault(hindrance, change)
  local is_healed = false
  spawn(function()
    sleep(choose { 0, random() * 4*ms, random() * E / 2 })
    hindrances[hindrance or choose { "isolate_leader", "isolate_follower", "kill_leader" }](self)
    sleep(random(3, 5) * E)
    self:heal()
    is_healed = true
  end)

  local result, err = change()
  while not is_healed do sleep(E / 10) end
  return result, err
end

-- The attempt that begins after the faults must succeed, if the server guarantees progress.
---@param m faultline.member
function roster:insist_on_removal(m)
  local is_removed, err = self.c:remove_member(m)
  self.is_stuck = self.is_stuck or not is_removed
  expect(is_removed or not checker_runs("progress"), err and "a healed cluster removes a member")
end

---@param m faultline.member
---@param hindrance? string
function roster:remove(m, hindrance)
  if self.is_stuck then return end
  self.voters = kit.others(self.voters, m)
  if not self:under_fault(hindrance, function() return self.c:remove_member(m) end) then self:insist_on_removal(m) end
end

---@param added faultline.member|false
---@param err? faultline.error
---@return faultline.member? added nil if the addition was undone
function roster:settle_addition(added, err)
  if added then
    table.insert(self.voters, added)
    return added
  end
  if err.member then self:insist_on_removal(err.member) end
end

---@param hindrance? string
---@return faultline.member?
function roster:add(hindrance)
  local function add() return self.c:add_member {} end
  local added = not self.is_stuck and self:settle_addition(self:under_fault(hindrance, add))
  if added or self.is_stuck then return added or nil end

  added = self:settle_addition(add())
  self.is_stuck = self.is_stuck or not added
  expect(added or not checker_runs("progress"), "a healed cluster adds a member")
  return added
end

-- A service manager may start a removed member again. A server that removes only stopped members would add it.
---@param m faultline.member
function roster:let_return(m)
  if self.is_stuck or m.alive or not offers("crash") or not offers("live_removal") then return end
  m:restart()
  table.insert(self.returned, m)
end

-- --- what the members must remember ---

function roster:write_past_compaction()
  for wave = 1, FILLER_COUNT // WAVE do
    if self.is_stuck then return end
    local handles = {}
    for slot = 1, WAVE do handles[slot] = self.quorums:send(self:leader(), "put", "filler" .. slot, unique_value()) end
    for _, handle in ipairs(handles) do handle:await() end
    if wave == 1 and not handles[1].value then self:serve(self.voters) end
  end
  for _, m in ipairs(offers("compact") and self.voters or {}) do compaction_requests.send(m) end
  sleep(2 * E)
end

function roster:restart_all()
  if self.is_stuck or not (kit.can_kill() and self.c:tolerates("crash_all")) then return end
  kit.reboot(self.voters)
  for _, m in ipairs(self.voters) do self.quorums:doubt(m) end
  self:serve(self.voters)
end

-- --- tests of the configuration ---

-- Clients write on both sides. Only one side can be right, and the checkers notice if both are.
---@param near faultline.member[]
---@param far faultline.member[]
function roster:write_on_both_sides(near, far)
  self.c:partition(near, far)
  for _ = 1, SPLIT_ELECTIONS do
    for _, m in ipairs(self.c:members { removed = true }) do
      if m.alive then
        self.quorums:offer(m, 1)
        self.quorums:send(m, "get", self.quorums.keys[math.max(#self.quorums.keys - #self.voters, 1)] or "once1")
      end
    end
    sleep(E)
  end
  self.c:heal()
  sleep(2 * E)
end

---@param first faultline.member[] the voters that should be in it, as far as it needs them
---@return faultline.member[] # a bare quorum
function roster:quorum_with(first)
  return kit.bare_quorum(self.c, kit.join(first, shuffle(kit.others(self.voters, table.unpack(first)))))
end

---@param first faultline.member[] as for `quorum_with`
function roster:test_quorum_of(first)
  if self.is_stuck then return end
  local quorum = self:quorum_with(first)
  local rest = kit.others(self.c:members { removed = true }, table.unpack(quorum))
  self:write_on_both_sides(quorum, rest)
  self:serve(quorum)
end

return roster
