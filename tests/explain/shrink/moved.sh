#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# moved.sh PROGRAM CC: after a threshold or a timeout has moved, a shrunk test still fails, or is not judged.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/../../campaign/verdicts/common.sh"

# shrink_flaw BUDGET ARGUMENT…: writes test.lua.
shrink_flaw() {
    budget=$1
    shift
    gives 1 '' fuzz --fail-fast --jobs 1 "$@"
    gives 1 '' shrink last -o test.lua --jobs 1 --time "$budget"
}

# build_core FILE SED-SCRIPT
build_core() {
    sed "$2" "$root/tests/world/guest/small_raft.c" >core.c
    [ -z "$2" ] || ! cmp -s core.c "$root/tests/world/guest/small_raft.c" || abort "the change $2 does not apply"
    "$compiler" -O0 -fPIC -shared -I. -o "$1" core.c
}
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
build_core core.so ''
build_core later.so 's/snap.index < every/snap.index <= every/'
build_core doubled.so 's/snap.index < every/snap.index < 2 * every/'
build_core never.so 's/snap.index < every/snap.index < 1000 * every/'

for flaw_and_seed in first-append:60 last-term:4 long-log:7; do
    flaw=${flaw_and_seed%:*}
    test_case "$flaw, with other thresholds for snapshots"
    shrink_flaw 10min swarm/basics.lua --seed "${flaw_and_seed#*:}" --core ./core.so --core-options "$flaw"
    for core in core later; do
        gives 1 '' run test.lua --core ./$core.so --core-options "$flaw" --jobs 1
        gives 0 '' run test.lua --core ./$core.so --core-options none --jobs 1
    done
    capture "$work/out" "$faultline" run test.lua --core ./doubled.so --core-options "$flaw" --jobs 1
    [ "$status" = 1 ] || has 'no run reached a snapshot'
    gives 3 'no run reached a snapshot' run test.lua --core ./never.so --core-options "$flaw" --jobs 1
done

test_case "the demands are checked when they are made"
write_case 'c:demand { rule = "heartbeats missing" }'
gives 2 'case.lua:2: .*expected a rule of safety' run case.lua
write_case 'c:demand { reached = { "election" } }'
gives 2 'case.lua:2: .*expected "snapshot"' run case.lua

sh "$root/tests/flaws/raft/prepare.sh"
mkdir patient
cp "$root"/tests/flaws/raft/*.[ch] driver.lua patient
sed -i 's/ELECTION_MS = 300/ELECTION_MS = 1000/' patient/raftkv.h
"$compiler" -O0 -o patient/raftkv patient/*.c

test_case "a test fails on its rule, although no client notices"
# Reducing this failure takes 300 runs, so only a deep run waits for it. The others take a reduced file.
flaw='stream figure8' budget=1us test=$root/tests/explain/shrink/cases/older-term.lua
[ "${FAULTLINE_DEEP:-}" != 1 ] || budget=10min test=$work/test.lua
gives 1 '' shrink "$root/tests/scenarios/swarm/programs/figure8.lua" --seed 1 --server driver.lua --server-args "$flaw" \
    -o test.lua --jobs 1 --time $budget
has "c:demand { rule = \"commit of an older term's entry\" }" test.lua
cd patient
gives 1 "^commit: commit of an older term's entry" run "$test" --server driver.lua --server-args "$flaw" --fail-fast --jobs 1
gives 0 '' run "$test" --server driver.lua --server-args stream --seeds 9 --jobs 1
cd ..

test_case "a rule that cannot be checked gives no verdict"
build_kv .
write_case 'c:demand { rule = "double vote" }; c:await_healthy(); expect(c:client():put("k", "v"))'
gives 3 'no run could check the rule' run case.lua --server kv_driver.lua

test_case "a case that writes until a compaction is kept"
shrink_flaw $budget swarm/snapshots.lua --seed 1 --server driver.lua --server-args 'stream snapshot=50 snapshot_not_loaded'
has 'The script is kept' test.lua
gives 1 '' run test.lua --server driver.lua --server-args 'stream snapshot=120 snapshot_not_loaded' --fail-fast --jobs 1
gives 0 '' run test.lua --server driver.lua --server-args 'stream snapshot=120' --seeds 1
finish
