#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core (slow, unsanitized): PROGRAM CC core
# test etcd (slow, unsanitized): PROGRAM CC etcd
# test driver (slow, unsanitized): PROGRAM CC driver
# test application (slow, unsanitized): PROGRAM CC application
# left_in_force.sh PROGRAM COMPILER core|etcd|driver|application: a correct system is never violated because a fault is
# left in force. What healing leaves gives an exemption or "not judged", with the fault's name. A mild fault excuses nothing.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
requires sqlite3
rows=$here/left_in_force.lua
seed=${FAULTLINE_LAW_SEED:-1}
removed='removal of a slow disk, link or clock that the scenario had left in place'

# is_never_blamed SEEDS ARGUMENT…
is_never_blamed() {
    last=$((seed + $1 - 1))
    shift
    [ "${FAULTLINE_DEEP:-}" != 1 ] || last=$((seed + 10 * (last - seed + 1)))
    rm -f runs.db
    capture "$PWD/out" "$faultline" run "$rows" --seeds "$seed..$last" --db runs.db "$@"
    has ' held'
    is "blamed runs" "" "$(sqlite3 runs.db "SELECT scenario, seed, sentence FROM runs
        WHERE verdict != 'held' AND sentence NOT LIKE '%; note: known bug %'
        AND sentence NOT LIKE '%a fault outlasted the healing: %(%)%'")"
}

# shard_of COUNT: the core runs every row. A real program runs the share that the seed chooses, or all in a deep test.
shard_of() {
    if [ "${FAULTLINE_DEEP:-}" = 1 ]; then echo 1/1; else echo $((seed % $1 + 1))/"$1"; fi
}

on_core() {
    test_case "each row of the table has a scenario, but for requests and the faults of containers"
    sed -n 's/^FAULT([A-Z_]*, "\([a-z_]*\)".*/\1/p' "$root/sim/world/faults/faults.def" | sort >table
    "$faultline" list "$rows" | sed -n 's/^  \([a-z_]*\)[ :].*/\1/p' | sort -u >covered
    is "rows without one" "back_off compact defrag delete evict membership move_leader node_loss probe_kill recreate \
redeploy rollout snapshot update_member volume_loss" "$(comm -23 table covered | paste -sd ' ')"

    test_case "the core's checkers"
    is_never_blamed 4 --tag core
    test_case "the client-side checkers"
    is_never_blamed 1 --tag core --checks +client

    test_case "a message that left under a long delay holds up its link"
    gives 3 "$removed: late" run "$rows" --scenario 'late: latency of links' --seed 4546748 # Its load never succeeds.

    test_case "the exemption names the fault"
    runs 0 "$removed: storm (all traffic is slow)" 'c:await_healthy() c:network { latency = 3*s } sleep(20*s)'

    test_case "a mild fault earns none"
    runs 0 held 'c:await_healthy() c:network { latency = 40*ms } c[1]:disk { sync = 8*ms } c[2]:clock { drift = 0.05 }'
    lacks exempt

    test_case "a backlog beyond the time limit is not judged"
    runs 3 'a fault outlasted the healing: storm' 'c:await_healthy() c:network { latency = 2*hour } sleep(1*s)' 'limit = 1*hour,'

    test_case "a long run keeps the fault that is in force"
    runs 0 "$removed: storm" 'c:await_healthy() for _ = 1, 2100 do c[1]:clock { jump = 1*ms } end
        c:network { latency = 3*s } sleep(20*s)'

    test_case "a run refuses the cut of a member that is down, however it went down"
    for how in stop crash power_off; do
        runs 3 'had nothing to act on' "c:await_healthy() local m = c:followers()[1] m:$how()
            eventually(function() return not m.alive end) c:isolate(m) sleep(5*s)
            expect(c:client { endpoints = c:leader() }:put('k', 'v')) c:heal() m:restart()"
    done
    runs 0 held "local m = c:await_leader() m:stop() c:isolate(m) sleep(9*s) c:heal() m:restart()
        expect(c:client():put('k', 'v'))"
}

on_etcd_rows() {
    test_case "etcd"
    set -- --param long=120 --server etcd --server-binary "$etcd" --known shipped
    is_never_blamed 1 --tag only_etcd "$@"
    is_never_blamed 1 --tag etcd --shard "$(shard_of 8)" "$@"

    test_case "a skew steps the clock back, as a jump does"
    capture "$PWD/out" "$faultline" run "$rows" --scenario skew --seed 4546721 "$@"
    has '^1 scenario: '
    lacks '^new findings'

    test_case "a limit on the disk's bandwidth begins and ends"
    echo 'scenario "limit" { run = function(c)
      local leader = c:await_leader()
      local cli = c:client { endpoints = leader }
      local function time() local began = now() expect(cli:put("k", ("x"):rep(64*KiB))) return now() - began end
      expect(time() < 50*ms)
      for _, m in ipairs(c:members()) do m:disk { bandwidth = 256*KiB } end
      expect(time() > 250*ms)
      for _, m in ipairs(c:members()) do m:disk { bandwidth = 0 } end
      expect(time() < 50*ms)
    end }' >limit.lua
    on_etcd 0 held run limit.lua --seed "$seed"
    gives 0 held run limit.lua --seed "$seed"
}

on_driver() {
    # shellcheck source=tests/servers/server/raft/common.sh
    . "$root/tests/servers/server/raft/common.sh"
    build_raft "$cc"
    test_case "a server with a driver"
    is_never_blamed 1 --tag driver --shard "$(shard_of 3)" --param long=600 --server driver.lua

    test_case "the writes that a slow disk has queued outlast its removal"
    gives 3 "$removed: disk_slow" run "$rows" --scenario 'disk_slow: writes' --seed 4546727 --param long=600 \
        --server driver.lua
}

on_application() {
    set -- run "$here/application_under_fault.lua" --program "$here/needs_store.py"
    test_case "a severe fault excuses an application, and the waiver names it"
    on_etcd 0 ' 0 did not' "$@" --tag severe --json report.json
    for kind in loss late storm bad_link mtu disk_slow disk_bandwidth disk_stall pause isolate delay port_cut; do
        has "a1 need not recover: $kind (" report.json
    done

    test_case "a mild fault excuses no application"
    on_etcd 1 ' 0 held' "$@" --tag mild
    lacks 'need not recover'
}

case $3 in
etcd) on_etcd_rows ;;
*) "on_$3" ;;
esac
finish
