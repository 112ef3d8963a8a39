-- Five ways in which a scripted case can vary. A directed case reaches its state on a quiet cluster, once, and with few
-- objects, but many mistakes need one thing more:
--
--     overlap        Clients read, write and renew short leases through every member, densely during the transition.
--     second_fault   Another member is `down` during the transition, or the acting member's disk has a `stall`.
--     errors         A sync fails where the case would otherwise crash the member.
--     repetition     The case comes `twice` on one member, or a `restart` follows at once.
--     size           So many further keys and leases go through the case.
--
-- Paths have all five. The sequences for any server have overlap, the stall, and `twice`.
-- No dimension expects anything: the case and the checkers do.

local choices = require "choices"
local setup = require "sequences.setup"
local traffic = require "etcd.traffic"

local SIZE_MAX = 1000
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
---@return swarm.dimensions
function dimensions.draw(c, deck, planned)
  local self = dimensions.none(c)
  for name, row in pairs(ROWS) do
    local turns = { table.unpack(row, 2) }
    for i = #turns + 1, 4 * #turns do turns[i] = row[1] end

    local value = (planned or {})[name] or deck and choose_evenly(name .. " of " .. deck, turns) or row[1]
    if value ~= row[1] or declare_param(name, {}) then value = param(name, value) end
    if value ~= row[1] then
      self[name] = value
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
    for _, to in ipairs(setup.others(members, from)) do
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

return dimensions
