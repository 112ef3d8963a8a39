#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM COMPILER: the contract of Lua drivers, on servers of the test's own.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
requires gnuplot
cp "$root"/tests/servers/server/drivers/*.lua .
ln -s "$root/scenarios" scenarios
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# variant LUA: d.lua is the correct driver `d`, changed on line 2.
variant() { printf 'local d = require "memory_driver"; local get, put = d.get, d.put\n%s\nreturn d\n' "$1" >d.lua; }
# checks STATUS PATTERN LUA [ARGUMENT…]
checks() { variant "$3" && want=$1 text=$2 && shift 3 && gives "$want" "$text" server d.lua "$@"; }
# fuzzes STATUS PATTERN LUA [SEEDS]
fuzzes() { variant "$3" && gives "$1" "$2" fuzz --server d.lua --seeds "${4:-1}" --jobs 1 --fail-fast; }
# holds LUA
holds() { variant "$1" && gives 0 '1 held' fuzz --server d.lua --seeds 3 --jobs 1; }
# plays STATUS PATTERN BODY [DRIVER]
plays() {
    echo "scenario 'case' { seeds = 1, run = function(c) local cli = c:client {}; $3 end }" >case.lua
    gives "$1" "$2" run case.lua -v --server "${4:-d.lua}"
}

test_case "a tool is found beside --server-binary"
mkdir release
cp echo release/server
variant 'd.programs[2] = "echo-tool"'
ends_saying 2 echo-tool run scenarios/procedures/first-start.lua --server d.lua --server-binary release/server
cp echo release/echo-tool
ends 0 run scenarios/procedures/first-start.lua --server d.lua --server-binary release/server
test_case ""

checks 0 'nondeterminism: none in 4' ''
gives 0 'needs membership changes' run scenarios/servers/failures --server d.lua --seeds 1 --jobs 1 -v
fuzzes 0 '2 scenarios: .* 0 did not' '' 10
variant 'd.cluster = { members = 2, election = 200*ms }'
gives 0 '9 held' run scenarios/servers/failures --server d.lua --seeds 1 --jobs 1
variant ''
plays 0 '1 held' 'for _, k in ipairs { "http", "encodings", "fuzz", "exec" } do expect(cli:get(k) == "passed") end' \
    library_driver.lua
plays 0 '1 held' 'c:load { rate = 50, mix = { get = 1, put = 1, delete = 1, lease = 2 } }; sleep(9); c:await_converged()'
plays 3 'needs key ranges' 'cli:range("a", "b")'
plays 3 'needs watches' 'cli:watch("a")'

# Each guarantee finds its bug, and only if it is declared.
stale='local old = {}; function d.get(m, k) local v = old[k]; old[k] = get(m, k); if now() < 9 then return v end return old[k] end'
fuzzes 1 'not linearizable' "$stale d.guarantees = { 'history' }"
holds "$stale d.guarantees = { 'durability', 'store', 'progress' }"
fuzzes 1 'acknowledged write lost' 'd.guarantees = { "durability" }; function d.put(...) return random(9) == 1 or put(...) end'
fuzzes 1 'compare-and-swap' 'function d.cas(m, k, old, new) local v = get(m, k); sleep(1*ms); return v == old and put(m, k, new) end' 3..3
fuzzes 1 'members disagree' 'd.guarantees = { "store" }; function d.get(m, k) return m.id > 1 and get(m, k) or nil end'
fuzzes 1 'lease ended early' 'local grant = d.grant; function d.grant(m, ttl) return grant(m, ttl / 2) end'
variant 'function d.ready(m) return m.incarnation == 1 end'
plays 1 'm2 is not ready' 'c:await_healthy(); c[2]:crash()'
variant 'd.guarantees = { "durability" }; function d.ready(m) return m.incarnation == 1 end'
plays 3 'final reads are impossible' 'c:await_healthy(); c[2]:crash()'

# Outcomes, redirects and processes.
variant 'function d.connect(m) local s = tcp(m, 80):send("x"); sleep(0.05); return s end
    function d.put(s, k, v) if k == "k" then s:send("y") end return put(s, k, v) end'
plays 0 '1 held' 'c:await_healthy(); expect(not cli:put("k", "v"))'
holds 'function d.put(...) return put(...) and random(3) > 1 or fail("lost reply") end'
fuzzes 1 'not linearizable' 'function d.put(...) return put(...) and random(3) > 1 or reject("wrongly") end'
checks 0 '^ok.*each operation' 'd.guarantees = { "history", "durability", "progress" } -- Only m3 writes.
    function d.put(m, ...) if m.id ~= 3 then redirect(m.id == 1 and "m3:80" or nil) end return put(m, ...) end'
# shellcheck disable=SC2016 # The wrapper expands it.
printf '#!/usr/bin/env sh\nmkdir -p /data/a && exec "$(dirname "$0")/echo"\n' >run.sh
wrapped='d.programs = { "./run.sh", "./echo", "mkdir", "dirname" }; function d.start() return { "run.sh" } end'
checks 2 'chmod +x' "$wrapped"
chmod +x run.sh
checks 0 '^ok.*restart' "$wrapped"
variant 'd.programs[2] = "sleep"; function d.start() return { "echo" }, { "sleep", 2 } end'
plays 1 'exited unexpectedly' 'sleep(3)'
failing='{ "sh", "-c", "echo cause; sleep 2; exit 1" }' other='{ "sh", "-c", "sleep 1; echo noise; sleep 9" }'
for commands in "$failing, $other" "$other, $failing"; do
    variant "d.programs = { 'sh', 'sleep' }; function d.ready() return true end function d.start() return $commands end"
    plays 1 'exit status 1 after: cause' 'sleep(3)'
done
checks 0 'unsupported system calls: "msgget"' '' --server-args msgget
checks 0 'unsupported system calls: none' 'd.optional_calls = { "msgget" }' --server-args msgget
if grep -qw rdrand /proc/cpuinfo; then
    checks 1 'the instruction rdrand in .*/echo' '' --server-args rdrand
    grep -q 'at the system call write' out || fail "the divergence is not located"
fi

# Mistakes.
checks 2 'd.lua:2: .*near' 'local = 1'
checks 2 'd.lua:2: garantees: .*expected "guarantees"' 'd.garantees = {}'
checks 2 'd.lua:2: guarantees: .*one of: history' 'd.guarantees = { "linearizable" }'
checks 2 'd.lua:1: put: .*expected a function' 'd.put = nil'
checks 2 'd.lua:2: programs: cannot find "./none"' 'd.programs = { "./none" }'
checks 2 'd.lua:2: mounts: cannot find' 'd.mounts = { ["/app"] = "none" }'
checks 2 'd.lua:2: tcp: can be called only inside' 'tcp(1, 80)'
checks 2 'd.lua:2: start: the program must be listed' 'function d.start() return { "ls" } end'
checks 2 'd.lua:2: start: word 2' 'function d.start(m) return { "echo", m.host, "x" } end'
checks 2 'stay in the foreground' 'd.programs = { "true" }; function d.start() return { "true" } end'
checks 1 'nothing listens on port 81' 'd.ready = 81'
checks 2 'd.lua:2: leader: .*expected a member' 'function d.leader() return "node-1" end'
checks 2 'd.lua:2: put: .*return true' 'function d.put() end'
checks 2 'd.lua:2: get: .*fail()' 'function d.get() return nil, "error" end'
checks 2 'd.lua:2: .*did you mean "http"' 'function d.get() htpp() end'
checks 2 'd.lua:2: json.decode' 'function d.get() return json.decode("<") end'
checks 2 'd.lua:2: tcp: port' 'function d.get(m) return tcp(m) end'
checks 2 'd.lua:2: endless loop' 'function d.get() while true do local _ = ("x"):rep(100):rep(1000) end end'

# Identity and bundles.
variant ''
echo 'experiment "e" { grid = { n = { 1 } }, seeds = 1, run = function(c) c:await_healthy(); record("t", now()) end }' >e.lua
gives 0 '' sweep e.lua --server d.lua -o results
gives 0 written bundle results
tar -tf results.tar.gz | grep -q scripts/memory_driver.lua || fail "the bundle lacks the driver's module"
gives 2 'pass --server yourself' verify results.tar.gz
gives 0 '' verify results.tar.gz --server d.lua
gives 0 '' fuzz --server d.lua --seeds 1 --db runs.db
echo '-- changed' >>memory_driver.lua
gives 2 'server-build' fuzz --server d.lua --db runs.db --resume
variant 'd.mounts = { ["/app"] = "." }'
gives 0 '' fuzz --server d.lua --seeds 1 --db mounted.db
gives 0 '' fuzz --server d.lua --db mounted.db --resume
: >server.py
gives 2 'server-build' fuzz --server d.lua --db mounted.db --resume
mv d.lua gone.lua
gives 3 'd.lua: cannot be read' verify results.tar.gz --server d.lua

gives 0 'created new/driver.lua' server --new new
gives 2 'exists' server --new new
if [ -x /usr/bin/python3 ]; then
    set -- run scenarios/servers/failures --filter 'lose power' --server new/driver.lua --seeds 2 --jobs 1
    gives 0 '1 held' "$@"
    gives 1 'acknowledged write lost\|not linearizable' "$@" --server-args --no-sync --fail-fast
fi
finish
