#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# prompt.sh PROGRAM: replay -i, fed from a pipe.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp "$here"/cases/*.lua .

# types STATUS PATTERN LINES [ARGUMENT…]
types() {
    echo "$3" >typed
    wanted=$1 pattern=$2
    shift 3
    gives "$wanted" "$pattern" replay -i "$@" <typed
}

test_case "values print readably"
types 0 '^held: ' 'c:leader()
c:followers()
local cli = c:client()
cli
cli:put("k", "v")
cli:range("a", "z")
local loop = {}
loop.self = loop
loop
=1 + 1, "a\\nb", nil'
has '^m2$'
has '^{m1, m3}$'
has '^c2$'
has ' cli put "k" = "v" ← ok'
has '^{{create_revision = 2, key = "k", .*value = "v".*}, count = 1, '
has '^{self = {self = {self = {self = {…}}}}}$'
has '^2	"a\\nb"	nil$'

test_case "a mistake costs nothing, and undo takes a statement back"
types 2 '^held: ' 'local n = 1
c:leadr()
n = 2; c[1]:crash(); error("spoilt")
n, c[1].alive
c[2]:crash()
undo
"alive: " .. tostring(c[2].alive)
undo
undo
if n then'
has '^error: unknown field "leadr" of a cluster, did you mean "leader"?$'
has '^1	true$'
has '^taken back: c\[2\]:crash()$'
has '^"alive: true"$'
has '^undo: there is no statement'
has "^error: 'end' expected"

test_case "a violation appears at once, and its statement is saved"
echo 'scenario "x" { seeds = 1, cluster = { read = "lease" }, run = function(c) end }' >lease.lua
stale='local old = c:await_leader()
local reader = c:client { endpoints = old }
reader:put("color", "red")
c:isolate(old) old:stall { timer = 10*s }
c:client { endpoints = c:await_leader { other_than = old } }:put("color", "blue")
reader:get("color")'
types 1 '^history: stale result' "$stale
c:leaders()
save stale.lua" lease.lua
is "the line after the violation" 'violated' "$(sed -n '/^history: /{n;s/:.*//p}' out)"
has '^{m[123]}$'
gives 1 '^history: stale result' run stale.lua
types 0 '^held: ' "$stale
undo" lease.lua

test_case "it continues where a script ended, with its locals and before any healing"
echo 'local greeting = "hello"
scenario "other" { run = function(c) error("not this one") end }
scenario "ends" { seeds = 1, run = function(c)
  local old, count = c:await_leader(), 0
  local function tally() return count end
  old:crash()
  return
end }' >ends.lua
types 0 '^"hello"	false	5$' 'count = 5
greeting, old.alive, tally()
c:await_leader()
save more.lua' ends.lua --scenario ends --seed 3
tail -n 1 out >session
gives 0 "^$(cat session)$" replay more.lua --scenario ends --seed 3
types 2 'needs one scenario' '' ends.lua

test_case "it continues where the last run failed"
gives 1 'replay' run structure.lua
types 1 '^nil	"k"	"v"	1000$' 'found, key, value, factor
cli:put(key, value)
save /dev/null/x.lua
mkdir
save after.lua' last
has '^expect: structure.lua:6: '
has ' put "k" = "v" ← ok'
gives 1 '^expect: after.lua:7: ' run after.lua

test_case "after a failure in a loop, a saved scenario fails in the same way"
echo 'scenario "loop" { run = function(c)
  c:await_leader()
  local cli = c:client()
  for i = 1, 3 do
    local key = "k" .. i
    expect(cli:put(key, "v") and i < 2)
  end
end }' >loop.lua
types 1 'inner.lua: written' 'cli:get(key)
save inner.lua' loop.lua
has '^  *-- cli:get(key)$' inner.lua
gives 1 '^expect: inner.lua:7: ' run inner.lua --seed 1
types 1 'outer.lua: written' 'cli:get("k1")
save outer.lua' loop.lua
has '^  *cli:get("k1")$' outer.lua

test_case "an added member has a name, and a reply in a called function has its mark"
echo 'scenario "inner" { run = function(c)
  local cli = c:client { endpoints = c:await_leader() }
  c:add_member { start = false }
  local function fetch(key)
    return cli:get(key)
  end
  expect(fetch("a") == "2")
end }' >called.lua
gives 1 '^> .* get "a" ← ok, not found' replay called.lua --seed 1
has 'start = false }  -- m4$'

test_case "save overwrites nothing of the user's, and keeps a scenario with its modules"
mkdir elsewhere
types 2 '^save: held.lua: the file exists' 'save held.lua'
types 2 'so save it there$' 'save elsewhere/x.lua' structure.lua
types 0 'twice.lua: written' 'save twice.lua
c[1]:crash()
save "twice.lua"'
has 'c\[1\]:crash()' twice.lua

test_case "a script's error, an endless task and a fuzzer"
echo 'scenario "x" { run = function(c) local here = 7 c.nothing() end }' >wrong.lua
types 2 '^7$' 'here' wrong.lua
types 3 '^not judged: .*run has returned' 'spawn(function() while true do sleep(1*s) end end)'
types 0 '^held: ' '#c' "$here/../../../scenarios/swarm/basics.lua" --seed 1

test_case "a function of the prompt has only its own rows"
types 0 'put "p" = "1" ← ok' 'local function probe() c:client():put("p", "1") end
probe()'
lacks 'end }'

test_case "files as people save them"
printf '\357\273\277local a = 1\r\n\r\nif a then\r\n  a = 2\r\nend\r\na' >typed
gives 0 '^2$' replay -i <typed

test_case "options that need a whole run"
gives 2 '-i and --html cannot be combined' replay -i --html run.html </dev/null
finish
