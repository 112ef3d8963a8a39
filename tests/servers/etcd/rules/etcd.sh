#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# etcd.sh PROGRAM COMPILER: Raft's rules on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../server/common.sh"

test_case "unusual correct runs hold, with every message and record read"
deep=false
[ "${FAULTLINE_DEEP:-}" != 1 ] || deep=true
on_etcd 0 ' held' run "$here/unusual.lua" --jobs 1 --param deep=$deep
lacks "could not fully check.*Raft's safety"

test_case "a snapshot's file is synced before the WAL names it"
"$2" -o etcd "$here/hasty_snapshot.c"
write_case 'sleep(1*s)'
gives 1 '^persisted: snapshot not synced' run case.lua --server etcd --server-binary ./etcd --checks persisted
"$2" -DIS_LATE=1 -o late "$here/hasty_snapshot.c"
gives 1 '^persisted: snapshot not synced' run case.lua --server etcd --server-binary ./late --checks persisted

test_case "--unsafe-no-fsync fails without a fault"
write_case 'expect(c:client():put("k", "v"))' 'members = 2, peer_tls = true'
on_etcd 1 '^persisted: database not synced: .* in bbolt' run case.lua --server-args --unsafe-no-fsync

test_case "the WAL is found in any folder"
on_etcd 1 '^commit: commit without a quorum: .* 0 of 2 voters' run case.lua --checks commit \
    --server-args '--unsafe-no-fsync --wal-dir=/data/elsewhere'

test_case "a scenario may permit the loss"
sed 's/seeds = 1,/& tolerance = "lossy",/' case.lua >lossy.lua
on_etcd 0 'permits data loss: entry not synced' run lossy.lua --server-args --unsafe-no-fsync
has 'permits data loss: vote not synced'
has 'permits data loss: write acknowledged before any sync'

test_case "the catalogue names a known bug by the rule that it breaks"
on_etcd 1 '^vote: vote for a stale log: .*known bug #22442' run --checks vote,-assertion --fail-fast --jobs 1 \
    "$root/scenarios/servers/etcd/22442-truncated-entries-return.lua"
finish
