-- SPDX-License-Identifier: Apache-2.0
-- Runs the copies of the program: starts them, reads their lines, restarts those that exit, and waits for their work.
local native, history, _, verdict = ...
local at, max, now, offers, random, sleep, spawn = at, math.max, now, offers, random, sleep, spawn
local copies = {}

local COPY_COUNT = 3 -- Some false grants need two waiters.
local POLL, RESTART_DELAY = 0.1, 1
local FAILED_STARTS_MAX, FIRST_START_BACKOFF = 4 * COPY_COUNT, 3
local PATIENCE = 4 -- In periods.

---@class lock.run
---@field c faultline.cluster
---@field options lock.options
---@field history lock.history
---@field store (faultline.member|faultline.application)[] the members, and the applications of `setup`
---@field apps faultline.application[] the copies
---@field by_name table<string, faultline.application>
---@field is_off table<faultline.application, boolean> a fault keeps it down
---@field restarts integer
---@field last_exit? string
---@field last_line? string
---@field has_grant? boolean a line has matched `acquired`
---@field aim? fun(app: faultline.application) runs at the holder's next step
---@field period? number from a failed holder's grant to the next, so no lease is longer
---@field failover? number from that failure to the next grant
---@field fault_began? number the table's figures begin here,
---@field recovered? number and end here
---@field is_over? boolean

---@type fun(run: lock.run): number
local function limit_of(run) return max(run.options.within, PATIENCE * (run.period or 0)) end

---Returns the condition's value, or nil at the limit.
---@type fun(run: lock.run, condition: fun(): any): any
local function wait(run, condition)
  local deadline = now() + limit_of(run)
  while now() < deadline do
    local value = condition()
    if value then return value end
    sleep(POLL)
  end
end

---@type fun(run: lock.run, app: faultline.application?): faultline.application[]
function copies.except(run, app)
  local list = {}
  for _, other in ipairs(run.apps) do
    if other ~= app then list[#list + 1] = other end
  end
  return list
end

---@type fun(run: lock.run): faultline.application
function copies.holder(run) return run.by_name[run.history.holder.copy] end

-- --- lines ---

---@type fun(run: lock.run, app: faultline.application, is_first_step: boolean?)
local function fire_aim(run, app, is_first_step)
  local h, aim = run.history, run.aim
  local tenure = h.copies[app.name].tenure
  if not aim then return end
  local is_stale = tenure and tenure.granted < h.holder.granted and #tenure.steps > 0
  if is_stale and not is_first_step then return end

  run.aim = nil
  aim(app)
end

---@type fun(run: lock.run, capture: any): string?
local function token_of(run, capture)
  if not run.options.has_token or capture == "" then return nil end
  local digits = tostring(capture):match "^0*(%d+)$"
  if not digits then
    native.refuse(("working: captured %q, expected a fencing token in decimal digits"):format(capture))
  end
  return digits
end

---@type fun(run: lock.run, app: faultline.application)
local function listen(run, app)
  app:on(run.options.acquired, function()
    local leased = {}
    for _, other in ipairs(run.apps) do leased[other.name] = native.has_lease(other.name) end
    run.has_grant = true
    history.grant(run.history, app.name, now(), leased)
  end)
  app:on(run.options.working, function(_, capture)
    history.step(run.history, app.name, now(), token_of(run, capture))
    if offers "native" then fire_aim(run, app) end -- Real Linux has no injection point at a line.
  end)
end

-- --- processes ---

---Many programs exit when they lose the lock, and rely on a service manager.
---@type fun(run: lock.run, app: faultline.application)
local function supervise(run, app)
  -- Restarts back off until the first grant: the store may still be starting, or the program may be broken.
  local delay, due = RESTART_DELAY, 0
  while not run.is_over do
    if not app.alive and not run.is_off[app] and (run.has_grant or now() >= due) then
      delay = delay * FIRST_START_BACKOFF
      due = now() + delay
      run.restarts, run.last_exit = run.restarts + 1, app.exit
      history.start(run.history, app.name, now())
      app:restart()
    end
    sleep(RESTART_DELAY)
  end
end

---Injects a fault that needs only a victim, and returns its repair.
---@type fun(run: lock.run, kind: string, machine: faultline.member|faultline.application): function
function copies.take_down(run, kind, machine)
  local fault = run.c:inject(kind, { on = machine })
  run.is_off[machine] = kind ~= "isolate"
  return function()
    run.is_off[machine] = nil
    if not fault then return end
    local restarts = kind == "stop" or (kind ~= "isolate" and not machine.alive)
    if restarts and run.by_name[machine.name] then history.start(run.history, machine.name, now()) end
    fault:undo()
  end
end

---@type fun(run: lock.run)
local function add_copy(run)
  local options = run.options
  local env = {}
  if #run.c > 0 then env.HOSTS = run.c:endpoints() end
  for name, value in pairs(options.env or {}) do env[name] = value end

  local app = run.c:app { env = env, files = options.files, cwd = options.cwd, keys = options.keys,
    optional_calls = options.optional_calls, may_exit = true, table.unpack(options.command) }
  run.apps[#run.apps + 1], run.by_name[app.name] = app, app
  history.start(run.history, app.name, now())
  listen(run, app)
  spawn(supervise, run, app)
end

---A program that does not work without faults has not been tested.
---@type fun(run: lock.run)
local function await_first_steps(run)
  local steps, options = run.history.steps, run.options
  wait(run, function() return #steps >= 2 or (not run.has_grant and run.restarts >= FAILED_STARTS_MAX) end)
  if #steps >= 2 and run.has_grant then return end

  local problem = ('no copy printed a line that matches acquired = "%s"'):format(options.acquired)
  if run.has_grant then
    problem = ('fewer than two lines matched working = "%s"; print one for each step'):format(options.working)
  end
  if run.last_exit then
    problem = ("%s; the last exit: %s"):format(problem, run.last_exit)
  elseif run.last_line then
    problem = ('%s; the program printed "%s"'):format(problem, run.last_line)
  end
  native.give_up(problem)
end

---@type fun(c: faultline.cluster, options: lock.options): lock.run
function copies.start(c, options)
  if #c > 0 then c:await_healthy() end
  if options.setup then options.setup(c) end

  local run = { c = c, options = options, history = history.new(), store = native.machines(), apps = {}, by_name = {},
    is_off = {}, restarts = 0 }
  for _ = 1, COPY_COUNT do add_copy(run) end
  if not offers "native" then
    local has_new_grant = {} -- The history learns of a line only once the program waits.
    at("print", { member = run.apps }, function(app, event)
      run.last_line = event.line
      if event.line:find(options.acquired) then has_new_grant[app] = true end
      if event.line:find(options.working) then
        fire_aim(run, app, has_new_grant[app])
        has_new_grant[app] = nil
      end
    end)
  end

  await_first_steps(run)
  sleep(1 + random())
  verdict.check(run)
  return run
end

-- --- waiting ---

---@type fun(run: lock.run, app: faultline.application, cause: string)
local function report_no_failover(run, app, cause)
  run.recovered = nil
  verdict.check(run, { kind = "no_failover", copy = app.name,
    detail = ("waited for %.0f s (the option within) after %s"):format(limit_of(run), cause) })
end

---Calls `act` in the system call with which the holder prints its next step. The program has then made all its checks,
---and cannot have released the lock. Returns the holder, the time, and the result of `act`.
---@type fun(run: lock.run, act: fun(app: faultline.application): any): faultline.application, number, any
function copies.at_next_step(run, act)
  local holder, time, result
  local step_count = #run.history.steps
  function run.aim(app) holder, time, result = app, now(), act(app) end
  if wait(run, function() return holder end) then return holder, time, result end

  if #run.history.steps == step_count then
    report_no_failover(run, copies.except(run, copies.holder(run))[1], "the holder's last action")
  end
  verdict.check(run)
  native.give_up("no fault could be aimed, because the holder prints its actions without write or writev")
end

---Waits until one of `apps` works under a grant that it got after `since`, and returns that tenure.
---@type fun(run: lock.run, apps: faultline.application[], since: number, cause: string): lock.tenure
function copies.await_grant(run, apps, since, cause)
  local tenures, is_awaited = run.history.tenures, {}
  for _, app in ipairs(apps) do is_awaited[app.name] = true end

  local found = wait(run, function()
    for place = #tenures, 1, -1 do
      local tenure = tenures[place]
      if tenure.granted < since then return nil end
      if is_awaited[tenure.copy] and #tenure.steps > 0 then return tenure end
    end
  end)
  if not found then report_no_failover(run, apps[1], cause) end
  return found
end

---Waits for a step that no higher token has fenced.
---@type fun(run: lock.run, cause: string)
function copies.await_work(run, cause)
  local since = now()
  if not wait(run, function() return history.end_of(run.history.holder) > since end) then
    report_no_failover(run, copies.holder(run), cause)
  end
end

return copies
