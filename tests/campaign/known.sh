#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# known.sh PROGRAM: scopes and reports of known findings, and mistakes that used to pass unnoticed.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

mkdir tests
echo 'scenario "a leader [1], elected" { seeds = 2, claims = { "leader.elected" },
    run = function() expect(false, "no leader") end }' >tests/claim.lua

# knowing STATUS PATTERN ENTRY [ARGUMENT…]
knowing() {
    printf '%s\n' "$3" >known.txt
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run tests/claim.lua --known known.txt --jobs 1 "$@"
}

entry='expect: *no leader'
knowing 0 '^  known  *leader.elected .*2 with known findings' "$entry
lease: lease ended erly" --claims --html r.html --json r.json --db r.db
grep -q '0 held, 0 did not, 1 known (2 runs, 2 with known findings)' out || fail "the summary hides known runs"
grep -q 'line 2: lease: lease ended erly' out || fail "the unused entry is not listed"
! grep -q 'line 1:' out || fail "a used entry is listed as unused"
grep -q '<h1>.*Known findings in 2 of 2 runs' r.html || fail "the page's heading hides known runs"
grep -q '"pattern": "lease: lease ended erly"' r.json || fail "JSON lacks the unused entry"
knowing 0 '^ok 1 .* # 2 of 2 runs had known findings' "$entry" --tap

for scope in 'scenario: a leader *, elected' 'file: claim.lua' 'file: tests/c*' 'server: the built-in core'; do
    knowing 0 '1 known' "[$scope] $entry"
    "$faultline" report r.db --known known.txt -o r.html >out || fail "report ignores [$scope]"
done
for scope in 'scenario: a leader' 'file: laim.lua' 'server: etcd 3.4' 'file: claim.lua] [server: etcd'; do
    knowing 1 'matched no finding' "[$scope] $entry"
done
knowing 0 '1 known' '[file: claim.lua] *'
for line in '*****' '*: *' '[server: *] *'; do knowing 2 'known.txt:1: .*would accept every finding' "$line"; done
for line in "[version: 3] $entry" "[file: a $entry" "[file: a] [file: b] $entry"; do
    knowing 2 'known.txt:1: .*expected \[scenario' "$line"
done

gives 2 'scenarios' run scenarios --tag example --seeds 1
# Operations are candidate causes, and are numbered after the faults.
echo 'scenario "case" { run = function(c)
  c:await_healthy()
  local old, new, other = c:leader(), c:followers()[1], c:followers()[2]
  other:defrag()
  c:move_leader(new)
  other:pause()
  sleep(100*ms)
  other:resume()
  expect(old.role == "leader")
end }' >case.lua
gives 1 '^   3 .* needed  *without the leadership transfer to m. (line 5): 0 of' explain case.lua --seed 1 --runs 10
grep -q '^   2 .* not needed  *without the defragmentation' out || fail "the defragmentation is not tested"
grep -q '^   1 .* not needed  *without the pause' out || fail "the fault has another number"

echo 'declare_param("size", { values = { "s", "l" }, unlisted = { "xs" } })
scenario "case" { run = function() expect(param("size", "s") == "s" and offers("model")) end }' >case.lua
gives 0 '1 held' run case.lua --seeds 1
gives 1 '^with size=l$' run case.lua --seeds 1 --param size=l
gives 1 '^with size=xs$' run case.lua --seeds 1 --param size=xs
gives 2 'found "m", expected one of s, l$' run case.lua --seeds 1 --param size=m
for param in profile=nonsense sequence=nonsense latency=modem sync=quick; do
    gives 2 "found \"${param#*=}\", expected" fuzz "$root/scenarios/swarm/everything.lua" --seeds 1 --param $param
done

runs 1 'with "z" at byte 100.*with "q" at byte 100' 'local a = ("x"):rep(100); expect(a .. "z" == a .. "q")'
runs 1 'link m1 to m2, m3 to m2: delay 2.5 s' 'for i = 1, 3, 2 do c:link(c[i], c[2], { latency = 2.5 }) end; expect(false)'
runs 0 '' 'sleep(2)'
gives 0 '' replay case.lua --seed 1 --trace t
count=$(sed -n 's/^held: .*, \([0-9]*\) events, .*/\1/p' out)
gives 0 "^$count events, digest" trace t
finish
