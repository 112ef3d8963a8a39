#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core (slow): PROGRAM CC core
# test driver (slow, unsanitized): PROGRAM CC driver
# dimensions.sh PROGRAM COMPILER core|driver: each dimension of a case takes effect, and a sound system holds with it.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
compiler=$2
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# takes PATH ARGUMENT…: replays that path on the built-in core, which must hold.
takes() {
    path=$1
    shift
    gives 0 "note: path $path" replay "$root/scenarios/swarm/walk.lua" --seed 1 -v --param "path=$path" \
        --param members=3 --param snapshot_entries=10 --param condition=none --param timer=false \
        --param overlap="${overlap:-false}" --param second_fault="${second_fault:-none}" \
        --param errors="${errors:-false}" --param repetition="${repetition:-none}" --param size="${size:-0}" "$@"
}

count() { grep -c -- "$1" out || true; }

core() {
    test_case "the plain case"
    takes restart_from_log
    crashes=$(count ' crashes$')
    lacks 'get "procedure"\|crowd-\|disk stalled'

    test_case "overlap: every member gets dense reads, and short leases have keys"
    overlap=true takes failover
    [ "$(count 'invoke  *get "procedure"')" -gt 60 ] || fail "expected dense reads"
    has 'put "held-'

    test_case "a second fault"
    second_fault=down takes restart_from_log
    is crashes $((crashes + 1)) "$(count ' crashes$')"
    second_fault=stall takes restart_from_log
    has 'disk stalled'

    test_case "errors replace the crashes at each step"
    errors=true takes interrupted_own_snapshot
    has 'fsync .*: failed'
    has 'stopped: disk: '

    test_case "repetition"
    repetition=twice takes restart_from_log
    is paths 2 "$(count 'note: path restart_from_log')"
    repetition=restart takes restart_from_log
    is crashes $((crashes + 1)) "$(count ' crashes$')"

    test_case "size"
    size=20 takes restart_from_log
    is 'further leases' 20 "$(count 'invoke  *grant.*144000')"

    set -- fuzz "$root/scenarios/swarm/walk.lua" --jobs 1
    test_case "the seeds of paths draw each dimension, and hold"
    gives 0 '1 held' "$@" --param episode=paths --seeds 40 -v
    is 'dimensions that took effect' 5 "$(count 'runs\?: .*\(transition\|a sync failed\)')"

    test_case "a dimension that never takes effect is no pass, and a wrong value is refused"
    gives 3 'errors=true was skipped in every run' "$@" --seeds 1 --param path=failover --param errors=true
    gives 2 'expected one of none, down, stall' "$@" --seeds 1 --param second_fault=crash
    gives 2 'expected a whole number from 0 to 1000' "$@" --seeds 1 --param size=-1
}

driver() {
    [ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
    CC=$compiler sh "$root/tests/flaws/raft/prepare.sh"

    test_case "a sequence runs twice, under dense requests and with a stalled disk"
    gives 0 '1 held' fuzz --server driver.lua --server-args stream --seeds 1 --jobs 1 -v --faults none \
        --param duration=0 --param workloads= --param sequence=largest_minority \
        --param overlap=true --param second_fault=stall --param repetition=twice
    has '^faults injected: .*disk_stall'
    has '^faults injected: .*late'
    is 'dimensions that took effect' 3 "$(count '1 run: .*transition')"

    set -- fuzz --server driver.lua --server-args stream --seeds 1 --jobs 1 -v --param rounds=1 --param size=2 --param members=3
    test_case "a recovery takes all five"
    gives 0 '1 held' "$@" --param "recovery=return of a leader" --param overlap=true --param second_fault=down \
        --param errors=true --param repetition=twice
    is 'dimensions that took effect' 5 "$(count '1 run: .*\(transition\|a sync failed\)')"

    test_case "turns take those that leave them their quorums"
    gives 0 '1 held' "$@" --param turns=true --param overlap=true --param second_fault=stall --param repetition=restart
    is 'dimensions that took effect' 4 "$(count '1 run: .*transition')"
    gives 3 'second_fault=down was skipped in every run' "$@" --param turns=true --param second_fault=down
}

"$3"
finish
