#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# reports.sh PROGRAM COMPILER: the options of lock_check, its errors, and its table and picture in the reports.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"

test_case "the finding names the holder that was cut off, and the table has the overlap"
write_check '30 deaf' 'name = "<b>"'
checks 1 'cut off  *1  *1.0 s  *3[0-9]\.[0-9] s  *0  loss not noticed' --filter 'holder is' --db results.db --html all.html
holder=$(sed -n 's/.*world  *\(a[123]\) is cut off, triggered.*/\1/p' out)
has "^expect: loss not noticed: $holder worked beyond its lease"
has "$holder  *still works"
has '^<b>: the holder is paused  *1  *3[01]\.[0-9] s  *1 action'
sed -n 's/^  \[scenario: [^]]*] //p' out >known.txt

test_case "a results file and the campaign's page have the table"
has "&lt;b&gt;: the holder is cut off</a>.*loss not noticed ($holder)" all.html
gives 1 '2 did not' report results.db -o stored.html
is "the table" "$(grep '^<tr><td><a href="#f' all.html)" "$(grep '^<tr><td><a href="#f' stored.html)"

test_case "the run's page shows who held the lock and who worked"
gives 1 'loss not noticed' replay last --html run.html
has "$holder holds the lock, from" run.html
has "$holder works without the lock, from" run.html

test_case "each kind has its own signature, whichever copy is at fault"
is "signatures" 2 "$(wc -l <known.txt)"
write_check '2 deaf'
checks 0 'known: loss not noticed' --filter 'holder is' --known known.txt --seeds 2

test_case "shrink keeps the row that failed, which holds once the program is fixed"
checks 1 'loss not noticed' --scenario 'the holder is cut off'
gives 1 '^10 of 10 other seeds' shrink last --jobs 1 --time 10min -o small.lua
on_store 1 'loss not noticed' run small.lua --jobs 1
sed -i "s/'deaf'/'exits'/" small.lua
on_store 0 '^1 scenario: 1 held' run small.lua --jobs 1

test_case "an accepted stale action and a restart are counted"
write_check '2 exits' 'accept = "needs fencing"'
checks 0 '^the holder is paused .* 1 action  *6  held; 5 stale actions accepted$' --faults none --verify --filter au
lacks '^random faults'

test_case "run injects the same faults, and --faults chooses the random ones"
on_store 0 '^the holder dies  *1  *2\.[0-9] s  *0 s  *0  held$' run case.lua --scenario 'the holder dies'
checks 0 '^faults injected:.* 6 pause' --faults pause --scenario 'random faults' --seeds 1

test_case "other lines need other patterns, and a token may exceed 64 bits"
write_check '2 logs' 'within = 9*s'
checks 3 'no copy printed a line that matches acquired = "^became leader"; the program printed "INFO step' --fail-fast
write_check '2 logs' 'within = 9*s, acquired = "elected"'
checks 3 'fewer than two lines matched working' --fail-fast
write_check '2 logs' 'acquired = "elected", working = "step %(epoch (%d+)"'
checks 0 'held; 5 stale actions fenced' --filter paused
write_check '2 logs' 'acquired = "elected", working = "step %(epoch"'
checks 1 'needs fencing' --filter paused

test_case "a step may follow its grant at once, and the report says if it is the only one"
write_check '2 job' 'accept = "needs fencing"'
checks 3 'no overlap could show' --filter dies
write_check '2 job fenced'
checks 0 'each grant had one action' --filter waiters

test_case "a lock that outlasts the wait has no failover"
write_check '60 fenced' 'within = 20*s'
checks 1 'no failover: .*waited for 20 s (the option within) after a[123] lost power' --filter dies

test_case "setup can start the store"
write_check '2 deaf' 'setup = function(c) c:app { "store" } end, env = { HOSTS = "a1" }'
gives 1 '^the holder is cut off .* loss not noticed' fuzz case.lua --program ./store --program ./worker --jobs 1 --seeds 1
has '^the holder dies .* held$'
has '^the store loses its leader .* does not apply'

test_case "a point of setup must fire, as in any scenario"
write_check '2 fenced' 'steps = 1,
  setup = function() at("role:leader", { nth = 1000 }, function(m) m:crash() end) end'
checks 3 'the injection point never fired' --filter dies

test_case "a program that never starts is not judged"
write_check ''
checks 3 'the last exit: exit status 2 after: usage' --fail-fast

test_case "mistakes have a place and a cause"
write_check 2 'acept = true'
checks 2 'case.lua:1: .*acept.*accept'
write_check 2 'accept = "false grant"'
checks 2 'case.lua:1: .*accept.*needs fencing'
write_check 2 'working = "(work)"'
checks 2 'case.lua:1: .*captured "work", expected a fencing token' --fail-fast
write_check 2 'working = "working["'
checks 2 'case.lua:1: .*malformed pattern' --fail-fast
echo 'lock_check {}' >case.lua
checks 2 'case.lua:1: lock_check: found no program'
echo 'scenario "x" { run = function() lock_check { "worker" } end }' >case.lua
checks 2 'top level' --fail-fast
finish
