#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the progress checker follows etcd's slowest member, and demands service of each.
# Failures are replayed, which saves the run that confirms them.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"

test_case "a follower that refuses writes has not recovered"
# A measurement has a heavy workload, so only the deep test takes one. drivers.sh measures on a small server.
cp "$here/follower-refuses-writes.lua" refuses.lua
[ "${FAULTLINE_DEEP:-}" = 1 ] ||
    sed -i 's/failure_mode = "follower",//; s/=40/=10/
        s/c:measure_failure(/expect(c:client { endpoints = c:followers()[1] }:put("k", "v")); spawn(/' refuses.lua
on_etcd 1 '^progress: a member did not return to service: .* writes' replay refuses.lua --seed 1

test_case "the final probes last for the whole period"
on_etcd 0 '^held: .*\b1[0-9]\.[0-9]* *s' replay "$here/left-in-place.lua" --seed 1

for fault in disk link; do
    test_case "a follower recovers without its slow $fault"
    on_etcd 0 'served steadily only after the removal' run "$here/left-in-place.lua" --seeds 1 --param fault=$fault
done

test_case "a full store excuses refused puts, but not refused deletions"
sed 's/failure_mode = "follower"/intends = { "failed_requests" }, cluster = { quota = 100*KiB }/
    s/c:measure_failure(/c:client():put("k", ("x"):rep(100*KiB)); spawn(/; s/=40/=10/' "$here/follower-refuses-writes.lua" >full.lua
on_etcd 1 '^progress: a member did not return to service: .* writes' replay full.lua --seed 1
sed -i 's/bytes=10/bytes=1000/' full.lua
on_etcd 0 'the store was out of space' run full.lua --seeds 1

test_case "a held goroutine excuses a timeout, but not a refusal"
on_etcd 3 'still holding a goroutine' run "$here/held-goroutine.lua" --seeds 1
on_etcd 1 '^progress: a member did not return to service: .* writes' replay "$here/held-goroutine.lua" --seed 1 \
    --param 'func=(*EtcdServer).Range' --param max_request=10

test_case "the final probes get their period after long final reads"
on_etcd 0 '1 held' run "$here/long-lease.lua" --seeds 1

test_case "a backlog leaves at the restored bandwidth"
gives 0 '1 held' run "$here/bandwidth-returns.lua" --seeds 2
on_etcd 0 '1 held' run "$here/bandwidth-returns.lua" --seeds 1

test_case "healthy members do not extend the deadline of a stuck one"
on_etcd 1 '^progress: .* is behind' replay "$here/stuck-follower.lua" --seed 1

test_case "a member that applies entries all the time makes progress"
on_etcd 0 '1 held' run "$here/lease-backlog.lua" --seeds 1
finish
