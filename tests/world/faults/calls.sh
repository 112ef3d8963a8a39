#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# calls.sh PROGRAM: what derives from the table of faults, on the built-in core: arguments, counters, fuzzers, shrinking.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
start='c:await_healthy() local m, cli = c[1], c:client()'

test_case "a surplus argument of a fault is an error that shows the right form"
runs 2 'case.lua:1: c:isolate: found .* as argument 2.*c:isolate({a, b})' "$start c:isolate(c[1], c[2])"
runs 2 'm:pause: found 2.* as argument 1.*sleep(d) and m:resume()' "$start m:pause(2*s)"
for call in 'm:crash(1)' 'm:crash(nil, 1)' 'm:slow(2, "apply", 1)' 'm:disk({ stall = 1 }, 1)' 'cli:pause(1)' \
    'c:hold(1, 2, 3)' 'c:network({}, {})' 'c:cut(1, 2, {}, 1)' 'spawn(c.isolate, c, 1, 2)'; do
    runs 2 'which it does not take' "$start $call"
done
runs 2 'several machines go in a list' "$start c:cut(c[1], c[2], c[3])"
for call in 'c:isolate { m, during = 5 }' 'c:cut({ 1, port = 1 }, 2)' 'c:partition({ 1 }, { 2, 3 }, { during = 1 })'; do
    runs 2 'found the key .* in a list' "$start $call"
done

test_case "elsewhere it is an error with the line"
for call in 'sleep(1, 2)' 'cli:get("k", {}, 1)' 'c:heal(m)' 'c:replace_member(c:followers()[1], {}, 1)' \
    'json.encode(1, 2)' 'expect(m.alive, "found %d", 1)' 'sometimes("a", true, 1)' 'cli:async("get", "k", {}, 1):await()'; do
    runs 2 'case.lua:1: argument . would be ignored' "$start $call"
done
runs 2 'case.lua:1: cli:txn: .*key .*5' "$start cli:txn { success = { { 'put', 'k', 'v', {}, 1 } } }"
runs 2 'case.lua:1: .*key .*timeout' "$start c:client { endpoints = { m, timeout = 1 } }"

test_case "trailing nils, several results of a condition and a method as a callback are no surplus"
runs 0 '1 held' "$start cli:put('k', 'v') c:isolate(m, nil) sleep(1*ms) c:heal(nil) expect(cli:get('k')) sometimes('a', cli:get('k'))
  expect(cli:delete('k', { prev_kv = true })) c:partition({ 1 }, { 2 }, { 3 }) sleep(1*ms) c:heal() random(1, 2)
  at('before:sync', { member = m, nth = 1 }, m.crash) cli:put('k', 'w') eventually(function() return not m.alive end)"
! grep -q ': warning: ' out || fail "expected no warning"

test_case "within limits c:remove_member"
runs 0 '1 held' "$start sleep(6) expect(c:remove_member(c:followers()[1], { within = 5*s }))"
runs 0 '1 held' "$start sleep(6) c[2]:pause() c[3]:pause() local began = now()
  local done, err = c:remove_member(c[3], { within = 2*s })
  expect(not done and err.unknown and now() - began < 2.001) c[2]:resume() c[3]:resume()"
runs 2 'did you mean "within"' "$start c:remove_member(m, { witin = 1 })"

# counts KIND STATUS BODY: a fuzzer of one's own is asked for the kind.
counts() {
    echo "scenario 'own' { run = function(c) requested_faults() $start $3 cli:put('k', 'v') sleep(1) end }" >own.lua
    ends "$2" run own.lua --seeds 1 --jobs 1 --faults "$1"
}

test_case "each kind has its own counter"
all='for _, one in ipairs(c:members()) do'
counts crash_all 3 'm:crash()'
counts crash_all 3 "$all one:crash() one:restart() end"
counts crash_all 0 "$all one:crash() end $all one:restart() end"
counts blackout 3 'm:power_off()'
counts blackout 0 "$all one:power_off() end $all one:restart() end"
counts partition 3 'c:isolate(m)'
counts isolate 3 'c:cut(1, 2)'
counts cut 3 'c:partition({ 1 }, { 2, 3 })'
counts storm 3 'c:link(1, 2, { latency = 50*ms })'
counts lag 3 'c:link(1, 2, { latency = 50*ms })'
counts lag 0 'c:link(1, 2, { latency = 50*ms }) c:link(3, 2, { latency = 50*ms })'
counts skew 3 'm:clock { drift = 10*ppm }'
counts disk_full 3 'm:disk { error = { write = 1 } }'
counts disk_error 0 'm:disk { error = { write = 1 } }'
counts sync_error 3 'm:disk { error = { write = 1 } }'
counts update_member 3 'c:add_member { learner = true }'
counts snapshot 3 'c:isolate(m)'
counts sick_host 3 'm:pause() c:isolate(2) sleep(1) c:heal() m:resume()'
counts sick_host 0 'm:pause() c:isolate(m)'
counts client 3 'm:crash()'
counts client 0 'cli:disconnect()'

test_case "each fault of c:inject has its own repair"
ends 0 run "$root/tests/world/faults/injector.lua" --jobs 1

test_case "c:inject refuses wrong arguments at the caller's line"
runs 2 'case.lua:1: c:inject: found .*"cutt"' "$start c:inject('cutt', {})"
runs 2 'case.lua:1: c:inject: "sick_host" names a pattern of other faults' "$start c:inject('sick_host', { on = m })"
runs 2 'expected a table of options' "$start c:inject('crash', m)"
runs 2 'the option to is required' "$start c:inject('cut', { on = m })"
runs 2 '"during".*expected one of the options on' "$start c:inject('pause', { on = m, during = 1 })"
runs 2 'the option on or to is required' "$start c:inject('late', { latency = 0.1 })"
runs 2 'case.lua:1: .*the same machine twice' "$start c:inject('cut', { on = m, to = m })"

test_case "explain tells overlapping faults apart"
cp "$root/tests/world/faults/overlap.lua" .
ends_saying 1 '(line 8): 0 of' explain overlap.lua --seed 1 --jobs 1

test_case "the fuzzer of cores has exactly the faults that the table gives it"
cp -r "$root/scenarios/swarm" .
cat >swarm/agrees.lua <<'END'
local faults, choices = require "faults", require "choices"
scenario "agrees" { run = function()
  for name, kind in pairs(fault_kinds()) do
    expect((choices.fault(name, faults.kinds) ~= nil) == (kind.fuzzers.cores or false), name)
  end
end }
END
ends 0 run swarm/agrees.lua --seeds 1

test_case "both pages mark the same events as faults, and no repair"
cat >marked.lua <<'END'
scenario "marked" { seeds = 1, run = function(c)
  local m = c:await_leader()
  m:slow(2) sleep(10*ms)
  m:slow(1) sleep(10*ms)
  m:stall { timer = 100*ms } sleep(10*ms)
  c:hold(1, 2) sleep(10*ms)
  c:link(2, 1, { latency = 50*ms }) sleep(10*ms)
  expect(false)
end }
END
ends 1 run marked.lua --db marked.db
ends 1 report marked.db -o campaign.html
ends 1 replay marked.lua --seed 1 --html run.html
is "faults in the timeline" "3 5 6 7" \
    "$(sed -n 's/^<li class="statement fault">.*>line \([0-9]*\)<.*/\1/p' campaign.html | sort -u | paste -sd ' ')"
is "marked events" 4 "$(sqlite3 marked.db "SELECT json_array_length(json, '\$.fault_events') FROM activity")"
is "faults on the run page" "$(sqlite3 marked.db "SELECT json_extract(json, '\$.fault_events') FROM activity")" \
    "$(grep -o '"fault_events":[^]]*]' run.html | cut -d: -f2)"
finish
