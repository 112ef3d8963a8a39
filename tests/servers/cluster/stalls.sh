#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# stalls.sh PROGRAM: the rate of needless elections, and the advice that follows from it.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"

test_case "without a description, the objective is one needless election a day"
gives 1 'needless elections (at most 1 a day): missed, with [34][0-9] a day' run --cluster stalls.txt --filter stalls
has 'seen: 69 leader changes'
has 'sweep --cluster stalls.txt$'

test_case "a figure that rounds to its limit is just over it"
gives 1 missed run --cluster stalls.txt --filter stalls --json r.json
limit=$(python3 -c 'import json
print(max(s["metrics"]["needless_elections_per_day"]["max"] for s in json.load(open("r.json"))["scenarios"]) - 0.001)')
describe "objectives = { needless_elections_per_day = $limit }"
gives 1 '(at most \([0-9]* a day\)): missed, with just over \1' run --cluster stalls.txt --cluster d.lua --filter stalls

test_case "no needless election at all is missed however rare the stalls are, and only if they are long enough"
stall() { describe "disk = { sync = empirical({ 1*ms, 2*ms, $1, $1 }, { 0, 1 - 1e-9, 1 - 1e-9, 1 }) }, objectives = { $2 }"; }
stall 3 'needless_elections = 0'
table 1 'missed, with 0.000[0-9]* a day' --filter stalls
stall 3 'needless_elections_per_day = 0.01'
table 0 '^The objective is met' --filter stalls
stall 0.85 'needless_elections = 0'
table 0 'Expect 0 needless elections a day' --filter stalls

test_case "a load that only reads does not stop the syncs"
describe 'metrics = "stalls.txt", load = { rate = 50, mix = { get = 1 } }, objectives = { needless_elections = 0 }'
table 1 'missed, with [34][0-9] a day' --filter stalls

test_case "a rate of zero needs a leader that survives its stalls"
describe 'metrics = "stalls.txt", cluster = { async_storage = true }, objectives = { needless_elections = 0 }'
table 0 'Expect 0 needless elections a day' --filter stalls
cp -r scenarios/servers/claims copy
cat >copy/leaderless.lua <<'LUA'
local stalls = require "stalls"
scenario "no leader" { run = function(c)
  c:await_healthy()
  c:partition({ c[1] }, { c[2] }, { c[3] })
  sleep(5*s)
  expect(stalls.measure(c, { disk = { sync = 3*s }, trials = 2 }) == nil)
  c:heal()
  expect(c:client { endpoints = c:await_leader() }:put("k", "v"))
end }
LUA
describe ''
table 0 '1 held' copy/leaderless.lua

test_case "the page's own count stands beside the estimate"
for changes in 70 7000; do
    sed "s/seen_total 70/seen_total $changes/" stalls.txt >week-$changes.txt
    printf 'process_start_time_seconds 1e9\ngo_memstats_last_gc_time_seconds 1000604800\n' >>week-$changes.txt
done
gives 1 'at 6.6 syncs a second' run --cluster week-70.txt --filter stalls --json r.json
metric needless_elections_per_day 18 30
! grep -q 'does not' out || fail "the disk explains 70 changes"
gives 1 'does not explain' run --cluster week-7000.txt --filter stalls

test_case "a longer timeout does not make the page's elections a riddle"
ends 0 run --cluster week-70.txt --filter stalls --param election=5s --param heartbeat=500ms
tr -s ' \n' ' ' <said | grep -q 'default timeout and any leader, these disks cause about [12][0-9]\.' || fail "$(cat said)"

test_case "the estimate agrees with a plain long run"
describe 'metrics = "rare-stalls.txt", load = { rate = 6 }'
table 0 'Expect' --filter stalls --json r.json
metric needless_elections_per_day 190 225 # 6 * 86400 * 0.0004 syncs take over twice the timeout.
table 0 '1 held' plain.lua --param hours=2 --json r.json
metric elections 9 27 # The 95 % interval of a count with the mean 17.

test_case "the sweep names what it has run, with what that cures and worsens"
describe 'metrics = "stalls.txt", load = { rate = 6 }, objectives = { needless_elections = 0, write_gap = 3*s }'
set -- sweep --cluster d.lua --seeds 1 --db s.db
gives 1 '^Each of these meets the objectives' "$@" --html s.html
has '^  500 ms  *50 ms  *[0-9]* a day missed'
has '^  fsync of at most 0.4 s'
has '^      cures  *needless elections: [0-9]* a day -> 0 a day'
has '^      now misses  *writes stop for: [0-9.]* s -> [0-9.]* s'
has 'fsync of at most 0.4 s' s.html
ends 1 report s.db -o stored.html
has 'cures  *needless elections' stored.html
gives 1 '^  fsync of at most 0.4 s' "$@" --resume-or-start

test_case "the best changes are tried together"
describe 'sites = { a = 2, b = 1 }, disk = { sync = 30*ms }, load = { rate = 6 },
    objectives = { write_gap = 5*s, write_latency = 25*ms }'
gives 1 'takes the quorum' sweep --cluster d.lua --seeds 1
is "the cure" '  fsync of 2 ms, with a p99 of 10 ms; 1 member in another site' "$(sed -n '/^Each of these/{n;p}' out)"

test_case "if nothing helps, the sweep says so"
describe 'network = { rtt = 20*ms }, load = { rate = 6 }, objectives = { write_latency = 5*ms }'
gives 1 '^None of the changes that were tried helps' sweep --cluster d.lua --seeds 1
finish
