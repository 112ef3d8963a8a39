#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# shipped.sh PROGRAM: the shipped workloads on real servers. FAULTLINE_DEEP=1 adds the searches for Jepsen's findings.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
ln -s "$root/scenarios" "$root/build" .

download() { flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" "$1"; }

# finds CLASS ARGUMENT…: the fuzzer reports this class, and its replay line fails in the same way.
finds() {
    class=$1
    shift
    CI=true gives 1 "^isolation: $class: " fuzz --jobs 1 --fail-fast --param workloads=transactions "$@"
    eval "set -- $(sed -n 's/^  .*faultline replay //p' out | head -n 1)"
    gives 1 "isolation: $class: " replay "$@"
}

download mariadb
set -- --server mariadb --param faults=skew --param "isolation=repeatable read" --param operations=240 --param bursts=2
gives 0 '1 held' fuzz "$@" --jobs 1 --seeds 1 --param workloads=transactions --server-args=--innodb-snapshot-isolation=ON
finds lost-update "$@" --seeds 20 --param consistency=cursor-stability --server-args=--innodb-snapshot-isolation=OFF
[ "${FAULTLINE_DEEP:-}" = 1 ] || { finish; exit; }

download postgres
gives 0 'nondeterminism: none' server scenarios/servers/postgres/python-driver.lua
GO111MODULE=off GOPATH=/usr/share/gocode go_build -o pgclient scenarios/servers/postgres/clients/client.go
gives 0 'nondeterminism: none' server scenarios/servers/postgres/go-driver.lua --server-binary pgclient=./pgclient
gives 0 '1 held' fuzz --server postgres --seeds 24 --param workloads=transactions,sets,queues

download galera
finds 'G-[a-z]*-realtime' --server galera --seeds 20 --param faults=skew --param latency=0.0002 --param thread_delay=0.01

if command -v micromamba >/dev/null; then
    download postgres12
    set -- --seeds 100 --param isolation=serializable --param faults=skew
    finds G2-item --server postgres12 "$@"
    finds G2-item --server scenarios/servers/postgres12/python-driver.lua "$@"
else
    echo "no micromamba: PostgreSQL 12.3 is not tested"
fi
finish
