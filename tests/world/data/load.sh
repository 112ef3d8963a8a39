#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# load.sh PROGRAM: etcd under load, and what reports say about the estimate of CPU time.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

test_case "survivors saturate only without headroom"
for name in 'saturate the survivors' ${FAULTLINE_DEEP:+'have room'}; do
    on_etcd 0 '1 held' run "$root/scenarios/servers/saturation.lua" --filter "$name" --seeds 1 --jobs 1
done

test_case "a follower limits the renewals of one client"
on_etcd 0 '2 held' run "$here/leases.lua" --seeds 1 --jobs 1

test_case "a large database survives restarts"
on_etcd 0 '1 held' run "$here/moved.lua" --seeds 1

test_case "faults on slow machines with data raise no false alarm"
on_etcd 0 '1 held' run "$here/faults.lua" --seeds 1 --param data=6000000 --param bandwidth=2000000 --param cpu=0.2 --param rate=30 \
    --param during=17

test_case "a failure that rests on the estimate says so"
on_etcd 1 "likely cause: m1: its processor was saturated .* estimate" replay "$here/logins.lua" --seed 1 \
    --param count=20

test_case "much computation without the estimate gets a warning"
on_etcd 0 'warning: .*durations are optimistic' run "$here/logins.lua" --seeds 1 --param estimate=false --param bound=60
finish
