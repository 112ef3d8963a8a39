#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# evidence.sh PROGRAM CC: a run holds only if it tested what it was asked to, and ended with a cluster that serves.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"
"$2" -O0 -o kv "$here/../kv.c"
cp "$here/../kv_driver.lua" .

# report EXPRESSION: prints it for `s`, the first scenario in r.json.
report() { python3 -c 'import json, sys; s = json.load(open("r.json"))["scenarios"][0]; print(eval(sys.argv[1]))' "$1"; }

# verdict STATUS BODY [ARGUMENT…]: one seed, with a client `cli`. $options are the scenario's.
options=''
verdict() {
    echo "scenario 'case' { seeds = 1, $options run = function(c) c:await_healthy(); local cli = c:client(); $2 end }" >case.lua
    wanted=$1
    shift 2
    ends "$wanted" run case.lua --jobs 1 --json r.json "$@"
}

lacks() { is "missing fact" "['$1']" "$(report '[k for k, v in s["not_shown"].items() if v["missing"]]')"; }
driver() { printf 'local d = require "kv_driver"\n%s\nreturn d\n' "$1" >d.lua; }

test_case 'a nemesis that never strikes'
verdict 3 'cli:put("k", "v"); c:nemesis { kinds = { "crash" }, every = 10*s, during = 5*s }'
lacks inputs
verdict 0 'cli:put("k", "v"); c:nemesis { kinds = { "crash" }, every = 4*s, during = 5*s }'

test_case 'a load that sends nothing'
verdict 3 'cli:put("k", "v"); c:load { rate = 10 }:stop()'
lacks inputs
verdict 0 'local load = c:load { rate = 10 }; sleep(1); load:stop()'

test_case 'a condition that stays false is listed, and must come true if it injects a fault'
verdict 3 'cli:put("k", "v"); when(function(m) return m.term > 99 end, function(m) m:crash() end)'
lacks inputs
verdict 0 'cli:put("k", "v"); when(function(m) return m.term > 99 end, function() note("late") end)'
says 'never fired: case.lua:1'

test_case 'values that would always hold'
verdict 2 'expect(cli:async("put", "k", "v"))'
verdict 2 'eventually(function() return function() end end)'
verdict 2 'sometimes("x", function() return false end)'
verdict 2 'reached("x", function() return false end)'

test_case 'an exploration without a result'
options='cluster = { members = 1 },'
verdict 3 'c:explore(); expect(c:client { timeout = 50*ms }:put("k", "v"))' --exhaust crash
verdict 0 'c:explore(); cli:put("k", "v")' --exhaust crash,reset
says 'reset was not tried'
options=''

test_case 'a cluster that is dead at the end'
verdict 3 'expect(cli:put("k", "v")); sleep(1); for i = 1, 3 do c[i]:crash(); c[i]:disk { rot = 200 } end'
lacks served
wipe='for i = 1, 2 do c[i]:crash(); c[i]:wipe() end'
verdict 3 "spawn(function() always(function() return #c == 3 end, { during = 5 }) end); sleep(1); $wipe"
verdict 3 "$wipe"
lacks served
verdict 3 "$wipe" --server etcd --server-binary "$etcd"
lacks served

test_case 'only a declaration excuses it'
verdict 3 "expect(cli:put('k', 'v')); $wipe"
verdict 3 "expect(cli:put('k', 'v')); $wipe expect(not cli:put('k', 'w'))"
lacks served
verdict 0 "cli:put('k', 'v'); for i = 1, 3 do c[i]:crash() end"
for options in 'tolerance = "exceeded",' 'intends = { "no_quorum" },'; do
    verdict 0 "$wipe"
done
options=''

test_case 'an option that would be dropped'
verdict 2 '' --scenario other --scenario case
says 'no scenario matches "other"'
verdict 2 '' --core-options x
verdict 0 '' --scenario case --scenario case --seeds 2 --seeds 1

test_case '--brief shows notes'
echo 'scenario "idle" { seeds = 1, run = function(c) c:await_leader() end }' >idle.lua
ends_saying 0 'warning: no workload was checked' run idle.lua --brief

test_case 'a fault that lasts no time'
verdict 3 'c[1]:pause(); c[1]:resume(); cli:put("k", "v")'
verdict 3 'c[1]:slow(5); c[1]:slow(1); cli:put("k", "v")'
verdict 3 'c:network { loss = 0.5 }; c:network { loss = 0 }; cli:put("k", "v")'
verdict 3 'c:isolate(c[1]); c:heal(); c[1]:crash(); c[1]:restart(); cli:put("k", "v")'
says 'the fault isolate was undone'
verdict 3 'c:isolate(c[1]); c:heal(); cli:put("k", "v")'
verdict 3 'c:partition({ c[1] }, { c[2], c[3] }); c:heal(); cli:put("k", "v")'
verdict 0 'c:isolate(c[1]); c:heal(); c:isolate(c[2]); sleep(1); c:heal(); cli:put("k", "v")'

test_case 'a fault without settings'
for call in 'c[1]:disk {}' 'c[1]:clock {}' 'c:link(c[1], c[2], {})' 'c:network {}'; do
    verdict 3 "$call; cli:put('k', 'v')"
    lacks inputs
done

test_case 'an administrative request that is always refused'
down='local m = c:followers()[1]; m:crash(); sleep(6)'
for request in 'c:promote(c[1])' 'cli:compact(99)' 'c:add_member()' 'c:remove_member(c:leader())'; do
    verdict 3 "cli:put('k', 'v'); $down; $request"
    lacks inputs
    verdict 0 "cli:put('k', 'v'); $down; expect(not $request)"
done
verdict 0 'cli:put("k", "v"); local m = c:add_member { learner = true }; sleep(2); c:promote(m)'

test_case 'a server that never recovers, and guarantees no progress'
driver 'd.guarantees = { "history" }
local stuck, started
function d.ready(m) return not stuck and tcp(m, 7000) end
function d.start() stuck, started = started, true; return { "kv" } end'
verdict 3 'cli:put("k", "v"); c[1]:crash()' --server d.lua
lacks served

test_case 'a member that refuses to start'
refuse='local m = c:followers()[1]; m:crash(); m:wipe(); m:restart()'
verdict 3 "expect(cli:put('k', 'v')); $refuse; c:await_healthy()"
lacks processes
refuse="expect(cli:put('k', 'v')); $refuse; eventually(function() return not m.alive end)"
verdict 3 "$refuse"
options='intends = { "refused_start" },'
verdict 0 "$refuse"
options=''

test_case 'unconnected leaders behind a driver'
driver 'd.cluster, d.guarantees = { members = 3 }, { "history" }; function d.leader() return true end'
echo 'scenario "idle" { seeds = 1, run = function() sleep(5) end }' >idle.lua
ends 3 run idle.lua --server d.lua --json r.json
lacks served

test_case 'a declared guarantee whose requests all fail'
driver 'table.insert(d.guarantees, "lease")
function d.grant() fail("no") end
function d.renew() return true end
function d.revoke() return true end'
verdict 3 'cli:put("k", "v"); cli:grant(5)' --server d.lua
lacks inputs
ends_saying 3 'the driver guarantees "lease"' fuzz --server d.lua --seeds 1 --jobs 1 --param workloads=leases,registers \
    --param audit=none
gives 1 'serves no lease' fuzz --server d.lua --seeds 1 --jobs 1 --faults none --param duration=1
verdict 0 'cli:put("k", "v"); expect(not cli:grant(5))' --server d.lua
verdict 0 'cli:put("k", "v")' --server d.lua
says 'guarantees that no scenario tested: lease'

test_case 'a workload whose requests all fail'
driver 'function d.delete() fail("no") end'
verdict 3 'cli:put("k", "v"); cli:delete("k")' --server d.lua
says 'no delete of the scenario'
verdict 0 'cli:put("k", "v"); local result = cli:delete("k")
    spawn(function() c[1]:crash(); expect(not result) end); sleep(1)' --server d.lua
monitor='spawn(function() sleep(30); expect(cli:get("k")) end)'
verdict 3 "cli:put('k', 'v'); $monitor; cli:delete('k'); sleep(31)" --server d.lua
verdict 0 'cli:put("k", "v"); spawn(function() expect(not cli:delete("k")) end); sleep(30)' --server d.lua
verdict 3 'c[1]:crash(); c[1]:restart(); c:await_healthy()
    for i = 1, 4 do cli:put("k", "v" .. i); cli:delete("k") end' --server d.lua
verdict 0 'cli:put("k", "v"); c:isolate(c[1]); c:client { endpoints = c[1], timeout = 1 }:get("k")'
verdict 3 'cli:watch("other"); cli:put("k", "v")'
verdict 0 'cli:watch("k"); cli:put("k", "v"); sleep(1)'

test_case 'an unobserved client hides every write'
driver ''
post='c:http("POST", "http://m1:7000/")'
verdict 3 "cli:put('k', 'v'); $post; c[1]:crash()" --server d.lua
says 'no write of the scenario was checked'
verdict 0 "cli:put('k', 'v'); $post; expect(cli:get('k') == 'v')" --server d.lua

test_case 'leases, watches and membership changes are counted'
# counts BODY: the checked operations of a run that also does this.
counts() {
    verdict 0 "cli:put('k', 'v'); sleep(6); $1; sleep(1)" --checks "$checks"
    report 's["operations"]["checked"]'
}
for checks in all client; do
    plain=$(counts 'cli:put("k", "w")')
    is "a delivery, with $checks" $((plain + 1)) "$(counts 'cli:watch("k"); cli:put("k", "w")')"
    is "a failed revocation, with $checks" $(($(counts 'cli:grant(600):revoke()') + 1)) \
        "$(counts 'local lease = cli:grant(600); lease:revoke(); lease:revoke()')"
    is "a second change, with $checks" $(($(counts 'c:update_member(c[1])') + 1)) \
        "$(counts 'c:update_member(c[1]); c:update_member(c[1])')"
done

test_case 'an injection point that never fires'
verdict 3 'at("before:sync Entry", { nth = 500 }, function(m) m:power_off() end); expect(cli:put("k", "v"))'
says 'case.lua:1: the injection point never fired'
verdict 3 'at("before:rename", function(m) m:crash() end); cli:put("k", "v")'
verdict 0 'at("role:candidate", function() expect(false) end); cli:put("k", "v")'
verdict 0 'local count = 0; at("role:candidate", function() count = count + 1 end); sleep(1); expect(count == 0)'
says 'injection points that never fired: case.lua:1'

test_case 'expect of a function'
verdict 2 'expect(function() return false end)'
says 'case.lua:1: expect(cond, text): found a function'

test_case 'a known bug does not hide a broken rule'
set -- run "$root/scenarios/servers/etcd/21966-status-panic.lua" --seeds 1 --jobs 1 --known shipped
on_etcd 0 '^1 scenario: ' "$@"
on_etcd 1 '^persisted: ' "$@" --server-args --unsafe-no-fsync

test_case '--exhaust with steps left'
verdict 0 'for i = 1, 200 do cli:put("k" .. i, "v") end'
gives_in_time 3 'not judged  case  ([0-9]* of [0-9]* crash runs)' run case.lua --jobs 1 --json r.json --exhaust all --html r.html
is verdict 'not judged' "$(report 's["verdict"]')"

test_case '--exhaust with a failed expectation'
explore='c:explore(c:leader()); local leader = c:leader()'
verdict 3 "$explore; local term = leader.term; c:load { rate = 2 }; sleep(1); c:explore(false); sleep(5)
    expect(leader.term == term)" --exhaust crash
is 'steps that are not judged' True "$(report 's["steps"]["not_judged"] > 0')"
verdict 3 "$explore; expect(c:client { endpoints = leader }:put('k', 'v')); c:explore(false)" --exhaust crash
is 'steps that are not judged' 0 "$(report 's["steps"]["not_judged"]')"
is 'steps that cut the script short' True "$(report 's["steps"]["cut_short"] > 0')"
finish
