#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# audit.sh PROGRAM COMPILER: each step of c:audit finds the member that is broken, and blames none without cause.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# given NAME CODE: the code changes `d`, a correct driver with all hooks, whose functions stay in `old`. m3 leads first.
given() {
    test_case "$1"
    cat >d.lua <<LUA
local d, old = require "quorum_driver", {}
table.insert(d.guarantees, "store")
function d.get_own(m, key) tcp(m, 80):send("."); return m.cluster.values[key] end
function d.move_leader(_, m) m.cluster.leader, m.cluster.term, m.cluster.led = m, m.cluster.term + 1, now(); return true end
for name, value in pairs(d) do old[name] = value end
$2
return d
LUA
}

# audits STATUS PATTERN [BODY]
audits() {
    echo "scenario 'a' { run = function(c)
        c:await_healthy(); c:client():put('k', 1); c:client():put('k', 2); sleep(1); ${3-expect(c:audit())} end }" >a.lua
    gives "$1" "$2" run a.lua --server d.lua --seeds 1 --jobs 1
}

given 'a correct store passes every step' ''
audits 0 '^faults injected: .*3 isolate'
lacks 'not audited'

test_case 'a second audit uses the same clients'
audits 0 '1 held' 'local function next_client() c:audit { steps = { "serve" } }; return c:client().id end
    expect(next_client() + 1 == next_client())'

given 'one line says what a driver lacks' 'd.move_leader, d.get_own, d.add_member, d.remove_member = nil
for i, name in ipairs(d.guarantees) do if name == "failover" then table.remove(d.guarantees, i) end end'
audits 0 'not audited: .*copy (needs get_own.*, lead (needs move_leader), .*membership (needs add_member'
audits 0 '1 held' 'expect(not c:audit { steps = { "lead" } })'
audits 3 'the step lead checked nothing, because it needs move_leader' 'expect(c:audit { steps = { "serve", "lead" } })'

given 'catch_up needs an index or a copy' 'd.get_own = nil; function d.status(m) local s = old.status(m); s.commit = nil; return s end'
audits 3 'the step catch_up checked nothing' 'local ok, why = c:audit { steps = { "catch_up", "serve" } }; expect(ok, why)'
audits 0 'not audited: commit indexes' 'expect(select(2, c:audit { steps = { "catch_up", "serve" } }) == "incomplete")'
lacks 'checks that did not run'
given 'it needs them of each member' \
    'd.get_own = nil; function d.status(m) local s = old.status(m); if m.id == 2 then s.commit = nil end; return s end'
audits 0 'not audited: catch_up, of m2, which' 'expect(not c:audit { steps = { "catch_up" } })'

given 'copies are compared only under the guarantee store' 'table.remove(d.guarantees); function d.get_own(m) return m.name end'
audits 0 "not audited: each member's copy" 'expect(c:audit { steps = { "catch_up" } })'

given 'a commit index stays behind' \
    'function d.status(m) local s = old.status(m); if m.id == 3 then s.commit = 1 end; return s end'
audits 1 '^progress: m3 does not catch up: .*at index 1, and a peer was at 3 (audit step catch_up)'
audits 1 '^progress: .*m3 is behind' ''
audits 1 '^progress: .*m3 is behind' 'c[3]:crash(); c[3]:restart()'
given 'a follower may learn of a commit with the next write, or report none' 'function d.status(m)
    local s = old.status(m); if m.id == 3 then s.commit = s.commit and s.commit - 1 elseif m.id == 2 then s.commit = nil end
    return s end'
audits 0 '1 held' 'expect(c:audit { steps = { "catch_up" } })'

given 'a copy differs until the next write' \
    'function d.get_own(m, k) return m.id == 1 and m.cluster.commit == 3 and "1" or old.get_own(m, k) end'
audits 1 '^store: members disagree: .*key "k" has "1" on m1, but "2" on m2 (audit step catch_up)'

test_case 'an entry for the final reads accepts this difference too'
echo 'store: members disagree' >known.txt
gives 0 'known finding' run a.lua --server d.lua --seeds 1 --known known.txt

given 'an unreadable copy is named' \
    'function d.get_own(m, k) if m.id == 2 and now() < 100 then reject("no") end; return old.get_own(m, k) end'
audits 0 'not audited: the copy of m2, because reading it failed with "' \
    'expect(not c:audit { steps = { "catch_up" } }); sleep(100)'
given 'a copy is read again until it is readable' \
    'function d.get_own(m, k) if m.id == 2 and now() < 15 then reject("no") end; return old.get_own(m, k) end'
audits 0 '1 held' 'expect(c:audit { steps = { "catch_up" } })'
given 'of three different copies, none is the usual one' 'function d.get_own(m) return m.name end'
audits 1 '^store: members disagree: .*"m2" on m2, but "m1" on m1'
given 'the last copy is the odd one' 'function d.get_own(m, k) return m.id == 3 and "1" or old.get_own(m, k) end'
audits 1 '^store: members disagree: .*"1" on m3, but "2" on m1'
given 'an unreadable copy hides no difference between the others' \
    'function d.get_own(m, k) if m.id == 1 then reject("no") end; return m.name end'
audits 1 '^store: members disagree: .*"m3" on m3, but "m2" on m2'
given 'a key that keeps changing is no difference' \
    'local n = 0; function d.get_own(m, k) n = n + 1; return now() < 100 and "v" .. n or old.get_own(m, k) end'
audits 0 'not audited: the keys that were still changing' 'expect(not c:audit { steps = { "catch_up" } }); sleep(100)'

for steady in 1 2; do
    given "nor is it if only the copy of m$steady stands still" "local n = 0
        function d.get_own(m, k) n = n + 1; return now() < 100 and m.id ~= $steady and 'v' .. n or old.get_own(m, k) end"
    audits 0 'still changing' 'expect(not c:audit { steps = { "catch_up" } }); sleep(100)'
done

given 'c:await_healthy names the member and its error' \
    'function d.get(m, k) if m.id == 2 then fail("broken") end; return old.get(m, k) end'
audits 1 'c:await_healthy: .*the last read through m2 got: [a-z]' ''

given 'one operation fails through one member' \
    'function d.delete(m, k) if m.id == 2 then reject("no") end; return old.put(m, k, nil) end'
audits 1 '^progress: m2 serves no delete: .*(audit step serve)'

given 'an idle cluster keeps electing' \
    'function d.status(m) local s = old.status(m); s.term = s.term and s.term + now() // 2; return s end'
audits 1 '^progress: m. does not stay the leader: .*(audit step idle)'

given 'a transfer has no effect' 'function d.move_leader(via, m) return m.id == 2 or old.move_leader(via, m) end'
audits 1 '^progress: m2 cannot become the leader'
has 'acknowledged transfers have had no effect'
given 'a transfer is refused' 'function d.move_leader() reject("no") end'
audits 1 '^progress: m. cannot become the leader: .*failed with' 'c:audit { steps = { "lead" } }'
given 'a member need not be a voter' 'function d.move_leader(via, m) return m.id ~= 2 and old.move_leader(via, m) end'
audits 0 'not audited: lead, of m2, because' 'expect(not c:audit { steps = { "lead" } })'
given 'a member cannot commit' \
    'function d.put(m, k, v) if m.id == 2 and m.cluster.leader == m then reject("no") end; return old.put(m, k, v) end'
audits 1 '^progress: m2 commits nothing as the leader: .*(audit step lead)'

needs_m2='function d.put(m, k, v) if not m.members[2].checked then reject("no") end; return old.put(m, k, v) end'
given 'writes need one particular follower' "$needs_m2"
audits 1 '^progress: m1 serves no write while a minority is cut off: without m2 '
given 'that is right without the guarantee failover' "$needs_m2; table.remove(d.guarantees, 4)"
audits 0 'not audited: minority (needs the guarantee failover)'

given 'no member can be added' 'function d.add_member() reject("no") end'
audits 1 '^progress: m. cannot add a member' 'c:audit { steps = { "membership" } }'
given 'no member can be removed' 'function d.remove_member() reject("no") end'
audits 1 '^progress: m. cannot remove a member' 'c:audit { steps = { "membership" } }'

given 'a fault that has ended during the audit excuses nothing' 'function d.delete() reject("no") end'
audits 1 'serves no delete' 'c[2]:disk { stall = 5*s }; c:audit()'
audits 1 'serves no delete' 'local f = c:inject("slow", { on = c[2], factor = 2 }); spawn(function() sleep(15) f:undo() end); c:audit()'

test_case 'a recurring fault extends the patience only once, and no delete ever succeeds'
audits 3 'because of the fault' 'spawn(function() for _ = 1, 30 do c[2]:disk { stall = 2*s }; sleep(7) end end)
    expect(not c:audit { steps = { "serve" } })'

test_case 'a short delay excuses nothing, but a long one does'
audits 1 'serves no delete' 'c:network { latency = E / 50 }; c:link(c[1], c[2], { latency = E / 40 }); c:audit()'
audits 0 'because of the fault storm' 'c:network { latency = E / 10 }; expect(not c:audit()); c:network { latency = 0 }'
audits 0 'because of the fault late' 'c:link(c[1], c[2], { latency = E / 10 }); expect(not c:audit())'

test_case 'a fault of a member that is not audited excuses nothing'
audits 1 'serves no delete' 'c:cut(c[1], c[2]); c[1]:crash(); c:audit()'

test_case 'a small cluster does not pass the steps that need three voters'
runs 0 'not audited: minority and membership, in a cluster of fewer' 'expect(not c:audit())' 'cluster = { members = 2 },'
has '^optional final checks that did not run .*: m[a-z]*, m[a-z]*$'

test_case 'a short campaign lists the steps that no seed ran'
set -- fuzz "$root/scenarios/swarm/walk.lua" --jobs 1 -v
gives 0 '^audit steps that no seed ran: .*catch_up' "$@" --seeds 1 --param may_shrink=true
gives 0 '1 held' "$@" --seeds 20
lacks 'no seed ran'

test_case 'nothing is demanded under a partial partition'
runs 0 'not audited: serve and later steps, because of the fault cut' \
    'c:await_healthy(); sleep(1); c:cut(c:leader(), c:followers()[1]); expect(not c:audit())'
test_case 'a step that a missing voter prevents does not pass'
runs 0 'not audited: minority, because a voter is down' 'c:await_leader():crash(); expect(not c:audit())'
has 'not audited: membership, because'
test_case 'the built-in core passes with the largest minority down'
runs 0 '10 power_off' 'expect(c:audit { fault = "power_off" })' 'cluster = { members = 5 },'
test_case 'wrong options are refused'
runs 2 'case.lua:1: c:audit: steps: .*"led".*catch_up, serve' 'c:audit { steps = { "led" } }'
runs 2 'case.lua:1: c:audit: steps: ' 'c:audit { steps = { lead = true } }'
runs 2 'case.lua:1: .*fault' 'c:audit { fault = "cut" }'

given 'the default fuzzer finds a store that stops while any member is down' 'function d.put(m, k, v)
    for _, peer in pairs(m.cluster.voters) do if not try(tcp, peer, 80, { timeout = 50*ms }) then reject("no") end end
    return old.put(m, k, v) end'
gives 1 '^progress: m. serves no write while a minority' fuzz --server d.lua --seed 1 --fail-fast --jobs 1
audits 1 'while a minority is down: ' 'c:audit { steps = { "minority" }, fault = "crash" }'
given 'handovers hold on a correct store' ''
gives 0 '1 held' fuzz --server d.lua --param handovers=true --param rounds=2 --param bootstrap_faults=false --seeds 1
has '^faults injected: .*isolate'
finish
