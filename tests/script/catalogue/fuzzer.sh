#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# fuzzer.sh PROGRAM: parts of the etcd fuzzer reach what they are for, and its check of administration can fail.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# reaches FUNCTION ARGUMENT…: some run enters a function with this end of its name.
reaches() {
    function=$1
    shift
    "$faultline" fuzz --server etcd --server-binary "$etcd" --jobs 1 --coverage reached.info --param members=1 \
        --param faults=skew --param triggered=false --param ending=none --param duration=4 "$@" >out 2>&1 ||
        [ $? = 1 ] || fail "the fuzzer could not run with $*: $(cat out)"
    grep -F "$function" reached.info | grep -q '^FNDA:[1-9]' || fail "no run with $* entered $function"
}
reaches '(*watchStream).Cancel' --seeds 8 --param features=none --param workloads=rewatches
reaches '(*EtcdServer).AddMember' --seeds 1 --param features=none --param workloads=registers --param administration=before
if ! "$etcd" --version | grep -q '^etcd Version: 3\.4'; then
    reaches '(*lessor).Checkpoint' --seeds 2 --param features=lease_checkpoints --param workloads=registers --param duration=8
fi

# shows PATTERN ARGUMENT…: the trace of one of the first seeds has such a line before the audit, which has watches of
# its own. The only other fault is clock skew.
shows() {
    pattern=$1
    shift
    for seed in $(seq "${seeds:-8}"); do
        "$faultline" replay "$root/scenarios/swarm/servers.lua" --server etcd --server-binary "$etcd" --seed "$seed" -v \
            --param members=3 --param faults=skew --param triggered=false --param ending=none --param duration=5 \
            --param features=none "$@" >out 2>&1 || [ $? = 1 ] || abort "the fuzzer could not run with $*"
        ! sed '/note: audit$/q' out | grep -q "$pattern" || return 0
    done
    return 1
}
shows 'is held .*; meanwhile: absence' --param workloads=registers --param chains=true || fail "no chain took place"
shows 'a goroutine is held at' --param workloads=registers --param holds=true || fail "no goroutine was held"
shows 'receives Watch' --param workloads=proxy || fail "no watch event came through the proxy"
! seeds=1 shows ' paused$\|is held at\|receives Watch' --param workloads=registers || fail "these occur without being asked for"

cp -r "$root/scenarios/swarm/etcd" "$root/scenarios/swarm/toolkit.lua" .
administer='require("etcd.administration").run { c = c, newcomers = 0, operators = 0 }'
write_case "c:await_healthy() $administer expect(c:client():put('k', 'v'))"
on_etcd 0 ' 1 held' run case.lua
write_case "c:await_healthy() sleep(1*s) c[1]:disk { sync = 20*s } $administer"
on_etcd 1 'a healthy cluster accepts a valid' run case.lua
finish
