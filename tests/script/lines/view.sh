#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# view.sh PROGRAM: a run is shown as its script's lines. REWRITE=1 replaces the recorded views.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp "$here"/cases/*.lua .

# Prints the rows of a view or a timeline.
rows() { grep -E '^[ >] +[0-9]+\.[0-9]+s ' out; }
reasons() { sed -n '/^why: /,/^[^ ]/p' out | grep '^why: \|^ ' || :; }

for case in held:0 rolling-restart:1 late-restore:1 structure:1; do
    name=${case%:*}
    test_case "$name"
    gives "${case#*:}" '^ *time line$' replay "$name.lua" --seed 1
    [ -z "${REWRITE:-}" ] || { rows; reasons; } >"$here/cases/$name.txt"
    { rows; reasons; } | diff "$here/cases/$name.txt" - || fail "the view has changed"
done

test_case "the fault that mattered has a row, and so has its effect"
gives 1 '  6  m:power_off()  -- m1$' run rolling-restart.lua --json report.json --db results.db --html report.html
has 'm2 lease [0-9a-f]* expired$'
has '^> .* 11  expect('
has '^> .* get "job/.* ← ok, not found'
lacks 'applies\|not shown\|m1 power off'

test_case "reports keep the view, and give earlier readers all events"
"$faultline" report results.db -o again.html -o again.json >out || true
has '<li class="statement marked">.*line 11' again.html
python3 - <<'PYTHON' || fail "the report or the results file lacks a row"
import json, sqlite3
failure, again = (json.load(open(name))["scenarios"][0]["failures"][0] for name in ("report.json", "again.json"))
assert (failure["events"], failure["statements"]) == (again["events"], again["statements"])
losses = [(event["member"], event["line"]) for event in failure["events"] if event["what"] == "power off"]
assert losses == [("m1", 6), ("m2", 6), ("m3", 6)], losses
assert [one["line"] for one in failure["statements"] if one["failing"]] == [11]
stored = sqlite3.connect("results.db").execute("SELECT text FROM event ORDER BY place").fetchall()
assert [text for text, in stored] == [event["what"] for event in failure["events"]]
PYTHON

test_case "explain agrees about an operator's action"
gives 1 'needed .*restore of a backup (line 11)' explain late-restore.lua --seed 1 --jobs 1 --runs 10
lacks 'injected no fault'

test_case "a witness is marked, with the statement that exposed it"
runs 1 '^history: ' 'local old = c:await_leader()
  local reader = c:client { endpoints = old }
  reader:put("color", "red")
  c:isolate(old) old:stall { timer = 10*s }
  c:client { endpoints = c:await_leader { other_than = old } }:put("color", "blue")
  reader:get("color")' 'cluster = { read = "lease" },'
has '^> .* 6  reader:get("color")$'
has '^> .* get "color" ← ok, "red"'
has '^> .* put "color" = "blue" ← ok'

test_case "a witness has its rows among the requests of a load"
echo 'scenario "case" { cluster = { read = "lease" }, run = function(c) local old = c:await_leader()
  c:load { clients = 3, rate = 60, pinned = true, keys = 2, timeout = 500*ms }
  sleep(1*s) c:isolate(old) old:stall { timer = 10*s } sleep(6*s) end }' >case.lua
gives 1 '^history: stale result' run case.lua --seed 2 --jobs 1
is "marked replies" 2 "$(grep -c '^> .* ← ok' out)"

test_case "a poll shows each of its few values"
runs 1 'get "mode" ← ok, "b"' 'c:await_healthy() local cli = c:client()
  spawn(function() for _, mode in ipairs { "a", "b", "a" } do c:client():put("mode", mode) sleep(1*s) end end)
  for _ = 1, 30 do cli:get("mode") sleep(100*ms) end
  expect(false)'
[ "$(grep -c 'get "mode" ← ' out)" -le 6 ] || fail "the poll is not folded"

test_case "rows name what a request did, and where"
runs 1 'comparison failed, so delete "x"' 'c:await_healthy() local cli = c:client { endpoints = c[2] }
  cli:txn { compare = { { "a", "version", "=", 5 } }, success = { { "put", "t", "1" } }, failure = { { "delete", "x" } } }
  cli:grant(5*s):ttl()
  c[3]:defrag()
  c:remove_member(c[1])
  local watch = cli:watch("k")
  c[3]:stop()
  expect(watch:next { within = 1*s })'
has 'get TTL of lease [0-9a-f]* ← ok, 4 s left'
has 'defragment ← ok, .* from m3$'
has 'remove a member (m1) ← '
has 'watch "k" ← ok, from m2$'
has '^why: watch "k" got no event from m2 '
lacks 'stopped: stopped'

test_case "a replay shows the script up to an error, and a run that is not judged"
echo 'scenario "x" { run = function(c) c:await_healthy() c[1]:crash()
  c[2]:crash() c[2]:wipe() c[1]:wipe() if not param("fine", false) then error "no" end end }' >wrong.lua
gives 2 '  2  c\[2\]:crash()' replay wrong.lua --seed 1
gives 3 '  2  c\[2\]:crash()' replay wrong.lua --seed 1 --param fine=true

test_case "a page has the scenario's own lines if a module has failed"
echo 'return function() expect(false) end' >failing.lua
printf 'local fail = require "failing"\nscenario "x" { run = function(c)\n  sleep(1)\n  fail()\nend }\n' >caller.lua
gives 1 failing.lua:1 replay caller.lua --seed 1 --html caller.html
has '"file": *"caller.lua"' caller.html
has '"failing": *4' caller.html

test_case "the final checks have rows if they fail"
runs 1 '^progress: ' 'c:await_healthy()
  for i = 1, 3 do c[i]:crash() c[i]:restart { election = 1*ms, heartbeat = 200*us } end'
sed -n '/the final checks run$/,$p' out >final
has 'no member has won an election since .*, with an election timeout of 1 ms$' final

test_case "recording the lines changes no digest"
gives 0 held run held.lua --db held.db
digest=$(python3 -c 'import sqlite3; print(*sqlite3.connect("held.db").execute("SELECT digest FROM runs").fetchone())')
gives 0 "^held: .* digest $digest$" replay -i held.lua </dev/null

for tag in plain swarm fuzzer; do
    test_case "a selected timeline of a $tag script shows twenty faults, and what removed the key"
    gives 1 'time  member  *what' replay long.lua --seed 1 --param tag=$tag
    is "power losses" 20 "$(grep -c ' power off' out)"
    has 'lease [0-9a-f]* expired'
    has 'get "k" ← ok, not found'
    lacks 'not shown'
    is "rows of the put" 1 "$(grep -c 'm1.* applies put "k"' out || true)"

    gives 1 'delete "k" ← ok, 1 deleted' replay long.lua --seed 1 --param tag=$tag --param by=delete
done

test_case "with more faults, it selects"
gives 1 'earlier faults are not shown' replay long.lua --seed 1 --param faults=21
has 'lease [0-9a-f]* expired'

test_case "a long loop folds, and a load does not displace the script's rows"
runs 1 '(and 49[0-9][0-9] more since' 'c:await_healthy()
  c[1]:crash()
  c:load { clients = 8, rate = 4000, endpoints = c[1], timeout = 1*ms }
  local cli = c:client { endpoints = c[2] }
  for i = 1, 5000 do
    cli:put("k", i)
  end
  expect(false)'
has 'c\[1\]:crash()  -- m1$'
[ "$(rows | wc -l)" -lt 20 ] || fail "too many rows"
finish
