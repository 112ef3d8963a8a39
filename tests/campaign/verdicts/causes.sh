#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# causes.sh PROGRAM CC: an entry of --known accepts one cause with any symptom, and no other cause.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
sh "$root/tests/flaws/raft/prepare.sh"
export CI=true

# fuzz_flaw STATUS PATTERN FLAW [OPTION…]
fuzz_flaw() {
    wanted=$1 pattern=$2 flaw=$3
    shift 3
    gives "$wanted" "$pattern" fuzz --server driver.lua --server-args "rpc $flaw" --seeds 5 --jobs 1 "$@"
}

test_case "one line accepts both symptoms of its cause"
fuzz_flaw 1 '^  \[scenario: \*\] \[cause: reply before the commit\] \*$' early_reply --db early.db
has '^    history: not linearizable'
has '^    durability: acknowledged write lost'
grep '^ *\[scenario: ' out >cause.txt
is "lines" 1 "$(wc -l <cause.txt)"
fuzz_flaw 0 '^  cause: reply before the commit' early_reply --known cause.txt

test_case "the fuzzer offers shrink before explain"
fuzz_flaw 1 '^new findings' figure8 --known cause.txt --db figure8.db
is "the order" "reduce,find" "$(grep -o '^reduce\|^find' out | head -n 2 | paste -sd ,)"

test_case "that line accepts no other cause of the same symptom"
has '^    history: not linearizable'
has '^  line 1: \[cause: reply before the commit\]'

test_case "a line for a finding without a cause accepts none that has one"
printf '[cause: none] history: *\n[cause: none] durability: *\n' >none.txt
gives 1 '^new findings' report early.db --known none.txt -o report.json
echo 'scenario "s" { seeds = 1, run = function(c) c:await_healthy(); expect(false) end }' >case.lua
gives 1 '^  \[scenario: s\] \[cause: none\] expect: ' run case.lua --server driver.lua --server-args rpc -v
grep '^ *\[scenario: ' out >own.txt
gives 0 '1 known' run case.lua --server driver.lua --server-args rpc --known own.txt

test_case "a cause that is only possible needs its symptom"
cat >doubtful.lua <<'LUA'
scenario "blackout" { seeds = 2, run = function(c)
  c:await_healthy()
  local cli = c:client()
  expect(cli:put("k", "1"))
  for _, m in ipairs(c:members()) do m:power_off() end
  for _, m in ipairs(c:members()) do m:restart() end
  c:await_healthy()
  expect(cli:put("k", "2"))
  if param("other", false) then expect(false) end
  expect(cli:get("k") == "3")
end }
LUA
echo '[scenario: *] [cause: entries forgotten] *' >any.txt
set -- run doubtful.lua --server driver.lua --server-args 'rpc follower_not_synced' --jobs 1
gives 1 '^  \[scenario: blackout\] \[cause: entries forgotten\] expect: ' "$@" --known any.txt --db doubtful.db
has '^    possibly caused by: entries forgotten$'
lacks '^  \[scenario: \*\]'
grep '^ *\[scenario: ' out >symptom.txt
gives 0 '^    possibly caused by: entries forgotten$' "$@" --known symptom.txt
gives 1 '^new findings' "$@" --known symptom.txt --param other=true
gives 1 '^new findings' report doubtful.db --known any.txt -o report.json

test_case "a released line matches as before, and warns once it has accepted two causes"
printf 'history: not linearizable\ndurability: acknowledged write lost\n' >released.txt
gives 0 '^  cause: reply before the commit' report early.db --known released.txt -o report.json
lacks '^warning: --known'
fuzz_flaw 0 '^warning: --known: line 1 accepts findings of 2 causes' 'figure8 follower_not_synced' --known released.txt
has '^  \[scenario: \*\] \[cause: entries forgotten\] \*$'

test_case "several files add up, and name the file of an unused entry"
gives 0 '^  line 1 of own.txt: ' report early.db --known own.txt --known cause.txt -o report.json
gives 0 '1 known' run case.lua --server driver.lua --server-args rpc --known cause.txt --known own.txt --db both.db
gives 0 '^known findings' report both.db -o report.json
gives 2 'has no catalogue' run case.lua --server driver.lua --server-args rpc --known own.txt --known shipped

test_case "a cause must be a rule, and none needs a symptom"
echo '[cause: entries lost] *' >wrong.txt
gives 2 'wrong.txt:1: .*a rule.s name' run case.lua --known wrong.txt
echo '[cause: none] *' >wrong.txt
gives 2 'would accept every finding' run case.lua --known wrong.txt

test_case "an accepted bug is not fixed, and its nights merge"
echo 'scenario "s" { seeds = 8, cluster = { members = 1 }, run = function(c) expect(c:seed() % 4 ~= 0) end }' >case.lua
gives 1 '^new findings' run case.lua --db one.db -v
grep '^ *\[scenario: ' out >own.txt
gives 0 'violated → known' run case.lua --known own.txt --against one.db
lacks fixed
gives 0 '2 with known' run case.lua --seeds 7..14 --known own.txt --db two.db
gives 0 '3 runs; shortest' merge one.db two.db --known own.txt -o all.db
gives 0 '' report one.db --failed-seeds
is "the failed seeds" "4 8" "$(xargs <out)"
capture "$PWD/out" "$faultline" report two.db --failed-seeds
is "the status and the failed seeds" 0: "$status:$(xargs <out)"
finish
