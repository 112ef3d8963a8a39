-- Passes every kind of state through a path, and uses it through that member before anything repairs it:
--
--     make ─▶ before ─▶ a path, which calls change ─▶ look ─▶ lead ─▶ use ─▶ outlast
--                ▲                                     │
--                └───── a second path, perhaps after the longest timer
--
-- A driver's cases have paths of their own, and call only `make`, `change` and `use`.

local choices = require "choices"
local conditions = require "paths.conditions"
local dimensions = require "dimensions"
local kinds = require "paths.kinds"
local kit = require "toolkit"
local paths = require "paths.paths"
local state = require "paths.state"

local passage = {}

-- etcd checkpoints a lease after 5 minutes. It purges files, and releases the log behind a sent snapshot, after 30 s.
local CHECKPOINT_TIME, PURGE_TIME = 5*min + 2*s, 32*s

-- Only etcd's campaign has a first pass, and so promises each case.
---@type fun(name: string, is_reached: any, case: string)
local function count(name, is_reached, case) reached(name, is_reached or false, state.IS_ETCD and case or nil) end

---@param on swarm.path_state
---@param step string
---@param via? faultline.member takes the operator's requests; default: any voter, for each kind
local function each_kind(on, step, via)
  local is_backwards = step == "look" or step == "use" or step == "outlast" -- An alarm ends first.
  for i = 1, #on.kinds do
    local name = on.kinds[is_backwards and #on.kinds + 1 - i or i]
    if kinds.all[name][step] then
      if state.HAS_REVISIONS then note(("%s %s"):format(step, name)) end
      on:choose_operator(via)
      kinds.all[name][step](on, on.data[name])
    end
  end
end

-- A member that has just been removed may still run, so the leader's list decides.
---@param on swarm.path_state
local function find_voters(on)
  local c, listed_count, is_voter = on.c, 0, {}
  for _, listed in ipairs(on:must("a request for its members", on:reach(c:await_leader()), "members")) do
    is_voter[listed.id] = not listed.learner
    if not listed.learner then listed_count = listed_count + 1 end
  end

  on.voters = kit.filter(c:members(), function(m) return m.alive and is_voter[m.member_id] end)
  on.lacks_voters = #on.voters < listed_count
end

---@class swarm.passage_options
---@field kinds? string[] default: all
---@field voters? faultline.member[] default: those that run
---@field via? faultline.member takes the requests; default: any voter
---@field owns_cluster? boolean
---@field is_calm? boolean
---@field keeper? faultline.member

-- Builds every kind that the system has, on a healthy cluster.
---@param swarm swarm.state
---@param options swarm.passage_options
---@return swarm.path_state
function passage.make(swarm, options)
  local on = state.new(swarm, options.voters or {})
  if not options.voters then find_voters(on) end
  on.owns_cluster, on.is_calm, on.keeper = options.owns_cluster, options.is_calm, options.keeper
  for _, name in ipairs(kinds.ORDER) do
    if kit.has(options.kinds or kinds.ORDER, name) and kinds.all[name].applies(on) then
      table.insert(on.kinds, name)
      on.data[name] = {}
    end
  end
  each_kind(on, "make", options.via)
  return on
end

---@param on swarm.path_state
---@param via? faultline.member
function passage.change(on, via)
  each_kind(on, "prepare", via)
  on.disturb(on)
  each_kind(on, "change", via)
  on.grows = false
end

---@param on swarm.path_state
---@param m faultline.member
local function look(on, m)
  on.m, on.own = m, on:reach(m)
  each_kind(on, "look", m)
end

-- For a driver: asks this member for all the state, and works with it.
---@param on swarm.path_state
---@param m faultline.member
function passage.use(on, m)
  look(on, m)
  each_kind(on, "use", m)
end

---@param on swarm.path_state
function passage.wait_for_timers(on)
  sleep(on.swarm.world.cluster.lease_checkpoint and CHECKPOINT_TIME or PURGE_TIME)
end

---@param on swarm.path_state
---@param name string of a path
---@return boolean
function passage.can_take(on, name)
  local path = paths.all[name]
  local has_learner = on.data.members and on.data.members.learner
  local needs_snapshots = path.needs == "own snapshots" or path.needs == "snapshots"
  if path.voters > #on.voters + (has_learner and path.voters <= 2 and 1 or 0) then return false end
  if needs_snapshots and not paths.takes_snapshots(on.swarm) then return false end
  if path.needs == "own snapshots" and on.m and on.m == on.keeper then return false end
  return not path.applies or path.applies(on) or false
end

-- A second path keeps the member of the first.
---@param on swarm.path_state
---@param path swarm.path
local function choose_roles(on, path)
  local usual = kit.others(on.voters, on.keeper)
  if path.needs == "own log" then on.m = on.m or on.keeper end
  on.m = on.m or usual[2] or usual[1] or on.keeper

  local leader = kit.others(usual, on.m)[1]
  if path.needs == "log" and on.keeper ~= on.m then leader = on.keeper or leader end
  on.heir = leader
  if path.leads then leader = on.m end
  if leader then on:lead(leader) end
end

---@param on swarm.path_state
---@param name string
---@param run? fun(on: swarm.path_state, change: fun()): any replaces the table's path of that name
---@return any is_reached
function passage.take(on, name, run)
  local path = run and { run = run } or paths.all[name]
  note("path " .. name)
  choose_roles(on, path)
  on.is_new_member, on.follows = false, false
  each_kind(on, "before")
  on:reach(on.m)

  local is_reached = path.run(on, function()
    if on.absentee and on.may_grow and #on.voters > 2 and random(3) == 1 then on.grows = true end
    passage.change(on)
    on.is_in_transition = not path.ends_cluster
  end)
  if on.dimensions.repetition == "restart" then
    on:reach(on.m)
    dimensions.count("repetition", paths.reboot(on, { on.m }, "crash"))
  end
  look(on, on.m)

  on.is_in_transition = false
  if on.dimensions.absence then on:forget_clients(kit.others(on.voters, on.m)) end
  on.dimensions:finish()
  if path.state then count(path.state, is_reached, "path " .. name) end
  return is_reached
end

---@param on swarm.path_state
function passage.finish(on)
  on.is_in_transition = not (on.follows or on:find_leader() == on.m)
  on:begin_transition()
  if not on.follows then on:lead(on.m) end
  if on.dimensions.traffic then sleep(E / 4) end
  on.is_in_transition = false
  on.dimensions:finish()

  on.disturb(on)
  each_kind(on, "use", on.m)
  each_kind(on, "outlast", on.m)
end

-- What the member has stored since its path must last too.
---@param on swarm.path_state
function passage.restart(on)
  paths.fill_log(on)
  sleep(200*ms)
  paths.reboot(on, { on.m }, on.swarm.world.cluster.ordered_names == false and "crash" or "power_off")
  on.own = on:reach(on.m)
  if on.data.members then kinds.all.members.look(on, on.data.members) end
end

-- --- the parameters ---

---@return string? given the value of `path`
function passage.declare()
  declare_param("condition", { values = choices.keys(conditions, "none") })
  declare_param("timer", { values = { "true", "false" } })
  return declare_param("path", { values = choices.keys(paths.all, "any"), list = true })
end

-- Lets a campaign name the paths and conditions that none of its runs has reached.
function passage.announce()
  for name, path in pairs(paths.all) do count(path.state, false, "path " .. name) end
  for name, condition in pairs(conditions) do count(condition.state, false, "paths with " .. name) end
  for _, name in ipairs(dimensions.NAMES) do dimensions.count(name, false) end
end

---@param on swarm.path_state
---@param name string
local function set_condition(on, name)
  local condition = conditions[name]
  if not condition then return end

  on.is_calm = false
  on.disturb = function()
    note("condition " .. name)
    condition.begin(on, function() count(condition.state, true, "paths with " .. name) end)
  end
end

---@param on swarm.path_state
---@param deck string
---@return string
local function draw_path(on, deck)
  local order = shuffle(choices.keys(paths.all))
  for _, name in ipairs { choose_evenly(deck, choices.keys(paths.all)), table.unpack(order) } do
    if passage.can_take(on, name) then return name end
  end
  error("a restart suits every cluster")
end

-- Takes the seed's paths, and then uses the state.
---@param on swarm.path_state
---@param drawn string paths with commas, in which `any` stands for one that suits the cluster at that time
---@param combines boolean the seed may have a condition, wait for the timers, meet a new leader and draw dimensions
---@param planned? table<string, any> dimensions that it has anyway
function passage.run(on, drawn, combines, planned)
  -- The seeds of a first pass all have the same turn, so each needs decks of its own.
  local condition = choose_evenly("condition of " .. drawn, choices.keys(conditions, "none"))
  set_condition(on, param("condition", combines and condition or "none"))
  local waits = param("timer", combines and choose_evenly("timer of " .. drawn, { true, false, false }))
  on.may_grow = combines
  on.dimensions = dimensions.draw(on.c, combines and drawn or nil, planned)
  if on.dimensions.overlap or on.dimensions.second_fault then on.is_calm = false end
  if on.dimensions.size then
    table.insert(on.kinds, 1, "crowd")
    on.data.crowd = {}
  end

  local is_given, taken = declare_param("path", {}), 0
  for name in param("path", drawn):gmatch "[^,]+" do
    local can_take = name == "any" or passage.can_take(on, name)
    if is_given then param_used("path", name, can_take) end
    if not can_take then record("skipped_paths", 1) end

    if taken > 0 and waits then passage.wait_for_timers(on) end
    taken = taken + 1
    local path = name ~= "any" and can_take and name or draw_path(on, ("path %d of %s"):format(taken, drawn))
    passage.take(on, path)
    if on.dimensions.repetition == "twice" and taken == 1 and passage.can_take(on, path) then
      passage.take(on, path)
      dimensions.count("repetition", true)
    end
  end
  passage.finish(on)
end

return passage
