#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# calls.sh PROGRAM COMPILER: c:turn, and the audit's part `lead` for a driver without move_leader.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"

test_case "turns that end at syncs lose a write only on the flawed server, with a row for each turn"
on stream 0 '1 held' run figure8.lua --seeds 1
on 'stream figure8' 1 'not linearizable.*"key1"' run figure8.lua --jobs 1 --fail-fast
is 'rows of turns' 4 "$(grep -c 's  *turn: ' out)"
has "only m. m. are connected, up to m.'s sync 2; m. paused; m.'s clock slow at first; older messages lost"
lacks ' held from\| is held\|  paused\|  resumed\|ppm slow'

test_case "a server without a disk has sends as its steps"
driver=memory.lua
on 'stream figure8' 1 "up to m.'s send" run figure8.lua --param step=send --param steps=4 --jobs 1 --fail-fast
script 'expect(c:turn({ b, pivot }, { steps = 1 }) == false) c:heal()'
on stream 0 '1 held' run case.lua
driver=

test_case "a majority that is stuck is a finding, although healing would free it"
tie='c:turn({ a }, { steps = 0 }) sleep(2 * E)'
script "$tie c:turn { b, pivot }"
on 'stream candidate_never_retries' 1 'progress: m. serves no write while a minority is cut off' run case.lua
on stream 0 '1 held' run case.lua
script "$tie c:heal()"
on 'stream candidate_never_retries' 0 '1 held' run case.lua

test_case "only a fault among its own members excuses such a majority"
script "$tie c:cut(b, pivot) expect(select(2, c:turn { b, pivot }) == 'abandoned')" 'intends = { "failed_requests" },'
on stream 0 'not audited: .*because of the fault cut' run case.lua
script "$tie c:cut(a, pivot) a:crash() c:turn { b, pivot }"
on 'stream candidate_never_retries' 1 'serves no write' run case.lua

test_case "a majority of five must serve, unless the driver does not say that all members are alike"
script "$tie c:turn { b, pivot, c:followers()[3] }" 'cluster = { members = 5 },'
on 'stream candidate_never_retries' 1 'serves no write' run case.lua
variant fixed 'driver.cluster = { members = 5 }'
on 'stream candidate_never_retries' 1 'not audited: a turn that did not serve without several' run case.lua
lacks 'serves no write' # Only the final checks, with all members, fail.
driver=

test_case "wrong calls name their line and cause"
while IFS='|' read -r call cause; do
    script "$call"
    on stream 2 "case.lua:4: .*$cause" run case.lua
done <<'CALLS'
c:turn(a)|a list of members
c:turn { a, a }|the same member twice
c:turn { a }|no quorum
c:turn({ a, b }, { step = "vote" })|sync
CALLS

test_case "the audit makes each of three or five members lead, and among four, another winner is no finding"
for count in 3 4 5; do
    script 'local has_led = {}
for _, m in ipairs(c:members()) do m:on("became leader", function() has_led[m] = true end) end
expect(c:audit { steps = { "lead" } } or #c == 4)
for _, m in ipairs(c:members()) do expect(has_led[m] or m == a or #c == 4) end' "cluster = { members = $count },"
    on rpc 0 '1 held' run case.lua
done

test_case "that part shows a follower's wrong state, which the final reads miss"
script 'local client = c:client()
for i = 1, 12 do expect(client:put("key" .. i, "value-of-" .. 100 + i)) end
sleep(E) b:crash() b:restart() sleep(E)
if param("audit", true) then c:audit { steps = { "lead" } } end'
on 'stream snapshot=10 snapshot_ignored_at_start' 0 '1 held' run case.lua --param audit=false
on 'stream snapshot=10 snapshot_ignored_at_start' 1 'not linearizable' run case.lua
finish
