-- Makes chosen quorums serve, and asks each new leader for old keys. Where only a leader answers reads, nothing else
-- shows a follower's state. Most of these keys are written only once, so that no later write hides their fate.

local kit = require "toolkit"

local FILLER_KEYS = 12
local REREAD_COUNT = 3 -- A member is asked again for so many of the keys that it has shown.

---@class swarm.quorums
---@field c faultline.cluster
---@field round_trip number the longest of the network
---@field timeout number of a write, which outwaits several turns
---@field keys string[] those to read back, oldest first
---@field newest string the key of the last acknowledged write
---@field shown_counts table<faultline.member, integer> of `keys`
---@field leader? faultline.member the last that has served
local quorums = {}
quorums.__index = quorums

local key_count, filler_count = 0, 0

---@param c faultline.cluster
---@return boolean
function quorums.apply(c)
  return #c > 2 and offers("failover") and offers("registers") and not (offers("native") or offers("several_leaders"))
    and c:tolerates("hold")
end

---@param swarm swarm.state
---@return swarm.quorums
function quorums.of(swarm)
  swarm.quorums = swarm.quorums or setmetatable({
    c = swarm.c, round_trip = 2 * swarm.world.network.latency[2], timeout = math.max(3*s, 10 * E),
    keys = {}, newest = "once0", shown_counts = {},
  }, quorums)
  return swarm.quorums
end

---@type fun(self: swarm.quorums, m: faultline.member, ...: any): faultline.handle
function quorums:send(m, ...) return kit.send(self.c, m, self.timeout, ...) end

-- Sends writes, of which the first has a key of its own, and does not wait for them.
---@param m faultline.member
---@param count integer
---@return faultline.handle? first nil if the member has refused it
function quorums:offer(m, count)
  if m.paused or not m.alive then return nil end
  local key = "once" .. key_count + 1
  local first = self:send(m, "put", key, unique_value())
  sleep(2 * self.round_trip + 1*ms)
  if first.done and not first.value then return nil end

  key_count = key_count + 1
  table.insert(self.keys, key)
  for _ = 2, count do
    filler_count = filler_count + 1
    self:send(m, "put", "filler" .. filler_count % FILLER_KEYS, unique_value())
  end
  return first
end

-- Returns in the instant of the acknowledgement, before the followers have heard of the commit.
---@param m faultline.member
---@return boolean is_acknowledged
function quorums:write(m)
  key_count = key_count + 1
  local key = "once" .. key_count
  table.insert(self.keys, key)
  if not self:send(m, "put", key, unique_value()):await() then return false end
  self.newest = key
  return true
end

-- After a restart or a snapshot, the member's earlier answers say nothing about its state.
---@param m faultline.member
function quorums:doubt(m) self.shown_counts[m] = nil end

---@param m faultline.member
---@return boolean has_shown_all
function quorums:read_back(m)
  local first = math.max(1, (self.shown_counts[m] or 0) + 1 - REREAD_COUNT)
  for place = #self.keys, first, -1 do
    if kit.send(self.c, m, E, "get", self.keys[place]):await() == false then return false end
  end
  self.shown_counts[m] = #self.keys
  return true
end

-- Connects only these members, until they have served.
---@param members faultline.member[] the pivot comes last
---@param options? table as for c:turn
---@return faultline.member? server nil if the run has had another failure
function quorums:serve(members, options)
  options = options or {}
  options.read = self.newest
  local server, readers = self.c:turn(members, options)
  if not server then return nil end

  for _, m in ipairs(readers) do self:read_back(m) end
  local leader = self.c:leader()
  self.leader = offers("leader") and kit.has(members, leader) and leader or server
  return self.leader
end

-- Two sides, each of which has a quorum together with the pivot. They share members if the quorums are too large for
-- disjoint sides, as in an even cluster.
---@param others faultline.member[] the first leads the first side, and the last the second
---@param pivot faultline.member
---@return faultline.member[][]
function quorums:sides_of(others, pivot)
  local voters, first, second = kit.with(others, pivot), { others[1] }, { others[#others] }
  local function needs_more(side) return #side < #others and not self.c:is_quorum(kit.with(side, pivot), voters) end

  while needs_more(first) do table.insert(first, others[#first + 1]) end
  while needs_more(second) do table.insert(second, others[#others - #second]) end
  return { first, second }
end

-- After the first side's write, only `m` has the log with which the second side can elect a leader. A protocol other
-- than Raft may still elect another member.
---@param m faultline.member
---@param others faultline.member[] as for `sides_of`
---@return boolean has_served
---@return boolean? has_led
function quorums:make_lead(m, others)
  self:doubt(m)
  for _, side in ipairs(self:sides_of(others, m)) do
    if not self:serve(kit.with(side, m), { lose = true }) then return false end
  end
  return true, self.leader == m
end

return quorums
