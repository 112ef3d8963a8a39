#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# timelines.sh PROGRAM CC: a timeline has the faults that matter, and `explain` opens with those that suffice.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

# write_fuzzer BODY: only a fuzzer's timeline is a selection.
write_fuzzer() { echo "scenario 'case' { seeds = 1, tags = { 'swarm' }, run = function(c) $1 end }" >case.lua; }

# The second application claims the lead, and the first works on. FAULTS run between their first lines.
leaders() {
    write_fuzzer "local leader
        local function start(script)
          local app = c:app { 'sh', '-c', script }
          app:on('^leads', function() leader = app end)
          app:on('^works', function() expect(leader == app) end)
          return app
        end
        local other = c:app { 'sleep', '1000' }
        for _ = 1, 3 do other:pause(); sleep(0.1); other:resume(); sleep(0.1) end
        local first = start 'echo leads; sleep 31; echo works; sleep 1000'
        start 'sleep 30; echo leads; sleep 1000'
        sleep(1)
        $1
        sleep(40)"
    gives 1 'expected leader == app' run case.lua --server none --program sh --program sleep --json report.json --junit report.xml
}

test_case "a long fault during the witness outranks many later ones, and the rest are counted"
leaders 'c:isolate(first); spawn(function() sleep(29.7); c:heal() end)
    for _ = 1, 25 do sleep(0.5); other:pause(); sleep(0.1); other:resume() end'
for report in out report.json report.xml; do
    has 'a2 is cut off (until 31.3' $report
    has 'earlier faults are not shown' $report
done
is "pauses shown and counted" 28 $(($(grep -c ' paused' out) + $(sed -n 's/.* \([0-9]*\) earlier faults are not shown$/\1/p' out)))

test_case "a setting during the witness has its end"
leaders "local fault = c:inject('slow', { on = first, factor = 3 }); sleep(2); fault:undo()
    for _ = 1, 8 do sleep(0.5); other:pause(); sleep(0.1); other:resume() end"
has '^ *1.600s  a2 .*(until 3.600s)'

test_case "no member resumes without its pause"
write_fuzzer 'local leader = c:await_leader()
    leader:pause(); sleep(0.2)
    for i = 1, 25 do c:followers()[1]:clock { jump = i }; sleep(0.01) end
    leader:resume(); note("a"); sleep(0.001); expect(false)'
gives 1 ' paused (resumed at' run case.lua

test_case "nor does a slowdown end without its start"
sed -i 's/leader:pause()/leader:slow(3)/; s/leader:resume()/leader:slow(1)/' case.lua
gives 1 'usual cost (until ' run case.lua

test_case "explain opens with the faults that suffice"
write_case 'local leader = c:await_leader()
    local follower = c:followers()[1]
    follower:pause(); sleep(0.1); follower:resume(); sleep(1)
    leader:crash(); sleep(0.1); expect(leader.alive)'
gives 1 '^Which faults' explain case.lua --seed 1 --runs 8 --jobs 1
is "the opening" "Which faults suffice|1 of the run's 2 faults suffices. Without the rest, 8 of 8 fail:|  the crash of m" \
    "$(sed -n '/^Which faults/,$p' out | head -n 3 | sed 's/\(crash of m\).*/\1/' | paste -s -d '|')"

test_case "an explanation that is stopped does not claim to need all faults"
gives 1 '^Stopped by --time' explain case.lua --seed 1 --runs 8 --jobs 1 --time 1us
lacks 'occurred only with'

test_case "a fault that only contributes is not called the only way to fail"
write_case 'local leader = c:await_leader()
    leader:crash(); c:client():put("k", 1); expect(leader.alive and now() // us % 2 == 0)'
gives 1 '^No smaller set is confirmed' explain case.lua --seed 1 --runs 32 --jobs 1
lacks 'occurred only with\|only fault is enough'

test_case "--fail-fast adds no objection to the failure"
gives 1 violated run case.lua --seeds 50 --jobs 1 --fail-fast --junit report.xml --html report.html --json report.json
lacks '<error' report.xml
lacks 'not judged</span>' report.html
has 'stopped by --fail-fast' report.html
has '"objections": *\[\]' report.json

test_case "faultline server gives no hint about the driver for a term that the server has lost"
"$compiler" -o echo "$root/tests/servers/server/drivers/echo.c"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
echo 'local d = require "quorum_driver"
local status = d.status
function d.status(m)
  local state = status(m)
  if m.incarnation > 1 and state.leader ~= m then state.term = 0 end
  return state
end
return d' >forgetful.lua
gives 1 'term fell across a restart' server forgetful.lua
has '^       property: a member votes once per term'
lacks 'hint:'
finish
