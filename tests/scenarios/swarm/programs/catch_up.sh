#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# catch_up.sh PROGRAM COMPILER: the fuzzer's cases of size, duration and idleness.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"

# With a compaction, these are the seeds of those cases. Without one, the seeds 1 to 4 have a case.
idle=3 large_snapshot=5 large_backlog=7 long_outage=9
set -- replay swarm/snapshots.lua
no_write='^progress: m. serves no write while a minority is cut off'

test_case "a snapshot or a backlog that exceeds the limit of a message"
on 'stream snapshot=50 chunk=100000000 resend=3000 limit=4194304' 1 "$no_write" "$@" --seed $large_snapshot
has '^progress: .*m. had missed 8\.[5-9] MiB'
lacks 'nor sent a snapshot'
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    on 'rpc prevote snapshot=200 batch=100000 limit=4194304 backoff=3000' 1 "$no_write" "$@" --seed $large_backlog
fi

test_case "the same limit does no harm to a server that sends its state in pieces"
on 'stream snapshot=50 limit=4194304' 0 'm. had missed 8\.[5-9] MiB' "$@" -v --seed $large_snapshot
lacks 'not tested'

test_case "with small values, the report says how much the member has missed"
on 'stream small_values snapshot=50' 0 'over 8 MiB not tested: a member missed only [0-9]* KiB' "$@" --seed $large_snapshot

test_case "a pause between connections that exceeds the bound of progress, and one just within it"
on 'stream prevote snapshot=50 backoff=120000' 1 'serves no write in time .*service resumed after [4-9][0-9]' "$@" \
    --seed $long_outage
on 'stream prevote snapshot=50 backoff=25000' 0 '^held' "$@" --seed $long_outage

test_case "reads that stop after a compaction"
on 'stream snapshot=50 read_needs_entry' 1 '^progress: m. serves no read' "$@" --seed $idle

test_case "that needs no visible compaction, and no second member"
variant single 'driver.cluster = { members = 1 }'
on 'stream snapshot=50 read_needs_entry' 1 '^progress: ' "$@" --seed $idle

test_case "a turn refuses to be idle without a key"
driver=
script 'c:turn({ a, b }, { idle = true })'
on stream 2 'found idle without read' run case.lua
finish
