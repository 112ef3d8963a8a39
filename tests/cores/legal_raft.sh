#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# legal_raft.sh PROGRAM CC: legal Raft passes, and quorums are still counted after a membership change.
set -eu
# shellcheck source=tests/cores/common.sh
. "$(dirname "$0")/common.sh"

build -I"$here/contract1" "$here/fixed_leader.c"
core 0 '5 held' "$here/legal_raft.lua"
build -I"$here/contract1" -DHASTY "$here/fixed_leader.c"
core 1 '^commit: .* 1 of 3 voters' "$here/quorum_after_change.lua"
build -DNOSTATE "$here/fixed_leader.c"
core 0 '1 held' "$here/legal_raft.lua" --scenario control
core 0 'needs state reports' "$here/quorum_after_change.lua" "$here/idle.lua"

for variant in -DUNREPORTED -DREPORTED; do
    build $variant "$here/thesis_raft.c"
    core 0 '5 held' "$here/legal_raft.lua"
    core 0 '1 held' "$here/quorum_after_change.lua" --param grow=true
    core 0 '1 held' "$here/concurrent_additions.lua"
done
core 0 '1 held' "$here/full_disk.lua"
core 1 '^commit: .* 2 of 4 voters' "$here/quorum_after_change.lua" --param grow=true --core-options learner-counted
finish
