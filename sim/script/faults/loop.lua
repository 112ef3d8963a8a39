-- SPDX-License-Identifier: Apache-2.0
-- The loop of an author's `fuzzer`, of c:nemesis, of --faults for applications, and of the shipped fuzzers, which load
-- it as "faultline.loop":
--
--     wait ─▶ draw a step and its victim ─▶ act ─▶ wait ─▶ …
--                                            └─▶ after the step's length, its repair
--
-- Faults and requests are both steps. Each fuzzer supplies its rows and its draws, so the loop takes no random number.
local random_fault, setmetatable, sleep, spawn, type = random_fault, setmetatable, sleep, spawn, type

---@alias fuzz.act fun(state: table, m: faultline.member?, length: number?): function? a fault returns its repair

---@class fuzz.step
---@field act fuzz.act
---@field needs_victim? boolean the step is left out unless its member runs

---@class fuzz.loop
---@field steps table<string, fuzz.step|fuzz.act>
---@field state table the first argument of each step
---@field are_faults? boolean `shrink` may leave out any step; otherwise the rows call random_fault themselves
---@field hold? fun(length: number?) waits before a repair, within the step; by default, a task does that
---@field epoch? fun(): any a task drops its repair if this has changed, since the fuzzer has healed the cluster
---@field task_count integer steps that run as tasks
local loop = {}
loop.__index = loop

---@type fun(fields: table): fuzz.loop
function loop.new(fields)
  fields.task_count = 0
  return setmetatable(fields, loop)
end

---@class fuzz.pace
---@field is_over fun(): any
---@field draw fun(): string?, faultline.member?, number? the next step, if there is one, with its victim and length
---@field before? fun(): number? the time to sleep before each step
---@field after? fun(): number? likewise
---@field as_task? fun(name: string) each step is a task, which ends with this call

---@type fun(self: fuzz.loop, name: string, m: faultline.member?, length: number?)
function loop:take(name, m, length)
  local step = self.steps[name]
  if type(step) == "function" then step = { act = step } end
  if step.needs_victim and not (m and m.alive and not m.paused) then return end
  if self.are_faults and not random_fault() then return end

  local repair = step.act(self.state, m, length)
  if type(repair) ~= "function" then return end
  if self.hold then
    self.hold(length)
    return repair()
  end

  local epoch = self.epoch and self.epoch()
  spawn(function()
    sleep(length)
    if not self.epoch or self.epoch() == epoch then repair() end
  end)
end

---@param draw_gap? fun(): number?
local function pause(draw_gap)
  local gap = draw_gap and draw_gap()
  if gap then sleep(gap) end
end

---@param pace fuzz.pace
function loop:run(pace)
  while not pace.is_over() do
    pause(pace.before)
    local name, m, length = pace.draw()
    if name and pace.as_task then
      self.task_count = self.task_count + 1
      spawn(function()
        self:take(name, m, length)
        self.task_count = self.task_count - 1
        pace.as_task(name)
      end)
    elseif name then
      self:take(name, m, length)
    end
    pause(pace.after)
  end
end

return loop
