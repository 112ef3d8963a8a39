#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core: PROGRAM core
# test etcd (slow, unsanitized): PROGRAM etcd
# cases.sh PROGRAM core|etcd: leases under faults of clocks, their checkpoints, and the faults that a turn leaves alone.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

restart='c:await_healthy() for _, m in ipairs(c:members()) do m:crash() end sleep(100*ms)
  for _, m in ipairs(c:members()) do m:restart() end local began = now() c:await_leader() expect(now() - began >= 0.8 * E)'

on_core() {
    test_case "a fast clock that has become true hides no early end"
    gives 1 'lease ended early' run "$here/cases/lease-on-core.lua" --jobs 1

    expiry='local leader = c:await_leader() c:client():grant(10)'
    for checks in +lease +client; do
        test_case "the leader's fast clock is an exemption, with $checks"
        write_script "$expiry leader:clock { drift = 0.5 } c:client():watch('k')
          local lease = c:client():grant(10) c:client():put('k', 'v', { lease = lease }) sleep(12)"
        gives 0 'could not fully check leases: a lease ran on a fast clock' run script.lua --checks $checks
    done

    test_case "a follower's fast clock excuses nothing, and a slow one needs no exemption"
    write_script "$expiry c:followers()[1]:clock { drift = 0.9 } leader:clock { drift = -0.05 }
      local lease = c:client():grant(10) sleep(7) lease:ttl()"
    gives 0 '1 planted, 1 detected' run script.lua --checks +client --plant early-expiry
    lacks 'exempted\|could not fully check'
    gives 0 '^detected by lease: ' replay script.lua --seed 1 --checks +client --plant early-expiry

    test_case "a slow leader that is cut off renews for longer, which is an exemption"
    write_script "local old = c:await_leader() local lease = c:client { endpoints = old, timeout = 0.3 }:grant(10)
      old:clock { drift = -0.7 } c:isolate(old) for _ = 1, 30 do lease:keepalive() sleep(0.2) end
      old:clock { drift = 0 } sleep(12)" 'cluster = { lease_fencing = false },'
    gives 0 'could not fully check leases: a deposed leader with a slow clock' run script.lua --seeds 5 --jobs 1

    test_case "a frozen clock delays a follower's timeouts"
    write_script "c:await_healthy() local m = c:followers()[1] local cli = c:client { endpoints = m, timeout = 60 }
      cli:put('a', 'b') m:clock { freeze = 6 } c:leader():power_off() sleep(0.5) cli:put('k', 'v') sleep(5)"
    gives 0 '1 held' run script.lua --seeds 3 --jobs 1

    test_case "a holder's allowance for drift is an exemption, but a greater drift is not"
    lock='c:await_healthy() local a = c:client() for _, m in ipairs(c:members()) do m:clock { drift = 0 } end
      a:clock { drift = param("drift", 0) } a:lock("l", { lease = a:grant(10) }) c:client():lock("l")'
    write_script "$lock" 'clock = { drift = 0.1 },'
    gives 0 'could not fully check locks: a lock.s holder allows' run script.lua --param drift=-0.15
    gives 1 'two holders' run script.lua --param drift=-0.4
    gives 0 '1 held' run script.lua
    lacks 'exempted\|could not fully check'

    test_case "checkpoints"
    gives 0 '9 held' run "$here/leases.lua" --jobs 1

    test_case "first_timeout"
    write_script "$restart" 'cluster = { tick = 1*ms },'
    gives 1 violated run script.lua --seeds 20
    write_script "$restart" 'cluster = { tick = 1*ms, first_timeout = "full" },'
    gives 0 '1 held' run script.lua --seeds 20
}

on_real_etcd() {
    for case in lease-after-turn lease-after-slow-clock; do
        test_case "$case"
        on_etcd 1 'lease ended early' run "$here/cases/$case.lua" --seed 1
    done

    test_case "a turn ends only its own faults"
    on_etcd 0 '7 held' run "$here/turns.lua" --jobs 1

    test_case "first_timeout is a flag of etcd"
    write_script "$restart" 'cluster = { first_timeout = "full" },'
    on_etcd 0 '1 held' run script.lua
    write_script "$restart"
    on_etcd 1 violated run script.lua --seeds 3 --jobs 1
}

write_script() { echo "scenario 'case' { seeds = 1, ${2:-} run = function(c) $1 end }" >script.lua; }

if [ "$2" = core ]; then on_core; else on_real_etcd; fi
finish
