#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC CXX
# bugs.sh PROGRAM CC: default fuzzing passes correct cores and finds the bugs injected into them. To save
# time, each search is limited to the relevant sequence unless FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
cores=$root/scenarios/cores
swarm=$root/scenarios/swarm/everything.lua
deep=${FAULTLINE_DEEP:-0}

passes() {
    gives 0 '^4 scenarios: 4 held' fuzz --core ./core.so --jobs 1 --seeds $((deep == 1 ? 100 : 3))
}

# finds CHECKERS MEMBERS SEQUENCE [BUG]
finds() {
    checkers=$1 bug=${4:-}
    set -- --param profile=sequences --param members="$2" --param sequence="$3" --seed 1
    [ "$deep" != 1 ] || set --
    core 1 "^\($checkers\): " "$swarm" --fail-fast --core-options "$bug" "$@"
}

build -O1 "$cores/tutorial/snapshots.c"
passes
# This seed has the slowest disks and periodic compaction, as the copy of the campaign confirms.
cp -r "$root/scenarios/swarm" .
sed -i 's/^  run = function(c)$/& expect(world.cluster.compact_period and world.disk.sync[2] >= 20*ms)/' swarm/everything.lua
has 'expect(world.cluster.compact_period' swarm/everything.lua
core 0 '1 held' swarm/everything.lua --seed 204

build -O1 "$cores/paxos/paxos.c"
gives 0 'checks held' core ./core.so --seeds 1
passes
core 0 '2 held' "$here/not_raft.lua"
cp "$here/opaque_store.py" .
gives 0 '1 held' run "$here/one.lua" --core 'exec:python3 opaque_store.py'
for patch in "$cores"/paxos/bugs/*.patch; do
    patch -s -o buggy.c "$cores/paxos/paxos.c" "$patch"
    build buggy.c
    finds 'state-machine\|store\|history\|durability' 5 switch_sides
done

build -O1 "$here/thesis_raft.c"
passes
finds history 4 largest_minority even-read-quorum
finds commit 3 remove_leader removed-leader-counted
finds 'commit\|history\|state-machine' 3 largest_minority learner-counted
finds configuration 5 two_removals concurrent-removals
finds vote 3 repeated_power_loss snapshot-clears-vote
finish
