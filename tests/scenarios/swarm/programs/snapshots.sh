#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# snapshots.sh PROGRAM COMPILER: the fuzzer learns a server's compaction, and says so if there is none.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
seeds=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=200
set -- fuzz --param recovery=compaction --jobs 1

test_case "a crash between the snapshot and the log, a snapshot of several chunks, and a deleted key"
# The seeds take the steps in turn, and this one has the one between the two files.
on 'stream snapshot_old_log' 1 'is at step . of its \(compaction\|catch-up\)' "$@" --seed 14 --fail-fast
on 'rpc snapshot_installed_early' 1 '^history: ' "$@" --seed 1 --fail-fast
driver=deleting.lua
on 'stream snapshot_merged' 1 '^history: .*"deleted' "$@" --seed 1 --fail-fast

test_case "sound servers hold, also one that refuses large values and renames a file for each vote"
on 'stream lease' 0 'interrupted: catch-up [1-9].*compaction [1-9]' "$@" --seeds $((seeds + 2))
lacks 'snapshots not tested\|snapshots ('
on 'rpc small_values renames snapshot=10' 0 'interrupted: catch-up .*compaction [1-9]' "$@" --seeds $seeds
lacks 'snapshots not tested\|snapshots ('
on stream 0 'compaction [1-9]' "$@" --seeds 2..$seeds --param members=5

test_case "the default campaign reaches a high threshold"
variant single 'driver.cluster = { members = 1 }'
on 'snapshot=1000 snapshot_ignored_at_start' 1 'violated  *swarm: snapshots' fuzz --seeds 10 --fail-fast --jobs 1

test_case "a campaign of few seeds says that it has none for snapshots"
on snapshot=1000 0 'snapshots not tested: that needs ten seeds' fuzz --seeds 2 --jobs 1

test_case "an accepted finding of the fuzzer's scope covers its snapshots"
printf '[scenario: swarm: server with a driver] %s\n' 'history: *' 'durability: *' >known.txt
on 'snapshot=50 snapshot_ignored_at_start' 0 'known' "$@" --seeds 2 --known known.txt

test_case "without a compaction, only a campaign that asked for one is not judged"
advice="no compaction in 3000 writes; lower the server's threshold"
on snapshot=0 0 "snapshots not tested: $advice" fuzz --seeds 10 --jobs 1
has '(10 seeds, 9 do not apply)'
on snapshot=0 3 "^not tried: .*snapshots ($advice" "$@" --seeds 1

test_case "the long catch-up runs even then"
driver=memory.lua
on 'stream snapshot=0 next_not_lowered' 1 '^progress: ' replay swarm/snapshots.lua --seed 1
finish
