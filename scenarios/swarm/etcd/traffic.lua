-- Clients that keep working through an operator's procedure. Each member has one, so a read is waiting when a member
-- takes over, and a write is in flight when one leaves. They expect nothing: the checkers see their replies.

local KEY = "procedure"
local PERIOD = 250*ms
local TIMEOUT = 3*s -- Longer than an election.
local BURST_PERIOD, BURST_WRITES_MAX = 10*ms, 40

---@class swarm.traffic
---@field c faultline.cluster
---@field clients table<faultline.member, faultline.client>
---@field may_write boolean
---@field is_over? boolean
local traffic = {}
traffic.__index = traffic

---@param m faultline.member
---@return faultline.client
function traffic:client_of(m)
  self.clients[m] = self.clients[m] or self.c:client { endpoints = m, timeout = TIMEOUT, reconnect = 200*ms }
  return self.clients[m]
end

-- Reads from every running voter, and writes through one.
function traffic:send_round()
  local clients = {}
  for _, m in ipairs(self.c:members { removed = true }) do
    if m.alive and m.role ~= "learner" then table.insert(clients, self:client_of(m)) end
  end

  for _, client in ipairs(clients) do client:async("get", KEY) end
  if self.may_write and #clients > 0 then choose(clients):async("put", KEY, unique_value()) end
end

-- Writes densely during one request of the operator, so that its entry has successors in flight when it commits.
---@param m faultline.member
---@param request fun()
function traffic:burst(m, request)
  local client, is_answered = self:client_of(m), false
  client:get(KEY) -- The client connects, and logs in.
  spawn(function()
    for _ = 1, BURST_WRITES_MAX do
      if is_answered then return end
      client:async("put", KEY, unique_value())
      sleep(BURST_PERIOD)
    end
  end)
  request()
  is_answered = true
end

---@param c faultline.cluster
---@param procedure fun(clients: swarm.traffic)
function traffic.during(c, procedure)
  local self = setmetatable({ c = c, clients = {}, may_write = true }, traffic)
  spawn(function()
    while not self.is_over do
      self:send_round()
      sleep(random(0.5, 1.5) * PERIOD)
    end
  end)
  procedure(self)
  self.is_over = true
end

return traffic
