#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# track.sh PROGRAM: a run names, counts and stores each known bug that it meets, under every form of its symptom.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

if ! "$etcd" --version | grep -q 'Version: 3\.4\.23$'; then
    echo "skipped: these are bugs of etcd 3.4.23"
    exit 77
fi
cp "$here"/track/*.lua .

# is_known BUG SIGNATURE FILE ARGUMENT…
is_known() {
    bug=$1 signature=$2
    shift 2
    on_etcd 0 "^  $bug: " run "$@" --known shipped --seeds 1
    has "^    $signature"
}

test_case "two known bugs in one run"
on_etcd 0 '(2 runs, 2 with known findings)' run two-known-bugs.lua --known shipped --jobs 1 --db two.db --json two.json
has '^  #15220: '
has '^  #18089: '
is "the bugs in the report" "$(python3 -c 'import json
print(*sorted((f["bug"]["id"], f["count"]) for f in json.load(open("two.json"))["findings"]))')" \
    "('#15220', 2) ('#18089', 2)"
gives 0 '^  #18089: ' merge two.db -o merged.db
has '^  #15220: '

test_case "the benchmark counts both"
command_gives 0 '#15220,#18089' python3 "$root/sim/cmd/bench/fuzz_yield.py" 60 yield.db "$faultline" two-known-bugs.lua \
    --faults none --known shipped --server etcd --server-binary "$etcd"
has '^known bugs: 2$'

test_case "a bug that recurs in a run counts once"
sed 's/^  second:watch.*/& second:watch("d", { rev = revision }) first:watch("d", { rev = revision })/' \
    two-known-bugs.lua >again.lua
on_etcd 0 '^  #18089: ' run again.lua --known shipped --seeds 1
lacks '2 runs'

test_case "a new finding keeps the known bugs before it"
sed 's/^end }$/expect(second:get("other"), "planted") end }/' two-known-bugs.lua >later.lua
on_etcd 1 '^new findings' run later.lua --known shipped --seeds 1
has '^  #15220: '
has '^  #18089: '

test_case "every form of a missing event"
is_known '#18089' 'watch: watch stalled' compacted-delete-is-last.lua
is_known '#18089' 'watch: incomplete revision' compacted-delete-in-transaction.lua
lacks 'superseded-event'

test_case "a single member replays a transaction that it has refused"
is_known '#18667' 'history: revision without a write' replayed-transaction.lua

test_case "a corruption check notices such a transaction before any client does"
is_known '#18667' 'assertion: .*found data inconsistency with peers' diverged-at-start.lua

test_case "a leader stops beside a silent peer"
is_known stop-beside-silent-peer 'expect: .*eventually' stop-beside-dead-peer.lua
sed 's/:power_off()/:crash()/; s/return not leader.alive/return false/' stop-beside-dead-peer.lua >crash.lua
on_etcd 1 '^new findings' run crash.lua --known shipped --seeds 1 --param within=15s

test_case "a renewal waits for its checkpoint"
sed -i 's/lease_checkpoint = true/&, args = "--logger=zap"/' late-renewal.lua # Otherwise 3.4 panics.
is_known renewal-behind-checkpoint 'lease: lease ended early' late-renewal.lua
finish
