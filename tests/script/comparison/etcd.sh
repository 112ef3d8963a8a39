#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the comparison of two builds of etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
export XDG_CACHE_HOME="$work/cache"

test_case "normalisations"
cp -R "$root/scenarios/swarm/." "$here/normal.lua" .
gives 0 '1 held' run normal.lua --jobs 1

small='--seeds 1 --jobs 1 --param members=1 --param auth=false --param steps=20'

test_case "a build does not differ from itself"
# shellcheck disable=SC2086
on_etcd 0 '1 held' fuzz $small --base-binary "$etcd" --faults none
! grep -q 'did not confirm\|diverged' out || fail "two runs of one build differ"
has '"call":"stored"' cache/faultline/answers/*
! grep -q unreadable cache/faultline/answers/* || fail "the database was not read"

# The new names have the same length, so that the binary stays valid. No reply shows them.
test_case "a change of the stored records or of a metric's name is found"
mkdir changed
LC_ALL=C sed 's/members_removed/members_evicted/g; s/slow_apply_total/late_apply_total/g' "$etcd" >changed/etcd
chmod +x changed/etcd
# shellcheck disable=SC2086
gives 1 'the builds differ: stored: buckets.members_evicted.*has 1 step' fuzz $small --faults none --server etcd \
    --server-binary changed/etcd --base-binary "$etcd"
has 'a further new finding: expect: the builds differ: stored: buckets.members_removed'
has 'a further new finding: expect: the builds differ: metrics: server_slow_apply_total'

finish
