#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# preconditions.sh BUILD: a mutant trips each precondition of Raft's proofs in the default walks, and `progress` does not
# take a member's word for its configuration. Most mutants need FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../harness/use_bash.sh"
root=$(cd "$(dirname "$0")/../.." && pwd)
build=$(realpath -e "$1")
set -- "$build/faultline"
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

test_case "a voter that never heard of a promotion is exempt, and the report says so"
gives 0 'could not fully check recovery: a voter never applied the last change' run "$root/tests/check/unheard-promotion.lua"

test_case "an intent applies to exactly the seeds that draw it"
outage='expect(c:client():put("k", "v")); for i = 1, 2 do c[i]:crash(); c[i]:wipe() end'
for drawn in 1 2; do
    echo "local is_meant = random(2) == $drawn
        scenario 'outage' { strict = true, seeds = 8, intends = { is_meant and 'no_quorum' or nil },
          run = function(c) if is_meant == param('meant', true) then $outage end end }" >outage.lua
    gives 0 ' 1 held' run outage.lua
    gives 3 'no quorum was alive' run outage.lua --param meant=false
done

removal='c:await_healthy(); sleep(6*s); local m = c:leader(); expect(c:client():put("k", "v"))'
restart='expect(c:remove_member(c:followers()[1])); sleep(300*ms); m:power_off(); m:restart()'
test_case "only a disk that may lose synced data excuses an undone change"
echo "scenario 'lie' { cluster = { members = 5 }, tolerance = 'lossy', run = function(c)
    $removal; m = c:followers()[2]; m:disk { lie = true }; $restart end }" >lie.lua
gives 0 'a restart undid a change of membership on a disk' run lie.lua --seeds 5

# trips MUTANT FINDING [SEEDS]
trips() {
    test_case "$1"
    sh "$root/tests/mutants/build.sh" "$build" "$root"/tests/mutants/*/"$1.mutant" mutant 2>build.log
    faultline=$work/mutant/faultline
    gives 1 "$2" fuzz "$root/scenarios/swarm/walk.lua" --param audit=none --seeds "${3:-200}" --jobs 1
}

trips forgotten-removal 'configuration: change undone by a restart' 30
test_case "a member that has forgotten a removal does not excuse its cluster"
echo "scenario 'removal' { cluster = { members = 2 }, run = function(c) $removal; $restart end }" >removal.lua
gives 1 '^progress: 1 of 1 voters .* no leader.*undid a change' run removal.lua --seeds 5

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    trips unknown-candidate '^progress: .* there is no leader' 1500
    trips torn-commit 'configuration: restart two changes behind'
    trips late-founder 'configuration: campaign without the initial members' 600
    trips change-without-commit 'configuration: two pending changes'
    trips append-previous-term "log-matching: append outside the leader's log" 10
    trips entry-of-next-term 'log-matching: entry of a later term' 10
    trips read-confirmation 'commit: read index without a quorum' 20
    trips R03 'commit: stale read index' 600
fi
finish
