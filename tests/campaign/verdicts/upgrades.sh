#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# upgrades.sh PROGRAM CC: inputs of earlier releases keep their results.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

test_case "a point keeps its name when its grid gains an axis, as that of slowfaults.lua did"
echo 'experiment "e" { seeds = 1, grid = { latency = { 1, 10 }, leader = { "m1", "m2" }, victim = { "a", "b" } },
    run = function(_, p) record("size", p.latency + #p.leader + #p.victim) end }' >grid.lua
gives 0 'latency=1 leader=m2 victim=a' replay grid.lua --seed 1 --scenario 'e [latency=1 victim=a]'
has 'latency=1 leader=m1 victim=a'
lacks 'latency=10\|victim=b'
gives 0 'leader=m2' replay grid.lua --seed 1 --scenario 'e [latency=1 leader=m2 victim=a]'
lacks 'leader=m1'
for name in 'e []' 'e]' 'e [latency=2]' 'e [latency=1 size=3]'; do
    gives 2 'no scenario matches' replay grid.lua --seed 1 --scenario "$name"
done
gives 3 'needs server processes' replay "$root/scenarios/research/slowfaults.lua" --seed 1 \
    --scenario 'throughput under delay [latency=0.001 victim=leader]'

test_case "a sole voter that leads in term 0 serves leases, and lets them expire"
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
"$compiler" -fPIC -shared -I. -DTERM=0 -o core.so "$root/tests/world/guest/fixed_leader.c"
write_case 'expect(c:await_leader().term == 0)
expect(c:audit { steps = { "serve" } })
local client = c:client()
expect(client:put("k", "v", { lease = client:grant(5*s) }))
sleep(10*s)
expect(client:get("k") == nil)' 'cluster = { members = 1 },'
gives 0 '1 held' run case.lua --core ./core.so
finish
