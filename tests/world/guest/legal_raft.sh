#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC CXX
# legal_raft.sh PROGRAM CC: legal Raft passes, and quorums are still counted after a membership change.
set -eu
# shellcheck source=tests/world/guest/common.sh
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

test_case "a sole voter may lead in term 0, and again after a restart"
sed 's/persist(term + 1, has_quorum(granted, term + 1, false) ? 0 : options.id);/if (!has_quorum(granted, term + 1, false)) persist(term + 1, options.id);/' \
    "$here/thesis_raft.c" >same_term.c
build -DREPORTED same_term.c
echo 'scenario "alone" { seeds = 3, cluster = { members = 1 }, run = function(c)
    for _ = 1, 3 do expect(c:await_leader().term == 0); expect(c:client():put("k", "v")); c[1]:power_off(); c[1]:restart() end
end }' >alone.lua
core 0 '1 held' alone.lua

test_case "a leader may take a snapshot as it commits an earlier leader's no-op together with its own"
build -DREPORTED "$here/thesis_raft.c"
echo 'scenario "no-ops" { seeds = 3, cluster = { members = 3, snapshot_entries = 2 }, run = function(c)
    at("role:leader", { nth = 1 }, function(m)
        for _, peer in ipairs(c:members()) do if peer ~= m then c:cut(peer, m) end end
        spawn(function() sleep(E / 10); m:crash() end)
    end)
    sleep(10 * E)
end }' >no_ops.lua
core 0 '1 held' no_ops.lua

test_case "a sole voter may win, commit and take a snapshot in one step"
echo 'scenario "one step" { seeds = 3, cluster = { members = 1, snapshot_entries = 1 }, run = function(c)
    expect(c:client():put("k", "v")); sleep(E)
    c[1]:crash(); c[1]:restart()
end }' >one_step.lua
core 0 '1 held' one_step.lua

test_case "flipped bits in the length and the records of the last write do not pass for a torn write"
echo 'scenario "rot" { seeds = 300, cluster = { members = 3 }, tolerance = "exceeded", run = function(c)
    c:await_leader(); sleep(E / 10)
    for _, m in ipairs(c:members()) do m:crash(); m:disk { rot = 2 }; m:restart() end
end }' >rot.lua
core 0 '1 held' rot.lua

test_case "the check of determinism only compares two runs"
sed 's/message->term == term && is_current && /message->term == term \&\& /' "$here/thesis_raft.c" >any_log.c
build -DREPORTED any_log.c
gives 1 '^FAILS  cuts, losses and crashes' core ./core.so
has '^ok     the same seed twice'
finish
