-- Clients that keep working through an operator's procedure. Each member has one, so a read is waiting when a member
-- takes over, and a write is in flight when one leaves. They expect nothing: the checkers see their replies.

local kit = require "toolkit"

local KEY = "procedure"
local PERIOD = 250*ms
local TIMEOUT = 3*s -- Longer than an election.
local BURST_PERIOD, BURST_WRITES_MAX = 10*ms, 40
local DENSE_ROUNDS_PER_ELECTION, DENSE_ROUNDS_MAX = 50, 100 -- A round costs a real server several milliseconds.

---@class swarm.traffic
---@field c faultline.cluster
---@field clients table<faultline.member, faultline.client>
---@field may_write boolean
---@field dense_until number
---@field dense_count integer of rounds
---@field dense_reply_count integer of the reads of those rounds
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
---@return faultline.handle? read one of them
function traffic:send_round()
  local voters, read = kit.serving(self.c), nil
  for _, m in ipairs(voters) do read = self:client_of(m):async("get", KEY) end
  if self.may_write and #voters > 0 then self:client_of(choose(voters)):async("put", KEY, unique_value()) end
  return read
end

-- Adds rounds in quick succession, so that requests fall between the steps of an election or a recovery.
---@param duration number
function traffic:hurry(duration)
  local is_dense = now() < self.dense_until
  self.dense_until = math.max(self.dense_until, now() + duration)
  if is_dense then return end

  spawn(function()
    while now() < self.dense_until and self.dense_count < DENSE_ROUNDS_MAX and not self.is_over do
      self.dense_count = self.dense_count + 1
      local read = self:send_round()
      if read and self.dense_reply_count == 0 then
        spawn(function() self.dense_reply_count = self.dense_reply_count + (read:await() == false and 0 or 1) end)
      end
      sleep(2 * random() * E / DENSE_ROUNDS_PER_ELECTION)
    end
  end)
end

-- Does not wait for the replies.
---@param lease faultline.lease
---@param members faultline.member[]
function traffic:look_up(lease, members)
  for _, m in ipairs(offers("revisions") and members or {}) do
    spawn(function() self:client_of(m):lease(lease.id):ttl() end)
  end
end

-- Each member gets a holder that renews a short lease through it. A lease that ends early shows only once nobody renews
-- it, so a holder now and then abandons one. On etcd's data model, any member is also asked for the time that is left.
---@param members faultline.member[]
function traffic:hold_leases(members)
  for _, m in ipairs(offers("leases") and members or {}) do
    spawn(function()
      local client, lease = self:client_of(m), nil
      while self.may_write and not self.is_over do
        if not lease then
          lease = client:grant(math.max(2, math.ceil(2 * E)))
          if lease then self:look_up(lease, members) end
          if lease and self.may_write then client:put("held-" .. unique_value(), unique_value(), { lease = lease }) end
        elseif not lease:keepalive() or random(16) == 1 then
          lease = nil
        elseif random(2) == 1 then
          self:look_up(lease, { choose(members) })
        end
        sleep(random() * (now() < self.dense_until and E / 10 or E / 2))
      end
    end)
  end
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
---@return swarm.traffic # it runs until `is_over`
function traffic.start(c)
  local self = { c = c, clients = {}, may_write = true, dense_until = 0, dense_count = 0, dense_reply_count = 0 }
  setmetatable(self, traffic)
  spawn(function()
    while not self.is_over do
      self:send_round()
      sleep(random(0.5, 1.5) * PERIOD)
    end
  end)
  return self
end

---@param c faultline.cluster
---@param procedure fun(clients: swarm.traffic)
function traffic.during(c, procedure)
  local self = traffic.start(c)
  procedure(self)
  self.is_over = true
end

return traffic
