#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# origins.sh PROGRAM: a shrunk scenario names roles and replies, and fails on other seeds, but not on a fixed build.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

# shrinks TIME BODY [OPTIONS]: the body precedes a stale read. The code of the result is in `code`.
shrinks() {
    echo "scenario 'case' { cluster = { read = 'lease' }, ${3:-} run = function(c) c:await_healthy() $2
        local old = c:leader() c:isolate(old) old:stall { timer = 10*s }
        c:client { endpoints = c:await_leader { other_than = old } }:put('k', 'new')
        c:client { endpoints = old }:get('k') end }" >case.lua
    gives 1 'actions →' shrink case.lua --seed 1 --jobs 1 --time "$1" -o small.lua
    grep -v '^--' small.lua >code
}

test_case "random faults under a load become roles, an election and explicit calls"
gives 1 '^history: ' run "$here/random-faults.lua" --seed 3
seed=$(sed -n 's/^scenario .*, seed //p' out)
gives 1 '^\(9.\|100\) of 100 other seeds also fail; without the faults, 0 of 20' shrink last --jobs 1 --time 10min -o small.lua
has 'c:await_leader { other_than = leader1 }' small.lua
has " $(grep -n 'other_than = leader1' small.lua | sed 's/:.*//; q')  local leader2 = " # The timeline has the file's lines.
has '^    cli.:get("k.")$' small.lua
lacks 'c:load\|c\[\|spawn\|sleep([0-9]*\.' small.lua
gives 1 '^history: ' run small.lua --seed "$seed"
gives 1 '([1-3] seeds\?, [1-3] violated' run small.lua
sed 's/read = "lease"//' small.lua >fixed.lua
gives 0 '1 held' run fixed.lua --seeds 20 --jobs 1

test_case "ids and revisions come from their replies"
shrinks 1us 'local cli = c:client()
    local lease = cli:grant(60)
    local revision = cli:put("owner/" .. lease.id, "v", { lease = lease.id })
    cli:put("k", "w")
    cli:compact(revision)
    cli:get("k", { rev = revision + 5 })'
has ':put("owner/" .. lease.id, "v", { lease = lease.id })' code
has ':compact(revision1)' code
has 'rev = revision2 + 4' code

test_case "a tight limit grows, since a fixed build runs the script to its end"
shrinks 1us '' 'limit = 4*s,'
has 'limit = 200,' code

test_case "declarations and sites stay, but the script's waits go"
shrinks 10min 'eventually(function() return c[1].applied > 0 and now() > 3 end)' \
    'intends = { "no_quorum" }, limit = 1234.5, checks = { watch = false }, sites = { east = 2, west = 1 },'
for option in '"no_quorum"' 'limit = 1234.5' 'watch = false' 'east = 2'; do has "$option" code; done
lacks eventually code

test_case "a build that has no such election holds, and the report says where the script ended"
sed 's/read = "lease"//; /:isolate\|:stall/d' small.lua >fixed.lua
gives 0 'the script ended at fixed.lua:[0-9]*, where a wait timed out' run fixed.lua --jobs 1

test_case "that intent excuses neither an assertion nor a checker's finding"
runs 1 '^expect: ' 'expect(now() < 0)' 'intends = { "expired_wait" },'
runs 1 '^expect: ' 'c:await_leader() always(function() return now() < 1 end, { during = 2 })' 'intends = { "expired_wait" },'
runs 1 '^expect: ' 'c:await_leader { other_than = c:await_leader() }'
runs 1 '^durability: ' 'c:await_healthy() c:client():put("k", "v")
    for _, m in ipairs(c:members()) do m:crash() m:wipe() end
    c:bootstrap { token = "second" } c:await_leader { within = 1*ms }' 'intends = { "expired_wait" },'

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
gives 1 'out of time (try --time 0.0001s)' shrink case.lua --seed 1 --jobs 1 --time 20us -o small.lua
sed 's/read = "lease"//' small.lua >fixed.lua
has ':pause()' fixed.lua
gives 0 '1 held' run fixed.lua --seed 1

test_case "the script is kept if the recording lacks a fault, whose predicate reaches too many functions"
runs 1 '^history: ' 'local old, reached = c:await_leader(), {}
    for i = 1, 500 do reached[i] = function() return i end end
    sleep(1) old:stall { timer = 10*s }
    c:inject("drop", { to = old, where = function() return #reached > 0 end })
    c:client { endpoints = c:await_leader { other_than = old } }:put("k", "v")
    c:client { endpoints = old }:get("k")' 'cluster = { read = "lease" },'
gives 1 '^The script already is the regression test' shrink last --jobs 1 --time 10min

test_case "each edit must leave a consistent plan"
sed 's/__mode = "k"//' "$here/../../../sim/explain/shrink/plan.lua" >plan.lua # Scenarios have no weak tables.
runs 0 '1 held' 'local plans = require "plan"
    local step = { id = 1, delay = 0, args = {} }
    local plan = { steps = { step }, tail = 0, members = 1 }
    plans.check(plan)
    for _, edit in ipairs { { steps = { step, step } }, { tail = -1 }, { options = plans.with_field(nil, "limit", 1) },
        { steps = { plans.with(step, { object = plans.result(2) }) } } } do
      expect(not pcall(plans.check, plans.with(plan, edit)))
    end'
finish
