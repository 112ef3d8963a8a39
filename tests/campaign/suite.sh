#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# suite.sh PROGRAM: what a team needs for a suite in several folders: modules, grids, selections and second runs.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"
export XDG_CACHE_HOME="$work/cache"

test_case "require takes the nearest module, up to the top of the repository"
mkdir -p project/suite/outage project/suite/lib project/lib
echo 'return "outside"' >outside.lua
echo 'return "top"' | tee project/lib/top.lua >project/lib/near.lua
echo 'return "near"' >project/suite/lib/near.lua
echo 'local found = require "lib/near" .. require "lib.top"
scenario "shares" { seeds = 1, run = function() expect(found == "neartop") end }' >project/suite/outage/zone.lua
cd project
gives 0 '^1 scenario: 1 held' run suite
gives 0 held replay suite/outage/zone.lua --seed 1
cd suite/outage
gives 2 'lib/near.lua: no such file' run zone.lua # Without a repository, the search ends in the current folder.
mkdir ../../.git
gives 0 '1 held' run zone.lua
gives 0 '1 held' run "$PWD/zone.lua"
echo 'require "outside"' >beyond.lua
gives 2 'outside.lua: no such file' run beyond.lua
cd "$work"
gives 2 'outside.lua: no such file' run project/suite/outage/beyond.lua

test_case "a bundle has the modules from above its sweep's folder"
cd project/suite/outage
echo 'local found = require "lib/near" .. require "lib.top"
experiment "e" { seeds = 1, grid = { n = { 1 } }, run = function(_, p) record("size", #found + p.n) end }' >e.lua
gives 0 '' sweep e.lua -o "$work/figures" --tables
cd "$work"
gives 0 written bundle figures
gives 0 '1 matched' verify figures.tar.gz

test_case "each point of a scenario's grid is a scenario, and a row may be a table"
cat >grid.lua <<'END'
scenario "sizes" {
  seeds = { core = 2, server = 1 },
  tags = { "slow" },
  grid = { size = { 1, 3 }, case = { { name = "good", value = function() return 1 end }, { name = "bad", value = false } } },
  cluster = function(p) return { members = p.size } end,
  run = function(c, p) expect(#c == 1 or p.case.value ~= false, "no value") end,
}
scenario "plain" { seeds = { server = 1 }, cluster = { members = 1 }, run = function(c) expect(c:seed() > 0) end }
END
gives 1 '^5 scenarios: 4 held, 1 did not (108 runs)' run grid.lua --db grid.db --junit grid.xml
has 'name="sizes \[case=bad size=3\]"' grid.xml
gives 1 'no value' replay grid.lua --seed 2 --scenario 'sizes [case=bad size=3]'
gives 0 '^2 scenarios: 2 held' run grid.lua --scenario 'sizes [case=good]'
gives 0 '^      \[case=good size=3\]' list grid.lua
capture "$PWD/out" "$faultline" shrink grid.lua --seed 1 --scenario 'sizes [case=bad size=3]' -o shrunk.lua
gives 1 'no value' run shrunk.lua
echo '[scenario: sizes] expect: *no value' >known.txt
gives 0 'known' run grid.lua --tag slow --known known.txt
gives 0 'known' report grid.db --known known.txt
for mistake in '{ a = { {} } }:without a name' '{ { name = "x" } }:found a list' \
    '{ a = { { name = "x" }, { name = "x" } } }:two rows'; do
    echo "scenario 'wrong' { grid = ${mistake%:*}, run = function() end }" >wrong.lua
    gives 2 "^faultline run: wrong.lua:1: .*${mistake#*:}" run wrong.lua
done
echo 'scenario "wrong" { seeds = { etcd = 1 }, run = function() end }' >wrong.lua
gives 2 'wrong.lua:1: .*etcd' run wrong.lua

test_case "a selection can exclude a tag"
gives 0 '^1 scenario: 1 held' run grid.lua --tag -slow --seeds 1
gives 2 'no scenario matches' run grid.lua --tag slow --tag -slow
sed '$d' grid.lua >slow.lua
gives 2 'leaves no scenario' run slow.lua --tag -slow

test_case "report prints the campaign again, with its replay lines"
capture "$PWD/ran" "$faultline" run grid.lua --db grid.db
gives 1 "replay grid.lua --seed 1 --scenario 'sizes .case=bad size=3.'" report grid.db
is "the report" "$(sed '1d; /faultline/d; /^replay it/d' ran)" "$(sed '1d; /faultline/d; /^replay it/d' out)"

test_case "--retry last runs only what has failed, until it holds"
mkdir again
cd again
gives 2 'nothing has failed' run --retry last
write() { echo "scenario '$1' { seeds = 9, cluster = { members = 1 }, run = function(c) $2 end }" >"$1.lua"; }
write fine 'expect(c:seed() > 0)'
write rare 'expect(c:seed() % 4 ~= 0)'
write never 'sometimes("ten", c:seed() == 10)'
gives 1 '(27 runs)' run .
gives 0 '(9 runs)' run fine.lua
gives 1 '^2 scenarios: 0 held, 2 did not (11 runs)' run . --retry last --db last.db
gives 1 '(11 runs)' report last.db
write never 'sometimes("ten", c:seed() == 9)'
gives 1 '^2 scenarios: 1 held, 1 did not (11 runs)' run --retry last
write rare 'expect(c:seed() > 0)'
gives 0 '^1 scenario: 1 held, 0 did not (2 runs)' run . --retry last
gives 0 '(27 runs)' run . --retry last
has 'none of these scenarios has failed'
gives 2 'only run takes' fuzz --retry last

test_case "--retry last keeps the options of a failure, and a pass under others does not forget it"
write sized 'expect(param("size", 1) < 5 or c:seed() ~= 3)'
write tuned 'expect(param("level", 1) > 0)'
gives 1 '(45 runs)' run . --param size=9 --param level=2
gives 1 'replay .*sized.lua --seed 3 .*--param size=9' run --retry last -v
gives 0 '(45 runs)' run .
gives 0 '(1 run)' run --retry last --param size=2
gives 1 '(1 run)' run --retry last
write sized 'expect(param("size", 1) < 10)'
gives 0 '(1 run)' run --retry last
gives 2 'nothing has failed' run --retry last

test_case "--retry last keeps the options that change a run"
write rare 'expect(c:seed() ~= 2)'
gives 1 '(9 runs)' run rare.lua --checks -lease
gives 1 'replay .*rare.lua --seed 2 .*--checks -lease' run --retry last -v

test_case "a night says if its selection hides a remembered failure"
gives 1 '(9 runs)' run rare.lua --memory night
gives 0 'the selection leaves out 1 of the remembered failures' run . --filter fine --retry night
gives 1 '(9 runs)' run . --filter rare --retry night
lacks 'leaves out'
cd ..

test_case "--failed-seeds leaves out expected violations"
echo 'scenario "shown" { seeds = 3, shows = { "expect" }, run = function(c) expect(c:seed() ~= 2) end }' >shown.lua
gives 0 '1 held' run shown.lua --db shown.db
capture "$PWD/out" "$faultline" report shown.db --failed-seeds
is "the seeds" 0 "$status$(cat out)"

test_case "every layout names a scenario that did not run, and the reason"
for count in 1 10; do
    echo "for i = 1, $count do scenario('s' .. i) { seeds = 1, run = function(c) expect(c:seed() > 0) end } end
    scenario 'an upgrade' { seeds = 1, needs = { 'processes' }, run = function(c) expect(c:seed() > 0) end }" >some.lua
    for layout in '' -q -v --brief --claims --tap; do
        gives 0 'an upgrade' run some.lua $layout --summary some.txt --junit some.xml --db some.db
        has 'needs server processes'
        lacks 'this core'
    done
    has '^  an upgrade$' some.txt
    has '<skipped message=".*needs server processes' some.xml
    gives 0 'an upgrade' merge some.db -o merged.db
done
gives 1 '^did not run: the campaign ended first' run grid.lua --fail-fast --jobs 1
has '^  plain$'

test_case "JUnit's first failure names every finding"
echo 'scenario "two" { seeds = 4, expect = { { of = "size", max = 1 } }, run = function(c)
  record("size", 2)
  expect(c:seed() ~= 1, "odd")
  expect(c:seed() ~= 2, "even")
end }' >two.lua
gives 1 '' run two.lua --junit two.xml
sed '/<\/failure>/q' two.xml >first
for finding in odd even 'median of size'; do has "$finding" first; done

test_case "--checks takes each word of the line checked:"
echo 'scenario "put" { seeds = 1, run = function(c) expect(c:client():put("k", "v")) end }' >put.lua
gives 0 '^checked: ' run put.lua
checked=$(sed -n 's/^checked: //p' out)
gives 0 "^checked: $checked$" run put.lua --checks "$checked"
gives 0 '^checked: linearizability$' run put.lua --checks linearizability
gives 0 '^checked: linearizability and durability$' run put.lua --checks "-Raft's safety,-recovery"
gives 0 '' run put.lua --checks '-logs and queues,-the exits of processes'

test_case "the help lists every capability"
gives 0 '' help api
sed -n 's/^CAPABILITY([A-Z_]*, \("[a-z_]*"\).*/\1/p' "$root/sim/world/target/capabilities.def" >names
[ -s names ] || fail "found no capability"
while read -r name; do has "$name: "; done <names
finish
