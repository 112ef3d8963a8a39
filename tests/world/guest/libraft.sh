#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT PROGRAM
# libraft.sh ROOT PROGRAM: the adapter builds against the installed libraft, and exactly the findings
# documented for that release appear.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../../harness/use_bash.sh"
root=$(realpath -e "$1")
shift
version=$(pkg-config --modversion raft 2>/dev/null || true)
case $version in
0.15.*) findings=1,2,3,4,5,6,10 lost_write=1 newer=3 ;;
0.22.*) findings=4,10 lost_write=0 newer=0 ;;
*)
    echo "skipped: needs libraft-dev 0.15 or 0.22, found ${version:-none}"
    exit 77
    ;;
esac
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cores=$root/scenarios/cores
cp "$cores"/libraft/*.[ch] "$cores/libraft/Makefile" .
ln -s "$root" source
make -s root=source

gives 0 held run "$cores/tutorial/replication.lua" --seeds 3 --core ./libraft.so --filter "what is written"
gives 0 held run "$cores/membership.lua" --seeds 5 --core ./libraft.so --filter "newcomer follows"
"$faultline" core --checks >checks.lua
gives 0 held run checks.lua --tag change --seeds 5 --core ./libraft.so
gives $lost_write scenario run "$cores/raft.lua" --seeds 3 --core ./libraft.so --filter "client was told"
gives 1 '^7 scenarios' run "$cores/libraft/findings.lua" --core ./libraft.so
found=$(sed -n 's/^ *violated  *\([0-9]*\):.*/\1/p' out | paste -sd ,)
[ "$found" = $findings ] || fail "libraft $version shows findings $found, expected $findings"
gives 1 '^\(log-matching\|state-machine\): ' run "$cores/libraft/findings.lua" --filter 4: --core ./libraft.so

test_case "the deadlock of bug 10 is no exemption, and the walks reach it"
gives 1 '^progress: 2 of 3 voters .* no leader' run "$cores/libraft/findings.lua" --filter 10: --core ./libraft.so
lacks 12359
gives 1 '^progress: .* no leader.* is learner' fuzz "$root/scenarios/swarm/walk.lua" --param episode=missed_changes \
    --seeds 40 --core ./libraft.so
lacks 'not judged'

test_case "a promotion that no survivor has applied counts if a voter uses it"
unapplied=$root/tests/world/guest/unapplied-promotion.lua
gives 1 '^progress: 2 of 3 voters .* no leader' run "$unapplied" --core ./libraft.so
gives 0 '1 held' run "$unapplied" --param learner_hears=true --checks progress --core ./libraft.so # Bug 1 follows.
lacks '12359\|no quorum'
gives 0 '1 held' run "$unapplied" --param voter_hears=false --core ./libraft.so

test_case "only 0.22 has the bugs 7 to 9"
gives $((newer == 0)) "^3 scenarios: $newer held" run "$cores/libraft/findings-0.22.lua" --core ./libraft.so
finish
