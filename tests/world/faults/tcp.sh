#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# tcp.sh PROGRAM CC: retransmission timers and MTU black holes on cores.
set -eu
cases=$(cd "$(dirname "$0")/tcp" && pwd)
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
seeds=20
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=2000

test_case "timers"
gives 0 ' 13 held' run "$cases/timers.lua" --seeds 2 --jobs 1

test_case "the pipeline after a power loss"
gives 0 ' 8 held' run "$cases/pipeline.lua" --seeds 1 --jobs 1

for tcp in true false; do
    test_case "an MTU black hole, with tcp = $tcp"
    gives 0 '^faults injected: .* mtu' run "$cases/mtu.lua" --param tcp=$tcp --seeds 2 --jobs 1

    test_case "random faults, with tcp = $tcp"
    gives 0 ' 1 held' run "$cases/random.lua" --param tcp=$tcp --seeds $seeds --jobs 1 --checks +client
done

test_case "an explicit deadline is not extended, nor a default one during a cut"
cut='c:await_healthy() c:isolate(c:members()) sleep(60*s)'
runs 1 'within 30s' "$cut c:heal() c:await_leader { within = 30*s }"
runs 1 'within [0-9]*s$' "$cut c:await_leader()"

test_case "an external core"
mkdir faultline
cp "$cases/../../../../sim/world/guest/core.h" faultline
"$2" -shared -fPIC -I. -o paxos.so "$cases/../../../../scenarios/cores/paxos/paxos.c"
gives 0 ' 1 held' run "$cases/random.lua" --core ./paxos.so --seeds $seeds --jobs 1

test_case "wrong options"
runs 2 'found a change of .tcp.' 'c:network { tcp = true }' 'network = { tcp = false },'
runs 2 'found a change of .tcp.' 'c:link(c[1], c[2], { tcp = false })'
runs 2 'read_timeout: found a network with .tcp = false' '' 'network = { tcp = false, read_timeout = 5*s },'
runs 2 'mtu: found 20' 'c:network { mtu = 20 }'
finish
