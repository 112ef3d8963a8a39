#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# budget.sh PROGRAM COMPILER: every command ends on a server that spins, and names it; a spin that can end does.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
"$2" -O0 -pthread -o spinner "$here/spinner.c"

# driver FILE START [FIELDS]: START is the body of `start`. `exits` saves the trial boot.
driver() {
    cat >"$1" <<END
local d = { name = "spinner", programs = { "./spinner" }, guarantees = { "progress" }, cluster = { members = 1 },
  ready = 7000, exits = { stop = 0 }, ${3:-} }
function d.start(m) $2 end
function d.get(m) return tcp(m, 7000):send("GET\\n"):read_line() end
function d.put(m) return tcp(m, 7000):send("PUT\\n"):read_line() == "OK" end
return d
END
}
driver d.lua 'return { "spinner" }'
echo 'scenario "serves" { seeds = 1, run = function(c) c:await_healthy() end }' >case.lua
echo 'experiment "serves" { seeds = 1, grid = { n = { 1 } }, run = function(c) c:await_healthy() end }' >sweep.lua

busy='the run exceeded [0-9.]*m*s of CPU time; m1: thread "spinner" .* was busy in'
stack="$busy .*spin_until_loaded < main"
set -- --server d.lua --seed-time 0.2s
test_case run
gives 3 "$stack" run case.lua "$@"
test_case fuzz
gives 3 "$stack" fuzz --seeds 1 "$@"
test_case sweep
gives 3 "$stack" sweep sweep.lua -o figures "$@"
test_case replay
gives 3 "$stack" replay case.lua --seed 1 "$@"
test_case --exhaust
gives 3 "$stack" run case.lua --exhaust crash "$@"
test_case explain
gives 3 "$stack" explain case.lua --seed 1 "$@"
test_case shrink
gives 3 "$stack" shrink case.lua --seed 1 "$@"

test_case server
gives 1 "$stack" server d.lua --seed-time 0.2s
has '^run    members start'
for mode in print fork; do
    gives 1 "$busy .*main" server d.lua --seed-time 0.2s --server-args $mode
done

test_case 'the busy member is named, not another'
driver second.lua 'return { "spinner", m.id == 2 and "compute" or "idle" }' 'cluster = { members = 3 }'
gives 3 'of CPU time; m2: thread' run case.lua --server second.lua --seed-time 0.3s

test_case 'the version probe'
driver version.lua 'return { "spinner", "idle" }' 'version = { "spinner", "--version" }'
gives 0 'the probe exceeded 0.3s of CPU time; .*spin_until_loaded' run case.lua --server version.lua --seed-time 0.3s

test_case 'a driver that sleeps for no time'
driver sleeper.lua 'while true do sleep(0) end'
gives 2 'sleeper.lua:3: sleep: an endless loop' server sleeper.lua

test_case 'time passes for a server that spins between system calls'
export FAULTLINE_COMPUTE_MS=300
set -- replay case.lua --seed 1 --server d.lua --server-args wait
gives 0 'a thread of m1 kept computing between system calls' "$@"
digest=$(tail -n 1 out)
FAULTLINE_COMPUTE_MS=600 gives 0 '^held: 1\.' "$@"
is 'the result on a host of another speed' "$digest" "$(tail -n 1 out)"

test_case 'time passes for a server that spins on the clock'
gives 0 'a thread of m1 kept computing' replay case.lua --seed 1 --server d.lua --server-args clock --seed-time 10s

test_case 'a spin that never ends is the likely cause of what fails'
echo 'scenario "serves" { seeds = 1, run = function(c) c:await_healthy { within = 2 } end }' >case.lua
gives 3 '^likely cause: m1: thread .* keeps computing between system calls, in .*spin_until_loaded' \
    run case.lua --server d.lua
finish
