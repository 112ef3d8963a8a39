#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# triggers.sh PROGRAM CC: a fault gets the same verdict in a loop or a function as on a line of its own.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

# verdict STATUS BODY [OPTIONS]
verdict() {
    write_case "local leader, follower = c:await_leader(), c:followers()[1]
$2
expect(c:client { endpoints = leader }:put('k', 'v')) sleep(1*s)" "${3:-}"
    gives "$1" '' run case.lua --seeds 3 --jobs 1
}

# agree STATUS CALL FIRST SECOND: the call, with each of two values as X.
agree() {
    test_case "$2, with $3 and $4"
    verdict "$1" "$(echo "$2" | sed "h; s/X/$3/; p; g; s/X/$4/")"
    verdict "$1" "for _, X in ipairs { $3, $4 } do $2 end"
    verdict "$1" "local function set(X) $2 end
set($3)
set($4)"
    verdict "$1" "local function set(X) return $2 end for _, x in ipairs { $3, $4 } do set(x) end"
}

# fault CALL ACTS ACTS-TOO NEVER-ACTS
fault() {
    agree 0 "$1" "$2" "$3"
    agree 3 "$1" "$2" "$4"
    agree 3 "$1" "$4" "$3"
}

fault 'at(X, { member = leader, nth = 1 }, function(m) m:clock { jump = 1*ms } end)' '"after:sync"' '"before:send MsgApp"' '"before:send MsgSnap"'
has 'case.lua:3: the injection point never fired in any run (before:send MsgSnap)'
fault 'at("before:send", { nth = X }, function(m) m:clock { jump = 1*ms } end)' 1 2 100000
fault 'c:inject("drop", { on = leader, type = X, times = 1 })' '"MsgApp"' '"MsgHeartbeat"' '"MsgSnap"'
has 'matched no message in any run (drop MsgSnap)'
fault 'c:inject("drop", { times = 1, where = function(m) return m.type == X end })' '"MsgApp"' '"MsgHeartbeat"' '"MsgSnap"'
fault 'when(function(m) return m.role == X end, function(m) m:clock { jump = 1*ms } end)' '"leader"' '"follower"' '"learner"'

test_case "each call of a function counts, but a loop over the members may fire on one"
watch='local function watch(m, n) at("before:send MsgHeartbeat", { member = m, nth = n }, function(m) m:clock { jump = 1*ms } end) end'
verdict 3 "$watch
watch(leader, 1)
watch(follower, 1)"
has 'case.lua:3 from line 5: '
verdict 0 "$watch for i, m in ipairs { leader, follower } do watch(m, i) end"

test_case "a value that only some seeds draw need not fire"
verdict 0 "$watch for _, n in ipairs { 1, 1000 + c:seed() } do watch(leader, n) end"
test_case "in a loop that draws, it takes ten runs to tell a fixed value from a drawn one"
verdict 0 "$watch for _, n in ipairs { 1, 1000 } do watch(leader, n + random(0, 1) // 2) end"
lacks 'unused input'
gives 3 'nth = 1000' run case.lua --seeds 10 --jobs 1
test_case "an idle trigger in a loop can be intended"
verdict 0 "$watch for _, n in ipairs { 1, 1000 } do watch(leader, n) end" 'intends = { "idle_trigger" },'

test_case "a point that only the final write fires does not count"
late='local leader, cli = c:await_leader(), c:client()
expect(cli:put("k", "v")) sleep(1*s)
at("before:sync", { member = leader, nth = 1 }, function(m) m:power_off() end)
expect(cli:get("k") == "v")'
write_case "$late"
gives 3 "fired only after Faultline's own final write" run case.lua --seeds 3 --jobs 1
write_case "$late" 'intends = { "idle_trigger" },'
gives 0 '1 held' run case.lua --seeds 3 --jobs 1

test_case "a callback that only watches need not fire"
verdict 0 'at("before:send MsgSnap", function() note("a snapshot") end)'

test_case "shards leave a loop's idle trigger to the merge"
verdict 3 "$watch for _, n in ipairs { 1, 1000 } do watch(leader, n) end"
for shard in 1 2; do gives 0 '' run case.lua --seeds 3 --shard $shard/2 --db $shard.db; done
gives 3 'nth = 1000' merge 1.db 2.db -o all.db
finish
