-- The five parts of an attempt (scenarios/manual/reference/applications.md), as the model's machines have seen them.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law, new_world, program = require "law", require "host", require "lock_program"
local is, has, that, BOTH = law.is, law.has, law.that, law.BOTH
local CUT, LOST, STOP = "the holder is cut off", "a reply is lost", "the holder gets SIGTERM"
local ROWS = { { "the holder dies", "power_off", is_fatal = true }, { CUT, "isolate" },
  { "the holder is paused", "pause" }, { STOP, "stop", is_fatal = true },
  { LOST, "cut", is_brief = true }, { "a reply is late", "delay" } }
local INSTANT = 1e-6

local function count_of_rivals(world, kind, from, to)
  return #world.find(kind, nil, from, to) - #world.find(kind, "a1", from, to)
end

local function check_step(world, attempt, fault)
  local action = attempt.text:match "action (%d+)"
  local calls = action and "working" or attempt.text:find "holder" and "renew release acquire" or "acquire"
  if fault.kind ~= "stop" then has(fault.call:match "%a+", calls) end
  if action then is(action - 1, #world.find("working", "a1", attempt.from, attempt.began - INSTANT)) end
  is(calls == "acquire" and not attempt.text:find "taken",
    count_of_rivals(world, "start", attempt.from, attempt.began) == 0)
end

law.each("each attempt has its five parts", { ROWS, { "chatty", "brief" } }, function(row, trait)
  local world = new_world("lock", program("fenced " .. trait))
  is({ "held", {} }, { world.check(row[1], { steps = 6 }), world.limits })
  local attempts, period, returns = world.run.attempts, world.run.period, {}
  that(world.faults[1].time < 3, "the first fault follows the first actions")

  for place = 2, #attempts do
    local attempt = law.given(attempts[place])
    local ended = attempts[place + 1] and attempts[place + 1].from - period - INSTANT or world.time
    check_step(world, attempt, world.find(row[2], nil, attempt.from)[1])
    is(0, #world.find("working", nil, attempt.from - period + INSTANT, attempt.from))
    that(row[2] ~= "cut" and row[2] ~= "delay" or not attempt.text:find "action", "only a request has a reply")

    local length = attempt.repaired - attempt.began
    local is_free = count_of_rivals(world, "kill", attempt.began, attempt.repaired) > 0
    returns[is_free and "free" or "taken"] = true
    if row.is_brief then
      that(length < 1, "the victim may keep the lock")
    else
      that(count_of_rivals(world, "working", attempt.began, attempt.repaired) > 0, "a rival works during the fault")
      that(row.is_fatal or length > period, "the victim's lease ends")
      that(not row.is_fatal or length < world.lease + 1.5, "a dead victim is not watched")
    end

    if row.is_fatal and attempts[place + 1] then
      is(0, count_of_rivals(world, "kill", attempt.repaired, ended))
    else
      that(#world.find("working", "a1", attempt.repaired, ended) > 0, "the victim works again")
    end
  end
  is({ taken = true, free = not (row.is_fatal or row.is_brief) or nil }, returns)
end)

law.each("a victim is killed only after its grace", { BOTH }, function(ignores_sigterm)
  local world = new_world("lock", program "")
  world.ignores_sigterm = ignores_sigterm
  is({ "held", 3 }, { world.check(STOP, { grace = 3, steps = 1 }), world.figures.grace })
  local fault = world.find("stop")[1]
  is(ignores_sigterm and 1 or 0, #world.find("kill", "a1", fault.time + 3, fault.time + 3.2))
end)

law.each("without its faults, as in `explain`, the lock need not move", { { CUT, STOP } }, function(row)
  local world = new_world("lock", program "")
  world.omits_faults, world.lease = true, 1.5
  is({ "held" }, { world.check(row), world.figures.grace })
end)

law.times("a victim that has kept the lock keeps its rivals", 1, function()
  local world = new_world("lock", program "")
  is("held", world.check(LOST))
  local attempt = world.run.attempts[#world.run.attempts]
  is({ "a1 lost a request at its request 1 as holder", 0 }, { attempt.text, #world.find("kill", nil, attempt.began) })
end)

-- The recorded tenure has `recorded` requests before its grant, and each later one `later(number of the attempt)`.
local function with_requests(recorded, later)
  return new_world("lock", function(p)
    local number = #p.world.run.attempts
    local count = p.name ~= "a1" and 1 or number <= 1 and recorded or later(number)
    local call = p.call
    if count == 0 then p.call = function(point, event) return event.line == "acquire" or call(point, event) end end
    for _ = 2, count do p.request("hello", function() return true end) end
    program ""(p)
  end)
end

law.rows("the last request stands in for one that does not come again", {
  { function() return 3 end, 3, "request 3" }, { function() return 2 end, 4, "request 2" },
  { function() return 0 end, 3 }, { function(number) return 5 - number end, 4 },
}, function(later, attempt_count, wanted)
  local world = with_requests(3, later)
  is("held", world.check("the holder dies", { steps = 2 }))
  local attempts = world.run.attempts
  is({ attempt_count, wanted }, { #attempts, (attempts[#attempts].text or ""):match "request %d" })
  is(wanted == nil, #world.limits == 1)
  if attempt_count == 4 then
    that(attempts[4].from < attempts[3].from + world.run.period + 1, "a grant ends the wait")
  end
end)

law.each("a grant begins at its line, or else at the first action", { BOTH }, function(says_so)
  local world = new_world("lock", function(p)
    local print = p.print
    function p.print(line)
      if line ~= "became leader" or says_so or #p.world.run.attempts == 0 then print(line) end
      if line == "became leader" then p.request("load", function() return true end) end
    end
    program ""(p)
  end)
  is("held", world.check(LOST))
  local faults = world.find "cut"
  is(says_so and { "acquire", "load" } or { "load", "renew" }, { faults[1].call, faults[3].call }) -- Two at each step.
end)

law.times("the chosen steps are the tenure's distinct ones, and its ends come first", 200, function()
  local steps = law.modules() "lock_check.steps"
  local recorded, counts, wanted, is_seen, previous = {}, { acquire = 0, hold = 0, action = 0 }, {}, {}, nil
  local function add(class, is_wanted)
    counts[class] = counts[class] + 1
    local step = { class = class, number = counts[class], size = class ~= "action" and random(3) or nil }
    local pair = tostring(previous) .. tostring(step.size)
    if is_wanted == nil and class == "hold" then is_wanted, is_seen[pair] = not is_seen[pair], true end
    if is_wanted == nil then is_wanted = step.number <= 2 end
    recorded[#recorded + 1], wanted[steps.describe(step)], previous = step, is_wanted or nil, step.size
  end
  for _ = 1, random(6) do add("acquire", true) end
  for _ = 1, random(0, 30) do add(choose { "hold", "action" }) end
  add("action", true)
  local last, release = counts.action, counts.hold + 1
  for number = 1, random(4) do add("hold", number <= 2) end
  add("action", false) -- Of the next tenure.
  add("hold", false)
  wanted["request " .. counts.acquire .. " for a taken lock"] = true

  local limit, seen = choose { random(12), 100 }, {}
  local chosen, count = steps.choose(recorded, last, limit, shuffle)
  is(math.min(limit, count), #chosen)
  for _, step in ipairs(chosen) do
    that(wanted[steps.describe(step)] and not seen[steps.describe(step)], "a wanted step is chosen once")
    seen[steps.describe(step)] = true
  end
  that(seen["action 1"] and (limit < 2 or seen["request " .. counts.acquire .. " for the lock"]), "the grant is tried")
  that(limit < 8 or seen["action " .. last] and seen["request " .. release .. " as holder"], "the end is tried")
  if limit == 100 then is(wanted, seen) end
end)
