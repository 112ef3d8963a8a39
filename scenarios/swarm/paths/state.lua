-- The state that one run builds, and the requests by which the kinds and paths reach the cluster.
--
-- Where the system has etcd's data model, a valid request must succeed. With a driver, the checkers alone decide, and a
-- step makes no further request after one has failed.

local api = require "etcd.api"
local dimensions = require "dimensions"
local kit = require "toolkit"

local PATIENCE = 30*s

---@class swarm.path_state
---@field c faultline.cluster
---@field swarm swarm.state
---@field number integer makes the names of this state unique in its run
---@field kinds string[] those that apply, in the order of their creation
---@field voters faultline.member[]
---@field m faultline.member the member under test
---@field own faultline.client of that member
---@field via faultline.member takes the operator's requests in this step
---@field root faultline.client of that member
---@field absentee? faultline.member it is cut off
---@field keeper? faultline.member it never takes a snapshot
---@field heir? faultline.member must outlast a change of the members
---@field grows? boolean the next change of the members brings a new leader
---@field may_grow? boolean any absence may have such a change
---@field is_new_member? boolean the path has put the member into a new cluster, or replaced it
---@field follows? boolean the member must not lead again before its state is used
---@field lacks_voters? boolean the cluster has further voters, which do not run
---@field has_gateway boolean
---@field owns_cluster? boolean nothing else runs in this seed, so real members may come and go
---@field is_calm? boolean no machine is slow and no election is provoked, so deadlines may be tight
---@field has_failed? boolean a driver's request has, in this step
---@field write_count integer a driver's requests so far, most of which add an entry to its log
---@field traffic? swarm.traffic of the condition `load`
---@field dimensions swarm.dimensions
---@field is_in_transition? boolean the path has made its change, and the member has not served yet
---@field disturb fun(on: swarm.path_state) begins the seed's condition
---@field data table<string, table> by kind
---@field clients table<faultline.member, faultline.client>
local state = {
  PATIENCE = PATIENCE,
  HAS_REVISIONS = offers("revisions"),
  IS_ETCD = offers("revisions") and offers("processes"),
}
state.__index = state

local state_count = 0

---@param swarm swarm.state
---@param voters faultline.member[]
---@return swarm.path_state
function state.new(swarm, voters)
  state_count = state_count + 1
  return setmetatable({
    c = swarm.c, swarm = swarm, number = state_count, kinds = {}, voters = voters, data = {}, clients = {},
    has_gateway = state.IS_ETCD and api.has_gateway(swarm), write_count = 0, disturb = function() end,
    dimensions = dimensions.none(swarm.c),
  }, state)
end

---@param m faultline.member
---@param user? string
---@param password? string
---@return faultline.client
function state:new_client(m, user, password)
  local timeout = 3 * math.max(E, 1*s)
  return self.c:client { endpoints = m, user = user, password = password, timeout = timeout, reconnect = 200*ms }
end

-- Repeats a valid request until it succeeds.
---@param what string
---@param request fun(): any, faultline.error?
---@return any result nil if a repetition was refused, because an attempt of unknown outcome had taken effect
function state:insist(what, request)
  if self.has_failed then return nil end
  self.write_count = self.write_count + 1

  local deadline, is_in_doubt = now() + PATIENCE, false
  local result, err = request()
  while result == false do
    self.has_failed = not state.HAS_REVISIONS
    if self.has_failed or is_in_doubt and not api.is_transient(err) then return nil end

    expect(api.is_transient(err) and now() < deadline, ("etcd accepts %s (%s)"):format(what, err.code))
    is_in_doubt = is_in_doubt or err.unknown
    sleep(200*ms)
    result, err = request()
  end
  return result
end

-- The same for a method of a client or a lease.
---@param what string
---@param object table
---@param method string
---@return any result
function state:must(what, object, method, ...)
  local arguments = table.pack(...)
  return self:insist(what, function() return object[method](object, table.unpack(arguments, 1, arguments.n)) end)
end

-- The same for the JSON gateway of the operator's member.
---@param what string
---@param path string
---@param body table
---@return table? reply
function state:must_post(what, path, body)
  return self:insist(what, function() return api.post(self.swarm, self.via, path, body) end)
end

-- Makes puts and deletions, in one transaction if the system has those.
---@param operations any[][]
function state:write(operations)
  if state.HAS_REVISIONS then return self:must("a transaction", self.root, "txn", { success = operations }) end

  for _, operation in ipairs(operations) do
    if operation[1] ~= "delete" or offers("delete") then self:must("a write", self.root, table.unpack(operation)) end
  end
end

-- Waits until the member has applied all that was acknowledged.
---@param m faultline.member
---@return faultline.client
function state:reach(m)
  self.clients[m] = self.clients[m] or self:new_client(m)
  if state.HAS_REVISIONS then self:must("a read", self.clients[m], "get", "alarm") end
  return self.clients[m]
end

-- A client notices a dead connection only by a timeout, so a member that has restarted gets a new one.
---@param members faultline.member[]
function state:forget_clients(members)
  for _, m in ipairs(members) do self.clients[m] = nil end
end

---@param m? faultline.member default: any voter that can serve
function state:choose_operator(m)
  self.via, self.has_failed = m or choose(kit.others(self.voters, self.absentee)), false
  self.root = self:reach(self.via)
end

-- Unlike c:leader, this ignores the terms of members that are cut off or removed.
---@return faultline.member?
function state:find_leader()
  local leader
  for _, m in ipairs(kit.others(self.voters, self.absentee)) do
    if m.role == "leader" and not (leader and leader.term > m.term) then leader = m end
  end
  return leader
end

---@return faultline.member
function state:leader()
  eventually(function() return self:find_leader() end, { within = PATIENCE + 30 * E })
  return self:find_leader()
end

-- A path calls this right before each step by which the member under test recovers or takes over.
---@param may_lose_peer? boolean
function state:begin_transition(may_lose_peer)
  if not self.is_in_transition then return end
  local bystanders = may_lose_peer and kit.others(self.voters, self.m, self:find_leader()) or {}
  self.dimensions:begin_transition(self.m, self.voters, bystanders)
end

-- c:move_leader may ask a member that is cut off.
---@param leader faultline.member
---@param target faultline.member
function state:transfer(leader, target)
  if not self.has_gateway then return self.c:move_leader(target) end
  api.post(self.swarm, leader, "maintenance/transfer-leadership", { targetID = api.id(target) })
end

---@param m faultline.member
function state:lead(m)
  local function leads()
    local leader = self:find_leader()
    if leader and leader ~= m then self:transfer(leader, m) end
    return self:find_leader() == m
  end
  eventually(leads, { within = PATIENCE + 30 * E, every = E / 5 })
end

return state
