#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# etcd.sh ROOT PROGRAM: the adapter for etcd's Raft builds, satisfies the contract and runs deterministically.
set -eu
root=$(realpath -e "$1")
program=$(realpath -e "$2")
if ! command -v go >/dev/null 2>&1 || [ ! -d /usr/share/gocode/src/go.etcd.io/etcd/raft ]; then
    echo "skipped: golang-go or golang-etcd-server-dev is not installed"
    exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$root"/scenarios/cores/etcd/* "$work"
rm -f "$work/etcd-raft"
GOCACHE=$root/build/go-cache make -C "$work" >"$work/out" 2>&1 || {
    cat "$work/out"
    exit 1
}
core=exec:$work/etcd-raft
"$program" core "$core" --seeds 1
# A leader that steps down truncates its log; the commit index is persisted with a configuration.
"$program" run "$root/scenarios/cores/raft.lua" --core "$core" --filter "fails at once" --seeds 2 --verify
"$program" run "$root/scenarios/swarm/beyond.lua" --core "$core" --seed 6 --verify
# The README's finding, which the rule of etcd's server avoids.
set -- run "$root/scenarios/cores/membership.lua" --filter "only voter" --seeds 2 --core "$core"
"$program" "$@" | grep '^commit: '
"$program" "$@" --core-options wait-wal-sync
