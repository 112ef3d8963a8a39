-- From recorded lines and faults to a row's verdict, its figures and its picture. No program runs here.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law, new_world = require "law", require "host"
local is, has, BOTH = law.is, law.has, law.BOTH

-- `lines` is a text such as "a1@1 a1:2 a1:3#7": a grant at 1 s, an action at 2 s, and one with the token 7.
local function recorded(lines, ...)
  local world = new_world "lock"
  local history, programs = world.modules.history, world.modules.programs
  local run = programs.new_run(world.c, { command = {} })
  run.history, run.failover, run.period, run.nobody_worked = history.new(), 4, 4, 0
  function run.on_start(app) history.start(run.history, app.name, world.time) end
  for _ = 1, 3 do programs.add(run) end

  function world.record(text)
    for copy, mark, time, token in text:gmatch "(a%d)([@:])([%d.]+)#?(%d*)" do
      history[mark == "@" and "grant" or "step"](run.history, copy, tonumber(time), token ~= "" and token or nil)
    end
  end
  function world.conclude() return world.verdict_of(world.modules.verdict.conclude, run) end
  world.record(lines)
  world.time, world.faults = 40, { ... }
  return world, run
end

local function fault(kind, machines, peers)
  return { kind = kind, time = 4, to = 11, machines = machines, peers = peers or {} }
end

local OVERLAP = "a1@1 a1:2 a1:3 a2@10 a2:10.5 a1:11 a2:12 "
local SIDES = { {}, { "m1" }, { "a2" }, { "a3" }, { "a2", "a3" } }

law.each("a cut makes a grant false only between that copy and the store", { SIDES, SIDES }, function(from, to)
  local function is_store(side) return side[1] == nil or side[1] == "m1" end
  local is_cut_off = from[1] == "a2" and is_store(to) or to[1] == "a2" and is_store(from)
  is(is_cut_off and "false grant" or "loss not noticed", recorded(OVERLAP, fault("cut", from, to)).conclude())
end)

law.each("`accept` covers a paused job and an overlap within a delay", { { "pause", "isolate" }, BOTH, BOTH },
  function(kind, is_delayed, accepts)
    local world, run = recorded(OVERLAP, fault(kind, { "a1" }))
    run.options.accept, run.delays = accepts, { { copy = is_delayed and "a1" or "a3", from = 6, to = 8, length = 2 } }
    local is_covered = kind == "pause" or is_delayed
    local wanted = accepts and is_covered and "held" or kind == "pause" and "needs fencing" or "loss not noticed"
    is(wanted, world.conclude())
    is({ 1, wanted == "held" and 1 or 0 }, { world.figures.stale_steps, world.figures.accepted_steps })
    if wanted == "held" then return end

    is({ "a1", "a2", 3 }, { world.finding.copy.name, world.finding.other.name, #world.finding.lines })
    is(kind == "pause" and "every" or is_delayed and "the" or nil, (world.finding.note or ""):match "%a+")
  end)

law.each("a bug comes before a need for fencing, and an unknown finding before a known one", { BOTH, BOTH },
  function(knows_bug, knows_need)
    local world = recorded(OVERLAP .. "a3@20 a3:21 a2:22", fault("pause", { "a1" }))
    world.faults[2] = { kind = "isolate", time = 13, to = 23, machines = { "a2" }, peers = {} }
    world.known = { ["loss not noticed"] = knows_bug, ["needs fencing"] = knows_need }
    is(knows_bug and not knows_need and "needs fencing" or "loss not noticed", world.conclude())
    is(knows_bug and knows_need and { "known: needs fencing" } or {}, world.limits)
  end)

law.each("a row whose fault never came is not judged, also after a known finding", { BOTH }, function(has_finding)
  local world, run = recorded(has_finding and OVERLAP or "a1@1 a1:2")
  run.nobody_worked, world.known["loss not noticed"] = nil, true
  is({ "not judged", has_finding }, { world.conclude(), world.reason:find "after the known" ~= nil })
end)

law.each("a known bug restarts its copy, if that still runs in the same tenure", { { "pause", "isolate" }, BOTH, BOTH },
  function(kind, has_moved_on, is_off)
    local world, run = recorded(OVERLAP .. (has_moved_on and "a1@20" or ""), fault(kind, { "a1" }))
    world.known, run.is_off[run.apps[1]] = { ["loss not noticed"] = true, ["needs fencing"] = true }, is_off
    world.conclude()
    is(kind == "isolate" and not has_moved_on and not is_off, #world.find("kill", "a1") == 1)
  end)

law.rows("an overlap can show only if a tenure lasts, or has a token", {
  { "a1@1 a1:1.00009", "not judged" }, { "a1@1 a1:1.00011", "held" }, { "a1@1 a1:1#5", "held" },
}, function(lines, wanted)
  local world = recorded(lines)
  is(wanted, world.conclude())
  has("each grant had one action", world.limits)
end)

law.rows("a copy's stale step counts from its time on", {
  { 1, 10.9, true }, { 1, 11.1, false }, { 2, 0, false }, { 3, 0, false },
}, function(copy, since, wanted)
  local world, run = recorded(OVERLAP)
  is(wanted, world.modules.verdict.has_stale_step(run, run.apps[copy], since))
end)

law.times("the picture joins the steps that it cannot tell apart", 1, function()
  local world = recorded "a1@1 a1:2 a1:2.09 a1:2.2 a2@10 a2:10.5 a1:11"
  world.conclude()
  is({ { "a1", "holds", 1, 2.2 }, { "a1", "works", 2, 2.09 }, { "a1", "works", 2.2, 2.2 }, { "a1", "stale", 11, 11 },
    { "a2", "holds", 10, 10.5 }, { "a2", "works", 10.5, 10.5 } }, world.boxes)
end)

law.each("the holder is the last copy that the resource has accepted", { BOTH, { 1, 2, 3 } }, function(has_bad_tokens)
  local world, run = recorded ""
  local highest, holder, has_step = 0, nil, {}
  run.history.has_bad_tokens = has_bad_tokens
  for time = 1, 40 do
    local copy, token = "a" .. random(3), random(time + 5)
    has_step[time] = time == 1 or random(3) == 1
    if has_step[time] then
      world.record(law.given(("%s:%d#%d"):format(copy, time, token)))
      if token >= highest or has_bad_tokens then highest, holder = token, copy end
    end
    is(holder, world.modules.copies.holder(run).name)
  end

  for from = 1, 30 do
    local to, longest, idle = from + random(10), 0, 0
    for time = from + 1, to do longest, idle = math.max(longest, idle + 1), has_step[time] and 0 or idle + 1 end
    is(longest, world.modules.history.longest_gap(run.history, from, to))
  end
end)

law.rows("a grant counts once its copy has worked", { { 1, 1, 1 }, { 1, 1.1 }, { 2, 0, 10 }, { 3, 0 } },
  function(copy, since, wanted)
    local world, run = recorded(OVERLAP .. "a3@20")
    is(wanted, (world.modules.copies.find_grant(run, { run.apps[copy] }, since) or {}).granted)
  end)

law.each("the waits are `within` or 300 s, and four periods", { { false, 10 }, { 1, 100 } }, function(within, period)
  local limit = new_world("lock").modules.programs.limit { options = { within = within }, period = period }
  is(period == 100 and 400 or within or 300, limit)
end)
