#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# activity.sh PROGRAM: the activity plot on the built-in core, and its way through results files.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
# shellcheck source=tests/reports/activity_helpers.sh
. "$root/tests/reports/activity_helpers.sh"

scenario() { echo "scenario '${2:-case}' { ${3:-} run = function(c) $1 end }" >case.lua; }

test_case "a failover under load"
plots 0 "$root/scenarios/failures/modes.lua" --scenario 'the leader loses power for 8 s'
shows "[(f['kind'], f['to_ns'] - f['from_ns']) for f in d['faults']] == [('power_off', 8 * 10**9)]"
shows "{row[1] for row in d['requests']} == {0, 1, 2, 3}"
shows "{(len(l['renewed_ns']) > 5, len(l['extended_ns']), l['revoked']) for l in d['leases']} == {(False, 1, False), (True, 1, True)}"
shows "len(d['leases']) == 10"
shows "all(l['gone_ns'] >= l['extended_ns'][0] + l['ttl_ns'] for l in d['leases'] if not l['revoked'])"
! grep -q 'class="a-early"' run.svg || fail "a lease is drawn as early"

test_case "a long run with many faults and leases stays within its bounds"
scenario 'c:await_leader(); c:load { rate = 30 }
    c:nemesis { kinds = { "crash", "pause", "isolate" }, every = 2*s, heal_after = 1*s, during = 60*s }
    local client = c:client { timeout = 1*s }
    for _ = 1, 300 do client:grant(2); sleep(200*ms) end'
plots 0 case.lua
shows "d['bucket_ns'] >= 125 * 10**6 and len(d['leases']) <= 128 and d['leases_omitted'] > 0"
has '>[0-9]* of [0-9]*<' run.svg

test_case "requests in flight at the end are drawn"
scenario 'local client = c:client(); client:put("k", "v")
    for _, m in ipairs(c:members()) do m:pause() end
    client:async("put", "k", "w"); sleep(2*s); expect(false, "<&>")' '<b> &'
plots 1 case.lua
shows "[row[5] for row in d['requests'] if row[3] == 3] == [1]"

test_case "a lease that ends early has a box, and a revoked one has none"
scenario 'local leader = c:await_leader(); local client = c:client()
    client:grant(20):revoke(); client:put("k", "v", { lease = client:grant(10) })
    leader:clock { drift = 0.9 }; sleep(12*s)' case 'checks = { lease = false },'
plots 0 case.lua
is "boxes" 1 "$(grep -c '<rect class="a-early"' run.svg)"
has '>ended 4\.[0-9] s early<' run.svg

test_case "a long life keeps renewals throughout, and a wiped cluster extends no lease"
scenario 'c:await_leader(); local lease = c:client():grant(3); lease:auto(true); sleep(60*s); lease:auto(false)
    for _, m in ipairs(c:members()) do m:crash(); m:wipe() end
    c:bootstrap { token = "new" }; c:await_leader()'
plots 0 case.lua
shows "[max(b - a for a, b in zip(l['renewed_ns'], l['renewed_ns'][1:])) < 6 * 10**9 and not l['extended_ns'] for l in d['leases']] == [True]"

test_case "a run without requests has a plot"
scenario 'expect(false)'
ends 1 replay case.lua --seed 1 --export run.svg
has 'No read or write was observed' run.svg

test_case "results files keep the activity of failed runs, and need no script to draw it"
scenario 'c:client():put("k", "v"); expect(random(2) == 1)'
ends 1 run case.lua --seeds 8 --db all.db --html live.html
is "held runs with activity" 0 "$(sqlite3 all.db 'SELECT count(*) FROM activity JOIN run USING(scenario, seed) WHERE verdict = 0')"
is "failed runs without" 0 "$(sqlite3 all.db 'SELECT count(*) FROM run WHERE verdict = 1 AND seed NOT IN (SELECT seed FROM activity)')"
rm case.lua
ends 1 report all.db -o stored.html
for page in live stored; do sed -n '/<div class="picture on-wide"/,/^<\/svg>/p' $page.html >$page.svg; done
has a-write stored.svg
cmp live.svg stored.svg || fail "the stored plot differs"

test_case "damaged activity leaves the rest of the report"
for damage in "'{'" "json_set(json, '$.bucket_ns', 0)" "json_set(json, '$.members', 1000)" "json_set(json, '$.requests[0][1]', 99)"; do
    cp all.db damaged.db
    sqlite3 damaged.db "UPDATE activity SET json = $damage"
    ends 1 report damaged.db -o damaged.html
    ! grep -q '<svg class="activity"' damaged.html || fail "$damage is drawn"
done
finish
