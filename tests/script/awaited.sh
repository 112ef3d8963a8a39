#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# awaited.sh PROGRAM: an `await` that discards a task's false result does not count as reading it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
discarded='the task returned false, but its result is discarded'

test_case "the statement is an error, unless the scenario has strict = false"
gives 2 "awaited.lua:9: $discarded" run "$here/awaited.lua" --seeds 1
sed 's/seeds = 20,/& strict = false,/' "$here/awaited.lua" >lenient.lua
gives 0 '1 held' run lenient.lua --seeds 1

# after STATUS STATEMENTS: they follow the spawn of the task `t`, which returns false.
after() {
    test_case "$2"
    runs "$1" '' "c:await_healthy()
        local t = spawn(function() sleep(1) return now() < 0 end)
        $2"
    [ "$1" = 0 ] || has "$discarded"
}
after 2 'sleep(2) t:await()'
after 2 'for _, one in ipairs { t } do one:await() end'
after 2 'local function join(one) return one:await() end
    join(t)'
after 2 'spawn(function() t:await() end)'
after 0 'local _ = t:await()'
after 0 'expect(not t:await())'
after 0 'if t:await() then sleep(1) end'
after 0 'local function join(one) return one:await() end
    expect(join(t) == false)'
after 0 'expect(spawn(function() return t:await() end):await() == false)'
after 0 't:await()
    expect(t.value == false)'
after 0 't:await()
    expect(t:await() == false)'

after 2 't:await()
    expect(c:leader())'

# worker STATUS STATEMENTS: they follow the spawn of the task `t`, whose false is no comparison.
worker() {
    test_case "a worker: $2"
    runs "$1" '' "c:await_healthy()
        local count = 0
        local t = spawn(function() sleep(1) count = count + 1 return false end)
        $2"
    [ "$1" = 0 ] || has "$discarded"
}
worker 0 't:await()
    expect(count == 1)'
worker 2 'expect(count == 0)
    t:await()'
worker 2 'sleep(2)
    expect(count == 1)'

test_case "an awaited worker with its own assertion may return false, but not a false comparison"
for row in '0 result.succeeded' '2 result.revision == 0'; do
    runs "${row%% *}" '' "spawn(function()
        local result = c:client():txn { compare = { { 'k', 'create', '>', 0 } }, success = { { 'put', 'k', 'v' } } }
        expect(result)
        return ${row#* }
    end):await()"
done
has "$discarded"

test_case "a true result, no result and a failed request may be discarded"
runs 0 held "c:await_healthy() expect(c:client():put('k', 'v'))
    spawn(function() return true end):await()
    spawn(function() end):await()
    spawn(function() return c:client():compact(999) end):await()" "intends = { 'failed_requests' },"
finish
