#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# origins.sh PROGRAM: a shrunk scenario names roles and replies, fails on other seeds, and says if it does not.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"

# shrinks PATTERN BODY [OPTIONS]: into small.lua, whose code is also in `code`.
shrinks() {
    echo "scenario 'case' { ${3:-} run = function(c) $2 end }" >case.lua
    gives 1 "$1" shrink case.lua --seed 1 --jobs 1 -o small.lua
    grep -v '^--' small.lua >code
}

test_case "random faults under a load become roles, an election and explicit calls"
gives 1 '^history: ' run "$here/random-faults.lua" --fail-fast --jobs 1
seed=$(sed -n 's/^scenario .*, seed //p' out)
gives 1 '^\(9.\|100\) of 100 other seeds also fail; without the faults, 0 of 20' shrink last --jobs 1 --time 10min -o small.lua
has 'c:await_leader { other_than = leader1 }' small.lua
has '^    cli.:get("k.")$' small.lua
lacks 'c:load\|c\[\|spawn\|sleep([0-9]*\.' small.lua
gives 1 '^history: ' run small.lua --seed "$seed"
gives 1 '([1-3] seeds\?, [1-3] violated' run small.lua
sed 's/read = "lease"//' small.lua >fixed.lua
gives 0 '1 held' run fixed.lua --seeds 20 --jobs 1

for spelling in stored inline; do
    test_case "an assertion on a reply: $spelling"
    gives 1 '^100 of 100 other' shrink "$here/../findings/stored-read.lua" --scenario $spelling --seed 1 --jobs 1 -o small.lua
    gives 1 'found .* = "day"' run small.lua
    sed 's/endpoints = leader1/endpoints = leader2/' small.lua >fixed.lua
    gives 0 '1 held' run fixed.lua --seeds 10 --jobs 1
done

test_case "a stored nil, a record and an error are replies too"
stale='c:await_healthy() local old = c:followers()[1] local cli = c:client { endpoints = old, timeout = 1*s }
    c:isolate(old) c:client { endpoints = c:leader() }:put("k", "v") sleep(100*ms)'
for assertion in 'expect(value)' 'expect(record and record.version == 1)'; do
    shrinks '^100 of 100 other.* 0 of 20' "$stale
        local value, record = cli:get('k', { serializable = true })
        $assertion"
    has 'local value.* = cli.:get' code
done
shrinks '^100 of 100 other.* 0 of 20' "$stale
    local ok, err = cli:put('k', 'w')
    expect(ok, err)"
has 'local ok, [a-z]* = cli.:put' code

test_case "a constant that equals an earlier reply stays a constant"
shrinks 'other seeds' "c:client():put('k', 'v') local first = c:client():get('k')
    local wanted = 'v'
    $stale
    expect(cli:get('k') == wanted)"
has 'local .*wanted = .*"v"$' code

test_case "a flag that the script has computed gives no test that could never hold"
echo 'scenario "flag" { run = function(c) c:await_healthy() local m = c[1]
    local is_found = m.term > 100
    expect(is_found or not m.alive) end }' >flag.lua
gives 3 'computed by the script' shrink flag.lua --seed 1 --jobs 1

test_case "the result keeps the scenario's intents, and says if its assertion never held"
shrinks 'never seen to hold' 'c:await_healthy() expect(c[1].term > 100)' 'intends = { "idle_fault" },'
has 'intends = { "idle_fault" }' code

test_case "ids and revisions come from their replies"
shrinks '^100 of 100 other' 'c:await_healthy()
    local cli = c:client()
    local lease = cli:grant(60)
    local revision = cli:put("owner/" .. lease.id, "v", { lease = lease.id })
    cli:put("k", "w")
    cli:compact(revision)
    local value = cli:get("k", { rev = revision + 5 })
    expect(value)'
has 'cli:put("owner/" .. lease.id, "v", { lease = lease.id })' code
has 'cli:compact(revision1)' code
has 'rev = revision2 + 4' code

test_case "an event of a watch, and a wait of the script"
shrinks '^100 of 100 other' 'c:await_healthy()
    local cli, follower = c:client { endpoints = c:leader() }, c:followers()[1]
    local watch = cli:watch("k")
    c:isolate(follower)
    eventually(function() return not follower.leader end)
    cli:put("k", "v")
    local event = watch:next()
    expect(event.value == "w")'
has 'local event = watch:next()' code
has 'eventually(function() return not follower.leader end)' code

test_case "a revision that only a watch has shown does not lose its request"
shrinks 'other seeds' 'c:await_healthy()
    local cli = c:client()
    local watch = cli:watch("k0")
    c:load { keys = 1, rate = 10, mix = { put = 1 } }
    spawn(function() watch:next() cli:compact(watch:next().mod_revision) end)
    sleep(1*s)
    expect(cli:get("k0", { rev = 2 }))'
has ':compact(3)' code

test_case "seeds follows the rate"
shrinks '^[1-4][0-9] of 100 other' 'c:await_healthy() expect(c:leader().id ~= 2)'
has '^  seeds = [12][0-9],$' code

test_case "a result that is tied to its seed says so"
shrinks '^This is no regression test: it is tied to seed 1, so passing on another build shows nothing' \
    'c:await_healthy() expect(c:seed() ~= 1)'
has '^-- This is no regression test' small.lua
lacks 'seeds =' code
gives 1 violated run small.lua --seed 1

test_case "a result ends on a fixed build, although its run ended with a paused client and a held lock"
runs 1 '^history: ' 'local old = c:await_leader()
    local idle, holder = c:client(), c:client()
    holder:lock("l")
    spawn(function() c:client():lock("l") end)
    idle:pause()
    spawn(function() idle:get("k") end)
    c:isolate(old) old:stall { timer = 10*s }
    c:client { endpoints = c:await_leader { other_than = old } }:put("k", "v")
    c:client { endpoints = old }:get("k")' 'cluster = { read = "lease" }, limit = 5*min,'
gives 1 'out of time' shrink case.lua --seed 1 --jobs 1 --time 1us -o small.lua
sed 's/read = "lease"//' small.lua >fixed.lua
has ':pause()' fixed.lua
gives 0 '1 held' run fixed.lua --seed 1

test_case "sites stay"
shrinks '^100 of 100 other' 'c:await_healthy() expect(c[1].site == nil)' 'sites = { east = 2, west = 1 },'
finish
