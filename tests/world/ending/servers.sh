#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test deadlines: PROGRAM CC deadlines
# test hindrances: PROGRAM CC hindrances
# test leaders: PROGRAM CC leaders
# test probes: PROGRAM CC probes
# test refusals: PROGRAM CC refusals
# servers.sh PROGRAM COMPILER PART: short runs of a tiny server give the rules of the ending the right facts.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
"$2" -O0 -o store "$here/store.c"
cp "$here/flawed_driver.lua" .

# driver FLAW [CHANGE]: both are Lua. The first sees `kind` and `key`, and the second the driver `d`.
driver() { echo "local d = require 'flawed_driver'(function(kind, key) $1 end) ${2:-} return d" >d.lua; }

# plays STATUS PATTERN BODY [OPTIONS]: each member serves a client before the body.
plays() {
    echo "scenario 'case' { ${4:-} run = function(c) sleep(2*s)
        for i = 1, 3 do local cli = c:client { endpoints = c[i] } expect(cli:put('k', 'v')) cli:get('k') end $3 end }" >case.lua
    gives "$1" "$2" replay case.lua --server d.lua --seed 1
}

held='^held'
restart='c[3]:crash() c[3]:restart() sleep(1*s)'
unrecovered='a member did not return to service: m3'
hindered='served steadily only after the removal'

probes() {
    test_case "a restarted member must serve again"
    driver ''
    plays 0 "$held" "$restart c[1]:disk { sync = 20*ms }"
    lacks "$hindered"
    driver 'if kind == "get" then fail("no") end'
    plays 1 "$unrecovered served 0 of [0-9]* reads" "$restart"
    driver 'if kind == "put" then sleep(3500*ms) end'
    plays 1 "$unrecovered served 0 of [0-9]* writes" "$restart"
}

hindrances() {
    test_case "a hindrance is removed once, and excuses only what ends with it"
    driver 'if kind == "put" then sleep(3500*ms) end'
    plays 1 "$unrecovered" "$restart c[2]:clock { drift = 50*ppm } c:link(c[1], c[2], { latency = 2*ms })"
    lacks "$hindered"
    plays 1 "$unrecovered" "$restart c:link(c[1], c[2], { latency = 1*s })"
    driver ''
    plays 0 "$hindered" "$restart c[1]:disk { sync = 3200*ms }"
}

deadlines() {
    test_case "a final read that fails is tried again"
    driver 'if key == "k" and now() < 12*s then fail("no") end'
    plays 0 "$held" "$restart"

    test_case "the probes may outlast the time limit"
    driver ''
    plays 0 "$held" "$restart" 'limit = 6*s,'

    test_case "without the guarantee of progress, a member that does not recover is no pass"
    driver 'if kind == "put" and now() > 5*s then fail("no") end' 'd.guarantees = { "history" }'
    plays 3 'does not guarantee progress' "c:measure_failure(function() $restart end)"
}

leaders() {
    test_case "two leaders need a declaration"
    driver '' 'function d.leader(m) return m.name end d.guarantees = { "history" }'
    plays 3 'both still lead after healing' ''
    plays 0 'which the scenario intends' '' 'intends = { "several_clusters" },'
    plays 0 "$held" '' 'tolerance = "exceeded",'
    lacks 'several clusters'
    driver '' 'function d.leader(m) return m.name end d.several_leaders = true'
    plays 0 "$held" ''

    test_case "a stall without the guarantee of progress leaves the final reads undone"
    driver '' 'function d.leader(m) return m.name end d.guarantees = { "durability" }'
    plays 3 'the final reads are impossible after healing' ''
}

refusals() {
    test_case "a healthy cluster must not keep failing a request"
    driver 'if kind == "put" and key == "bad" then reject("no") end' 'function d.leader() return "m3" end'
    failing="$restart local cli = c:client { endpoints = c[3], timeout = 2*s } cli:put('k', 'v')
        for _ = 1, 4 do cli:put('bad', 'v') sleep(10*s) end"
    plays 1 'keeps failing a request: m3' "$failing"
    plays 0 "$held" "$failing" 'intends = { "failed_requests" },'
    plays 0 "$held" "$failing" 'tolerance = "exceeded",'
}

"$3"
finish
