#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core: PROGRAM core
# test etcd (slow, unsanitized): PROGRAM etcd
# backoff.sh PROGRAM core|etcd: a loss of packets excuses the same, whether configured or injected, and until TCP has retransmitted.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ "$2" = etcd ]; then
    # shellcheck source=tests/servers/server/common.sh
    . "$here/../../servers/server/common.sh"
    test_case "the final probes wait for the backoff after minutes of loss"
    on_etcd 0 '1 held' run "$here/backoff/backoff.lua" --seeds 3..3
    finish
    exit
fi

# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
for loss in 0.1 0.2; do
    test_case "the audit blames the core for neither a configured nor an injected loss of $loss"
    gives 0 '2 held' run "$here/backoff/lossy-audit.lua" --param loss=$loss
done

test_case "the audit waits for the backoff after a long cut"
runs 0 '1 held' 'c:await_healthy() local f = c:followers()[1] local cli = c:client { endpoints = c:leader() }
    c:isolate(f) for _ = 1, 230 do cli:put("k", "v") sleep(1) end c:heal() c:audit()' 'limit = 30*min, network = { tcp = true },'
lacks 'not audited'
finish
