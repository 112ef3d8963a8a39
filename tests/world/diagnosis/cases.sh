#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# test etcd (slow, unsanitized): PROGRAM etcd
# cases.sh PROGRAM [etcd]: each kind of failure has its chain of reasons, and the rows above it do not mislead.
set -eu
# shellcheck source=tests/world/diagnosis/common.sh
. "$(dirname "$0")/common.sh"
cp "$tests"/cases/*.lua .

awk -F ' -- (why|never): ' '/^scenario/ { split($0, words, "\"") }
    NF > 1 { gsub("@", NR, $2); print words[2] "|" (/ -- never: / ? "lacks" : "has") "|" $2 }' links.lua >links
last_name=
while IFS='|' read -r name check link; do
    test_case "$name"
    if [ "$name" != "$last_name" ]; then
        gives 1 '^why: ' replay links.lua --scenario "$name" --seed 1 "$@"
        cut_diagnosis
    fi
    "$check" "$link" why
    last_name=$name
done <links

test_case "a lost quorum is counted, and the script's only client has its variable's name"
gives 1 ' cli put "k" = "v" ← ok' run two.lua --seed 1 "$@"
lacks '\<c2\>\|= cluster\| now \| waiting: '
cut_diagnosis
is "the diagnosis" 'why: get "k" got no reply from m1 in 14 s
     m1 knows no leader
     no quorum, so no leader can be elected: 1 of 2 voters is up, and 2 are needed
     m2 was stopped at line 6' "$(cat why)"

test_case "a wait for the disk is named while it lasts"
gives 1 '^ *m[23] has been waiting for its disk since 2\.' run stall.lua --seed 1 "$@"
has 'was stalled at line 6$'

test_case "a lock's call is one row, and the diagnosis says how the last holder lost it"
gives 1 ' b  lock "job" ← ok after 4\.. s, revision 3$' run lock.lua --seed 1 "$@"
lacks 'txn \|"job/\|"[0-9a-f]\{24\}"'
has 'client a had got it at .* (line 7), and had not released it$'
has 'client a was cut off at line 16$'
gives 1 'invoke *txn if "job/' replay lock.lua --seed 1 -v "$@"

test_case "the error of an operator's request, or of a wait for a watch, is marked"
gives 1 '^> .* operator remove a member' replay links.lua --scenario "a removal while a member is down" --seed 1 "$@"
gives 1 '^> .* watch:next ← timeout' replay links.lua --scenario "a watch on a member that is cut off" --seed 1 "$@"

test_case "a restore that loses a write, or that fails, has a diagnosis"
write_restore() {
    printf 'scenario "x" { run = function(c) c:await_healthy() local backup = c:backup(c:leader())
  c:client():put("k", "v")
  for _, m in ipairs(c:members()) do m:crash() end expect(c:restore(backup, { %s })) %s end }\n' "$1" "${2:-}" >restore.lua
}
if [ -z "$target" ]; then
    write_restore '' 'expect(c:client():get("k") == "v")'
    gives 1 '^expect: ' run restore.lua --seed 1
    has 'm1 was restored from a backup at line 3$'
    has 'taken at line 1, so it lacks what followed, up to the put "k" = "v" (revision 2)$'
fi
write_restore 'within = 100*ms'
gives 1 '^why: ' run restore.lua --seed 1 "$@"
has '^> .* c:restore ← timeout'

test_case "a row of equal replies has those of one member"
echo 'scenario "x" { run = function(c) c:await_healthy()
  for _, m in ipairs(c:members()) do m:defrag() end expect(false) end }' >each.lua
gives 1 'defragment ← ok' run each.lua --seed 1 "$@"
lacks 'times since'

test_case "a lock's call that raises an error hides no later request"
echo 'scenario "x" { run = function(c) c:await_healthy() local cli = c:client()
  expect(not pcall(cli.lock, cli, "job", { tll = 1 })) cli:put("k", "v") expect(false) end }' >raised.lua
gives 1 ' cli put "k" = "v" ← ok' run raised.lua --seed 1 "$@"

test_case "a client's revocation through a follower is not worded as a deposed leader's"
gives 0 ' cli revoke lease [0-9a-f]* ← ok' replay revoke.lua --seed 1 "$@"
lacks 'proposes to revoke\|although\|^why'

test_case "a refused addition names the member that is not connected"
if [ -z "$target" ] || "$etcd" --version | grep -q 'Version: 3\.4\.'; then
    gives 1 'm3 is not connected to m1$' run replace.lua --seed 1 "$@"
    has 'm3 lost power at line 5$'
fi
has '^| An addition after a voter has lost power |' "$tests/../../../scenarios/manual/reference/limits.md"

test_case "a renewal without a leader times out on both targets"
gives 0 '1 held' run renewal.lua --seed 1 "$@"

test_case "an old refusal is no reason"
gives 1 'expected size == 4' run unrelated.lua --seed 1 "$@"
lacks '^why'

if [ -n "$target" ]; then
    test_case "a snapshot whose transfers break off is not received, and is why its member does not serve"
    gives 1 'm4 begins to receive a snapshot from m., but does not acknowledge it' run snapshot.lua "$@"
    lacks 'receives a snapshot'
    cut_diagnosis
    has 'm4 is behind and needs a snapshot, but has not acknowledged any of [0-9]* transfers' why
    is "links about the resets" 1 "$(grep -c 'are reset at line 17$' why)"

    test_case "the same snapshot is received if nothing resets its connection"
    sed 's/c:reset(leader, new)//; s/get("k")/& == "other"/' snapshot.lua >whole.lua
    gives 1 'm4 receives a snapshot from m.$' run whole.lua "$@"
    lacks 'does not acknowledge\|needs a snapshot'

    test_case "the lease that a request names has expired, and another client's key is no reason"
    gives 1 '^why: lease .* expired on m. at [78]\.' run campaign.lua --seed 1 "$@"
    cut_diagnosis
    lacks 'boss/' why
else
    test_case "a finding calls its clients as the timeline does"
    gives 1 'client#2 acquired the lock "job" with token 2' run names.lua
    has 'after client#1 acquired'
    lacks 'client [0-9]\|\<c[0-9]\>'
fi

test_case "an assertion about no request has no diagnosis, and Faultline's own reads are none"
echo 'scenario "x" { run = function(c) c:await_healthy() c[1]:crash() expect(1 + 1 == 3) end }' >own.lua
gives 1 'expected 1 + 1 == 3' run own.lua --seed 1 "$@"
lacks '^why'
finish
