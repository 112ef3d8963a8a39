#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test plain (slow): PROGRAM CC plain
# test correct (slow): PROGRAM CC correct
# test fuzz (slow): PROGRAM CC fuzz
# test others (slow): PROGRAM CC others
# leases.sh PROGRAM COMPILER plain|correct|fuzz|others: both ends of a lease are checked, in scenarios without assertions.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
CC=$2 sh "$root/tests/flaws/leases/prepare.sh"

# plays STATUS PATTERN FLAW SCENARIO [DRIVER]
plays() { gives "$1" "$2" run plain.lua --server "${5:-driver.lua}" --server-args="--$3" --scenario "$4"; }

# write_case BODY
write_case() {
    echo "scenario 'case' { seeds = 1, run = function(c) c:await_healthy(); local cli = c:client(); $1 end }" >case.lua
}

plain() {
    sed 1d "$root/tests/flaws/leases/flaws.csv" >flaws
    while IFS=, read -r flaw _ scenario finding _; do
        test_case "$flaw, in $scenario"
        plays 1 "^lease: $finding" "$flaw" "$scenario"
    done <flaws

    test_case "a step of the wall clock forward, and a late lease that the scenario reads"
    plays 1 '^lease: lease ended early' wall-clock clock-forward
    has "Faultline's check of lease"
    plays 1 '^lease: lease did not expire' only-on-write polled
}

correct() {
    for variant in none ok-on-access ok-leader-timers ok-scan-each-second; do
        test_case "the correct variant $variant"
        gives 0 '14 held' run plain.lua --server driver.lua --server-args="--$variant"
    done
}

# tests/flaws measures how soon a campaign finds each flaw. These are seeds that find them.
fuzz() {
    for pair in timer-after-write:9 one-key-deleted:1 queue-by-grant:3 renewal-adds:4 revoke-ignored:1 revoke-in-memory:2 \
        id-reused:4 stays-attached:2 wall-clock:4 deposed-renews:4; do
        test_case "the default fuzzer finds ${pair%:*}"
        gives 1 '^lease: ' fuzz --server driver.lua --server-args="--${pair%:*}" --seed "${pair#*:}" \
            --scenario "swarm: server with a driver"
    done
}

others() {
    test_case "the report counts the leases that were seen at each end"
    write_case 'for _, ttl in ipairs { 3*s, 5*s, 10*hour } do cli:put("k" .. ttl, "v", { lease = cli:grant(ttl) }) end'
    gives 0 'leases with keys: 3; seen just before the earliest end: 2; seen gone: 2' run case.lua --server driver.lua -v

    test_case "a CI log leaves those counts to -v"
    (
        export CI=true
        gives 0 '^checked: .*leases' run case.lua --server driver.lua
        lacks 'leases with keys'
    )

    test_case "Faultline's reads count in no metric"
    write_case 'cli:put("k", "v", { lease = cli:grant(3*s) })
      local before = c:leader().requests_served
      sleep(20*s)
      expect(before > 0 and c:leader().requests_served == before)'
    gives 0 'seen gone: 1' run case.lua --server driver.lua -v

    test_case "a driver may declare a shorter grace period"
    write_case 'sleep(36*s); cli:put("k", "v", { lease = cli:grant(3*s) }); sleep(60*s)'
    gives 0 '1 held' run case.lua --server driver.lua --server-args=--scan-each-minute
    echo 'local driver = require "driver"; driver.lease_grace = 5*s; return driver' >prompt.lua
    gives 1 '^lease: lease did not expire' run case.lua --server prompt.lua --server-args=--scan-each-minute
    gives 0 '1 held' run case.lua --server prompt.lua --server-args=--ok-scan-each-second
    echo 'local driver = require "driver"; driver.lease_grace = 31*s; return driver' >lenient.lua
    gives 2 'lease_grace' run case.lua --server lenient.lua

    test_case "a fault excuses a late lease only if it hinders the cluster, and only for its own time"
    hold='cli:put("k", "v", { lease = cli:grant(3*s) })'
    write_case "$hold; for _, m in ipairs(c:followers()) do m:pause() end; sleep(90*s)"
    gives 0 '1 held' run case.lua --server driver.lua
    gives 1 '^lease: lease did not expire' run case.lua --server driver.lua --server-args=--ttl-in-minutes
    write_case "$hold; c:followers()[1]:crash(); sleep(60*s)"
    gives 1 'lease did not expire.*expected them gone by [34][0-9]\.' run case.lua --server driver.lua --server-args=--ttl-in-minutes

    test_case "only the clock of the leader that ended a lease excuses its early end"
    gives 1 'lease ended early' run "$root/tests/servers/drivers/paused_leader.lua"
    has '5 violated'
}

"$3"
finish
