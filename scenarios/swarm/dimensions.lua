-- Five ways in which a scripted case can vary. A directed case reaches its state on a quiet cluster, once, and with few
-- objects, but many mistakes need one thing more:
--
--     overlap        Clients read, write and renew short leases through every member, densely during the transition.
--     second_fault   Another member is `down` during the transition, or the acting member's disk has a `stall`.
--     errors         A sync fails where the case would otherwise crash the member.
--     repetition     The case comes `twice` on one member, or a `restart` follows at once.
--     size           So many further keys and leases go through the case.
--
-- `around` gives them to a whole case. A case lists those that it can take, and one with exact expectations takes none.
-- Paths know their transitions, and so call the parts themselves. No dimension expects anything.

local audits = require "audits"
local choices = require "choices"
local kit = require "toolkit"
local leases = require "workloads.leases"
local traffic = require "etcd.traffic"

local SIZE_MAX = 1000
local OPERATIONS_PER_TXN = 100 -- etcd allows 128.
local LONGEST_ABSENCE, STALLS_MAX = 5, 3 -- A case may need the absent member, so it returns after so many `E`.

-- The first value is the plain case. Three seeds in four have it, so that most seeds have only one or two dimensions.
local ROWS = {
  overlap = { false, true, state = "clients worked densely through every member during a transition" },
  second_fault = { "none", "down", "stall", state = "a transition met a second fault" },
  errors = { false, true, state = "a sync failed at a step of a recovery" },
  repetition = { "none", "twice", "restart", state = "a member went through a second transition at once" },
  size = { 0, 2, 20, 200, state = "a crowd of keys and leases went through a transition" },
}

---@class swarm.dimensions the values of one seed; a plain one is nil
---@field c faultline.cluster
---@field overlap? boolean
---@field second_fault? "down"|"stall"
---@field errors? boolean
---@field repetition? "twice"|"restart"
---@field size? integer
---@field traffic? swarm.traffic
---@field repairs function[] of the present transition
---@field absence? faultline.fault
---@field stall_count integer
---@field stalled_until? number
local dimensions = { NAMES = choices.keys(ROWS) }
dimensions.__index = dimensions

-- Returns the field `dimensions` of a case that these would break, or make pointless.
---@param ... "overlap"|"down"|"stall"|"errors"|"twice"|"restart"|"size"
---@return string[]
function dimensions.all_but(...)
  return kit.others({ "overlap", "down", "stall", "errors", "twice", "restart", "size" }, ...)
end

---@return string? name of one that the user has given
function dimensions.declare()
  for name, row in pairs(ROWS) do
    if type(row[1]) == "string" then declare_param(name, { values = { table.unpack(row) } }) end
  end
  return choices.first_given(dimensions.NAMES)
end

-- Counts that a dimension has taken effect. If the user has given it, some run must do so.
---@param name string
---@param has_happened boolean
function dimensions.count(name, has_happened)
  local given = declare_param(name, {})
  if given and given ~= tostring(ROWS[name][1]) then param_used(name, given, has_happened) end
  reached(ROWS[name].state, has_happened, offers("processes") and offers("revisions") and "cases with " .. name or nil)
end

---@param c faultline.cluster
---@return swarm.dimensions
function dimensions.none(c) return setmetatable({ c = c, repairs = {}, stall_count = 0 }, dimensions) end

-- Takes no random number, so a seed without dimensions is the plain case.
---@param c faultline.cluster
---@param deck? string names the seeds that share the draws; nil draws nothing
---@param planned? table<string, any> replaces the draws
---@param taken? string[] the case's; default: all
---@return swarm.dimensions
function dimensions.draw(c, deck, planned, taken)
  local self = dimensions.none(c)
  for name, row in pairs(ROWS) do
    local turns = kit.pad({ table.unpack(row, 2) }, 4 * (#row - 1), row[1])
    local value = (planned or {})[name] or deck and choose_evenly(name .. " of " .. deck, turns) or row[1]
    local function is_taken() return not taken or kit.has(taken, type(value) == "string" and value or name) end

    if not is_taken() then value = row[1] end
    if value ~= row[1] or declare_param(name, {}) then value = param(name, value) end
    if value ~= row[1] then
      self[name] = is_taken() and value or nil
      dimensions.count(name, false)
    end
  end

  if self.size and (math.type(self.size) ~= "integer" or self.size < 0 or self.size > SIZE_MAX) then
    error(("--param size: found %s, expected a whole number from 0 to %d"):format(self.size, SIZE_MAX), 0)
  end
  return self
end

-- Gives each link a latency of its own, which is too short to excuse a member.
---@param members faultline.member[]
function dimensions:begin_overlap(members)
  for _, from in ipairs(members) do
    for _, to in ipairs(kit.others(members, from)) do
      table.insert(self.repairs, self.c:inject("late", { on = from, to = to, latency = random() * E / 100 }).undo)
    end
  end

  self.traffic = traffic.start(self.c)
  self.traffic:hold_leases(members)
  local election = at("role:leader", { every = 1 }, function() self.traffic:hurry(E / 4) end)
  table.insert(self.repairs, function()
    election:cancel()
    dimensions.count("overlap", self.traffic.dense_reply_count > 0)
    self.traffic.is_over, self.traffic = true, nil
  end)
end

-- A case calls this right before each step by which `m` recovers or takes over, and `finish` once `m` has served.
---@param m faultline.member
---@param voters faultline.member[]
---@param bystanders faultline.member[] voters that the step can do without
function dimensions:begin_transition(m, voters, bystanders)
  if self.overlap and offers("registers") then
    if not self.traffic then self:begin_overlap(voters) end
    self.traffic:hurry(E / 2)
  end

  if self.second_fault == "stall" and self.stall_count < STALLS_MAX then
    self.stall_count = self.stall_count + 1
    local trigger = at("before:sync", { member = m, nth = random(4) }, function()
      local length = random(0.5, 3.0) * E
      m:disk { stall = length }
      self.stalled_until = now() + length
      dimensions.count("second_fault", true)
    end)
    table.insert(self.repairs, function() trigger:cancel() end)
  elseif self.second_fault == "down" and #bystanders > 0 and not (self.absence or self.c:spare(#voters) == 0) then
    self.absence = self.c:inject("crash", { on = choose(bystanders) })
    if not self.absence then return end
    dimensions.count("second_fault", true)
    table.insert(self.repairs, self.absence.undo)
    spawn({ background = true }, function(undo)
      sleep(LONGEST_ABSENCE * E)
      undo()
    end, self.absence.undo)
  end
end

function dimensions:finish()
  for _, repair in ipairs(self.repairs) do repair() end
  if now() < (self.stalled_until or 0) then sleep(self.stalled_until - now()) end
  self.repairs, self.absence, self.stall_count = {}, nil, 0
end

-- Fails one sync of the member, which may then exit or go on. It loses power afterwards, because a mere restart would
-- read the unwritten pages from the cache.
---@param m faultline.member
---@param nth integer from now on
---@return fun(): boolean await_end disarms the fault, and tells whether the sync has failed; the member is then down
function dimensions.fail_sync(m, nth)
  local sync_count, is_failing = 0, false
  local trigger = at("before:sync", { member = m }, function()
    sync_count = sync_count + 1
    if sync_count ~= nth then return is_failing and m:disk { error = { sync = 0 } } end

    is_failing = true
    m:disk { error = { sync = 1 } }
    dimensions.count("errors", true)
    spawn(function()
      kit.await(E, function() return not m.alive end)
      m:disk { error = { sync = 0 } }
      if m.exit ~= "powered off" then m:power_off() end
      is_failing = false
    end)
  end)

  return function()
    while is_failing do sleep(E / 50) end
    trigger:cancel()
    return sync_count >= nth
  end
end

-- --- the crowd; a batch or a buffer may hold only so many objects ---

local crowd ---@type faultline.lease[]? a run has only one

-- On etcd's data model, half of the keys share one lease. A driver may have no leases, and gets only the keys then.
---@param client faultline.client
function dimensions:gather_crowd(client)
  if crowd then return end
  local grants, puts = {}, {}
  crowd = {}
  for i = 1, self.size do
    if offers("revisions") then
      grants[i] = client:async("grant", 40*hour)
    elseif leases.apply() then
      crowd[#crowd + 1] = leases.hold(client, 24*hour, 2)
    elseif not (client:put("crowd-own-" .. i, unique_value()) and client:put("crowd-more-" .. i, unique_value())) then
      return
    end
  end

  for _, handle in ipairs(grants) do
    crowd[#crowd + 1] = handle:await() or nil
    table.insert(puts, { "put", "crowd-own-" .. #puts, unique_value(), { lease = crowd[#crowd] } })
    table.insert(puts, { "put", "crowd-shared-" .. #puts, unique_value(), { lease = crowd[1] } })
  end
  for first = 1, #puts, OPERATIONS_PER_TXN do
    client:txn { success = { table.unpack(puts, first, math.min(first + OPERATIONS_PER_TXN - 1, #puts)) } }
  end
end

-- Revokes the first and the last lease. The final reads show a driver's keys.
---@param client faultline.client
function dimensions.use_crowd(client)
  for _, lease in ipairs { crowd[1], crowd[#crowd] } do
    if offers("revisions") then
      lease = client:lease(lease.id)
      lease:ttl { keys = true }
    end
    lease:revoke()
  end
  dimensions.count("size", not offers("revisions") or client:range("crowd-", nil, { prefix = true }) ~= false)
end

-- --- a whole case ---

-- Runs a case with the dimensions that the seed has drawn, or the user has given.
---@param swarm swarm.state
---@param taken? string[] the case's; default: none
---@param m faultline.member the acting member
---@param case fun(self: swarm.dimensions, is_repeat: boolean): any it ends with its faults healed
---@return any result of the case
function dimensions.around(swarm, taken, m, case)
  local c = swarm.c
  local self = dimensions.draw(c, swarm.may_vary and not offers("native") and "cases" or nil, nil, taken or {})
  local has_room = self.size and not crowd and offers("registers") and not swarm.world.cluster.quota
  local client = has_room and c:client { timeout = 3 * math.max(E, 1*s), reconnect = 1*s }
  if client then self:gather_crowd(client) end

  local function run(is_repeat)
    if self.overlap or self.second_fault then
      local voters = kit.serving(c)
      self:begin_transition(m, voters, kit.others(voters, m, c:leader()))
    end
    local result = case(self, is_repeat)
    self:finish()
    return result
  end
  local result = run(false)

  if self.repetition == "twice" and audits.recovers(c) then
    result = run(true) or result
    dimensions.count("repetition", true)
  elseif self.repetition == "restart" and m.alive and c:tolerates("crash") then
    kit.restart { m }
    dimensions.count("repetition", true)
    audits.recovers(c)
  end
  if client and audits.recovers(c) then dimensions.use_crowd(client) end
  return result
end

return dimensions
