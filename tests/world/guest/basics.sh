#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC CXX
# basics.sh PROGRAM CC: the tiny runs find mistakes at a snapshot's edge, and a cluster that stalls shows why.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
build -O1 "$here/small_raft.c"
swarm=$root/scenarios/swarm

test_case "a correct core holds; 400 seeds have every case with one fault, and some with two"
core 0 '1 held' "$swarm/basics.lua" --seeds $((${FAULTLINE_DEEP:-0} == 1 ? 400 : 100))

test_case "faultline core finds both mistakes at a snapshot's edge, and its replay line works"
for mistake in 'first-append:logs differ' 'long-log:m. is behind'; do
    gives 1 "${mistake#*:}" core ./core.so --core-options "${mistake%:*}"
    has '^FAILS  swarm: a few writes around a snapshot'
    eval "gives 1 '${mistake#*:}' $(sed -n 's/^ *replay: [^ ]* //p' out | tail -n 1)"
done

test_case "the finding shows what a stuck follower has and gets"
gives 1 '^progress: .* m1 is behind' fuzz "$swarm/basics.lua" --core ./core.so --core-options long-log --seed 7
has 'note: m1 is follower of m[23], term 2, last entry 14 of term 1, commit 6, snapshot 4;'
has 'm[23] repeats .*MsgSnap at 12 to m1'

test_case "a member that is down must not cost the other its heartbeats, but a core may rotate its leader"
core 1 '^expect: .*no election because one follower is down' "$swarm/basics.lua" --core-options first-snapshot --seed 3
gives 0 'note: the leader was lost' replay "$swarm/basics.lua" --core ./core.so --core-options rotates --seed 1 -v

test_case "renewals that a core logs do not keep its members from converging"
echo 'scenario "kept" { seeds = 2, run = function(c)
    c:await_leader()
    local cli = c:client()
    for _ = 1, 100 do cli:grant(2):auto(true) end
end }' >kept.lua
core 0 '1 held' kept.lua

test_case "the user's faults replace them"
gives 0 '^2 scenarios: 2 held' fuzz --core ./core.so --faults crash --seeds 2 --jobs 1

test_case "a long run without a leader violates progress, and shrinks to a scenario"
set -- --core ./core.so --core-options last-term --jobs 1
gives 1 '^progress: .* there is no leader' fuzz "$swarm/everything.lua" "$@" --param members=3 --param snapshot_entries=10 \
    --param rounds=1 --seed 48 --fail-fast
has 'note: m3 is [a-z]*, term [0-9]*, last entry'
has 'repeats .*MsgVote at'
gives 1 ' actions\? → ' shrink last -o small.lua --jobs 1 --time 1us
gives 1 '^progress: .* there is no leader' run small.lua --seed "$(sed -n 's/.* run small.lua --seed \([0-9]*\).*/\1/p' small.lua)" "$@"

test_case "the store of a core loses nothing after a crash in its rewrite"
build "$root/scenarios/cores/tutorial/snapshots.c"
core 0 '1 held' "$here/lost-rename.lua"
finish
