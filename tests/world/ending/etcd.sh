#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# etcd.sh PROGRAM: runs on real etcd that must not pass unchecked, and healthy ones that must not fail.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# verdict STATUS PATTERN SCENARIO [ARGUMENT…]
verdict() {
    want=$1 text=$2 name=$3
    shift 3
    on_etcd "$want" "$text" run "$here/etcd.lua" --scenario "$name" --jobs 1 --fail-fast "$@"
}

verdict 1 '^assertion: .*failed to find local ID.* \[at membership\.' 'a panic beside a harmless disk setting'
verdict 0 'm. exited, which is allowed: .*already been bootstrapped' 'a follower returns without its directory'
verdict 3 'final reads are impossible' 'a member becomes unreachable' --checks safety
verdict 3 'not judged: .*authentication' 'a tool enables authentication'
verdict 1 '^lease: ' 'tools run beside a lease bug'
! grep -q 'unobserved' out || fail 'etcdctl weakened a checker'
verdict 0 '1 held' 'tools change what they name'
verdict 0 '1 held' 'a large store converges'
for level in --log-level=info '--logger=zap --log-level=error'; do
    verdict 0 '1 held' 'members are added and removed' --server-args="$level"
done
verdict 0 '1 held' 'a removed member is never told'
verdict 0 '1 held' 'a member is stopped while it is removed'
for seed in 1 2; do
    on_etcd 0 '^held' replay "$here/etcd.lua" --scenario 'a deposed leader sends entries that were replaced' --seed $seed -v
    cat out >>replays
done
has 'found conflict at index' replays
# Version 0.2.0 accepted any defined fault, also one that no seed draws.
on_etcd 0 '1 held' fuzz --seeds 2 --jobs 1 --param faults=move --param members=3 --param workloads=registers \
    --param features=none --param duration=4
has '^faults injected: .* move'
on_etcd 0 'segmented wal file\|created a new WAL segment' replay swarm/servers.lua --seed 1 -v --param features=wal_cut \
    --param members=1 --param faults=skew --param workloads=registers --param triggered=false --param ending=none --param duration=8
on_etcd 2 'found "nonsense", expected one of' fuzz --seed 1 --param faults=crash,nonsense
cp -r "$root/scenarios/swarm" swarm
cp "$here/late_shutdown.lua" swarm
on_etcd 0 '1 held' run swarm/late_shutdown.lua --jobs 1
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then # Only a member that believes it leads takes this path of a renewal.
    on_etcd 1 '^Functions that ran only' explain "$root/scenarios/servers/etcd/renewal-by-deposed-leader.lua" \
        --seed 1 --runs 1
    has '^  .*(\*EtcdServer).waitAppliedIndex$'
fi
finish
