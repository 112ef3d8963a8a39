#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM CC
# bindings.sh PROGRAM COMPILER: the facts that audit.c and turn.c give to the audit, for which cluster.lua stands in.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

test_case "the audit needs the checker progress, within the tolerance"
runs 0 '1 held' 'expect(c:audit { steps = { "idle" } })'
runs 0 'not audited: any step' 'expect(not c:audit())' 'checks = { progress = false },'
runs 0 'not audited: any step' 'expect(not c:audit())' 'tolerance = "exceeded",'

test_case "a scenario must complete an audit that it ignores"
small='cluster = { members = 1 },' write='expect(c:client():put("k", "v"))'
audit='c:audit { steps = { "minority" } }'
runs 3 'no run completed the audit' "$write $audit" "$small"
runs 0 '1 held' "$write expect(not $audit)" "$small"
runs 0 '1 held' "$write $audit" "$small intends = { 'skipped_assertion' },"
runs 0 '1 held' "$write $audit" "$small tags = { 'swarm' },"

[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# on_driver STATUS PATTERN CHANGE BODY: the change is to `d`, a correct driver.
on_driver() {
    echo "local d = require 'quorum_driver' $3 return d" >d.lua
    echo "scenario 'a' { run = function(c) c:await_healthy() $write $4 end }" >a.lua
    gives "$1" "$2" run a.lua --server d.lua --seeds 1 --jobs 1
}

test_case "a driver's functions decide what is audited"
on_driver 0 "not audited: each member's copy" 'table.insert(d.guarantees, "store")' 'expect(c:audit { steps = { "idle" } })'
on_driver 0 'idle (needs leader or status)' 'd.status = nil local values = {}
    function d.put(_, k, v) values[k] = v return true end function d.get(_, k) return values[k] end' 'expect(not c:audit { steps = { "idle" } })'
on_driver 0 'idle (needs a single leader)' 'd.several_leaders = true' 'expect(not c:audit { steps = { "idle" } })'

test_case "a turn without two of five members is abandoned, since the driver may have other voters"
on_driver 0 'does not say who votes' 'd.cluster = { members = 5 } local put = d.put
    function d.put(m, k, v) if k:find "audit" then reject "no" end return put(m, k, v) end' \
    'expect(not c:turn { c[1], c[2], c[3] })'

test_case "a turn takes a list of members"
on_driver 2 'expected a list of members' '' 'c:turn {}'
on_driver 2 'expected a list of members' '' 'c:turn "m1"'
finish
