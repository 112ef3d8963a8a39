-- A model of machines, their links and their faults, on a clock of its own. A program is a Lua function, which gets
-- `p` with sleep, print and request. The store serves while a majority of its members does.
local law = require "law"
local TRIP, TIMEOUT, POLL = 0.01, 0.9, 0.1
local KILLS, BLOCKS = law.set "crash power_off stop", law.set "cut delay partition isolate"

local function add_clock(world)
  local tasks, is_in_task = {}, false -- The last task wakes first.
  local function schedule(task, time)
    local place = #tasks + 1
    while place > 1 and tasks[place - 1].time <= time do place = place - 1 end
    task.time = time
    table.insert(tasks, place, task)
  end

  function world.now() return world.time end
  function world.spawn(fn, a, b, c)
    local task = { resume = coroutine.wrap(function() fn(a, b, c) end) }
    schedule(task, world.time)
    return task
  end
  function world.sleep(seconds)
    if is_in_task then return coroutine.yield(seconds) end
    local stop = world.time + seconds
    while tasks[1] and tasks[#tasks].time <= stop do
      local task = table.remove(tasks)
      world.time, is_in_task = task.time, true
      local pause = not task.is_killed and task.resume()
      if pause then schedule(task, world.time + pause) end
    end
    world.time, is_in_task = stop, false
    if stop > 5000 then error "the check does not end" end
  end
end

local function find_block(world, from, to)
  for _, fault in ipairs(world.blocks) do
    local is_two_way = fault.kind == "isolate" or fault.kind == "partition"
    if fault.joins(from, to) or is_two_way and fault.joins(to, from) then return fault.kind end
  end
end

local function add_store(world)
  function world.works(m) return m.alive and not m.paused and not m.is_apart end
  function world.serves()
    local count = 0
    for _, m in ipairs(world.store) do count = count + (world.works(m) and 1 or 0) end
    return 2 * count > #world.store and not world.is_broken
  end
  function world.disconnect(app) -- A lock without a lease ends with its connection.
    if world.owner == app.name and world.expiry == math.huge then world.expiry = 0 end
  end
  function world.leader()
    for _, m in ipairs(world.store) do
      if world.works(m) then return m end
    end
  end
end

local function new_process(world, app)
  local p = { name = app.name, now = world.now, world = world, life = app.life }
  function p.sleep(seconds)
    world.sleep(seconds)
    while app.paused do world.sleep(POLL) end
  end

  -- A fault may strike in a system call, before it returns.
  function p.call(point, event)
    world.call = event
    for _, hook in ipairs(app.hooks[point]) do hook(app, event) end
    world.call = nil
    if app.paused or not app.alive then p.sleep(0) end
  end

  function p.print(line)
    p.call("print", { line = line })
    world.log(line:match "%a+", app)
    for _, listener in ipairs(app.listeners) do
      local capture
      for _, pattern in ipairs(listener.patterns) do capture = capture or line:match(pattern) end
      if capture then listener.call(app, capture) end
    end
  end

  -- The store runs `effect`. Returns its result, or nil without a reply.
  function p.request(name, effect)
    local peer, deadline, result = p.peer or world.leader() or world.store[1], world.time + (p.timeout or TIMEOUT), nil
    if world.serves() and world.works(peer) and not find_block(world, app, peer) then result = effect() end
    p.call("after:request", { peer = peer, size = #name, line = name })
    p.sleep(TRIP)
    while find_block(world, peer, app) == "delay" and world.time < deadline do p.sleep(POLL) end
    app.request_count = app.request_count + 1
    if find_block(world, peer, app) or not result then return result and nil end
    app.reply_count, app.received = app.reply_count + 1, world.time
    return result
  end
  return p
end

local function new_machine(world, name, program)
  local m = { name = name, life = 0, listeners = {}, hooks = { print = {}, ["after:request"] = {} } }
  m.request_count, m.reply_count, m.received = 0, 0, 0
  function m.on(_, patterns, call) table.insert(m.listeners, { patterns = patterns, call = call }) end
  function m.disk(_, options) world.log(options.stall and "disk_stall" or "disk_error", m).length = options.stall end
  function m.clock() world.log("skew", m) end
  function m.kill() m.alive, m.paused, m.task.is_killed = false, false, true end
  function m.restart()
    law.that(not m.alive, "only a machine that is down restarts")
    world.log("start", m)
    m.alive, m.life = true, m.life + 1
    m.task = program and world.spawn(function()
      program(new_process(world, m))
      m.alive, m.exit = false, "status 1"
    end) or {}
  end
  m.restart()
  return m
end

local function inject(world, kind, options)
  if world.omits_faults then return { undo = function() end } end
  local victims = options.on.name and { options.on } or options.on
  local peers = options.to and options.to.name and { options.to } or options.to or {}
  local fault, is_victim, is_peer = world.log(kind, victims[1]), {}, {}
  fault.machines, fault.peers, fault.call = {}, {}, world.call and world.call.line
  for i, m in ipairs(victims) do fault.machines[i], is_victim[m] = m.name, true end
  for i, m in ipairs(peers) do fault.peers[i], is_peer[m] = m.name, true end
  function fault.joins(from, to) return is_victim[from] and (is_peer[to] or not peers[1]) end
  table.insert(world.faults, fault)

  local m = victims[1]
  if BLOCKS[kind] then table.insert(world.blocks, fault) end
  if KILLS[kind] and not (kind == "stop" and world.ignores_sigterm) then m.kill() end
  if kind == "crash" then world.disconnect(m) end
  if kind == "pause" then m.paused = true end
  if kind == "partition" and peers[#peers].name:find "m" then m.is_apart = true end
  fault.stops_store = not world.serves()

  function fault.undo()
    fault.to, m.is_apart, m.paused = world.time, false, false
    for place, block in ipairs(world.blocks) do
      if block == fault then table.remove(world.blocks, place) end
    end
    if KILLS[kind] and not m.alive then m.restart() end
    world.log("undo", m)
  end
  return fault
end

return function()
  local world = { time = 0, events = {}, faults = {}, blocks = {}, store = {} }
  function world.log(kind, m)
    local event = { kind = kind, name = m and m.name, time = world.time }
    table.insert(world.events, event)
    return event
  end
  function world.new_machine(name, program) return new_machine(world, name, program) end
  function world.inject(_, kind, options) return inject(world, kind, options) end

  -- The events of some kinds, optionally only of one machine and between two times.
  function world.find(kinds, name, from, to)
    local is_wanted, found = law.set(kinds), {}
    for _, event in ipairs(world.events) do
      if is_wanted[event.kind] and event.name == (name or event.name) then
        if event.time >= (from or 0) and event.time <= (to or math.huge) then table.insert(found, event) end
      end
    end
    return found
  end

  add_clock(world)
  add_store(world)
  return world
end
