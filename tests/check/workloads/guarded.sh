#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# guarded.sh PROGRAM: list-append on the built-in core, from the scenario to reports, exports and shrinking.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/scenarios/examples/11-transactions.lua" t.lua
snapshot="isolation=snapshot isolation"

gives 0 '1 held' run t.lua --seeds 2 --jobs 1 --verify
gives 0 '1 held' run t.lua --seeds 2 --jobs 1 --param "$snapshot"

set -- t.lua --seed 1 --param "$snapshot" --param consistency=serializable
gives 1 '^  .scenario: .*] isolation: G2-item$' run "$@" --jobs 1 --html report.html --db results.db -v
has '^isolation: G2-item: T[0-9]* (client [0-9]*, m[1-3]) -rw-> '
has ' c[0-9]*  *T[0-9]* on m[1-3]: .*read key'
has 'T[0-9]* → T[0-9]* (rw key [0-9]*): '
has 'class="anomaly".*<svg' report.html
has '>T[0-9]*.*client [0-9]*.*m[1-3]' report.html
ends 1 report results.db -o stored.html
has 'class="anomaly".*<svg' stored.html
gives 1 'T[0-9]* txn \[\[' replay "$@" --export history.edn --html run.html -v
has '"anomaly":"\\u003csvg' run.html
gives 1 'G2-item' check history.edn --model list-append --consistency serializable
gives 0 '' check history.edn --model list-append --consistency strong-snapshot-isolation
gives 1 'actions → ' shrink "$@" --jobs 1 -o small.lua
[ "$(grep -c ':transact' small.lua)" -le 4 ] || fail "shrink left $(grep -c ':transact' small.lua) transactions"
gives 1 'isolation: G2-item' run small.lua --jobs 1

# A known class does not end the run.
echo 'isolation: G2-item' >known.txt
gives 0 'known' run "$@" --jobs 1 --known known.txt

runs 0 '1 held' 'local cli = c:client {}; c:await_healthy()
    local reads = cli:transact { { "read", 1 }, { "append", 1, 7 }, { "read", 1 } }
    expect(json.encode(reads[2]) == "[7]" and #reads[1] == 0)
    expect(json.decode(cli:get("list/1"))[1] == 7)'
# Only the final reads can show this loss.
runs 1 'isolation: lost-write' 'local cli = c:client {}; c:await_healthy()
    expect(cli:transact { { "append", 1, 7 } }); expect(cli:delete("list/1"))'
runs 1 'isolation: unexpected' 'local cli = c:client {}; c:await_healthy()
    expect(cli:put("list/1", "garbage")); cli:transact { { "read", 1 } }'
# Nothing commits here.
runs 3 'isolation checker had nothing to check' 'local cli = c:client { timeout = 1*s }; c:cut(cli, c:members())
    expect(not cli:transact { { "append", 1, 1 } })'

refuses() { runs 2 "case.lua:1: .*$1" "local cli = c:client {}; $2"; }
refuses 'expected { "append", key, value } or' 'cli:transact { { "write", 1, 1 } }'
refuses 'a list of 1 to 64 operations' 'cli:transact {}'
refuses 'a key from 1' 'cli:transact { { "read", "x" } }'
refuses 'not yet written to key 1' 'cli:transact { { "append", 1, 1 }, { "append", 1, 1 } }'
refuses 'one of "serializable", "snapshot isolation"' 'cli:transact({ { "read", 1 } }, { isolation = "chaos" })'
refuses 'a consistency model: read-uncommitted' 'cli:transact({ { "read", 1 } }, { consistency = "good" })'
refuses 'one consistency model' 'cli:transact { { "read", 1 } }; cli:transact({ { "read", 1 } }, { consistency = "serializable" })'
refuses 'did you mean "clients"' 'c:workload("transactions", { client = 2 })'
refuses '"logs", "sets" or "queues"' 'c:workload("bank")'
runs 3 'needs logs' 'c:client {}:append(1, 1)'
finish
