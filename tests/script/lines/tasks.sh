#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# tasks.sh PROGRAM: handles of tasks, background tasks, and tasks that never end.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp "$here"/newcomer/*.lua .

# strictly STATUS PATTERN BODY
strictly() { runs "$1" "$2" "c:await_healthy() local cli = c:client() expect(cli:put('k', 'v')) $3"; }

test_case "a handle gives the function's results"
gives 0 '1 held' run handle.lua --seed 1
strictly 0 '1 held' 'local t = spawn(function(a) sleep(1) return a, nil, 3 end, 7)
    expect(not t.done and t.value == nil)
    local a, b, d = t:await()
    expect(a == 7 and b == nil and d == 3 and t.done and t.value == 7 and t.err == nil and t:await() == 7)'

test_case "a lone false is a mistake only if nobody reads it"
strictly 2 'its result is discarded' 'spawn(function() return 1 == 2 end)'
strictly 0 '1 held' 'local t = spawn(function() return 1 == 2 end) sleep(1) expect(t:await() == false)'

test_case "a cancelled task runs no more, and its request goes on"
strictly 0 '1 held' 'local t = spawn(function() cli:put("k", "late") expect(false) end)
    sleep(1*us) t:cancel() t:cancel()
    local ok, err = t:await()
    expect(t.done and ok == false and err.code == "canceled" and t.err.code == "canceled")
    sleep(1) expect(cli:get("k") == "late")'
strictly 0 '1 held' 'spawn(function() expect(false) end):cancel()
    local t t = spawn(function() t:cancel() expect(false) end)
    local sleeper = spawn(function() sleep(1) expect(false) end)
    spawn(function() sleep(0.5) sleeper:cancel() end)
    expect(not sleeper:await()) sleep(2)'
strictly 2 'cannot wait for itself' 'local t t = spawn(function() t:await() end)'

test_case "a background task ends when run returns, and others go on"
strictly 0 '1 held' 'local count = 0
    spawn({ background = true }, function(step) while true do count = count + step sleep(1) end end, 1)
    sleep(2.5)
    spawn(function()
        spawn({ background = true }, function() while true do sleep(1) end end)
        sleep(100) expect(count == 3)
    end)'
strictly 1 'expected a true condition' 'spawn({ background = true }, function() expect(false) end) sleep(1)'
strictly 2 'did you mean "background"' 'spawn({ backgrond = true }, function() end)'
gives 1 '^> *122.*expect(cli:get' run late-task.lua --seed 1

test_case "a loop without a way out is named at the time limit"
gives 3 'run has returned, but the task of line 7 had not ended at the time limit.*background = true' run renewer.lua --seed 1

test_case "a later callback may cancel such a loop"
strictly 0 '1 held' 'local t = spawn(function() local cli = c:client() while true do cli:put("k", "v") sleep(1) end end)
    when(function(m) return m.commit > 90 end, function() t:cancel() end)'

test_case "a loop with a way out may take its time"
for loop in 'while true do sleep(1) if now() > 90 then break end end' \
    'while true do sleep(1) if now() > 90 then return end end' \
    'while true do sleep(1) if now() > 90 then goto out end end ::out::' \
    'local stop = false while not stop do sleep(1) stop = now() > 90 end' \
    'if now() > 90 then while true do sleep(1) end end sleep(90)'; do
    strictly 0 '1 held' "spawn(function() $loop end)"
done
strictly 0 '1 held' 'local t = spawn(function() while true do sleep(1) end end)
    spawn(function() sleep(90) t:cancel() end)'
strictly 1 'expected a true condition' 'spawn(function() while true do sleep(1) expect(now() < 30) end end)'

test_case "at the time limit, only run itself is violated"
runs 3 'run has returned, but the task of line 1 had not ended at the time limit.* c2 watch "k" on m' \
    'c:await_healthy() local watch = c:client():watch("k") spawn(function() watch:next() end)' 'limit = 2*min,'
runs 1 'exceeded the time limit of 2min; still waiting: watch:next at line 1$' \
    'c:await_healthy() c:client():watch("k"):next()' 'limit = 2*min,'

test_case "the prompt judges tasks as a scenario does"
echo 'spawn(function() while true do sleep(1) end end)' >typed
gives 3 'run has returned.*had not ended' replay -i <typed
echo 'spawn({ background = true }, function() while true do sleep(1) end end) spawn(function() sleep(90) end)' >typed
gives 0 '^held' replay -i <typed
finish
