#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# brief.sh PROGRAM: --brief fits a screen, and reports name the system and compare it with the model.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/../server/common.sh"

fits() {
    LC_ALL=C.UTF-8 grep -E '.{101}' out && fail "a line is wider than 100 columns"
    [ "$(wc -l <out)" -le 40 ] || fail "more than 40 lines"
}

gives 0 '^  held  *leader.election-time  *election time  *[0-9.]* m\?s$' run "$root/scenarios/failures" --claims --brief \
    --seeds 1 --param quick=true --html page.html
fits
has '<title>Faultline: .* held on the built-in core</title>' page.html
gives 0 'figure  *count  *min' run "$root/scenarios/failures" --claim leader.elected --claims --brief -v --seeds 1
gives 0 '^  held  *leader.elected' run "$root/scenarios/failures" --claim leader.elected --claims --brief -q --seeds 1
! grep -q 'figure  *count' out || fail "-q prints more than --brief alone"

on_etcd 0 'leader.election-time  *election time  *[0-9.]* m\?s  *[0-9.]* m\?s$' run "$root/scenarios/servers/claims" \
    --claim leader.election-time --claims --brief --seeds 1 --html page.html
fits
has '<h1>.* on etcd 3\.[0-9.]*</h1>' page.html
has 'Comparison with the model' page.html

echo "scenario '$(printf 'é%.0s' $(seq 120))' { run = function() expect(false, ('x'):rep(150)) end }" >case.lua
gives 1 '^  violated  *é*…$' run case.lua --brief --seeds 1
echo '[file: case.lua] expect: *' >known.txt
gives 0 '^known finding in 1 run: expect' run case.lua --brief --seeds 1 --known known.txt
fits
finish
