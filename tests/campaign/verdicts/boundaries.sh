#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# boundaries.sh PROGRAM CC: inputs that only one operand of a condition tells apart; see tests/mutants/README.md.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
put='expect(c:client():put("k", "v"))'

test_case "an administrative request that a fault has failed is no unused input"
runs 0 '1 held' "$put local m = c:leader() c:isolate(m) c:client { endpoints = m }:compact(2) c:heal()"

test_case "scenarios of one name in two files have their own trends"
for took in 1 5; do
    echo "scenario 'same' { seeds = 12, run = function() record('took', param('took$took', $took) + random(9) / 100, { better = 'lower' }) end }" >$took.lua
done
gives 0 '' run 1.lua 5.lua --db base.db --jobs 1
gives 1 '1 of 4 compared metrics regressed' run 1.lua 5.lua --param took1=3 --against base.db --max-regression 20 --jobs 1
gives 2 'max-regression' report base.db --against base.db --max-regression %

test_case "a sweep needs no fault"
echo 'experiment "e" { seeds = 1, run = function() record("took", 1) end }' >e.lua
gives 0 '' sweep e.lua
lacks 'no fault was injected'

test_case "another option with the same value makes another campaign"
gives 0 '' sweep e.lua --filter e -o results
gives 0 "moved another campaign's results" sweep e.lua --scenario e -o results

test_case "after all trials, the value decides whether a deviation is known, and not its interval"
echo 'experiment "e" { seeds = 40, expect = { { of = "x", stat = "mean", max = 20, parts = "a reason" } },
    run = function(c) record("x", c:seed()) end }' >e.lua
gives 0 'known: expect mean of x' sweep e.lua --jobs 1

test_case "TCP keeps its reduced window on a corrupting link, as on a lossy one"
burst='local leader = c:await_leader() local client = c:client { endpoints = leader, timeout = 20*s }
    client:put("k", "v") c:cut(client, leader) spawn(function() sleep(1*s) c:heal() end) client:put("k", "v")
    local before = leader.commit
    c:cut(leader, client) for _ = 1, 8 do client:async("put", "k", "v") end sleep(100*ms) c:heal()'
runs 0 '1 held' "$burst expect(leader.commit == before + 8)"
for fault in loss corrupt; do
    runs 0 '1 held' "$burst expect(leader.commit < before + 8)" "network = { $fault = 1*ppm },"
done

test_case "reordering alone is a fault"
runs 0 '^faults injected: .*bad_link' "c:network { reorder = 0.5 } $put"

test_case "a paused member cannot be paused again"
runs 0 '1 held' "$put assert(c:inject('pause', { on = c[1] })) expect(not c:inject('pause', { on = c[1] })) sleep(1*s)"

test_case "-v shows the metrics behind a measurement's figures"
runs 0 '1 held' 'c:measure_failure(function() c:await_leader():crash() end)'
gives 0 '^ *client_gap  *1 ' run case.lua --seeds 1 --jobs 1 -v

test_case "a bug report names the checker of a violation"
runs 1 '' 'expect(false)'
gives 1 '^\*\*expect\*\*: ' replay case.lua --seed 1 --md

test_case "a core that names no leader is audited"
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
sed 's/\.state = [a-z_]*,/.state = NULL,/' "$root/scenarios/cores/paxos/paxos.c" >paxos.c
"$compiler" -shared -fPIC -I. -o paxos.so paxos.c
write_case 'expect(c:audit { steps = { "serve" } })'
gives 0 '1 held' run case.lua --core ./paxos.so

test_case "a page says why it has no diagram"
write_case 'expect(false)'
gives 1 '' run case.lua --core ./paxos.so --html page.html
has 'No run diagram: this page has none for an external core' page.html

test_case "a workload that sends nothing is unused"
runs 3 'generated request' "$put c:workload('transactions', {}):stop()"
test_case "a load's longest latency is exact, so that a bound just below it fails"
write_case 'c:await_leader()
local load = c:load { rate = 50, mix = { put = 1 }, record = "latency" }
sleep(1*s); load:stop(); sleep(1*s)
record("longest", load:latency(1))'
gives 0 '1 held' run case.lua --seeds 5 --jobs 1 --db load.db
is "seeds whose maximum is the recorded one" 5 "$(sqlite3 load.db "SELECT count(*) FROM (SELECT 1 FROM measured GROUP BY seed
    HAVING max(value) FILTER (WHERE metric = 'latency') = max(value) FILTER (WHERE metric = 'longest'))")"
finish
