-- One episode: an operation is interrupted at its own steps, and the cluster recovers.
--
--   hold   A goroutine waits at a site. Other operations start one after the other, each when the last has ended or is
--          blocked. The goroutine is then released, and may wait at a further site.
--   kill   The member crashes or loses power after one of the operation's syncs or renames.

local dimensions = require "dimensions"
local operations = require "etcd.episodes.operations"
local recovery = require "etcd.episodes.recovery"
local rehearsal = require "etcd.episodes.rehearsal"
local Task = require "etcd.episodes.task"

local BACKGROUND_ROUND = rehearsal.BACKGROUND_ROUND
local HOLD_MAX = 20*s -- Only a bound: the release comes first.
local HOLDS_MAX, COSTLY_HOLDS_MAX = 10, 3
local CHEAP = { "write", "read", "watch", "watch", "compact", "defrag", "renew", "flood" }
local ORDINARY = { "write", "write", "write", "write", "watch", "watch", "read", "compact", "lease" }

-- A hold ends when the disks fall idle, so it can have no further load or fault. The end of a change of membership
-- needs healthy peers.
local DIMENSIONS = { kill = dimensions.all_but(), hold = dimensions.all_but("overlap", "down", "stall", "errors") }

local episode = {}

---@class episodes.plan what the episodes of a boot share
---@field operation string
---@field is_leader boolean its member leads
---@field steps episodes.steps
---@field partners string[] the operations that may run meanwhile
---@field chosen_partners? string[] by the user; no other operation then does
---@field interruption? "hold"|"kill" nil for either
---@field has_dimensions? boolean

-- An operation is blocked if it does not wait on purpose, and no member has used its disk for a round of the server's
-- background work. A request and its reply need far less time.
---@param task episodes.task
local function await_end_or_block(task)
  local active_at = now()
  Task.poll(HOLD_MAX, function()
    if task.is_waiting then active_at = now() end
    return task.is_done or now() - math.max(active_at, task.state.disk_used_at) > BACKGROUND_ROUND
  end)
end

-- A cheap operation costs little beside an episode, so each takes part in a third of the holds.
---@param state episodes.state
---@param plan episodes.plan
---@param partner string
---@param dice episodes.dice
---@return string[]
local function draw_meanwhile(state, plan, partner, dice)
  local names = { partner }
  for _, name in ipairs(CHEAP) do
    local is_drawn = dice:one_in(3) and not plan.chosen_partners
    if is_drawn and operations.is_used(state, name) then table.insert(names, name) end
  end
  return dice:shuffle(names)
end

---@param state episodes.state
---@param plan episodes.plan
---@param m faultline.member
---@param dice episodes.dice
---@param title? string nil runs the operation with the same draws, and holds nothing
local function hold(state, plan, m, dice, title)
  local partner = dice:choose(plan.partners)
  local meets_itself = dice:one_in(5) and not plan.chosen_partners
  if meets_itself or not operations.is_used(state, partner) then partner = plan.operation end
  local holds_left = HOLDS_MAX
  if operations.all[partner].is_costly then holds_left = COSTLY_HOLDS_MAX end

  -- A goroutine that waits at every pass makes a slow stage, whose queue stays full.
  local is_repeated = dice:one_in(3) and not operations.all[partner].is_costly
  local triggers, reached = {}, {}
  local function disarm()
    for _, trigger in ipairs(triggers) do trigger:cancel() end
  end
  local function arm(site, nth)
    local own_dice = dice:split()
    local meanwhile = draw_meanwhile(state, plan, partner, own_dice)
    table.insert(triggers, at(site.point, { member = m, nth = nth, hold = HOLD_MAX }, function()
      note(("%s is held %s; meanwhile: %s"):format(title, site.place, table.concat(meanwhile, ", ")))
      table.insert(reached, { site = site, meanwhile = meanwhile, dice = own_dice })
      holds_left = holds_left - 1
      if holds_left == 0 then disarm() end
    end))
  end

  local sites = dice:shuffle(plan.steps.sites)
  local site_count = math.min(#sites, dice:roll(2 + #sites // 8))
  if is_repeated then site_count = math.min(site_count, 1) end
  local task = operations.start(state, plan.operation, m, dice, function()
    for i = 1, site_count do arm(sites[i], dice:choose { 1, 1, 1, 1, 2, 3 }) end
    if not title then disarm() end
  end)

  -- The operation's steps may follow its reply, in the background.
  while Task.poll(3*min, function() return reached[1] or task.is_done end) do
    if not Task.poll(BACKGROUND_ROUND, function() return reached[1] end) then break end
    local step = table.remove(reached, 1)
    state.interruption_count = state.interruption_count + 1
    for _, name in ipairs(step.meanwhile) do
      local target = m
      if step.dice:one_in(6) then target = step.dice:choose(state.members) end
      await_end_or_block(operations.start(state, name, target, step.dice))
    end
    if step.dice:one_in(2) then sleep(BACKGROUND_ROUND) end

    if holds_left > 0 and is_repeated then arm(step.site, 1) end
    m:release(step.site.name)
  end
  disarm()
  m:release()
end

---@param state episodes.state
---@param plan episodes.plan
---@param m faultline.member
---@param dice episodes.dice
---@param title? string nil runs the operation with the same draws, and kills nothing
---@param has_errors? boolean the next sync fails instead
local function kill(state, plan, m, dice, title, has_errors)
  local await_error
  local step, how, trigger = dice:choose(plan.steps.disk), dice:choose { "crash", "power_off" }, nil
  local nth = step.nth + dice:choose { 0, 0, 0, 1, 2 } -- The operation may have more to write than in the rehearsal.
  operations.run(state, plan.operation, m, dice, function()
    trigger = at(step.point, { member = m, nth = nth }, function()
      note(("%s is interrupted"):format(title))
      state.interruption_count = state.interruption_count + 1
      state.killed_at = now()
      if has_errors then await_error = dimensions.fail_sync(m, 1) else m[how](m) end
    end)
    if not title then trigger:cancel() end
  end)
  sleep(BACKGROUND_ROUND)
  if trigger then trigger:cancel() end
  if await_error then await_error() end
end

---@param state episodes.state
---@param m faultline.member
---@param dice episodes.dice
---@param most integer
local function send_ordinary_requests(state, m, dice, most)
  for _ = 2, dice:roll(most + 1) do operations.run(state, dice:choose(ORDINARY), m, dice) end
end

---@param state episodes.state
---@param is_leader boolean
---@return faultline.member
function episode.member(state, is_leader)
  local leader = state.c:await_leader()
  for _, m in ipairs(state.members) do
    if (m == leader) == is_leader then return m end
  end
  return state.members[1]
end

---@param state episodes.state
---@param plan episodes.plan
---@param number integer
---@param dice episodes.dice
---@param is_interrupted boolean
function episode.run(state, plan, number, dice, is_interrupted)
  operations.close_streams(state)
  local m = episode.member(state, plan.is_leader)
  if dice:one_in(2) then operations.run(state, "watch", m, dice) end
  if state.uses.leases and dice:one_in(2) then operations.run(state, "keep_alive", m, dice) end
  send_ordinary_requests(state, m, dice:split(), 8)

  local steps, title = plan.steps, nil
  if is_interrupted then title = ("episode %d: %s on %s"):format(number, plan.operation, m.name) end
  local interruption = dice:choose { "hold", "hold", "kill" }
  if #steps.sites == 0 then interruption = "kill" end
  interruption = plan.interruption or interruption
  if #steps.disk == 0 then interruption = "hold" end

  local own_dice, may_vary = dice:split(), plan.has_dimensions and not operations.all[plan.operation].changes_members
  dimensions.around(state.swarm, may_vary and title and DIMENSIONS[interruption] or nil, m, function(varied)
    local has_errors = varied.errors and state.swarm.world.cluster.ordered_names -- See paths.hardest_kill.
    local interrupt = interruption == "kill" and kill or hold
    interrupt(state, plan, m, own_dice:copy(), title, has_errors)
    varied:finish()
    recovery.run(state)
    if varied.second_fault or varied.repetition then state.connected_at = now() + 2*s end
  end)
  send_ordinary_requests(state, m, dice:split(), 4)
  sleep(BACKGROUND_ROUND)
  recovery.verify(state, m, dice:split())
end

return episode
