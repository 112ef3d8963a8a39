#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# programs.sh PROGRAM CC: timelines of real programs have their faults and the lines that an invariant saw, and
# explaining their failures has a budget.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
# shellcheck source=tests/world/faults/fixed.sh
. "$root/tests/world/faults/fixed.sh"

# Prints the faults that the record in run.db has in effect at the end of its run.
lasting_faults() {
    python3 -c 'import json, sqlite3
(run,) = (json.loads(text) for text, in sqlite3.connect("run.db").execute("SELECT json FROM activity"))
print(*(fault["label"] for fault in run["faults"] if fault["to_ns"] >= run["end_ns"]), sep="; ")'
}

# state WORDS BODY: the faults that a Compose file's run has in effect after BODY.
state() {
    echo "scenario 'case' { run = function(c) local all = c:compose() local a, b = all.a, all.b sleep(1)
        $2 sleep(0.01) expect(false) end }" >case.lua
    gives 1 'expected false' run case.lua --compose compose.yaml --images fixed.tar --seed 1 --jobs 1 --db run.db
    is "the faults in effect" "$1" "$(lasting_faults)"
}

test_case "a run's record has the faults of services"
state 'a loses power' 'a:power_off()'
state 'a crashes; b is paused' 'a:crash() b:pause()'
state 'a port is blocked from a to b' 'c:cut(a, b, { port = 80 })'
state '' 'a:power_off() sleep(1) a:restart()'

test_case "it has a member's name that does not resolve"
echo "scenario 'case' { cluster = { members = 1 }, run = function(c) c:dns(c[1], false) sleep(0.01) expect(false) end }" >case.lua
gives 1 'expected false' run case.lua --server driver.lua --seed 1 --jobs 1 --db run.db
is "the faults in effect" 'name lookups of m1 fail or are slow' "$(lasting_faults)"

# The cost of a run is estimated from its simulated time, and this program is idle.
test_case "explain stops at its budget, and tests the latest faults first"
echo "scenario 'case' { cluster = { members = 1 }, run = function(c)
    local before = c[1].wall
    for _ = 1, 9 do c[1]:clock { jump = 1 } end sleep(400) expect(c[1].wall - before < 404) end }" >case.lua
gives 1 'Stopped by its budget.* after 1[0-9] runs' explain case.lua --server driver.lua --seed 1 --jobs 1
has '^ *1 .* undecided .*: not tested$'
has '^ *9 .* not needed '

test_case "each application's latest match of each pattern has a row"
cp -p "$here/cases/election.lua" "$here/cases/lead.sh" .
PATH=$(dirname "$etcd"):$PATH
on_etcd 1 'only the newest leader works' fuzz election.lua --program ./lead.sh --program sleep --seed 1 --fail-fast --jobs 1
for app in a1 a2; do
    has " $app  *note: became leader"
    has " $app  *note: working"
done
finish
