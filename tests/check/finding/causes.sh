#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# causes.sh PROGRAM COMPILER: timelines show the request and the member that failed, and explain tests what it says.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp "$root/tests/servers/server/drivers/memory_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"
write_three() { echo "scenario 'case' { run = function(c) $1 end }" >case.lua; }

for spelling in stored inline; do
    test_case "the timeline has the read of an assertion: $spelling"
    gives 1 'get "mode" (serializable) ← ok, "day"' replay "$here/stored-read.lua" --scenario $spelling --seed 1 --html run.html
    has 'mode[^ ]* (serializable) ← ok, [^ ]*day' run.html
done

test_case "also after later requests, and beside a load"
runs 1 '^> .* get "early" ← ok, not found' 'c:await_healthy() c:load { rate = 200 }
    local cli = c:client()
    local found = cli:get("early")
    cli:get("unrelated")
    for i = 1, 20 do cli:put("late", i) sleep(100*ms) end
    expect(found)'
lacks '^> .*"unrelated"'

test_case "a final read names the member that answered"
echo 'local d = require "memory_driver"
local get = d.get
function d.get(m, key)
  if m.id ~= 3 then redirect(3) end
  local value = get(m, key)
  return key ~= "lost" and value or nil
end
return d' >forgetful.lua
write_three 'c:await_healthy() expect(c:client():put("lost", "v"))'
gives 1 'read of "lost" on m3 found no value' run case.lua --server forgetful.lua --seeds 4 --jobs 1 -v
lacks 'on m[12] found'

test_case "a crash that answers a skipped stop does not make the stop needless"
write_three 'c:await_healthy()
    for _, m in ipairs(c:members()) do m:stop() end
    sleep(10*s)
    for _, m in ipairs(c:members()) do if m.alive then m:crash() end end
    expect(c[1].alive or c[2].alive)'
gives 1 '^Without any fault, 0 of 4 fail' explain case.lua --seed 1 --runs 4 --jobs 1
lacks 'needs no fault'
has "^2 of the run's 3 faults suffice"
gives 0 held replay case.lua --seed 1 --without 1,2,3 -v
lacks crashes

test_case "explain first tries runs without any fault"
write_case 'c:await_healthy() for i = 1, 30 do c[1]:clock { jump = i } end expect(c:client():get("absent"))'
gives 1 '^The violation needs no fault. Without any, 4 of 4 fail' explain case.lua --seed 1 --runs 4 --jobs 1 --json why.json
has '^ "runs": 8,' why.json

test_case "one row stands for routine holds"
write_case 'c:await_healthy()
    c[1]:hold_at("*", { share = 0.2, hold = 2*ms })
    for i = 1, 10 do c:client():put("k", i) end
    expect(c:client():get("absent"))'
on_etcd 1 '[0-9] holds since [0-9.]*s; the longest: a goroutine is held' replay case.lua --seed 1
is "rows of holds" 1 "$(grep -c 'is held for' out)"
has 'get "absent" ← ok, not found.* from m1'
finish
