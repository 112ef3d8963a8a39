#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# bounds.sh PROGRAM: failed requests count in latencies, and a bound that lacks values gets a note or no verdict.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
export XDG_CACHE_HOME="$work/cache"
first=${FAULTLINE_LAW_SEED:-1}
range_count=3
[ "${FAULTLINE_DEEP:-}" != 1 ] || range_count=20

# scenario METRIC BODY [OPTIONS]: two seeds. In the second, `other` is true, and `lost` is a client without a network.
scenario() {
    cat >case.lua <<LUA
scenario "case" { seeds = 2, ${3:-}
  expect = { { of = "$1", stat = "max", max = 1 } },
  run = function(c)
    c:await_healthy()
    local other, cli, lost = c:seed() == 2, c:client(), c:client { timeout = 200*ms, reconnect = 1 }
    expect(cli:put("k", "v"))
    expect(lost:get("k"))
    c:isolate(lost)
    $2
  end }
LUA
}

test_case "the status of a correct scenario does not depend on its seeds"
for range in $(seq 0 $((range_count - 1))); do
    seeds=$((first + 10 * range))..$((first + 10 * range + 9))
    gives 0 '2 held' run "$here/bounds/mean.lua" "$here/bounds/conditional.lua" --seeds "$seeds"
done

test_case "an outage breaks a quantile, whatever the bound on the count"
gives 1 'p99 of latency: found 1,' run "$here/bounds/counted.lua"

# bound ROW: replaces the bound of case.lua.
bound() { sed -i "s/stat = .* max = [^ ]*/$1/" case.lua; }

# All members hang for so long that COUNT of the load's 1,000 requests fail.
for row in 30:0 70:1; do
    test_case "${row%:*} failed requests of 1,000 give status ${row#*:} for the 95th percentile"
    scenario latency "local load = c:load { rate = 100, timeout = 50*ms, mix = { put = 1 }, record = 'latency' }
        sleep(5) for _, m in ipairs(c:members()) do m:pause() end
        sleep(${row%:*} / 100 + 0.05) for _, m in ipairs(c:members()) do m:resume() end
        sleep(4.95 - ${row%:*} / 100) load:stop()"
    bound 'stat = "p95", max = 49*ms'
    gives "${row#*:}" '' run case.lua
done

test_case "an outage of a closed loop has few failed requests, and still breaks a quantile"
scenario latency "local load = c:load { clients = 2, timeout = 1*s, mix = { put = 1 }, record = 'latency', raw = param('raw', false) }
    sleep(3) for _, m in ipairs(c:members()) do m:pause() end sleep(3.5) load:stop() sleep(1)"
bound 'stat = "p90", max = 100*ms'
gives 1 'p90 of latency' run case.lua
gives 0 '1 held' run case.lua --param raw=true

test_case "a script may choose not to record"
gives 0 '^note: .*only 5 of 10 runs have a value$' run "$here/bounds/half.lua" --html half.html
has 'only 5 of 10 runs have a value' half.html
gives 0 '^# note: .*only 5 of 10 runs have a value' run "$here/bounds/half.lua" --tap
for shard in 1 2; do gives 0 '' run "$here/bounds/half.lua" --shard $shard/2 --db $shard.db; done
gives 0 '^note: .*only 5 of 10 runs have a value' merge 1.db 2.db -o all.db

test_case "the status of a conditional metric is the same for every range below the scenario's own seeds"
for seeds in 1..1 2..2 3..3 1..2; do gives 0 '' run "$here/bounds/half.lua" --seeds $seeds; done
gives 0 'too few runs to tell: .*no value in 1 run$' run "$here/bounds/half.lua" --seed 1
lacks 'never recorded'

test_case "a misspelt metric is an error with any number of seeds"
sed 's/record("x"/record("y"/' "$here/bounds/half.lua" >misspelt.lua
gives 2 'never recorded' run misspelt.lua --seed 1
has 'what to do: correct its name'

test_case "a metric is an error if the scenario's own seeds never record it"
sed 's/% 2 == 0/== 0/' "$here/bounds/half.lua" >never.lua
gives 2 'never recorded' run never.lua

# unrecorded STATUS NAME STATEMENTS [OPTIONS]: the second seed runs these, and records nothing.
unrecorded() {
    test_case "$2"
    scenario a_time "if not other then record('a_time', 0.5) return end $3" "${4:-}"
    gives "$1" 'only 1 of 2 runs have a value' run case.lua
}
heal='spawn(function() sleep(1) c:heal() end)'
unrecorded 3 "a failed request" 'lost:put("k", "w")'
unrecorded 3 "a failed request of a task" 'spawn(function() return lost:put("k", "w") end) sleep(1)'
unrecorded 3 "a failed request inside pcall" 'pcall(lost.put, lost, "k", "w")'
unrecorded 3 "a failed asynchronous request" 'local _ = lost:async("put", "k", "w"):await()'
unrecorded 3 "a failed lock" 'local _ = lost:lock("l", { within = 1*s })'
unrecorded 3 "an expired wait for an event" 'local w = cli:watch("k") local _ = w:next { within = 1*s } w:cancel()'
unrecorded 3 "a wait that ends the script" 'c:await_leader { other_than = c:leader(), within = 1*s }' "intends = { 'expired_wait' },"
unrecorded 3 "a failure before an eventually" "lost:put('k', 'w') $heal eventually(function() return lost:put('k', 'w') end)"
unrecorded 3 "a failure beside an eventually" "spawn(function() lost:get('k') end) $heal eventually(function() return lost:put('k', 'w') end)"
unrecorded 3 "a retry that never succeeds" 'for _ = 1, 3 do if lost:put("k", "w") then break end end'
unrecorded 3 "a loop whose next request is another one" "$heal for i = 1, 30 do lost:put('k', tostring(i)) sleep(0.1) end"
unrecorded 3 "the same request for another caller" 'local function put(by) by:put("k", "w") end
    put(lost)
    put(cli)'
unrecorded 0 "an eventually that succeeds" "$heal eventually(function() return lost:put('k', tostring(now())) end)"
unrecorded 0 "a loop that retries until it succeeds" "$heal repeat sleep(0.1) until lost:put('k', 'w')"
unrecorded 0 "a lock that is retried" "$heal repeat sleep(0.1) until lost:lock('l', { within = 1*s })"
unrecorded 0 "a wait for an event that is retried" 'local w = cli:watch("k") spawn(function() sleep(1) cli:put("k", "w") end)
    repeat until w:next { within = 0.3 }'
unrecorded 0 "failed requests of a load" 'c[1]:crash() c:load { endpoints = c[1], rate = 10, timeout = 0.1 } sleep(1)' \
    "intends = { 'failed_requests' },"
unrecorded 0 "failed reads inside c:await_healthy" 'c:leader():power_off() c:await_healthy()'
unrecorded 0 "refusals inside c:add_member" 'expect(c:add_member())'

test_case "a failure in a run that has its value is no shortfall"
scenario a_time "if not other then lost:put('k', 'w') record('a_time', 0.5) end"
gives 0 '^note: .*only 1 of 2' run case.lua

test_case "a run that is stopped early lacks its value"
scenario a_time "if other then expect(now() < 0) end record('a_time', 0.5)" "checks = { expect = false },"
gives 3 'only 1 of 2 runs have a value' run case.lua
finish
