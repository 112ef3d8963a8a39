#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# brief.sh PROGRAM: --brief fits a screen, and reports name the system and compare it with the built-in core.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"

fits() {
    LC_ALL=C.UTF-8 grep -E '.{101}' out && fail "a line is wider than 100 columns"
    [ "$(wc -l <out)" -le "${1:-40}" ] || fail "more than ${1:-40} lines"
}

failover='failover lasts roughly one election timeout  *a new leader after [0-9.]* m\?s'
gives 0 '^The leader crashes  .*  8 of 8$' run "$root/scenarios/failures" --claims --brief \
    --seeds 1 --param quick=true --html page.html --json report.json
fits 25
python3 "$here/claim_reports.py" "$root/sim/campaign/claims.def" 0 page.html report.json || fail "the built-in core's reports"
has '<p class="answer">.* held on the built-in core; .*2 claims hold only in a corrected form' page.html
lacks 'All held' page.html
has '<title>Faultline: .* held on the built-in core</title>' page.html
gives 0 'figure  *count  *min' run "$root/scenarios/failures" --claim leader.elected --claims --brief -v --seeds 1
gives 0 '^  held  a failed leader is replaced' run "$root/scenarios/failures" --claim leader.elected --claims --brief -q --seeds 1
! grep -q 'figure  *count' out || fail "-q prints more than --brief alone"

on_etcd 0 "$failover  *[0-9.]* m\?s\$" run "$root/scenarios/servers/claims" \
    --claim leader.election-time --claims --brief --seeds 1 --html page.html
fits
has '<h1>.* on etcd 3\.[0-9.]*</h1>' page.html
has 'Comparison with the built-in core' page.html

# The scenarios that the built-in core shares with etcd have their main figures too.
gives 0 '^the built-in core, 3 members; each fault lasts 8 s' run "$root/scenarios/servers/claims" \
    --claims --brief --seeds 1 --html page.html --json report.json
python3 "$here/claim_reports.py" "$root/sim/campaign/claims.def" 1 page.html report.json || fail "the shared reports"

# A claim that held is shown with the bugs that break it in this version, and with no others.
broken=renewal-by-deposed-leader absent='#15247'
if "$etcd" --version | grep -q 'Version: 3\.4\.23'; then broken='#15247' absent=renewal-by-deposed-leader; fi
on_etcd 0 '! held in these scenarios; broken by' run "$root/scenarios/servers/claims" --claim leader.lease-kept \
    --claims --brief --seeds 1 --html page.html --json report.json --db results.db
fits
cp out console
"$faultline" report results.db -o stored.html
for report in console page.html stored.html report.json; do
    has "$broken" $report
    ! grep -q "$absent" $report || fail "$report has $absent, which does not affect this version"
done
has '<h1>.*known bugs break 1 guarantee<' page.html
has '<h1>.*known bugs break 1 guarantee<' stored.html

echo "scenario '$(printf 'é%.0s' $(seq 120))' { run = function() expect(false, ('x'):rep(150)) end }" >case.lua
gives 1 '^  violated  *é*…$' run case.lua --brief --seeds 1
echo '[file: case.lua] expect: *' >known.txt
gives 0 '^known finding in 1 run: expect' run case.lua --brief --seeds 1 --known known.txt
fits
finish
