#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# five_failures.sh PROGRAM: what a reader sees who breaks the scenarios of the tutorial on the five failures.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
gives 0 'bootstrap.lua, follower.lua' init --example failures

test_case "the examples ask what the target offers only for a driver, and run the same statements"
cat ./*.lua >all.txt
lacks 'if .*offers("' all.txt
gives 0 'bootstrap.lua --server redis$' init portable --example failures --server redis
has 'if offers("leases")' portable/leader.lua
for name in follower leader majority partition bootstrap; do
    gives 0 '^held' replay $name.lua --seed 1
    events=$(grep -o '^held: .* events' out)
    gives 0 "^$events" replay portable/$name.lua --seed 1
done
gives 0 'first.lua' init project --server etcd
lacks offers project/scenarios/first.lua
has '^    old:crash()$' project/scenarios/first.lua

test_case "init keeps an identical example and an editor's files, and refuses to replace a changed example"
echo '{}' >.luarc.json
gives 0 '^kept ./leader.lua, which already exists$' init --example failures
is "the editor's file" '{}' "$(cat .luarc.json)"
echo '-- mine' >>portable/leader.lua
gives 2 'leader.lua already exists; nothing was written' init portable --example failures --server redis

test_case "a bootstrap without a wipe names the clusters"
sed '/member:wipe/d' bootstrap.lua >unwiped.lua
gives 1 '^why: no quorum, .* 1 of 3 voters is available' run unwiped.lua --seed 1
has 'm1 has another cluster id than m2$'
has 'm1 has another cluster id than m3$'
has 'm2 was started with the token "typo" at line 3$'
has 'm2 kept the cluster id in its data when it was started with the token "second" at line 11$'

test_case "one wrong token leaves a member out"
sed 's/, \[3\] = { token = "other" }//' bootstrap.lua >typo.lua
gives 1 'm3 has led term 2 since .*, and 2 of 3 voters are available to it$' run typo.lua --seed 1
has 'm3 has another cluster id than m2$'
lacks 'm3 has another cluster id than m1'

test_case "after the wipe, the ids of the first attempt explain only its own time"
sed 's/get("color") == nil/get("color") == "blue"/' bootstrap.lua >wiped.lua
gives 1 '^why: m. found no key "color"$' run wiped.lua --seed 1
has 'm1 had no quorum at 5.000s'
lacks 'has no quorum\|"second" at line'

test_case "a failed request is not described as a value of the wrong type"
sed '/follower:restart/d' follower.lua >down.lua
gives 1 ':get("color") = false, "timeout", follower = ' run down.lua --seed 1

test_case "shrink does not turn a timeout into a wrong value"
sed '/follower:restart/d; /^  c:await_leader()$/d' majority.lua >stuck.lua
gives 1 'actions' shrink stuck.lua --seed 1 --jobs 1 -o small.lua
gives 1 ':get("color") = false, "' run small.lua --seed 1

test_case "explain shows a repeated event once"
sed '/follower:restart/d' majority.lua >lost.lua
gives 1 'always lead to the violation' explain lost.lua --seed 1 --runs 4 --jobs 1
sed -n '/^Events from/,$p' out >events
is "the rows of elections" 1 "$(grep -c 'pre-candidate in term 2 ([0-9]* times)$' events)"
lacks 'pre-candidate in term 2$' events
finish
