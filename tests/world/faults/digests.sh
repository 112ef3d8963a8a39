#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# digests.sh PROGRAM CC: every fuzzer and fault runs what digests.txt records, so a seed in a bug report keeps its
# meaning. A record is a hash of the digests of a few seeds. Real programs are the fixed one of tests/servers/server, which has
# the same bytes everywhere; records of etcd apply to one binary and its libraries. After an intended change of a fuzzer
# or of the simulation, REWRITE=1 replaces the records.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
records=$here/digests.txt
swarm=$root/scenarios/swarm

# record NAME SEEDS COMMAND…: the verdict does not matter here.
record() {
    name=$1 seeds=$2
    shift 2
    rm -f runs.db
    "$faultline" "$@" --seeds "$seeds" --jobs 1 --db runs.db >out 2>&1 || true
    sqlite3 runs.db "SELECT digest FROM run WHERE length(digest) > 0 ORDER BY scenario, seed" >digests
    [ "$(wc -l <digests)" -ge "$seeds" ] || fail "$name: expected a digest for each seed"
    echo "$name $(sha256sum <digests | cut -c 1-16)" >>found
}

test_case "the fuzzers of cores"
record core 12 fuzz "$swarm/everything.lua"
record core/beyond 3 fuzz "$swarm/beyond.lua"
record core/walk 12 fuzz "$swarm/walk.lua"
for kind in crash power_off stop pause slow skew isolate partition cut delay late lag storm client move disk_stall \
    membership move_leader defrag compact; do
    record "core/$kind" 1 fuzz "$swarm/everything.lua" --faults $kind
done

test_case "c:nemesis, under each name"
for kinds in nil crash power_off stop pause slow stall skew clock isolate partition cut hold move disk_stall disk member; do
    [ $kinds = nil ] && list=nil || list="{ '$kinds' }"
    echo "scenario 'n' { run = function(c) c:nemesis { kinds = $list, during = 30*s, every = 1*s } sleep(30*s) end }" >n.lua
    record "nemesis/$kinds" 1 run n.lua
done

# shellcheck source=tests/world/faults/fixed.sh
. "$here/fixed.sh"

test_case "the fuzzer of drivers"
for kinds in crash,power_off,crash_all,blackout,stop,pause,slow,skew,disk_stall,sync_error \
    isolate,partition,cut,delay,late,lag,loss,storm,reset,client; do
    record "driver/${kinds%%,*}" 2 fuzz --server driver.lua --faults $kinds --param members=3 --param duration=15
done

test_case "the template of a start command"
sed 's|start = function.*"fixed" } end|start = "./fixed {id} <others,{name}:80>", files = { conf = "{count}" }|' driver.lua >short.lua
has 'start = "' short.lua
record template/start 2 fuzz --server short.lua --faults crash,power_off --param members=3 --param duration=8

test_case "--faults for applications"
echo 'scenario "a" { run = function(c) c:app { "fixed" } c:app { "fixed" } sleep(10*s) end }' >apps.lua
record applications/all 4 run apps.lua --program ./fixed --faults all
record applications/stop 4 run apps.lua --program ./fixed --faults stop,delay,loss,reset

test_case "the fuzzer of Compose files"
record compose/all 4 fuzz compose.yaml --images fixed.tar --faults all --param duration=15

test_case "the fuzzers of deployments and of pods"
record deployment 2 fuzz compose.yaml --images fixed.tar --server driver.lua --param duration=8
record pods 2 fuzz "$here/pods.yaml" --images fixed.tar --server driver.lua --param duration=8
record manifest 2 fuzz "$here/pods.yaml" --images fixed.tar --faults all --param duration=15

test_case "the fuzzer of etcd"
write_case 'expect(false)'
CI=true on_etcd 1 server-build run case.lua
build=$(sed -n 's/.* replay .*--server-build \([^ ]*\).*/\1/p' out)
if [ "${REWRITE:-}" = 1 ] || grep -qF "$build" "$records"; then
    record "etcd/$build" 1 fuzz --server etcd --server-binary "$etcd" --param members=3 --param features=none \
        --param workloads=registers --param ending=none --param duration=20 \
        --faults sick_host,move_leader,compact,defrag,snapshot,disk_full,disk_error,dns,update_member,membership

    test_case "etcd with data and a YAML file"
    steps='expect(c:client():put("a b", "c")) c[1]:power_off() c[1]:restart() c:await_healthy() c:client():get("a b")'
    echo "scenario 'd' { data = 1*MiB, cluster = { members = 1 },
      run = function(c) c:await_healthy() $steps end }" >data.lua
    printf '%s\n' 'max-txn-ops: 256' 'auto-compaction-retention: "8"' >etcd.yaml
    record "etcd-data/$build" 1 run data.lua --server etcd --server-binary "$etcd" --server-config etcd.yaml
    has ' 1 held'

    test_case "the templates of requests, on etcd's v2 API"
    # Without an image, a driver's server would see the host's /usr.
    install -D "$etcd" v2/usr/bin/etcd
    ldd "$etcd" | grep -o '/[^ ]*' | xargs -I LIBRARY install -D LIBRARY v2LIBRARY
    cat >v2.lua <<'END'
return { start = "etcd --enable-v2 --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{name}:2379",
  put = "PUT :2379/v2/keys/{key} value={value}", get = "GET :2379/v2/keys/{key}?quorum=true", cluster = { members = 1 } }
END
    write_case "c:await_healthy() $steps"
    record "etcd-template/$build" 1 run case.lua --server v2.lua --image v2
    has ' 1 held'
else
    unrecorded=$build
fi

test_case "records"
if [ "${REWRITE:-}" = 1 ]; then
    finish
    cp found "$records"
elif grep -vxFf "$records" found >out; then
    fail "these are not in digests.txt: a seed now runs something else (if that is intended, use REWRITE=1)"
fi
[ -z "${unrecorded:-}" ] || skip "digests.txt has no record of this etcd and its libraries ($unrecorded)"
finish
