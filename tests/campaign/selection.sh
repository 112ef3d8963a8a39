#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# selection.sh PROGRAM: what a command line asks for either runs, or the command fails.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"
cat >two.lua <<'END'
scenario "one" { tags = { "a" }, run = function(c) expect(c:seed() ~= 7) end }
scenario "two" { tags = { "b" }, run = function(c) expect(c:seed() > 0) end }
END

test_case "selections add up"
gives 0 '2 scenarios: 2 held' run two.lua --seeds 1 --scenario one --scenario two
gives 0 '2 scenarios: 2 held' run two.lua --seeds 1 --filter on --filter tw
for option in --scenario --filter --tag; do
    gives 2 "$option: no scenario matches \"z\"" run two.lua --seeds 1 --scenario one --filter o --tag a $option z
done

test_case "seeds add up, in any order"
while read -r count seeds; do
    # shellcheck disable=SC2086
    gives 1 "($count runs)" run two.lua --scenario one $seeds
done <<'END'
4 --seed 7 --seeds 3
4 --seeds 3 --seed 7
10 --seeds 10 --seeds 3
3 --seed 9 --seed 7 --seed 9 --seed 100
7 --seeds 3 --seeds 5..7 --seed 4
END

test_case "shards and a results file have them all"
for shard in 1 2; do "$faultline" run two.lua --seeds 4 --seeds 7..8 --shard $shard/2 --db $shard.db >out || :; done
gives 1 '(12 runs)' merge 1.db 2.db -o all.db
gives 1 '(4 runs)' run two.lua --scenario one --seeds 3 --seed 7 --db kept.db
gives 1 '(4 runs)' run --db kept.db --resume

test_case "no other option drops a value"
gives 2 '--jobs: found a second value' run two.lua --jobs 1 --jobs 2
gives 2 '--param: found a second value of n, expected' run two.lua --param n=1 --param n=2
gives 2 '--seed: found a second value' replay two.lua --scenario one --seed 1 --seed 2
gives 2 '--scenario: found a second value' replay two.lua --scenario one --scenario two --seed 1
gives 0 '' run two.lua --seeds 1 --jobs 1 --jobs 1

test_case "a file that cannot run"
mkdir folder
cp two.lua folder
echo 'experiment "e" { grid = { n = { 1 } }, run = function(_, p) expect(p.n == 3) end }' >folder/e.lua
gives 2 'e.lua: found only experiments; use faultline sweep' run two.lua folder/e.lua
echo 'return { twice = function(n) return 2 * n end }' >folder/module.lua
gives 0 'module.lua was ignored' run folder --seeds 1
mkdir shared
echo 'return function(name) scenario(name) { run = function(c) expect(c:seed() == 0) end } end' >shared/c.lua
echo 'require "c" "made by a helper"' >shared/b.lua
echo 'fuzzer "own steps" { steps = { wrong = function(run) expect(run.c:seed() == 0) end } }' >shared/d.lua
echo 'scenario "first" { run = function(c) c:await_leader() if c:seed() == 0 then require "b" require "d" end end }' >shared/a.lua
gives 1 'violated  *made by a helper' run shared --seeds 1 # A file that another requires may declare scenarios too.
has 'violated  *own steps'
for text in 'local _ = 1' 'return { name = "x", run = function() expect(1 == 2) end }'; do
    echo "$text" >folder/idle.lua
    gives 2 'idle.lua: found neither a scenario nor a module' run folder --seeds 1
done
rm folder/idle.lua
for name in saved.lua.txt SAVED.LUA; do
    echo 'scenario "saved" { run = function(c) expect(c:seed() == 0) end }' >folder/$name
    gives 1 saved run folder --seeds 1
    rm folder/$name
done

test_case "a shipped fuzzer refuses an unknown parameter before the first run"
gives 2 'no script uses the parameter "membrs"; did you mean "members"' fuzz --param membrs=5
is "the lines of output" 1 "$(wc -l <out)"
gives 2 'no script uses the parameter "max-inflight"' run swarm/everything.lua --param max-inflight=5
is "the lines of output" 1 "$(wc -l <out)"

test_case "a shipped fuzzer accepts each parameter that it draws"
for fuzzer in basics beyond everything walk; do
    "$faultline" replay swarm/$fuzzer.lua --seed 1 -v | sed -n 's/.* param \([a-z_]*=[^ ]*\)$/--param \1/p' |
        grep -vE '=(nil|table)$' >drawn
    has param drawn
    # The error names the first unknown parameter.
    command_gives 123 'uses the parameter "last_one"' xargs -a drawn -n 30 \
        sh -c '"$@" --param last_one=1' sh "$faultline" run swarm/$fuzzer.lua --seed 1
    is "the other errors" "" "$(grep -v last_one out)"
done

test_case "a metric without a direction is not judged if it moves either way"
echo 'scenario "m" { seeds = 10, run = function() record("writes", param("n", 1000) + random(10)) end }' >m.lua
gives 0 '' run m.lua --db base.db
for n in 100 2000; do gives 3 'say which way is better' run m.lua --against base.db --max-regression 20 --param n=$n; done
gives 0 '' run m.lua --against base.db --max-regression 20 --param n=1100
sed -i 's/random(10))/random(10), { better = "higher" })/' m.lua
gives 1 regressed run m.lua --against base.db --max-regression 20 --param n=100
gives 0 '' run m.lua --against base.db --max-regression 20 --param n=2000

test_case "the summary has the words of the rows"
echo 'experiment "e" { grid = { n = { 1, 2 } }, expect = { { of = "x", stat = "mean", max = 5 } },
    run = function(_, p) record("x", p.n + random(3)) end }' >open.lua
gives 0 '2 scenarios: 0 held, 0 did not, 2 undecided' sweep open.lua --tables -o tables --seeds 2
finish
