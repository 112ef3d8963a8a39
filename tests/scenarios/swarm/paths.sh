#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# paths.sh PROGRAM: etcd's first seeds pass all kinds of state through their paths, the campaign names what is left, and
# the checks around them can fail. FAULTLINE_DEEP=1 runs the whole first pass, and pairs of paths.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp -RL "$root/scenarios/swarm" .
cp "$here/paths.lua" swarm/own.lua

# fuzz STATUS PATTERN ARGUMENT…
fuzz() {
    want=$1 text=$2
    shift 2
    on_etcd "$want" "$text" fuzz swarm/servers.lua --jobs 1 --known shipped -v "$@"
}

test_case "three fresh seeds reach three paths, and the campaign names the rest of the first pass"
fuzz 0 '1 run: a member rebuilt all kinds of state from its log' --seeds 70001..70003 --json three.json
has '1 run: a member rebuilt all kinds of state from its own snapshot'
has '1 run: a member learned of changes to all kinds of state from a snapshot'
sed -n '/"not_tried"/,/^ *],\?$/p' three.json >left
for name in 'path restore' 'paths with load' 'sequence new_token' 'ending comeback' 'feature wal_cut' 'size 5'; do
    has "\"$name\"" left
done
lacks 'path restart_from\|path catch_up_by_snapshot\|size 4' left

test_case "etcd withstands the mistakes of a bootstrap"
fuzz 0 '1 run: a wiped member was refused' --seeds 9..9
has '1 run: a cluster with a new token formed beside an old member'
has '1 run: members with different tokens and peers formed no cluster'

test_case "a token that does not reach the ids is a finding"
sed -i 's/^  return "again" \.\. token_count$/  return "cluster"/' swarm/etcd/sequences/bootstrap.lua
fuzz 1 'seed 9' --seeds 9..9
cp "$root/scenarios/swarm/etcd/sequences/bootstrap.lua" swarm/etcd/sequences

set -- run swarm/own.lua --filter
test_case "Raft's configuration is compared with the list, learners included"
on_etcd 0 '1 held' "$@" 'a learner joins'
on_etcd 1 'uses voters ([0-9a-f]*) and learners ([0-9a-f]\{8,\}), but m1 lists voters ([0-9a-f]* [0-9a-f]*) and learners ()' \
    "$@" 'a learner joins' --param hides_learner=true

test_case "clients log in again after a restore"
on_etcd 0 '1 held' "$@" 'simple tokens'

test_case "a corruption alarm excuses a late lease, but only while it lasts"
on_etcd 0 'restarts after a fault: a corruption alarm' "$@" 'an alarm' --param alarm=CORRUPT
on_etcd 1 'lease did not expire' "$@" 'an alarm' --param alarm=CORRUPT --param is_stuck=true
test_case "a space alarm excuses none"
on_etcd 1 'lease did not expire' "$@" 'an alarm' --param alarm=NOSPACE --param is_stuck=true

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    test_case "the first pass reaches every path and size, and every feature does its work"
    fuzz 0 '1 held' --seeds 40 --json all.json
    sed -n '/"not_tried"/,/^ *],\?$/p' all.json >left
    lacks '"\(feature\|size\) ' left
    # Before 3.5.25, a known bug ends the run of this path.
    sed -i '/path forced_from_snapshot/d' left
    lacks '"path ' left

    test_case "pairs of paths"
    fuzz 0 'runs\?: a lease fell due while its leader dropped proposals' --seeds 101..108
fi
finish
