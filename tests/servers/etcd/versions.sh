#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# versions.sh PROGRAM: FAULTLINE_ETCD_VERSIONS lists etcd binaries of consecutive minor versions, oldest first and
# separated by colons, each with its tools beside it. Every one gets the options, claims and bugs, and an upgrade.
set -eu
if [ -z "${FAULTLINE_ETCD_VERSIONS:-}" ]; then
    echo "skipped: FAULTLINE_ETCD_VERSIONS names no etcd binaries"
    exit 77
fi
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

# passes TEST [PART]: another test passes on $etcd, or is skipped.
passes() {
    FAULTLINE_ETCD=$etcd sh "$root/tests/$1" "$faultline" ${2:+"$2"} >out || [ $? = 77 ] || fail "$* on $etcd"
}

previous=
IFS=:
for etcd in $FAULTLINE_ETCD_VERSIONS; do
    minor=$("$etcd" --version | sed -n 's/^etcd Version: 3\.\([0-9]*\).*/\1/p')
    if [ "$minor" -ge 5 ]; then
        write_case 'c:await_healthy() expect(c:exec({ "etcdctl", "get", "k" }).stderr == "")' 'catchup_entries = 10,
            initial_corrupt_check = true, lease_checkpoint = true, compact_hash_check = 5, corrupt_check = 5,
            progress_notify = 5, compaction_batch = 2'
        on_etcd 0 ' 1 held' run case.lua
    fi
    passes servers/etcd/claims.sh
    passes servers/etcd/bugs.sh short
    passes servers/etcd/bugs.sh long
    passes script/catalogue/fixed.sh
    passes script/catalogue/variants.sh
    if [ -n "$previous" ]; then
        gives 0 ' 0 did not' run "$root/scenarios/servers/upgrade.lua" --seeds 1 --jobs 1 --server etcd \
            --server-binary "$previous" --server-binary "new=$etcd" --param "downgrade=$([ "$minor" -ge 6 ] && echo true || echo false)"
        [ "$minor" -lt 6 ] || gives 0 '1 held' fuzz --seeds 2 --jobs 1 --server etcd --server-binary "$previous" \
            --server-binary "new=$etcd" --param upgrade=new --param downgrade=true --param faults=crash \
            --param workloads=registers --param features=none
    fi
    previous=$etcd
done
on_etcd 0 ' 47 held' run "$root/scenarios/servers/claims" --seeds 1 --jobs 1 --param tls=true --param auth=true
FAULTLINE_ETCD=$etcd sh "$here/operations.sh" "$faultline" >out || fail "operations.sh on $etcd"
finish
