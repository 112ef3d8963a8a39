#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# endings.sh PROGRAM: the way in which a scenario ends hides no failure, and invents none.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"

# app STATUS PATTERN SCRIPT ENDING [OPTIONS]: the scenario returns right after ENDING.
app() {
    write_case "c:await_healthy() local a = c:app { 'sh', '-c', [[$3]], ${5-} } sleep(1) $4"
    on_etcd "$1" "$2" run case.lua --program sh --program sleep
}
idle='while :; do sleep 0.5; done'
locked="test -e /data/lock && { sleep 1; exit 1; }; : >/data/lock; $idle"
app 1 'a1 exited' "$locked" 'a:crash() a:restart()'
app 0 'a1 need not recover' "$locked" 'c:isolate(a) sleep(1) a:crash() a:restart()'
app 0 '1 held' "$idle" 'a:crash() a:restart()'
app 1 'a1 exited' "trap 'sleep 2; exit 3' TERM; $idle" 'a:stop()'
app 0 '1 held' "trap 'sleep 2; exit 0' TERM; $idle" 'a:stop()'
app 0 'its exit is unchecked' "trap '' TERM; $idle" 'a:stop()'
job='on = c[1], exits = { final = "completed" }'
app 3 'the job a1 went down with m1' 'sleep 5' 'c[1]:crash()' "$job"
app 0 '1 held' 'sleep 5' 'c[1]:crash() c[1]:restart()' "$job"
app 0 '1 held' 'sleep 0.5' 'c[1]:crash()' "$job"

# A recovery ends the former cluster. The writes that its source lacks are dropped by the operator's choice.
written='c:await_healthy() local k = c:client() expect(k:put("a", "1")) c:await_converged() local b = c:backup(c[1])'
missed='c:isolate(c[1]) sleep(5) expect(c:client { endpoints = { 2 } }:put("b", "2"))'
missed_grant='c:isolate(c[1]) sleep(5) local lease = assert(c:client { endpoints = { 2 } }:grant(10))'
granted='local lease = assert(c:client { endpoints = { 2 } }:grant(20))'
missed_revocation='c:isolate(c[1]) sleep(5) expect(lease:revoke())'
down='for i = 1, 3 do c[i]:crash() end c[2]:wipe() c[3]:wipe() c:heal()'
force='c:force_new_cluster(c[1]) sleep(5)'
for recovery in 'c:restore(b) sleep(5)' "$force" "$force c[1]:crash() $force"; do
    runs 0 '1 held' "$written $down $recovery"
    lacks dropped
    runs 0 'dropped the writes that its backup or its member lacked' "$written $missed $down $recovery"
    runs 0 '1 held' "expect(c:client():grant(3)) expect(c:client():grant(60)) $written $down $recovery"
    runs 0 '1 held' "$written $missed_grant $down $recovery"
    runs 0 '1 held' "$granted $written $missed_revocation $down $recovery sleep(30)"
    runs 0 '1 held' "$granted expect(lease:revoke()) $written $down $recovery"
done
again="$down c[1]:wipe() c:bootstrap { token = 'second' } sleep(5)"
runs 1 'acknowledged write lost: cluster' "$written $again"
runs 1 'bootstrap: split brain' "$written c[1]:crash() c:isolate(c[1]) $force
    expect(c:client { endpoints = { 2 } }:put('b', '2')) for _ = 1, 6 do k:put('b', '3') end"

# A fuzzer's fault excuses only the failures that it can cause.
fuzzer='tags = { "swarm" },'
runs 3 'no write succeeded, so nothing' 'c:await_healthy() c[1]:pause() c[1]:resume() c:client():put("", "v")' "$fuzzer"
stuck='c:await_healthy() local k = c:client { timeout = 1 }'
unreachable='for i = 1, 3 do c[i]:pause() end k:put("k", "v")'
runs 0 "under the fuzzer's faults" "$stuck $unreachable" "$fuzzer"
runs 3 'no write succeeded, so nothing' "$stuck $unreachable"
runs 3 'no write succeeded, so nothing' "$stuck k:put('k', 'v', { lease = 7 }) $unreachable" "$fuzzer"

# The final checks follow a known expectation.
echo 'expect: *minor' >known.txt
runs 1 minor "$written $again expect(false, 'minor')"
gives 1 'acknowledged write lost.*follows a known finding' run case.lua --known known.txt --seeds 1
write_case "$written c[1]:crash() spawn(function() sleep(1) error('abandoned') end) expect(false, 'minor')"
gives 0 '1 known' run case.lua --known known.txt
! grep -q 'checking stopped' out || fail "the final checks did not run"
echo 'expect: *time limit*' >known.txt
write_case 'while true do sleep(100) end'
gives 0 'checking stopped at a finding' run case.lua --known known.txt

# Commands name the file that can be run, also if a module declares its scenario.
echo 'return function() scenario "s" { seeds = 1, run = function() expect(false) end } end' >helper.lua
for call in 'require "helper"()' 'return require "helper"()'; do
    echo "$call" >main.lua
    CI=true gives 1 'replay .*main.lua' run main.lua
done
finish
