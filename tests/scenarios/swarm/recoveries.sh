#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# recoveries.sh PROGRAM COMPILER: the drivers' fuzzer interrupts each recovery, with faults that the driver tolerates.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" "$root/tests/campaign/exhaust/store_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"
sed 's/"first1"/"sequence"/' "$root/tests/campaign/exhaust/store.c" >store.c
"$2" -o store store.c

# struck RECOVERY: the number of its steps with a fault, from r.json.
struck() {
    python3 -c 'import json, sys
print(sum(n > 0 for n in json.load(open("r.json"))["scenarios"][0]["recoveries"][sys.argv[1]].values()))' "$1"
}

test_case "the default campaign finds a start that must not be interrupted"
set -- fuzz --server store_driver.lua --jobs 1 --param workloads=inserts
gives 0 '^ *points interrupted: .*shutdown [1-9][0-9]* of [1-9]' "$@" --seeds 12 --server-args stops-slowly
lacks 'recoveries never reached: .*\(catch-up\|restore\)' # They do not apply to a single member.
gives 1 'note: [a-z]* of m1 during its start, at: .* /data/' "$@" --server-args rewrites --seed 1 --fail-fast -v
has '^durability: \|^history: '
has '^ *steps interrupted: .*start [1-9]'

test_case "shrink records the strikes, and not the fuzzer that chose them"
gives 1 'out of time' shrink last --jobs 1 --time 1us -o small.lua
! grep -q 'line_template\|listener' small.lua || fail "the reduced scenario has the fuzzer's code"
has ':\(crash\|stop\|power_off\)()' small.lua

test_case "the default campaign finds a shutdown that must not be interrupted"
gives 1 'note: [a-z]* of m1 during its shutdown, at: .* /data/' "$@" --server-args rewrites-at-stop --seed 6 --fail-fast

test_case "chosen faults replace the recoveries"
gives 0 '1 held' fuzz --server store_driver.lua --seeds 4 --jobs 1 --faults pause --server-args rewrites
! grep -q 'points interrupted\|never reached' out || fail "expected no recovery"
gives 2 'has no catch-up to interrupt' fuzz --server store_driver.lua --seeds 1 --param recovery=catch-up

# A member of this cluster syncs two files as it starts, and two as it meets a leader.
cat >synced.lua <<'LUA'
local d = require "quorum_driver"
local start, status = d.start, d.status
d.programs[2] = "sync"
local function save(name)
  write_file("/data/" .. name, "")
  exec { "sync", "/data/" .. name }
end
function d.start(m)
  save "lock"
  save "started"
  return start(m)
end
function d.status(m)
  local found = status(m)
  if found.leader and m.known ~= found.leader then
    save "joining"
    save "joined"
  end
  m.known = found.leader
  return found
end
return d
LUA
# recovers STATUS PATTERN RECOVERY CHANGE: CHANGE alters the driver `d`.
recovers() {
    printf 'local d = require "synced"\n%s\nreturn d\n' "$4" >d.lua
    gives "$1" "$2" fuzz --server d.lua --param recovery="$3" --seeds "${5:-1}" --jobs 1 --json r.json --fail-fast -v \
        --param bootstrap_faults=false --param workloads=inserts
}

for recovery in start catch-up 'change of leader' 'change of membership' bootstrap restore; do
    test_case "a correct cluster survives faults in a $recovery, and then needs the victim"
    seed_count=1
    [ "$recovery" != catch-up ] || seed_count=4 # This server's catch-up writes only in some rehearsals.
    recovers 0 "^ *[1-9][0-9]* faults\? in a $recovery: before:sync /data/" "$recovery" '' $seed_count
    [ "$(struck "$recovery")" -gt 0 ] || fail "the JSON report has no fault at a step"
    [ "$recovery" = 'change of membership' ] || has '[1-4] runs\?: a write needed a member whose recovery was interrupted'
done

test_case "a member that an interrupted catch-up leaves stuck violates progress, which shows each member"
recovers 1 '^progress: .* is not ready or does not follow the leader' catch-up 'local status = d.status
d.programs[3] = "rm"
function d.status(m)
  local found = status(m)
  if read_file("/data/joining") then exec { "rm", "/data/joining" } end
  return found
end
function d.ready(m) return not (now() > 5 and m.incarnation > 1 and read_file("/data/joining")) and tcp(m, 80) end' 4
has 'note: m[123] is not ready'
has 'note: m[123] is leader, term [0-9]*, commit [0-9]*'

test_case "a first start is not killed, and no power fails, unless the driver tolerates that"
recovers 0 'faults\? in a bootstrap' bootstrap 'd.tolerates = { interrupted_bootstrap = false, power_loss = false }' 3
! grep -q '^faults injected:.*power_off' out || fail "expected no power loss"
for seed in 1 2 3; do
    gives 0 'of m[123] during its bootstrap' replay "$root/scenarios/swarm/drivers.lua" --server d.lua --seed $seed -v \
        --param recovery=bootstrap --param bootstrap_faults=false
    ! grep -q '\(kill\|stop\) of m[123] during' out || fail "expected only mild faults"
done

test_case "steps have no numbers, times or quoted values"
cp -RL "$root/scenarios/swarm" .
cat >swarm/case.lua <<'LUA'
local steps = require "programs.steps"
scenario "templates" { seeds = 1, run = function()
  expect(steps.line_template '[7] 2024/01/01 00:00:01 [INF] Restored 36 messages for "a b" in 2s' == "log Restored messages for in")
  expect(steps.line_template '{"level":"info","ts":1.5,"msg":"saved snapshot","index":7}' == "log saved snapshot")
  expect(#steps.line_template(("\xff\0word "):rep(1000)) == 60)
  expect(steps.path_template "/data/wal/0000-00a1.wal" == "/data/wal/N.wal")
end }
LUA
gives 0 '1 held' run swarm/case.lua
runs 2 'expected a name of 1 to 40 bytes without a colon' 'recovery_step("a: b", "c")'

test_case "a flush makes unsynced data durable"
echo 'scenario "flush" { seeds = 8, run = function(c)
    c:await_healthy() expect(c:client():put("k", "v"))
    if param("flush", true) then c[1]:disk { flush = true } end
    c[1]:power_off() end }' >flush.lua
gives 0 '1 held' run flush.lua --server store_driver.lua --server-args no-sync --jobs 1
gives 1 '^durability: \|^history: ' run flush.lua --server store_driver.lua --server-args no-sync --jobs 1 --param flush=false
runs 2 'flush needs real programs' 'c[1]:disk { flush = true }'
finish
