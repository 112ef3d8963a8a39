#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# served.sh PROGRAM: a run holds only if one cluster served each client, or the scenario says otherwise.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"

# not_shown EXPECTED: every scenario in r.json has this field.
not_shown() {
    is 'facts not shown' "$1" "$(sqlite3 :memory: "SELECT DISTINCT json_extract(value, '\$.not_shown')
        FROM json_each(CAST(readfile('r.json') AS TEXT), '\$.scenarios')")"
}

set -- run "$here/clusters.lua" --jobs 1 --json r.json --html r.html
for target in gives on_etcd; do
    $target 1 '5 scenarios: 0 held' "$@" --tag split -v
    is 'findings that name two clusters' 5 "$(grep -c '^bootstrap: .*cluster [0-9a-f]* .* [0-9a-f]\{12,\} ' out)"
    $target 3 '2 scenarios: 0 held' "$@" --tag missing
    not_shown '{"served":{"missing":1,"waived":0}}'
    $target 0 'not shown that one cluster served each client' "$@" --tag waived
    has 'the scenario asserts that failure' r.html
    not_shown '{"served":{"missing":0,"waived":1}}'
    $target 0 '2 held' "$@" --tag shown
    not_shown '{}'
done
gives 0 'a client had two, but the bootstrap checker is disabled' "$@" --filter 'only itself' --checks -bootstrap
gives 3 '2 scenarios: 0 held' "$@" --tag missing --checks -progress
on_etcd 3 'no write succeeded' "$@" --filter SRV
on_etcd 0 '1 held' "$@" --filter 'gets the flag'
on_etcd 1 '1 violated' "$@" --filter 'always has the flag'

# Faultline's final write is no workload, and gets no planted failure.
write_case 'sleep(2*s)'
on_etcd 0 'no workload was checked' run case.lua
on_etcd 3 '^lost-write: 0 planted' run case.lua --plant lost-write
write_case 'c:await_healthy() c:client():put("k", "v")'
on_etcd 0 '^lost-write: 1 planted, 1 detected' run case.lua --plant lost-write
finish
