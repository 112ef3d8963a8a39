#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# etcd.sh PROGRAM: flawed elections on etcd, which random faults alone had passed.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
requires python3
export XDG_CACHE_HOME="$work/cache"
mkdir src
cp "$here/lead.py" src

# leads STATUS PATTERN MODE TTL ROW
leads() {
    echo "lock_check { 'python3', '/app/lead.py', '$3', '$4', within = 4*$4*s, cluster = { members = 1 } }" >case.lua
    on_etcd "$1" "$2" fuzz case.lua --program python3 --mount /app=./src --jobs 1 --scenario "$5"
}

test_case "ignored renewals of a long lease are found at the first seed, with their kind and length"
leads 1 '^the holder is cut off  *1 .* 3[0-9]\.[0-9] s  *0  loss not noticed (a[123])$' deaf 30 'the holder is cut off'

test_case "a former holder that never competes again is found"
leads 1 '^expect: no failover: a[123] did not take the lock' once 5 'the holder is cut off'

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    test_case "the step after a pause has another kind, and a token fences it"
    leads 1 '^expect: needs fencing' deaf 15 'the holder is paused'
    leads 0 'held; 3 stale actions fenced' fenced 15 'the holder is paused'
fi
finish
