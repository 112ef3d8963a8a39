#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# core.sh PROGRAM: disk bandwidth, `data` and `cpu` on the built-in core, and their errors.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

test_case "work takes the matching time"
ends 0 run "$here/durations.lua" "$here/percentiles.lua" --seeds 3 --jobs 1

test_case "faults with much data raise no false alarm"
ends 0 run "$here/faults.lua" --seeds 8 --jobs 1

test_case "wrong options"
runs 2 'case.lua:1: .*disk.sync: .*p50 <= p99' '' 'disk = { sync = { p50 = 9*ms, p99 = 1*ms } },'
runs 2 'only the durations p50 and p99' '' 'disk = { sync = { p50 = 1*ms, p90 = 2*ms } },'
runs 2 'disk.bandwidth: found 0' '' 'disk = { bandwidth = 0 },'
runs 2 'cpu: found 0, expected a speed' '' 'cpu = 0,'
runs 2 'data: found -1' '' 'data = -1,'
runs 2 'less than cluster.quota' '' 'data = 3*GiB,'

test_case "a scenario's quota overrides the data of --cluster"
echo 'return { data = 100*MiB }' >cluster.lua
runs 0 held 'expect(c:client():put("k", "v"))' 'cluster = { quota = 1*MiB },'
ends 0 run case.lua --cluster cluster.lua --seeds 1

test_case "files that are no snapshots"
: >empty.db
runs 2 'data: missing.db: No such file' '' 'data = "missing.db",'
runs 2 'data: empty.db: found an empty file' '' 'data = "empty.db",'
runs 2 'data: case.lua: found no etcd snapshot' '' 'data = "case.lua",'
runs 2 'no regular file' '' 'data = ".",'
finish
