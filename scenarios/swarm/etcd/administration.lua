-- Valid administrative requests to a healthy cluster, each of which must succeed.

local kit = require "toolkit"
local traffic = require "etcd.traffic"

local administration = {}

-- etcd refuses a change of membership until all peers have been connected for 5 s. By then every fault with a
-- duration of its own has ended too.
local SETTLING_TIME = 6*s

---@param c faultline.cluster
---@return faultline.member[]? voters nil unless every listed member is a running voter
local function healthy_voters(c)
  local running, voters = {}, {}
  for _, m in ipairs(c:members { removed = true }) do
    if m.alive and m.member_id then running[m.member_id] = m end
  end
  for _, listed in ipairs(c:client { timeout = 3*s }:members() or {}) do
    if listed.learner or not running[listed.id] then return nil end
    voters[#voters + 1] = running[listed.id]
  end
  return voters[1] and voters or nil
end

-- An election may lose a request, so one that fails across a change of term is sent again. The calls for membership
-- retry by themselves after a timeout, which only their duration shows.
---@param c faultline.cluster
---@param name string
---@param request fun(): any, faultline.error?
---@param limit? number default: etcd's request timeout
---@return any
local function require_success(c, name, request, limit)
  local deadline = now() + 30*s
  while true do
    local term, sent = c:await_leader().term, now()
    local result, err = request()
    local is_late, has_elected = now() - sent >= (limit or 5*s + 2 * E), c:await_leader().term ~= term
    if result and (has_elected or not is_late) then return result end
    local reason = result and "timeout" or err.code
    local is_transient = has_elected or reason == "learner not ready"
    expect(is_transient and now() < deadline, ("a healthy cluster accepts a valid %s (%s)"):format(name, reason))
    sleep(500*ms)
  end
end

---@param c faultline.cluster
---@param voters faultline.member[]
---@param anyone faultline.member
local function maintain(c, voters, anyone)
  local voter = choose(voters)
  require_success(c, table.unpack(choose {
    { "member update", function() return c:update_member(anyone) end },
    { "defragmentation", function() return voter:defrag() end },
    { "backup", function() return c:backup(voter) end },
    { "leadership transfer", function() return c:move_leader(voter) end },
  }))
end

-- A new member exits if the one that it asks has not applied its addition yet.
---@param m faultline.member
function administration.keep_starting(m)
  eventually(function()
    if m.alive then return true end
    m:restart()
    sleep(2*s)
  end, { within = 60*s })
end

---@param c faultline.cluster
---@param options faultline.add_member_options
---@return faultline.member # running
function administration.add(c, options)
  options.within = 60*s -- The call also awaits the member's start.
  local m = require_success(c, "addition", function()
    local added, err = c:add_member(options)
    if not added and err.member and kit.asks_again(err.member) then return err.member end -- The addition has succeeded.
    return added, err
  end, math.huge)
  administration.keep_starting(m)
  return m
end

---@param c faultline.cluster
---@param m faultline.member
function administration.remove(c, m)
  require_success(c, "removal", function() return c:remove_member(m) end, math.huge)
end

---@param c faultline.cluster
---@return faultline.member[]
function administration.learners(c)
  return kit.filter(c:members { removed = true }, function(m) return m.role == "learner" end)
end

-- A learner would refuse the workloads' requests, and take the only place from those that the faults add.
---@param c faultline.cluster
function administration.remove_learners(c)
  for _, m in ipairs(administration.learners(c)) do
    administration.remove(c, m)
    eventually(function() return not m.alive end, { within = 60*s, every = 100*ms })
  end
end

-- A learner joins, and may be promoted and removed, with maintenance between the steps.
---@param swarm swarm.state
---@param voters faultline.member[]
local function cycle_learner(swarm, voters)
  local c = swarm.c
  maintain(c, voters, choose(voters))
  swarm.newcomers = swarm.newcomers + 1
  local learner = administration.add(c, { learner = true })
  maintain(c, voters, choose { learner, choose(voters) })
  local is_promoted = random(4) > 1
  if is_promoted then require_success(c, "promotion", function() return c:promote(learner) end) end
  -- The last of two voters may lose the removal's commit index with its power, and then needs the other's vote.
  if not is_promoted or #voters > 1 and random(2) == 1 then
    require_success(c, "removal", function() return c:remove_member(learner) end)
  end
end

---@param swarm swarm.state
function administration.run(swarm)
  local c = swarm.c
  sleep(SETTLING_TIME)
  local voters = swarm.operators == 0 and healthy_voters(c)
  if not voters then return record("skipped_administration", 1) end
  c:await_healthy { within = 60*s }
  traffic.during(c, function() cycle_learner(swarm, voters) end)
end

return administration
