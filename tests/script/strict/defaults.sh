#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# defaults.sh PROGRAM: without any option, a broken scenario fails and an unusual but correct one holds.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

while read -r name expected_status text; do
    test_case "$name"
    gives "$expected_status" "$text" run "$here"/defaults/*/"$name"-*.lua --seeds 5 --jobs 1
done <<'END'
b01 2 "odl" is not defined
b02 2 second argument
b03 2 has no unit
b04 2 succeeded
b05 2 failed
b06 2 run returned false
b07 3 no_quorum
b08 3 failed_requests
b09 3 skipped_assertion
b10 2 method
b11 3 idle_fault
b14 2 nothing calls the function "verify"
b15 2 await
b16 2 number
b17 3 idle_trigger
b18 1 load.p99
b19 2 load.failed + load.unknown
b20 3 none reached the call in line 4
o03 2 message
o09 2 assign it to _
o16 0 too few runs to tell
o20 3 no_quorum
END
for name in o01 o02 o04 o05 o06 o07 o08 o10 o11 o12 o13 o17 o18 o19; do
    test_case "$name"
    gives 0 '1 held' run "$here"/defaults/unusual/"$name"-*.lua --seeds 1 --jobs 1
done

test_case "an assertion declares a failure by each way that leads to it, and by no other"
huge='local cli, huge = c:client(), string.rep("x", 2*MiB)'
while read -r expected_status body; do
    test_case "$body"
    runs "$expected_status" '' "$huge $body"
done <<'END'
0 expect(cli:put("k", huge) == false)
0 local _, err = cli:put("k", huge) expect(err.code == "request too large")
0 local function try() return cli:put("k", huge) end expect(not try())
0 local function refused(ok) expect(ok == false) end refused(cli:put("k", huge))
0 expect(cli:async("put", "k", huge):await() == false)
0 always(function() return not cli:put("k", huge) end, { during = 1*s, every = 500*ms })
0 local n = 0 for _ = 1, 3 do if not cli:put("k", huge) then n = n + 1 end end expect(n == 3)
0 if cli:put("k", huge) then expect(false, "it was accepted") end expect(c:await_leader().alive)
3 cli:put("k", huge) expect(cli:get("k") == nil)
3 local ok = cli:put("k", huge) note(tostring(ok)) expect(c:await_leader().alive)
3 local acked = {} if cli:put("k", huge) then acked[1] = "k" end expect(#cli:get("k", { prefix = true }) == #acked)
END

test_case "an assertion on a load's counts declares its failures"
dead='c:await_healthy() local l = c:load { rate = 5, value = 1*MiB, mix = { put = 1 } } sleep(1*s) l:stop()'
runs 0 '' "$dead expect(l.ok == 0)" 'cluster = { max_request = 1000 },'
runs 3 failed_requests "$dead expect(l.offered > 0)" 'cluster = { max_request = 1000 },'

test_case "a callback must fire if it, or a function that it calls, injects a fault"
late='c:await_healthy() local n = 0 local function kill(m) m:crash() end local kinds = { kill }'
runs 0 '' "$late at('role:leader', function() n = n + 1 end) sleep(1*s) expect(n == 0 and #kinds == 1)"
runs 0 '' "$late when(function(m) return m.term > 9 end, function() n = 1 end) expect(n == 0 and #kinds == 1)"
runs 0 '' "$late local function count() n = #kinds end at('role:leader', function() count() end) expect(n == 0)"
runs 3 idle_trigger "$late at('role:leader', function(m) kill(m) end) expect(n == 0 and #kinds == 1)"
runs 3 idle_trigger "$late at('role:leader', function(m) kinds[n + 1](m) end) expect(n == 0)"

test_case "a fault that a setting or the seed leaves out is no mistake"
runs 0 '' 'if param("crash", false) then c:await_leader():crash() end expect(c:client():put("k", "v"))'
runs 3 idle_fault 'local leader = c:await_leader() expect(c:client():put("k", "v")) if leader then return end leader:crash()'
runs 0 '' 'expect(c:client():put("k", "v")) if not param("crash", false) then return end c:await_leader():crash()'
runs 2 'add the step -1' 'for i = 3, 1 do c[i]:stop() end'
runs 0 '' 'for i = 3, 1, -1 do expect(c:client():put("k", i)) end'
runs 0 '' 'if random(1000) == 1 then c:await_leader():crash() end expect(c:client():put("k", "v"))'
runs 3 idle_fault 'for _, m in ipairs(c:leaders()) do m:crash() end expect(c:client():put("k", "v"))'

test_case "strict = false turns off only the checks of the Lua, for its own scenario"
sloppy='expect(c:client():put("k", "v"), 5) expect(odl == nil)'
runs 0 '1 held' "$sloppy" 'strict = false,'
lacks warning
gives 2 '"odl" is not defined' run case.lua --strict
echo 'scenario "other" { run = function(c) expect(c:client():put("k", "v")) end }' >>case.lua
gives 0 '2 held' run case.lua --seeds 1
echo 'scenario "third" { run = function(c) expect(c:client():put("k", odl)) end }' >>case.lua
gives 2 'case.lua:3' run case.lua --seeds 1
runs 3 failed_requests "$huge cli:put('k', huge)" 'strict = false,'

test_case "a member that was wiped and replaced is not missing from the final reads"
runs 0 '1 held' 'c:await_healthy() expect(c:client():put("k", "v")) local old = c:followers()[1]
    old:crash() old:wipe() expect(c:replace_member(old))'
lacks 'left out'
finish
