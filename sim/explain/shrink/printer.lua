-- SPDX-License-Identifier: Apache-2.0
-- Prints a plan as a scenario, in one of two forms that make the same calls.
--
-- A *candidate* marks when each step begins and ends, and survives a step that is refused. The *result* is for
-- people, and guards only the steps that needed it in a candidate.
local require = ...
local plans = require "shrink.plan"
local lua_text = require "tape.lua_text"
local concat, format = table.concat, string.format

local printer = {}

local LOCALS_MAX = 150 -- Lua allows 200. A larger plan uses globals.
local DURATIONS = plans.set_of [[during election election_spread every freeze heartbeat hold jump latency reconnect
  stall sync thread_delay tick timeout timer within]]
local TAKES_DATA = plans.set_of "app exec http invoke"
local REPORTS_DEADLINE = plans.set_of "lock elect add_member remove_member change_members restore exec"
local NOUNS = { put = "revision", delete = "revision", get = "value", leases = "ids" }

local CANDIDATE_PRELUDE = [[local function try(step, fn)
      mark__("began", step)
      local ok, result = pcall(fn)
      mark__(not ok and "refused" or result == false and "failed" or "ended", step)
    end]]

local RECOVERY = {
  "c:heal()",
  "for _, m in ipairs(c:members()) do",
  "  if m.paused then m:resume() elseif not m.alive then m:restart() end",
  "end",
  "c:await_healthy()",
}

---@class shrink.guards the steps that were "refused", or "skipped" for want of a result, or whose point came "late"
---@field refused table<integer, true>
---@field skipped table<integer, true>
---@field late table<integer, true>

---@class shrink.variable
---@field name string
---@field noun string
---@field is_used? boolean
---@field needs? shrink.variable[]

---@class shrink.page
---@field plan shrink.plan
---@field guards? shrink.guards nil for a candidate
---@field variables table<string|integer, shrink.variable> by key, and in order
---@field members table<integer, shrink.variable> what each is called at this point
---@field lines string[]
local Page = {}
Page.__index = Page

---@type fun(time: integer): string
local function duration_text(time)
  if time >= plans.SECOND then return format("%.14g*s", time / plans.SECOND) end
  if time >= plans.MS then return format("%.14g*ms", time / plans.MS) end
  return format("%.14g*us", time / plans.US)
end

---@type shrink.change
local function as_duration(seconds)
  local time = type(seconds) == "number" and seconds > 0 and math.tointeger((seconds * plans.SECOND + 0.5) // 1)
  local is_exact = time and math.abs(time - seconds * plans.SECOND) < 1e-3
  return is_exact and { kind = "code", text = duration_text(time) } or nil
end

---@type shrink.change
local function with_units(value)
  for _, key in ipairs(plans.is(value, "table") and value.keys or {}) do
    if DURATIONS[key] then value = plans.with_field(value, key, plans.map(plans.field(value, key), as_duration)) end
  end
  return value
end

---@type fun(self: shrink.page, pattern: string, ...: any)
function Page:add(pattern, ...) table.insert(self.lines, self.indent .. format(pattern, ...)) end

---@type fun(self: shrink.page, time: integer)
function Page:sleep(time)
  if time > 0 then self:add("sleep(%s)", duration_text(time)) end
end

-- --- variables ---

---@type fun(self: shrink.page, key: string, noun: string): shrink.variable
function Page:variable(key, noun)
  if not self.variables[key] then
    self.variables[key] = { name = key .. "__", noun = noun, is_used = not self.guards }
    table.insert(self.variables, self.variables[key])
  end
  return self.variables[key]
end

---@type fun(variable: shrink.variable): string
local function use(variable)
  if not variable.is_used then
    variable.is_used = true
    for _, needed in ipairs(variable.needs or {}) do use(needed) end
  end
  return variable.name
end

---@type fun(self: shrink.page, id: integer, slot: integer): shrink.variable
function Page:result(id, slot)
  local step = self.by_id[id]
  return self:variable(format("r%d_%d", id, slot), slot == 1 and (step.noun or NOUNS[step.method]) or "reply")
end

---@type fun(self: shrink.page, id: integer): string
function Page:targets(id)
  local names = {}
  for slot = 1, self.slots[id] do names[slot] = use(self:result(id, slot)) end
  return concat(names, ", ")
end

---@type fun(self: shrink.page, id: integer)
function Page:declare(id)
  if self.slots[id] and not self.is_declared[id] and self.scope ~= "" then self:add("local %s", self:targets(id)) end
  self.is_declared[id] = true
end

---@type fun(self: shrink.page, node: tape.node): string
function Page:name(node)
  if node.kind == "result" then return use(self:result(node.action, node.slot)) .. lua_text.selection(node) end
  return self.members[node.id] and use(self.members[node.id]) or format("c[%d]", node.id)
end

---No variable may hide one of the script's.
function Page:choose_names()
  local is_taken, totals, counts = {}, {}, {}
  for _, step in ipairs(self.plan.steps) do
    if step.form == "assignment" then is_taken[step.method] = true end
  end

  for _, variable in ipairs(self.variables) do
    if variable.is_used then totals[variable.noun] = (totals[variable.noun] or 0) + 1 end
  end
  for _, variable in ipairs(self.variables) do
    local noun = variable.noun
    local name = totals[noun] == 1 and not self.is_builtin[noun] and noun
    while variable.is_used and (not name or is_taken[name]) do
      counts[noun] = (counts[noun] or 0) + 1
      name = noun .. counts[noun]
    end
    if variable.is_used then variable.name, is_taken[name] = name, true end
  end
end
Page.is_builtin = plans.set_of "c s ms us at sleep spawn load pcall note ipairs is_over extra random"

-- --- elections ---

---On another seed, a member that the plan treats as a follower may win. The plan's winner then takes over its part.
---@type fun(self: shrink.page, step: shrink.step, leader: shrink.variable)
function Page:name_followers(step, leader)
  local count, spare = 0, self.members[step.leader]
  for id = 1, plans.voters(self.plan) do
    local may_win = not self.is_down[id] and not (step.excludes_previous and id == step.previous)
    if id ~= step.leader and may_win then
      local old, new = self.members[id], self:variable(format("e%d_%d", step.id, id), "follower")
      count = count + 1
      local value = format("c:followers()[%d]", count)
      if self.has_named_member then
        new.needs = { old, leader, spare }
        value = format("%s == %s and %s or %s", old.name, leader.name, spare.name, old.name)
      end

      if new.is_used then self:add("%s%s = %s", self.scope, new.name, value) end
      self.members[id] = new
    end
  end
  self.members[step.leader], self.has_named_member = leader, true
end

---@type fun(self: shrink.page, step: shrink.step, follows_wait: boolean)
function Page:election(step, follows_wait)
  local leader, call = self:variable("e" .. step.id, "leader"), "c:await_leader()"
  if step.excludes_previous then
    call = format("c:await_leader { other_than = %s }", self:name(plans.member(step.previous)))
  end

  if not self.guards then self:add('mark__("began", %d)', step.id) end
  if leader.is_used then
    self:add("%s%s = %s", self.scope, leader.name, call)
  elseif not follows_wait or step.excludes_previous then
    self:add("%s", call)
  end
  if step.leader <= plans.voters(self.plan) then self:name_followers(step, leader) end

  for id = 1, self.guards and 0 or self.plan.members do
    self:add('mark__("ended", %d, %d, %s)', step.id, id, self.members[id].name)
  end
end

-- --- other steps ---

---@param step shrink.step
---@return string? condition that the requests which the step depends on have succeeded
---@return boolean is_racy one of them may still be in flight, or may fail on a fixed build
function Page:precondition(step)
  local names, is_listed, is_racy = {}, {}, false
  for _, result in ipairs(plans.references(step).results) do
    local origin, name = self.by_id[result.action], use(self:result(result.action, result.slot))
    if not is_listed[name] and (origin.method ~= "client" or origin.point or step.point) then
      names[#names + 1], is_listed[name] = name, true
      is_racy = is_racy or (origin.waits and not origin.blocks) or self.is_guarded[origin.id]
        or (origin.waits and self.follows_fault[origin.id])
    end
  end
  return names[1] and concat(names, " and "), is_racy
end

---@type fun(self: shrink.page, step: shrink.step, statement: string): string
function Page:traced(step, statement)
  if self.slots[step.id] then
    statement = format("%s = %s return %s", self:targets(step.id), statement, self:result(step.id, 1).name)
  elseif step.form == "call" then
    statement = "return " .. statement
  end
  statement = format("try(%d, function() %s end)", step.id, statement)

  local condition = self:precondition(step)
  if not condition then return statement end
  return format('if %s then %s else mark__("skipped", %d) end', condition, statement, step.id)
end

---@type fun(self: shrink.page, step: shrink.step, statement: string): string
function Page:guarded(step, statement)
  if self.slots[step.id] then
    statement = self:targets(step.id) .. " = " .. statement
  elseif REPORTS_DEADLINE[step.method] and plans.field(step.args[#step.args], "within") then
    statement = "local _ = " .. statement
  end
  local may_follow_exit = step.method == "restart" and not step.repairs -- On a fixed build, the member still runs.
  if self.guards.refused[step.id] or may_follow_exit then
    statement, self.is_guarded[step.id] = format("pcall(function() %s end)", statement), true
  end

  local condition, is_racy = self:precondition(step)
  if condition and (is_racy or self.guards.skipped[step.id]) then
    statement, self.is_guarded[step.id] = format("if %s then %s end", condition, statement), true
  end
  return statement
end

---A fault after the end of the script would never be repaired.
---@type fun(self: shrink.page, step: shrink.step, statement: string): string
function Page:at_point(step, statement)
  if not self.guards then
    self:add('mark__("armed", %d)', step.id)
    statement = format('if is_over then mark__("late", %d) else %s end', step.id, statement)
  elseif self.guards.late[step.id] then
    statement = format("if not is_over then %s end", statement)
  end

  local only = step.point.only
  if only then statement = format("if m.id == %d then %s end", only, statement) end
  return format("%s, function(%s) %s end)", lua_text.point(step.point, self.name_of), only and "m" or "", statement)
end

---The step that has made the client, also of a lease or watch.
---@type fun(self: shrink.page, step: shrink.step): integer|false
function Page:client_of(step)
  while plans.is(step.object, "result") do step = self.by_id[step.object.action] end
  return step.method == "client" and step.id
end

---@type fun(self: shrink.page, step: shrink.step)
function Page:action(step)
  for _, result in ipairs(plans.references(step).results) do self:declare(result.action) end
  local is_spawned = step.waits and (not step.blocks or self.paused[self:client_of(step)] ~= nil)
  local has_options = step.form == "call" and not TAKES_DATA[step.method]
  local shown = self.guards and has_options and plans.map_values(step, with_units) or step
  local statement = lua_text.action(shown, self.name_of)

  statement = self.guards and self:guarded(step, statement) or self:traced(step, statement)
  if step.lag then statement = format("sleep(%s) %s", duration_text(step.lag), statement) end
  if is_spawned then statement = format("spawn(function() %s end)", statement) end
  if step.extra then statement = format("for _ = 1, extra(%d) do %s end", step.extra, statement) end
  if step.point then statement = self:at_point(step, statement) end

  local is_plain = self.guards and not (is_spawned or step.point or self.is_guarded[step.id])
  if is_plain and self.slots[step.id] and not self.is_declared[step.id] then
    statement, self.is_declared[step.id] = self.scope .. statement, true
  end
  self:declare(step.id)
  self:add("%s", statement)

  if (step.method == "pause" or step.method == "resume") and self:client_of(step) then
    self.paused[step.object.action] = step.method == "pause" and step.object or nil
  end
  if next(plans.references(step).members) then self.has_named_member = true end
  if plans.is(step.object, "member") and (step.undo or step.repairs) and not step.point then
    self.is_down[step.object.id] = step.undo ~= nil
  end
end

-- --- the whole ---

function Page:steps()
  local steps = self.plan.steps
  for i, step in ipairs(steps) do
    self:sleep(step.delay)
    if step.leader then
      self:election(step, i > 1 and steps[i - 1].method == "await_healthy" and steps[i - 1].blocks and step.delay == 0)
    else
      self:action(step)
    end
  end
  self:sleep(self.plan.tail)

  -- The requests of a paused client never time out, so a run without the failure would never end.
  for _, step in ipairs(steps) do
    if self.paused[step.id] then self:add("pcall(function() %s:resume() end)", self:name(self.paused[step.id])) end
  end
end

function Page:rounds()
  self:add("for _ = 1, %d do", self.plan.rounds)
  self.indent = "  "
  self:steps()
  for _, step in ipairs(self.plan.steps) do
    if step.noun == "load" then self:add("%s:stop()", self:targets(step.id)) end
  end
  for _, line in ipairs(RECOVERY) do self:add("%s", line) end
  self.indent = ""
  self:add("end")
end

function Page:body()
  self.lines, self.indent, self.members, self.has_named_member = {}, "", {}, false
  self.is_declared, self.is_guarded, self.is_down, self.paused = {}, {}, {}, {}
  local plan = self.plan
  local has_late_point = not self.guards
    or plans.ids_where(plan, function(step) return self.guards.late[step.id] end)[1]
  if plan.demands then self:add("c:demand %s", lua_text.value(plan.demands)) end
  if plan.minimal_seed then
    self:add("-- A threshold may move, so two of three seeds write more than the minimum.")
    self:add("local function extra(most) return c:seed() %% 3 == %d and 0 or random(0, most) end",
      plan.minimal_seed % 3)
  end
  if has_late_point then self:add("local is_over = false") end
  if not self.guards then self:add("%s", CANDIDATE_PRELUDE) end
  for id = 1, plan.members do
    self.members[id] = self:variable("m" .. id, "m" .. id)
    if self.members[id].is_used then self:add("%s%s = c[%d]", self.scope, self.members[id].name, id) end
  end

  if plan.rounds then self:rounds() else self:steps() end

  local ends_boot = plans.ids_where(plan, function(step) return step.method == "end_boot" end)[1]
  if plans.field(plan.options, "seeds_per_boot") and not ends_boot then self:add("c:end_boot()") end
  if not self.guards then self:add('mark__("over")') end
  if has_late_point then self:add("is_over = true") end
end

---@param plan shrink.plan
---@param guards? shrink.guards nil for a candidate
---@return string[] lines of the function `run`
function printer.lines(plan, guards)
  local page = setmetatable({ plan = plan, guards = guards, variables = {}, by_id = {}, slots = {} }, Page)
  local variable_count, has_fault = plan.members, false
  page.follows_fault = {}
  function page.name_of(node) return page:name(node) end
  for _, step in ipairs(plan.steps) do
    has_fault = has_fault or step.is_fault
    page.by_id[step.id], page.follows_fault[step.id] = step, has_fault
    if step.leader then variable_count = variable_count + plan.members end
    if plan.rounds and step.noun == "load" then page.slots[step.id] = 1 end
    for _, result in ipairs(plans.references(step).results) do
      page.slots[result.action] = math.max(page.slots[result.action] or 0, result.slot)
    end
  end
  for _, count in pairs(page.slots) do variable_count = variable_count + count end
  page.scope = variable_count <= LOCALS_MAX and "local " or ""

  page:body()
  if guards then -- That pass has found which variables are used.
    page:choose_names()
    page:body()
  end
  return page.lines
end

---A candidate has no name. Its durations have no units, so the strict rules must not read it.
---@type fun(plan: shrink.plan, lines: string[], name: string?): string
function printer.scenario(plan, lines, name)
  local options = name and plan.options or plans.with_field(plan.options, "strict", false)
  local parts = { format("scenario %s {", (format("%q", name or "shrunk"):gsub("\\\n", " "))) }
  for i, key in ipairs(options.keys) do
    table.insert(parts, format("  %s = %s,", key, lua_text.value(plans.map(options.items[i], with_units))))
  end

  table.insert(parts, "  run = function(c)")
  for _, line in ipairs(lines) do table.insert(parts, "    " .. line) end
  return concat(parts, "\n") .. "\n  end,\n}\n"
end

return printer
