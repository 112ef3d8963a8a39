-- The laws of flaws.lua, on generated histories.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law = require "law"
local import = law.modules()
local history, flaws = import "lock_check.history", import "lock_check.flaws"

-- `x` holds the lock from 1 s on, and `y` is told at `moved` that it has it.
local function generate()
  local names, lease = shuffle { "a1", "a2", "a3" }, random(3.0, 90.0)
  local case = { x = names[1], y = names[2], lease = lease, moved = 5 + lease, token = random(8, 11), faults = {} }
  local lines = {}
  function case.grant(copy, time) table.insert(lines, { time, copy, "grant" }) end
  function case.steps(copy, time, count, token)
    for i = 1, count do table.insert(lines, { time + i * 0.4, copy, token and tostring(token) }) end
  end
  function case.fault(kind, copy, from, to)
    table.insert(case.faults, { kind = kind, copies = { [copy] = true }, hits_store = copy == "m1",
      from = from, to = to })
  end
  function case.begin(first, second)
    case.grant(case.x, 1)
    case.steps(case.x, 1, 5, first)
    case.grant(case.y, case.moved)
    case.steps(case.y, case.moved, 30, second)
  end
  function case.verdict()
    local h, found = history.new(), {}
    for _, name in ipairs(names) do history.start(h, name, 0) end
    table.sort(lines, function(a, b) return a[1] < b[1] end)
    for _, line in ipairs(lines) do
      if line[3] == "grant" then history.grant(h, line[2], line[1]) else history.step(h, line[2], line[1], line[3]) end
    end
    local context = { faults = case.faults, failover = lease, period = lease, attempts = case.attempts,
      delays = case.delays }
    for _, flaw in ipairs(flaws.find(h, context)) do
      local excuse = flaw.is_within_delay and " within delay" or flaw.fenced == 0 and " but none refused" or ""
      table.insert(found, flaw.kind .. (flaw.copy == case.x and " x" or " y") .. excuse)
    end
    return table.concat(found, ", ")
  end
  return case
end

local function rule(name, wanted, build)
  law.times(name, 20, function()
    local case = generate()
    build(case)
    law.is(wanted, case.verdict())
  end)
end

local function stale(kind, victim, count, is_fenced)
  return function(t)
    t.begin(is_fenced and t.token, is_fenced and t.token + 1)
    t.fault(kind, t[victim] or victim, 5, t.moved + 1)
    t.steps(t.x, t.moved + 1, count, is_fenced and t.token)
  end
end
rule("a holder that stops in time has no flaw", "", stale("isolate", "x", 0))
rule("one step after a pause needs fencing", "needs_fencing x", stale("pause", "x", 1))
rule("so do the two lines of a job", "needs_fencing x", stale("pause", "x", 2))
rule("a third step after a pause is a bug", "loss x", stale("pause", "x", 3))
rule("so is one step without a pause", "loss x", stale("isolate", "x", 1))
rule("a pause of the store excuses no step", "loss x", stale("pause", "m1", 1))
rule("rising tokens fence a lost lease", "fenced x", stale("isolate", "x", 5, true))
rule("an undisturbed holder is not to blame", "false_grant y", stale("isolate", "y", 5))
rule("tokens do not excuse a false grant", "false_grant y", stale("isolate", "y", 5, true))

rule("a pause before an earlier step excuses nothing", "loss x", function(t)
  stale("isolate", "x", 1)(t)
  t.fault("pause", t.x, 1.5, 1.7)
end)

rule("a store that hands the lock on at once has forgotten it", "false_grant y", function(t)
  t.begin()
  t.fault("crash", "m1", t.moved - t.lease / 3, t.moved - 0.2)
  t.steps(t.x, t.moved, 3)
end)

rule("a waiter whose lease ended before its grant is to blame, not its successor", "false_grant x", function(t)
  t.begin()
  t.fault("isolate", t.x, 0.1, 0.9)
  t.steps(t.x, t.moved, 3)
end)

-- The store grants `y` first, but a pause from `paused` on keeps it from saying so until `x` has the lock.
local function late(paused, count, is_fenced)
  return function(t)
    t.fault("pause", t.y, paused, t.moved)
    t.grant(t.x, 1)
    t.steps(t.x, 1, 300, is_fenced and t.token)
    t.grant(t.y, t.moved)
    t.steps(t.y, t.moved, count, is_fenced and t.token - 1)
  end
end
rule("a late line without a step is no flaw", "", late(0.5, 0))
rule("a late line with one step needs fencing", "needs_fencing y", late(0.5, 1))
rule("a late line may have an older token", "fenced y", late(0.5, 1, true))
rule("a pause after the holder's grant delays no line", "false_grant y, bad_token y", late(1.5, 1, true))

rule("a false grant needs no step", "false_grant y", late(1.5, 0))
rule("unless the program is fenced", "", late(1.5, 0, true))

rule("tokens compare as numbers", "", function(t) t.begin(t.token, t.token + 1) end)
rule("a token must not repeat", "bad_token y", function(t) t.begin(t.token, t.token) end)
rule("a token must not fall", "bad_token y", function(t) t.begin(t.token, t.token - 1) end)
rule("a copy must not return to its old token", "bad_token x", function(t)
  t.begin(t.token, t.token + 1)
  t.grant(t.x, t.moved + 20)
  t.steps(t.x, t.moved + 20, 1, t.token)
end)

rule("a stale step with the highest token is not fenced", "loss x", function(t)
  stale("isolate", "x", 0, true)(t)
  t.steps(t.x, t.moved + 1, 1, t.token + 2)
end)
rule("one before the successor's first does no harm", "fenced x but none refused", function(t)
  stale("isolate", "x", 0, true)(t)
  t.steps(t.x, t.moved - 0.2, 1, t.token)
end)

-- The pause ends before the next grant, and only the last step is stale.
local function resumed(count)
  return function(t)
    t.begin()
    t.fault("pause", t.x, 4, t.moved - 0.4 * count)
    t.steps(t.x, t.moved - 0.4 * count + 0.1, count)
  end
end
rule("the next grant may come during a paused job", "needs_fencing x", resumed(2))
rule("but not during the job after it", "loss x", resumed(3))

-- Both work for 1.4 s.
local function delayed(copy, length, ended)
  return function(t)
    stale("isolate", "x", 1)(t)
    t.delays = { { copy = t[copy], from = ended - length, to = ended, length = length } }
  end
end
rule("an overlap may be as long as a delay", "loss x within delay", delayed("x", 1.5, 6.5))
rule("but no longer", "loss x", delayed("x", 1.3, 6.5))
rule("a delay excuses only its own copy", "loss x", delayed("y", 1.5, 6.5))
rule("and only for a lease", "loss x", delayed("x", 1.5, 6.3))

-- An attempt's fault has ended before either grant.
local function tried(victim)
  return function(t)
    t.begin()
    t.fault("isolate", t[victim], 0.1, 0.9)
    t.attempts = { { from = 0, victim = t[victim], began = 0.1, repaired = 0.9 } }
    t.steps(t.x, t.moved, 3)
  end
end
rule("a victim that loses its next lease has not noticed that", "loss x", tried("x"))
rule("a victim that joins a holder has a false grant", "false_grant y", tried("y"))
rule("so has one whose lock was free", "false_grant x", function(t)
  t.moved = 1.5
  tried("x")(t)
end)

rule("outside an attempt, a second term that lapses is a loss too", "loss x", function(t)
  t.grant(t.x, 0.05)
  tried("x")(t)
  t.attempts = nil
end)
