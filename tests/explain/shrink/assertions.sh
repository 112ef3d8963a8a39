#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# assertions.sh PROGRAM: if an assertion failed, shrink keeps the script, so the result holds wherever the script does.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
mkdir results

# keeps PATTERN FILE [ARGUMENT…]: the result ends with the file, and a plain run of it fails.
keeps() {
    said=$1 input=$2
    shift 2
    gives 1 "$said" shrink "$input" --seed 1 --jobs 1 --time 10min -o results/small.lua "$@"
    is "the script" "$(cat "$input")" "$(tail -c "$(wc -c <"$input")" results/small.lua)"
    gives 1 '^1 scenario: 0 held' run results/small.lua --jobs 1 --fail-fast
}

# holds_after EDIT
holds_after() {
    sed "$1" results/small.lua >results/fixed.lua
    gives 0 '1 held' run results/fixed.lua --seeds 5 --jobs 1
}

write() { echo "scenario 'case' { ${2:-} run = function(c) $1 end }" >case.lua; }

for name in sick-leader ttl keeps-leader failover-time; do
    test_case "$name holds once its setting is corrected"
    keeps '^The script already is the regression test' "$here/cases/$name.lua"
    holds_after 's/election = 5/election = 1/; s/\(pre_vote\|lease_checkpoint\) = false/\1 = true/'
done

test_case "a reply is read again, however the script stores it"
get='a:get("n", { serializable = true })'
for ending in "local seen = tonumber(($get)) expect(seen == 2)" "local got = {} got.old = $get expect(got.old == '2')" \
    "local x, y = $get, b:get('n') expect(x == y)" "local function read() return $get end expect(read() == '2')" \
    "local value =
       $get expect(value == '2')"; do
    write "local old = c:await_leader() c:client():put('n', '1') c:isolate(old)
        local new = c:await_leader { other_than = old }
        local a, b = c:client { endpoints = old }, c:client { endpoints = new }
        b:put('n', '2') $ending"
    keeps '^100 of 100 other' case.lua
    holds_after 's/endpoints = old/endpoints = new/'
done

test_case "only faults of the nemesis go"
write 'c:await_healthy() c[1]:clock { jump = 1 }
    c:nemesis { kinds = { "clock", "slow", "crash" }, every = 200*ms, heal_after = 100*ms, during = 4*s }
    local was_down = false
    for _ = 1, 100 do sleep(50*ms) was_down = was_down or not c[2].alive end
    expect(not was_down)'
keeps 'random choices and 1 of [12][0-9] random faults' case.lua
has 'm2 .*crash'
has '^-- 100 of 100 other' results/small.lua
holds_after 's/keep = .*/keep = {},/'

test_case "a result can be shrunk again"
cp results/small.lua again.lua
keeps '1 of 1 random fault' again.lua

test_case "the nemesis stays if the assertion may expect its effect"
write 'local term = c:await_leader().term
    c:nemesis { kinds = { "pause" }, on = c:leader(), every = 1*s, heal_after = 3*s, during = 3*s }
    sleep(5*s)
    expect(c:await_leader().term > term)' 'cluster = { election = 5*s },'
keeps 'may expect their effect' case.lua
holds_after 's/election = 5/election = 1/'

test_case "drawn and given parameters are pinned, also after a shared boot"
write 'local early = random(1000) c:end_boot()
    local drawn = param("drawn", early .. "," .. random(1000) .. "," .. choose_evenly("x", { 1, 2, 3 }))
    sometimes("another draw", early == 0)
    expect(drawn ~= param("bad", drawn))' 'seeds_per_boot = 4, arms = { "crash" },'
for seed in 1 7; do
    gives 1 'found drawn' replay case.lua --seed $seed
    bad=$(sed -n 's/.*found drawn = "\([0-9,]*\)".*/\1/p' out)
    gives 1 '^100 of 100 other' shrink last --param "bad=$bad" --jobs 1 --time 10min -o small.lua
    gives 1 '8 violated' run small.lua --seeds 8 --jobs 1
    gives 0 '1 held' run small.lua --param bad=none --jobs 1
done

test_case "the result has the modules and the one grid point that it needs"
echo 'return { limit = 2 } -- no newline' | tr -d '\n' >limits.lua
echo 'local limits = require "limits"
scenario "other" { run = function() expect(now() < 0) end }
experiment "sizes" { grid = { n = { 1, 3 } }, cluster = function(p) return { members = p.n } end,
  run = function(c, p) expect(#c == p.n) expect(#c < limits.limit) end }' >grid.lua
keeps '^100 of 100 other' grid.lua --scenario 'sizes [n=3]'
holds_after 's/limit = 2/limit = 4/'

test_case "seeds follows the rate"
write 'expect(c:await_leader().id ~= 2)'
keeps '^[1-4][0-9] of 100 other' case.lua
has '^  seeds = [12][0-9],$' results/small.lua

test_case "a result that is tied to its seed says so"
write 'expect(c:seed() ~= 1)'
keeps '^This is no regression test: it is tied to seed 1' case.lua
lacks 'seeds =\|already is' results/small.lua

test_case "a wrong declaration is refused with its line"
for wrong in 'seed = "x"' 'sead = 1' 'keep = { 0 }' 'params = { n = 1 }' 'faults = "x"' 'draws = "x"' 'inject = { {} }' \
    'inject = { { fault = "crash", on = "m1", at = "write" } }'; do
    echo "regression { $wrong } $(cat case.lua)" >wrong.lua
    gives 2 'wrong.lua:1: ' run wrong.lua
done
runs 2 'must be declared at the top level' 'regression {}'
finish
