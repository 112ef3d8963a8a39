#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# core.sh PROGRAM: the built-in core follows declared sizes, and nothing blames it for them.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
seed=${FAULTLINE_LAW_SEED:-1}
count=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || count=500

test_case "sizes, from a scenario"
gives 0 '5 held' run "$here/sizes.lua"

test_case "the fuzzers and the five failures hold with safe sizes"
gives 0 '4 held' fuzz --seeds "$seed..$((seed + count))" --quorums 'elect=all-1; commit=2' --param members=5
for quorums in 'elect=4; commit=2' 'elect=all; commit=1' 'elect=3; commit=4' all; do
    gives 0 '4 held' fuzz --seeds "$seed..$((seed + count))" --quorums "$quorums"
done
gives 0 ' 0 did not' run "$root/scenarios/failures" --seeds 1 --quorums 'elect=all; commit=1' -v
has 'assumes majorities'

test_case "the fuzzers make no change of membership that the quorums cannot survive"
for profile in bootstrap corruption_alarm disaster_recovery maintenance; do
    capture "$PWD/out" "$faultline" run "$root/scenarios/swarm/everything.lua" --quorums 'elect=4; commit=2' \
        --param members=5 --param profile=$profile --seeds 1
    has "profile=$profile was skipped in every run"
done
gives 2 'paths does not suit' run "$root/scenarios/swarm/walk.lua" --quorums 'elect=4; commit=2' --param episode=paths

test_case "shipped scenarios ask whether a member is spare"
gives 0 '1 held' fuzz --quorums 'elect=4; commit=2' --filter walk --seeds 26..26
for quorums in 'elect=4; commit=2' 'elect=all; commit=1'; do
    gives 0 '1 held' run "$root/scenarios/swarm/walk.lua" --quorums "$quorums" --param episode=late_founder --seeds 3
done
for quorums in 'elect=all; commit=1' 'elect=2; commit=all'; do
    gives 0 ' 0 did not, 1 that does not apply' run "$root/scenarios/procedures/snapshots.lua" --quorums "$quorums" --seeds 2
done
gives 0 ' 0 did not' run "$root/scenarios/cores/raft.lua" --quorums 'elect=all; commit=1' --seeds 1 --filter leader

test_case "quorums that do not intersect are a finding, and a replay keeps them"
echo "scenario 'five' { cluster = { members = 5 }, run = function(c) c:await_leader(); c:remove_member(c:followers()[1]) end }" >five.lua
gives 1 'commit: unsafe quorums: 3 of 5 voters can elect a leader, and 2 of 5 voters can commit an entry without them' \
    run five.lua --seeds 1 --quorums 'commit=2'
gives 1 'unsafe quorums' replay last

test_case "an unsafe change is a finding"
gives 1 'configuration: quorums do not overlap' run five.lua --seeds 1 --quorums 'elect=all-1; commit=2'

test_case "a profile that cannot have the user's size is not judged"
capture "$PWD/out" "$faultline" run "$root/scenarios/swarm/everything.lua" --seeds 2 --param members=8 --param profile=sequences
has 'profile=sequences was skipped in every run'

test_case "refusals"
gives 2 'the built-in core follows only one size' fuzz --quorums '3 of m1*2 m2 m3'
gives 2 'quorums: found "four' fuzz --quorums 'elect=four'
echo "scenario 'bad' { cluster = { quorums = 'm1 m2' }, run = function() end }" >bad.lua
gives 2 'bad.lua:1: .*quorums: .*the built-in core follows only one size' run bad.lua
finish
