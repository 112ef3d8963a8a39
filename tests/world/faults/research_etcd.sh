#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# research_etcd.sh PROGRAM: the faults of the reproductions on real etcd, and the experiments that do not apply to it.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
research=$root/scenarios/research
set -- --server etcd --server-binary "$etcd" --jobs 1

test_case "a delay reaches the clients of a load"
gives 0 '1 held' run "$root/tests/world/faults/netem.lua" --scenario 'a delay reaches earlier and later clients: on' "$@"

test_case "each tear of the first write gives its own failure"
ends 0 sweep "$research/tornwrites.lua" --seeds 1 -o torn --tables "$@"
is "sizes" "head,8192 tail,16384 page,4096 all,16384" "$(grep ',file_bytes,' torn/*database.csv | cut -d, -f1,4 | paste -sd ' ')"
is "messages" "head,0 tail,1 page,1 all,0" "$(grep ',message_share,' torn/*database.csv | cut -d, -f1,4 | paste -sd ' ')"
runs 2 'tear: found "half"' 'c[1]:power_off { tear = "half" }'

test_case "an experiment that does not apply says why, once"
ends_saying 3 'that etcd refuses' sweep "$research/randomisation.lua" "$@"
says '1 scenario:'

test_case "timeouts that etcd refuses make a point not apply, and remain a mistake in a scenario"
echo 'experiment "e" { grid = { election = { 0.4, 0.5, 51 } }, seeds = 1, run = function() record("v", 1) end,
    cluster = function(p) return { members = 1, heartbeat = 100*ms, election = p.election } end }' >timeouts.lua
gives 0 '1 held, 0 did not, 2 that do not apply' sweep timeouts.lua "$@"
has 'needs an election timeout that etcd refuses'
write_case 'c:await_leader()' 'election = 51*s'
gives 2 'rejects its options' run case.lua "$@"

test_case "every experiment runs"
[ "${FAULTLINE_DEEP:-}" != 1 ] || ends 0 sweep "$research" --seeds 1 --param rounds=2 --param duration=3 -q "$@"
finish
