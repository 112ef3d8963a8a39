#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# recovery.sh PROGRAM CC: flaws of a log's recovery, causes that fit their findings, and servers with unusual messages.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/common.sh"
CC=$2 sh "$root/tests/flaws/raft/prepare.sh"
cp "$here"/recovery/*.lua .

# on_log STATUS PATTERN MISTAKE ARGUMENT…
on_log() {
    wanted=$1 pattern=$2 mistake=$3
    shift 3
    gives "$wanted" "$pattern" "$@" --server strict.lua --server-args "stream snapshot=0 $mistake" --jobs 1 --fail-fast
}

test_case "a member that is refilled has forgotten entries"
on_log 1 '^persisted: entries forgotten' torn_tail_kept run refilled.lua
has 'synced its file "log", which was still there.*received that entry again'
lacks 'not durable'
on_log 0 '1 held' '' run refilled.lua

test_case "a broken rule ends the run soon, unless a --known file may name its harm"
sed 's/^end }$/  sleep(100*s)\nend }/' refilled.lua >long.lua
on_log 1 '^persisted: entries forgotten' torn_tail_kept run long.lua --db soon.db
echo 'history: anything' >known.txt
on_log 1 '^persisted: entries forgotten' torn_tail_kept run long.lua --db whole.db --known known.txt
is 'runs that end early' 1 "$(sqlite3 soon.db 'SELECT count(*) FROM runs WHERE simulated_s < broken_at_s + 70')"
is 'runs that go on' 1 "$(sqlite3 whole.db 'SELECT count(*) FROM runs WHERE simulated_s > broken_at_s + 100')"

test_case "a cause names the step that lost synced entries"
on_log 1 'synced its file "log", but had removed it' truncation_rewrites run truncation.lua
on_log 1 'Its recovery skips or removes entries' torn_tail_kept run torn_tail.lua
on_log 0 '1 held' '' run torn_tail.lua

test_case "the fuzzer strikes both recoveries"
set -- fuzz swarm/drivers.lua --param length=long --param
on_log 1 'entries forgotten' torn_tail_kept "$@" 'recovery=torn write' --seed 1
on_log 1 'entries forgotten' truncation_rewrites "$@" 'recovery=return of a leader' --seed 1
on_log 0 '1 held' '' "$@" 'recovery=torn write' --seeds 3
on_log 0 '1 held' '' "$@" 'recovery=return of a leader' --seeds 3

test_case "an acknowledgement after a failed sync is a finding, and an exit is none"
set -- fuzz swarm/drivers.lua --faults sync_error
on_log 1 'persisted: failed sync ignored' sync_error_ignored "$@" --seed 1
on_log 0 '1 held' '' "$@" --seeds 4

test_case "the default campaign makes a quorum depend on a failed sync"
set -- fuzz swarm/drivers.lua
on_log 1 '^cause: .*each of its syncs had failed' sync_error_ignored "$@" --seed 2
on_log 0 'failed sync 1 of 1' '' "$@" --seeds 8

test_case "a member that tries no sync has had no failed one"
on_log 0 'failed sync 0 of 1' 'follower_not_synced leader_not_synced' fuzz swarm/drivers.lua --seeds 2 --checks assertion \
    --param length=long --param 'recovery=failed sync'

test_case "bytes of an unfinished message count as sending"
on_log 1 'each socket buffers only 4 KiB' batch=1000 run slow_backlog.lua
lacks 'sent nothing'

test_case "an early reply cannot make copies disagree"
echo 'local driver = require "strict" driver.stale_reads = true return driver' >stale.lua
gives 1 '^also broken: reply before the commit' run other_cause.lua --server stale.lua \
    --server-args 'early_reply follower_reads snapshot_not_loaded snapshot=4'
lacks '^cause:'

test_case "a first term of 0 leaves the rules on"
on_log 0 'is AppendEntries' first_leads fuzz swarm/drivers.lua --seeds 1
on_log 1 '^cause: .*after a restart' 'first_leads torn_tail_kept' run refilled.lua

test_case "a finding says that the rules were off, and why"
gives 1 "Raft's rules were off: .*binary data in no known format; m. sent m. .\\\\x" run torn_tail.lua \
    --server driver.lua --server-args 'scrambled stream snapshot=0 torn_tail_kept' --jobs 1 --fail-fast
has 'raft  *not recognised: '
finish
