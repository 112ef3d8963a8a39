#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# inputs_0_12.sh PROGRAM: the inputs that are new in release 0.12.0 keep their status. That release passes this test too.
# Its generated project, its five failures and its example of a server equal those of inputs.sh.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/../server/common.sh"
requires python3
cp "$here"/c4e764a7/* .

test_case "the former scope of the snapshots' scenario covers stored results"
gzip -d results.db.gz
gives 1 '1 scenario: 0 held, 1 did not' report results.db -o results.html
gives 0 'known findings' merge results.db -o merged.db --known known.txt

test_case "the example of a Raft server, with its driver"
gives 1 violated fuzz --server driver.lua --fail-fast --jobs 1

test_case "the check of a lock"
on_etcd 1 'loss not noticed' fuzz app.lua --program ./lead.sh --program sleep --filter 'the holder is cut off' --jobs 1

test_case "the check of a client"
set -- fuzz watch.lua --program ./watch.sh --program sleep --jobs 1
on_etcd 1 'no failover' "$@" --filter 'loses a follower'
on_etcd 0 'held' "$@" --filter 'bootstrap fails'
finish
