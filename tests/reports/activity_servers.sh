#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# activity_servers.sh PROGRAM: the activity plot on real etcd, and the causes that reports give for its recovery times.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"
# shellcheck source=tests/reports/activity_helpers.sh
. "$root/tests/reports/activity_helpers.sh"

test_case "a failover on etcd"
plots 0 "$root/scenarios/servers/claims/modes.lua" --scenario 'the leader loses power for a while' \
    --server etcd --server-binary "$etcd"
shows "all(l['gone_ns'] >= l['extended_ns'][0] + l['ttl_ns'] for l in d['leases'] if not l['revoked']) and len(d['leases']) == 10"

test_case "its client fails for seconds beyond the restart, as the note says"
shows "max(r[0] * d['bucket_ns'] for r in d['requests'] if r[1] and r[3]) > d['faults'][0]['to_ns'] + 3 * 10**9"

test_case "an application's requests are plotted"
echo 'scenario "case" { run = function(c)
    c:await_healthy(); c:exec { "etcdctl", "--endpoints", c:endpoints(), "put", "k", "v" }; expect(false) end }' >case.lua
ends 1 replay case.lua --seed 1 --server etcd --server-binary "$etcd" --export run.svg
shows "sum(r[5] for r in d['requests'] if r[2] and r[3] == 0) == 1"

test_case "a lease that a deposed leader renewed ends early"
if "$etcd" --version | grep -q 'Version: 3\.4\.23'; then
    ends 1 replay "$root/scenarios/servers/etcd/renewal-by-deposed-leader.lua" --seed 1 --server etcd \
        --server-binary "$etcd" --export run.svg
    has '>ended [0-9.]* s early<' run.svg
fi
finish
