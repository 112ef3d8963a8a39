#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# selection.sh PROGRAM COMPILER: --filter and --scenario select among the scenarios that `fuzz` adds.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
variant single 'driver.cluster = { members = 1 }'
set -- fuzz --jobs 1
snapshots='swarm: snapshots of a server' first_start='a cluster starts, with a crash at a step'

test_case "the fuzzer alone, and the command says what it has left out"
on snapshot=20 0 '^1 scenario: 1 held' "$@" --seeds 10 --filter 'server with a driver'
has "^faultline: --filter leaves out \"$snapshots\" and \"$first_start\"$"

test_case "an added scenario alone, also with few seeds or a time limit"
on snapshot=20 0 "held  *$snapshots  (2 seeds)" "$@" --seeds 2 --filter 'snapshots of'
has '^1 scenario'
on snapshot=20 0 "  $first_start  (2 of" "$@" --seeds 4 --scenario "$first_start"
has '^1 scenario'
on snapshot=20 0 "held  *$first_start" "$@" --time 10min --filter 'with a crash'

test_case "a selection that matches nothing is a mistake"
on snapshot=20 2 'no scenario matches "nothing"' "$@" --filter nothing

test_case "a parameter leaves scenarios out too"
on snapshot=20 0 "^faultline: --param leaves out \"$first_start\"$" "$@" --seeds 10 --param recovery=compaction
finish
