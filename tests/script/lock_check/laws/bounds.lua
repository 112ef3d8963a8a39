-- Each rule of flaws.lua, just inside and just outside its bounds. A failover takes 10 s, and so does a period.
-- No answer may depend on the copies' names, on the origin of time, or on the faults of a copy that never has the lock.
--
--     x+5                x starts at 5 s              cut(y 40 45)     a fault of a copy, the store or its majority
--     x@20/y             a grant, while y has a lease   late(x 40 45)    a reply is late by 5 s
--     x:21#3             an action with the token 3     attempt(x 40 45)   its victim, fault and repair
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law = require "law"
local import = law.modules()
local history, flaws = import "lock_check.history", import "lock_check.flaws"

local function read_lines(text, names, origin)
  local h, lines = history.new(), {}
  for copy, mark, time, more in ("x+0 y+0.1 " .. text):gmatch "(%a)([+@:])([%d.]+)[#/]?(%w*)" do
    table.insert(lines, { names[copy], mark, origin + time, more ~= "" and more or nil })
  end
  table.sort(lines, function(a, b) return a[3] < b[3] end)

  for _, line in ipairs(lines) do
    local copy, mark, time, more = table.unpack(line, 1, 4)
    if mark == "+" then history.start(h, copy, time) end
    if mark == "@" then history.grant(h, copy, time, more and { [names[more]] = true }) end
    if mark == ":" then history.step(h, copy, time, more) end
  end
  return h
end

local function read_context(text, names, origin)
  local context = { faults = {}, delays = {}, attempts = {}, failover = 10, period = 10 }
  for kind, victim, start, stop in text:gmatch "([%a_]+)%((%a+) ([%d.]+) ([%d.]+)%)" do
    local copy, from, to = names[victim], origin + start, origin + stop
    if kind == "late" then
      table.insert(context.delays, { copy = copy, from = from, to = to, length = to - from })
    elseif kind == "attempt" then
      table.insert(context.attempts, { from = origin, victim = copy, began = from, repaired = to > from and to or nil })
    else
      table.insert(context.faults, { kind = kind, from = from, to = to, copies = { [copy or "m1"] = true },
        hits_store = not copy, stops_store = victim == "majority" })
    end
  end
  context.faults = shuffle(context.faults)
  return context
end

local function verdict_of(text)
  local order, origin, found = shuffle { "a1", "a2", "a3" }, random(0, 1000), {}
  local names = { x = order[1], y = order[2], z = order[3] }
  for i, flaw in ipairs(flaws.find(read_lines(text, names, origin), read_context(text, names, origin))) do
    found[i] = flaw.kind .. (flaw.copy == names.x and " x" or " y") .. (flaw.is_within_delay and " within delay" or "")
  end
  return table.concat(found, ", ")
end

-- Each row adds something to `base`, and has the answer for that.
local function rule(name, base, rows)
  law.rows(name, rows, function(more, wanted)
    local noise = ""
    for _ = 1, 6 do
      law.is(wanted, verdict_of(law.given(base .. " " .. more .. noise)))
      local kind, from = choose { "pause", "isolate", "crash" }, random(0, 40)
      noise = ("%s %s(z %d %d)"):format(noise, kind, from, from + random(40))
    end
  end)
end

local LOSS, FALSE, VAIN = "loss x", "false_grant y", "false_grant x"
local OVERLAP = "x@20 x:21 x:22 y@50 y:51 y:52 y:53 x:54 "

rule("without a fault, a waiter is right once it has waited and the holder has no lease", "x@20 y:51 x:54", {
  { "y@21.1", LOSS }, { "y@20.9", FALSE }, { "y+48.9 y@50", LOSS }, { "y+49.1 y@50", FALSE }, { "y@50/x", FALSE },
  { "y@50/x cut(x 23 24)", LOSS },
})

rule("no copy gets a grant from a store that it cannot reach", OVERLAP .. "cut(x 40 55)", {
  { "cut(y 49.85 55)", FALSE }, { "cut(y 49.95 55)", LOSS }, { "cut(y 45 49.9)", LOSS }, { "loss(y 45 55)", LOSS },
  { "crash(majority 45 55)", FALSE }, { "crash(store 45 55)", LOSS },
})

rule("a fault of the store ends a lease only after half a failover", OVERLAP, {
  { "crash(store 44.9 46)", LOSS }, { "crash(store 45.1 46)", FALSE }, { "skew(store 40 40)", FALSE },
})

rule("a fault of the waiter's process counts if it reaches into the last two failovers", OVERLAP, {
  { "cut(y 23 26.1)", FALSE }, { "cut(y 23 25.9)", LOSS }, { "cut(y 50.1 55)", LOSS },
  { "crash(y 40 45) y+45", LOSS }, { "cut(y 40 45) y+45", FALSE }, { "stop(y 40 55)", FALSE },
})

rule("so does a fault in the holder's tenure, which then comes first", OVERLAP .. "cut(y 40 45)", {
  { "cut(x 23 26.1)", LOSS }, { "cut(x 23 25.9)", FALSE }, { "cut(x 49.9 55)", LOSS }, { "cut(x 50.1 55)", FALSE },
  { "loss(x 1 20.1)", LOSS }, { "loss(x 1 19.9)", FALSE },
})

rule("a fault during the holder's wait makes its grant false", OVERLAP, {
  { "cut(x 10 19.9)", VAIN }, { "cut(x 10 21)", VAIN }, { "skew(x 10 10)", LOSS }, { "cut(x 55 56)", LOSS },
  { "x+15 cut(x 5 15.1)", VAIN }, { "x+15 cut(x 5 14.9)", LOSS }, { "cut(x 10 19) cut(x 40 45)", LOSS },
  { "cut(x 10 21) pause(x 40 53)", "needs_fencing x" },
})

rule("a lease that the store has shown clears its copy", "y:51 x:54 cut(x 10 19)", {
  { "x@20/x y@50", LOSS }, { "x@20 y@50/y cut(y 40 45)", VAIN }, { "x@20 y@50 cut(y 40 45)", FALSE },
})

rule("a later term that lasts without a fault has lapsed", "x@5 x@20 y:51 x:54 cut(x 10 19)", {
  { "y@25.1", LOSS }, { "y@24.9", VAIN }, { "y@50/x", VAIN }, { "y@50 cut(y 40 45)", FALSE },
  { "y@50 cut(y 50.1 55)", LOSS }, { "y@50 cut(x 19 21)", VAIN },
})

rule("a stall excuses the job that it has interrupted", OVERLAP, {
  { "slow(x 21 22.1)", "needs_fencing x" }, { "slow(x 21 21.9)", LOSS }, { "disk_stall(x 53.9 55)", "needs_fencing x" },
  { "pause(x 54.1 55)", LOSS }, { "pause(x 20.5 21.1)", "needs_fencing x" }, { "pause(x 20.5 20.9)", LOSS },
})

rule("a pause excuses one job after a late line", "x@20 x:21 y@50 y:51 y:52 x:54", {
  { "pause(y 19.9 50)", "needs_fencing y" }, { "pause(y 20.1 50)", FALSE }, { "pause(y 19.9 50) y:53", FALSE },
  { "delay(y 15 49)", FALSE }, { "pause(y 19.9 21)", LOSS },
})

rule("an older token needs faults that can have delayed its line all along", "x@20 x:21#2 y@50 y:51#1", {
  { "delay(y 15 32.1)", "" }, { "delay(y 15 31.9)", "bad_token y" }, { "delay(y 20.1 49)", "bad_token y" },
  { "y+14.9 isolate(y 15 49)", "" }, { "y+15.1 isolate(y 15 49)", "bad_token y" }, { "y+16 delay(y 15 49)", "" },
  { "y+16 isolate(store 15 49)", "" }, { "y+16 cut(y 5 15.9) cut(y 40 49)", "bad_token y" },
  { "cut(y 15 21) loss(y 49.9 55)", "" }, { "cut(y 15 21) loss(y 50.1 55)", "bad_token y" },
})

rule("tokens excuse a doubtful grant only if a fault has hindered the holder", "x@20 y@50 y:51#2 x:54#1 cut(y 40 45)", {
  { "", FALSE }, { "cut(x 10 14.6)", "fenced x" }, { "cut(x 10 14.4)", FALSE }, { "cut(x 50.1 55)", FALSE },
})

rule("tokens must keep the accepted steps of both tenures apart", "x@20 y@50", {
  { "x:50.5#1 y:51#2", "fenced x" }, { "x:50.5 y:51#2", LOSS }, { "x:50.5#1 y:51", LOSS },
  { "y:51#1 x:54#1", "fenced x, bad_token x" }, { "y:51#1 x:54#2", LOSS },
  { "y:51#1 x:54#2 delay(y 15 49)", "fenced y" }, { "x:21#1 y:51#2 x:54#3 delay(y 15 49)", FALSE },
  { "x:21#2 x:22#3", "" }, { "x:21#2 x:22#1", "bad_token x" },
})

rule("a delay excuses the holder's overlap if it has touched that tenure before the next grant", "y@50 y:51 x:52", {
  { "x@20 late(x 49.9 55)", "loss x within delay" }, { "x@20 late(x 50.1 55)", LOSS },
  { "x@45.9 late(x 40 45)", "loss x within delay" }, { "x@46.1 late(x 40 45)", LOSS },
})

rule("it excuses a grant that can be older than the holder's", OVERLAP .. "cut(y 40 45)", {
  { "late(y 19.9 49.5)", "false_grant y within delay" }, { "late(y 20.1 49.5)", FALSE },
  { "late(y 19.9 49.5) cut(y 49 55)", FALSE },
})

rule("an attempt blames its victim, from its fault on", "x@20 y:51 x:54", {
  { "y@50 attempt(y 49.9 55)", FALSE }, { "y@50 attempt(y 50.1 55)", LOSS }, { "y@50/x attempt(x 30 30)", LOSS },
  { "y@24.9 attempt(x 10 19.9)", VAIN }, { "y@25.1 attempt(x 10 19.9)", LOSS }, { "y@24.9 attempt(x 10 20.1)", LOSS },
  { "y@50 attempt(x 10 30) cut(x 10 30)", VAIN }, { "y@50 attempt(x 30 40) cut(y 45 55)", FALSE },
})

local SECOND = "x+60 y+60.1 x@70 y@100 y:101 x:104 "
rule("an overlap that needed no fault names the later ones", SECOND .. "x@20 y:51 x:54", {
  { "y@50 cut(y 90 95)", "loss x, loss x" }, { "y@50 cut(y 90 105)", "loss x, false_grant y" },
  { "y@20.5 cut(x 90 95)", "false_grant y, false_grant y" },
  { "y@50 cut(y 90 95) cut(x 30 40)", "loss x, false_grant y" }, { "y@50 cut(y 90 95) x@5", "loss x, false_grant y" },
  { "y@50 cut(y 90 95) pause(x 51 53)", "needs_fencing x, false_grant y" },
  { "y@24 attempt(x 10 19)", "false_grant x, loss x" },
})

rule("after a real loss, a first term may have lapsed too", OVERLAP .. SECOND .. "cut(x 62 65)", {
  { "cut(x 30 40)", "loss x, loss x" }, { "cut(y 30 40)", "false_grant y, false_grant x" },
  { "cut(x 30 40) late(x 40 45)", "loss x within delay, false_grant x" },
  { "x@2 y@5 y:6 x:7 cut(x 3 4) cut(y 30 40)", "loss x, false_grant y, loss x" },
})

rule("a tenure is blamed once, and only for steps after another grant", "x@20 y@50 y:51", {
  { "x:49.9", "" }, { "x:50.1", LOSS }, { "y@52 y:53 x:54", LOSS },
})
