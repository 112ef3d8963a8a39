#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# tla.sh PROGRAM: etcd's trace validation accepts exported runs, and rejects a corrupted one.
# FAULTLINE_ETCD_TLA is the folder tla/ of github.com/etcd-io/raft. FAULTLINE_TLC_CLASSPATH lists
# tla2tools.jar and CommunityModules-deps.jar. Both take absolute paths.
if [ -z "${FAULTLINE_ETCD_TLA:-}" ] || [ -z "${FAULTLINE_TLC_CLASSPATH:-}" ]; then
    echo "skipped: FAULTLINE_ETCD_TLA and FAULTLINE_TLC_CLASSPATH are not set"
    exit 77
fi
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/../campaign/harness.sh"
cp "$FAULTLINE_ETCD_TLA"/*etcdraft.* .

validate() {
    sort -t: -k3 "$1" >sorted.ndjson # As etcd's validate.sh does.
    JSON=sorted.ndjson java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$FAULTLINE_TLC_CLASSPATH" tlc2.TLC \
        -noGenerateSpecTE -lncheck final -metadir "states-$1" Traceetcdraft.tla >"$work/said" 2>&1
}

for name in single restart partition lossy membership; do
    exits 0 faultline replay "$root/tests/reports/tla.lua" --seed 1 --scenario "$name" --export "$name.ndjson"
    ! grep '"warn"' "$name.ndjson" || abort "$name: the trace ends early"
    validate "$name.ndjson" || abort "$name: rejected: $(grep -e '^Error' -e ' l = ' "$work/said" | tail -n 2)"
    says '"Progress %:", 100'
done
grep -v ReceiveRequestVoteResponse restart.ndjson >corrupt.ndjson
! validate corrupt.ndjson || abort "a leader without votes was accepted"
says violated
finish
