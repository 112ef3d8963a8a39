-- Who led when. A leader is deposed once a later term has a leader, and may not know that yet. Several bugs need such
-- a leader, but each only until CheckQuorum must have made it step down. One that stays longer is another bug.
local evidence = require "causes.evidence"

local last = evidence.last

local leaders = {}

-- CheckQuorum takes up to two election timeouts. The third allows for ticks that a busy member drops.
local STEP_DOWN_TIMEOUTS = 3

---@param run table
---@param member? string
---@return table[]
function leaders.elections(run, member) return run:select("role", { role_name = "leader" }, member) end

---@param run table
---@param member string
---@return number seconds
function leaders.election_timeout(run, member)
  local command = last(run:select("log", "^%$ ", member))
  return tonumber(command and command.text:match ".*%-%-election%-timeout[= ](%d+)" or 1000) / 1000
end

---@param run table
---@param member? string
---@param time number
---@return string? leader the member itself, or the one that it follows
function leaders.followed_by(run, member, time)
  local role = member and last(run:select("role", nil, member), time)
  if not role then return nil end
  if role.role_name == "leader" then return member end
  local election = role.leader ~= 0 and last(run:select("role", { role_name = "leader", term = role.term }), time)
  return election and election.machine or nil
end

---@param run table
---@param member string
---@param time number
---@return table? election its latest, if that was in the current process and a later term has a leader
---@return table? successor the first election of a later term
function leaders.lost_election(run, member, time)
  local own = last(leaders.elections(run, member), time)
  if not own or own.time < evidence.started(run, member, time) then return end
  for _, other in ipairs(leaders.elections(run)) do
    if other.time >= own.time and other.time <= time and other.term > own.term then return own, other end
  end
end

---@param run table
---@param member? string
---@param time number
---@return table? successor its election, if the member was deposed so recently that it may still act as the leader
function leaders.just_deposed(run, member, time)
  if not member then return nil end
  local own, successor = leaders.lost_election(run, member, time)
  if not own then return nil end
  -- Delayed replies from members that have moved on still count towards its quorum.
  local supported = successor.time
  for _, message in ipairs(run:select("receive", { term = own.term }, member)) do
    if message.time > supported and message.time <= time then
      local sender = last(run:select("role", nil, message.from), message.time)
      if sender and sender.term > own.term then supported = message.time end
    end
  end
  local limit = STEP_DOWN_TIMEOUTS * leaders.election_timeout(run, member)
  return evidence.running_time(run, member, supported, time) <= limit and successor or nil
end

---@param run table
---@param member? string
---@param time number
---@return string? leader the member or the one that it follows, if that still leads although it was just deposed
function leaders.stale(run, member, time)
  local leader = leaders.followed_by(run, member, time)
  return leaders.just_deposed(run, leader, time) and leaders.followed_by(run, leader, time) == leader and leader or nil
end

return leaders
