-- What the scripted sequences of real servers are made of. A sequence knows only who leads and whether requests
-- succeed, so it suits any protocol. It expects nothing: the checkers find the stale read or the lost write.

local kit = require "toolkit"

local KEY = "sequence"

---@class swarm.stage
---@field swarm swarm.state
---@field c faultline.cluster
---@field leader faultline.member at the start
---@field followers faultline.member[] the other voters, shuffled
---@field clients table<string, faultline.client> by member name; each stays on its member's side of a partition
---@field is_over? boolean
local stage = { KEY = KEY }
stage.__index = stage

local write_count = 0

---@param swarm swarm.state
---@param leader faultline.member
---@return swarm.stage
function stage.new(swarm, leader)
  local c = swarm.c
  local voters = offers("several_leaders") and c:leaders() or {}
  for _, m in ipairs(c:followers()) do
    if not kit.has(voters, m) then voters[#voters + 1] = m end
  end
  local self = { swarm = swarm, c = c, leader = leader, clients = {} }
  self.followers = shuffle(kit.others(voters, leader))
  for _, m in ipairs(c:members()) do
    self.clients[m.name] = c:client { endpoints = m, timeout = E, reconnect = 1*s }
  end
  return setmetatable(self, stage)
end

---@param sequence swarm.server_sequence
---@return any is_reached
function stage:play(sequence)
  self:write(self.leader)
  local is_reached = sequence.run(self)
  self.is_over = true
  return is_reached
end

---@return string[] # the keys that sequences have written once
function stage.written_keys()
  local keys = {}
  for number = 1, write_count do keys[number] = KEY .. number end
  return keys
end

---@return faultline.member[] # at the start, with the leader first
function stage:voters() return { self.leader, table.unpack(self.followers) } end

---@param m faultline.member
---@return faultline.client # one that waits out an election, and that partitions leave alone
function stage:patient_client(m) return self.c:client { endpoints = m, timeout = 5*s, reconnect = 1*s } end

-- Slows what the followers receive from the other voters, until the sequence ends.
---@param latency number
function stage:delay_peers(latency)
  for _, from in ipairs(self:voters()) do
    for _, to in ipairs(kit.others(self.followers, from)) do
      self.c:link(from, to, { latency = latency })
      table.insert(self.swarm.late, { from, to })
    end
  end
end

---@param size? integer of the leader's side; default: the largest that lets the others elect
---@return faultline.member[] near with the leader
---@return faultline.member[] far
function stage:split(size)
  size = size or math.max(#kit.minority(self.c, self:voters()), 1)
  return { self.leader, table.unpack(self.followers, 1, size - 1) }, { table.unpack(self.followers, size) }
end

---@return integer # of the smallest side of the leader that can serve
function stage:quorum_size() return #kit.bare_quorum(self.c, self:voters()) end

-- Replaces the partition. The members of no group, such as learners, form one more.
---@param ... faultline.member[]
function stage:separate(...)
  local groups, rest = {}, self.c:members()
  local function add(members)
    local group = {}
    for _, m in ipairs(members) do
      group[#group + 1] = m
      group[#group + 1] = self.clients[m.name]
      for _, client in ipairs(self.swarm.clients_of[m.name] or {}) do group[#group + 1] = client end
    end
    if #group > 0 then groups[#groups + 1] = group end
  end
  for _, members in ipairs { ... } do
    add(members)
    rest = kit.others(rest, table.unpack(members))
  end
  add(rest)
  if #groups > 1 then self.c:partition(table.unpack(groups)) else self.c:heal() end
end

-- Lets the others campaign first, if the server's safety does not depend on the rate of its clock.
---@param group faultline.member[]
---@param reluctant faultline.member[] just restarted, so that they follow no leader
---@return faultline.member? leader
function stage:elect_others(group, reluctant)
  if self.swarm.world.may_slow_clocks and #reluctant < #group then
    sleep(E / 10)
    for _, m in ipairs(reluctant) do m:clock { drift = -0.9 } end
    kit.elect(group, 4 * E)
    for _, m in ipairs(reluctant) do m:clock { drift = 0 } end
  end
  return kit.elect(group)
end

-- Overwrites the key that is read, and adds one that stays for the final reads. Without get and put, the seed's
-- workloads make the requests.
---@param m faultline.member?
---@return boolean is_acknowledged
function stage:write(m)
  if not (m and self.clients[m.name]) then return false end
  if not offers("registers") then
    sleep(E)
    return false
  end
  for _ = 1, 3 do
    write_count = write_count + 1
    local client, number = self.clients[m.name], tostring(write_count)
    if client:put(KEY .. number, unique_value(number)) and client:put(KEY, unique_value(number)) then return true end
    sleep(E / 4)
  end
  return false
end

---@param m faultline.member
---@param count integer
function stage:send_writes(m, count)
  for _ = 1, offers("registers") and self.clients[m.name] and count or 0 do
    write_count = write_count + 1
    local key, value = KEY .. write_count, unique_value(tostring(write_count))
    if offers("revisions") or count == 1 then
      self.clients[m.name]:async("put", key, value)
    else
      kit.send(self.c, m, E, "put", key, value)
    end
  end
end

-- Writes one key after the other, with values of any size up to this one.
---@param m faultline.member
---@param count integer
---@param size_max integer
function stage:write_sizes(m, count, size_max)
  for _ = 1, count do
    write_count = write_count + 1
    local value = kit.padded_value(random(size_max // 2, size_max))
    if not self.clients[m.name]:put(KEY .. write_count, value) then return end
  end
end

-- Sends one write that outwaits a restart and an election.
---@param m faultline.member
---@return faultline.handle
function stage:begin_write(m)
  write_count = write_count + 1
  return kit.send(self.c, m, math.max(5*s, 8 * E), "put", KEY .. write_count, unique_value(tostring(write_count)))
end

---@param members faultline.member[]
function stage:send_reads(members)
  local send_read = self.swarm.world.send_read or function(client, key) client:async("get", key) end
  for _, m in ipairs(offers("registers") and members or {}) do
    if self.clients[m.name] then send_read(self.clients[m.name], KEY) end
  end
end

-- Reads until the sequence ends.
---@param members faultline.member[]
---@param gap? number
function stage:keep_reading(members, gap)
  spawn(function()
    while not self.is_over do
      self:send_reads(members)
      sleep(gap or E / 3)
    end
  end)
end

return stage
