#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT PROGRAM
# etcd.sh ROOT PROGRAM: the adapter for etcd's Raft builds, satisfies the contract and runs deterministically.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../../harness/use_bash.sh"
root=$(realpath -e "$1")
shift
if ! command -v go >/dev/null 2>&1 || [ ! -d /usr/share/gocode/src/go.etcd.io/etcd/raft ]; then
    echo "skipped: golang-go or golang-etcd-server-dev is not installed"
    exit 77
fi
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
scenarios=$root/scenarios
cp "$scenarios"/cores/etcd/*.go "$scenarios/cores/etcd/Makefile" .
# A planted defect: the option "deaf-EVENT" drops that event, except for a leader's own reads.
sed -i '/^func (n \*node) step(/a\
if e := string(field(line, "event")); n.hasOption("deaf-"+e) \&\& (e != "read" || n.reported.role != "leader") { return }' main.go
GOCACHE=$root/build/go-cache make -s
seeds=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=10
on() { gives "$@" --core exec:./etcd-raft --jobs 1; }

test_case "the contract, and determinism"
gives 0 '' core exec:./etcd-raft --seeds 1
# A leader that steps down truncates its log; the commit index is persisted with a configuration.
on 0 '1 held' run "$scenarios/cores/raft.lua" --filter "fails at once" --seeds 1
[ "${FAULTLINE_DEEP:-}" != 1 ] || on 0 '1 held' run "$scenarios/cores/raft.lua" --filter "fails at once" --seeds 2 --verify
on 0 '1 held' run "$scenarios/swarm/beyond.lua" --seed 6 --verify
on 0 '1 held' run "$scenarios/swarm/walk.lua" --seeds "$seeds" --core-options wait-wal-sync,voter-reads,proven-commit

test_case "the adapter truncates no entry that the library hands out twice"
on 0 '1 held' run "$root/tests/world/guest/replaced-write.lua" --core-options wait-wal-sync,voter-reads

test_case "the adapter stores the commit index of a change"
on 0 '1 held' run "$root/tests/world/guest/two-changes.lua" --seeds 2 --core-options wait-wal-sync,voter-reads

test_case "the README's findings, and the options that avoid them"
set -- run "$scenarios/cores/membership.lua" --filter "only voter" --seeds 2
on 1 '^commit: ' "$@"
on 0 '1 held' "$@" --core-options wait-wal-sync
set -- run "$scenarios/servers/etcd/removed-leader.lua" --seeds 5
on 1 '^history: stale' "$@"
on 0 '1 held' "$@" --core-options voter-reads
set -- fuzz "$scenarios/swarm/walk.lua" --param episode=comeback --param audit=none --fail-fast
on 1 'configuration: campaign two changes behind' "$@" --seed 3
on 0 '1 held' "$@" --seeds 12 --core-options proven-commit
set -- run "$scenarios/cores/etcd/change-after-snapshot.lua" --seeds 2
on 1 'three of five voters commit' "$@" --core-options plain,early-snapshots
on 0 '1 held' "$@" --core-options plain

test_case "fuzz finds a core whose follower reads or transfers never work"
on 1 '^progress: m. serves no read' fuzz --core-options deaf-read --seed 1 --fail-fast
on 1 '^progress: m. cannot become the leader' fuzz --core-options deaf-transfer --seed 4 --fail-fast

test_case "the limits on messages reach the library"
echo 'scenario "burst" { seeds = 1, network = { latency = 10*ms },
  cluster = param("narrow", false) and { max_inflight = 1, max_message = 1 } or {},
  run = function(c)
    c:await_healthy()
    local client, began, writes = c:client { endpoints = c:leader() }, now(), {}
    for i = 1, 100 do writes[i] = client:async("put", "k", i) end
    for _, write in ipairs(writes) do expect(write:await()) end
    expect(now() - began < 1*s, "the writes are batched")
  end }' >burst.lua
on 0 '1 held' run burst.lua
on 1 'the writes are batched' run burst.lua --param narrow=true

test_case "a restarted follower does not name itself as the leader"
echo 'scenario "restart" { seeds = 3, run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    m:crash(); m:restart()
    always(function() return m.leader ~= m end, { during = 50*ms, every = 100*us })
  end }' >restart.lua
on 0 '1 held' run restart.lua
finish
