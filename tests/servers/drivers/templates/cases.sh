#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# cases.sh PROGRAM: faultline server, the fuzzer and the table on a small Raft store.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

# plain LUA: d.lua is the driver of functions, changed.
plain() { printf 'local d = require "plain_driver"\n%s\nreturn d\n' "$1" >d.lua; }
named='function d.leader(m) return tonumber(tcp(m, 7000):send("LEADER\n"):read_line()) end'

test_case "a right driver passes, with local reads and without slashes in keys"
plain 'd.guarantees = { "durability", "store", "progress", "failover" }'
gives 0 '^ok  *members restart' server d.lua --server-args 'local-reads flat-keys'

test_case "a hint follows from what failed"
plain "$named"
gives 1 "hint: .* otherwise the server's reads are stale" server d.lua --server-args local-reads
has 'request: get on m.: .GET '
has 'reply: .\(ABSENT\|VALUE first\)'
lacks '0\.0\.0\.0\|redirect()'
plain "$named"' local get = d.get; function d.get(...) get(...) end'
gives 1 "hint: .*the driver's get is wrong" server d.lua
has 'reply: .VALUE 631'

test_case "the fuzzer restarts no member of a server in memory"
kv 'memory flat-keys' 'tolerates = { crash = false }'
gives 0 '1 held' fuzz --server d.lua --seeds 3 --jobs 1
lacks 'needs a restart'

test_case "its table has pauses"
gives 0 '^The leader is paused  *[12]\.[0-9] s' run --brief --seeds 1 --jobs 1 --server d.lua
has '^A follower is paused  *0 s'
has '^Bootstrap: late start  *[0-9]'

test_case "--faults keeps the sequences that it allows"
plain "$named"
gives 1 'not linearizable' fuzz --server d.lua --server-args 'memory early-reads' --faults partition,late --seed 16 \
    --fail-fast --jobs 1 --json report.json
has '"sequence": *"[a-z_,]*unannounced_commit\|sequence=[a-z_,]*unannounced_commit' report.json
lacks 'crashes\|power'

test_case "members join once the first serves"
short 'python3 -S web.py {join}' 'PUT :8080/kv/{key} {"value":"{value}"}' 'GET :8080/kv/{key}' \
    'join = "join-{id}", cluster = { members = 2 }, guarantees = {}'
plays 0 'm2 did not show another' 'c[2]:crash(); c[2]:restart(); sleep(1)'
gives 0 'm2 .*web.py join-2$' replay case.lua --seed 1 -v --server d.lua
has 'm2 .*web.py$'
lacks join-1
finish
