#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# hooks.sh PROGRAM COMPILER: a driver's optional hooks, and the claims on a driver.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
ln -s "$root/scenarios" scenarios
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# given NAME LUA: begins a case. d.lua is the correct driver `d`, changed on line 2; `old` keeps its functions.
given() {
    echo "case: $1"
    printf 'local d, old = require "quorum_driver", {}; for k, v in pairs(d) do old[k] = v end\n%s\nreturn d\n' "$2" >d.lua
}
# plays STATUS PATTERN BODY [OPTIONS]
plays() {
    echo "scenario 'case' { seeds = 1, ${4:-} run = function(c) c:await_healthy(); expect(c:client():put('k', 'v')); $3 end }" >case.lua
    gives "$1" "$2" run case.lua -v --claims --server d.lua
}
# checks STATUS SCENARIO: one check of `faultline server`.
checks() { gives "$1" '^1 scenario' run scenarios/servers/checks.lua --filter "$2" --server d.lua; }
# claims STATUS PATTERN ARGUMENT…
claims() { gives "$@" scenarios/servers/claims --brief --server d.lua --seeds 1 --jobs 1; }
results() { awk '/^(A|The|Bootstrap:) .* [0-9]+ of [0-9]+$/ { sum += $NF } END { print sum }' out; }

given 'faultline server tests each hook' ''
gives 0 'nondeterminism: none in 9' server d.lua
given 'an addition without effect' 'function d.add_member() return true end'
checks 1 'is added'
given 'a removal without effect' 'function d.remove_member() return true end'
checks 1 'is added'
given 'an empty backup' 'function d.backup() return "{}" end'
checks 1 'backup'
given 'a backup that repeats the first' 'function d.backup(via) via.saved = via.saved or old.backup(via); return via.saved end'
checks 1 'backup'
given 'a commit index that is always 0' 'function d.status(m) local r = old.status(m); r.commit = 0; return r end'
checks 2 'status follows'
given 'no commit index' 'function d.status(m) local r = old.status(m); r.commit = nil; return r end'
checks 0 'status follows'
given 'a claim without its hooks' 'd.claims = { "leader.lease-kept" }'
checks 1 'its claims'
has 'leader.lease-kept needs grant'
given 'a start that ignores its mode' 'function d.start(m) m.mode = nil; return old.start(m) end'
checks 1 'forced'
given 'a start that ignores its peers' 'function d.start(m) m.peers = nil; return old.start(m) end'
checks 1 'its peers'
given 'a start that ignores its token' 'function d.start(m) m.token = nil; return old.start(m) end'
checks 1 'another token'

given 'a removed member that restarts is among its own peers' 'function d.start(m)
    for _, peer in ipairs(m.peers) do if peer == m then return old.start(m) end end
    error("it is not among its peers") end'
plays 0 '1 held' 'expect(c:remove_member(c[3])); sleep(1*s); c[3]:restart(); sleep(1*s); c[3]:stop()'

given 'half of a pair of hooks' 'd.remove_member = nil'
gives 2 'add_member: needs remove_member' server d.lua
given 'a misspelt claim' 'd.claims = { "leader.electd" }'
gives 2 'd.lua:2: claims: .*"leader.elected"' server d.lua
given 'a backup of the wrong type' 'function d.backup() return true end'
plays 2 'd.lua:2: backup: found true' 'c:backup(c[1])'
given 'a term of the wrong type' 'function d.status() return { term = "x" } end'
plays 2 'd.lua:2: status: term' ''

# In a driver with this default, a member renames a file, syncs another one, and loses power.
renames() {
    given "ordered_names = $2" "d.cluster = { members = 9, ordered_names = $2 }; d.programs = { './echo', 'mv', 'cp', 'sync' }
        function d.start(m)
            assert(m.incarnation == 1 or read_file('/data/new'), 'the rename is lost')
            write_file('/data/old', 'x')
            exec { 'mv', '/data/old', '/data/new' }; exec { 'cp', '/data/new', '/data/other' }; exec { 'sync', '/data/other' }
            return old.start(m) end"
    plays "$1" "$3" 'for i = 1, #c do c[i]:power_off() end'
}
renames 0 true '1 held'
renames 2 nil 'the rename is lost'
renames 2 1 'ordered_names: found 1'

given 'the leader is replaced, and its machine is used again' ''
plays 0 '1 held' 'local m = c:leader(); expect(c:replace_member(m) and not m.alive); m:wipe()
    expect(c:add_member { on = m }); c:await_healthy(); expect(#c:followers() == 3)'
given 'ready learns that another member was ready' 'function d.ready(m) return m.id == 1 or m.cluster_was_ready end'
plays 0 '1 held' 'expect(#c:followers() == 2)'
# logs_at_sigterm LINE STATUS: the server then prints that line with a Java frame, and exits.
logs_at_sigterm() {
    printf '%s\n' "d.programs = { 'sh', d.programs[1] }; function d.start(m) old.start(m)
        return { 'sh', '-c', [[trap 'printf \"%s\n\tat a.B.c(B.java:1)\n\" \"\$0\" >&2; exit $2' TERM; (exec echo) & wait]], '$1' } end"
}
given 'a removed member has logged an exception' "$(logs_at_sigterm 'java.net.ConnectException: refused' 143)"
plays 0 '1 held' 'expect(c:remove_member(c[3]))'
given 'a removed member dies of an exception' "$(logs_at_sigterm 'Exception in thread "main" java.lang.Error: bug' 1)"
plays 1 'm3 exited unexpectedly: .*bug' 'expect(c:remove_member(c[3]))'
given 'an added member must recover' 'function d.ready(m) return m.id < 4 or m.mode == "join" end'
plays 1 'm4 is not ready' 'c:add_member():crash()'
given 'the other order of steps' 'd.add_before_start, d.stop_before_remove = true, true
    function d.add_member(via, m) assert(m.incarnation == 0); return old.add_member(via, m) end
    function d.remove_member(via, m) assert(not try(tcp, m, 80)); return old.remove_member(via, m) end'
plays 0 '1 held' 'expect(c:replace_member("m2"))'
given 'a paused member is removed' ''
plays 0 '1 held' 'c[3]:pause(); expect(c:remove_member(c[3]) and c[3].exit == "crashed")'
given 'a removed member stops gracefully once it resumes' 'd.stop_before_remove = true'
plays 0 '1 held' 'c[3]:pause(); spawn(function() sleep(1); c[3]:resume() end)
    expect(c:remove_member(c[3]) and c[3].exit:find "^stopped")'
given 'a change survives the member that performs it' 'function d.add_member(...) sleep(1); return old.add_member(...) end'
plays 0 '1 held' 'spawn(function() sleep(0.5); c:leader():crash() end); expect(c:add_member())'
given 'a change that never completes is an exemption' 'function d.add_member() fail("busy") end'
plays 0 'addition or removal did not complete' 'local m, err = c:add_member(); expect(not m and err.unknown and err.member == c[4])'
given 'a refused removal excuses nothing' 'function d.remove_member() reject("no") end
    function d.ready(m) return m.incarnation == 1 end'
plays 1 'm3 is not ready' 'expect(not c:remove_member(c[3])); c[3]:crash()'
given 'a backup reads the files of its member' 'function d.backup(_, via)
    write_file("/data/" .. via.name, "\0\255"); return list_files("/data")[1] .. read_file("/data/m2") end'
plays 0 '1 held' 'expect(c:backup(c[2]):data() == "m2" .. string.char(0, 255)); c[2]:crash(); expect(not c:backup(c[2]))'

force='for i = 1, 3 do c[i]:crash() end; c[2]:wipe(); c[3]:wipe(); expect(c:force_new_cluster(c[1])); local cli = c:client()'
given 'a forced survivor may be stale, but the new cluster must keep its own writes' \
    'function d.start(m) if m.cluster then m.cluster.values = {} end return old.start(m) end'
plays 0 'began a new history' "$force; expect(cli:get('k') == nil)"
plays 1 'write lost' "$force; cli:get('k'); expect(cli:put('new', 'v')); c[1]:crash()"
given 'only a spoilt bootstrap excuses an exit' 'd.programs = { "./echo", "false" }
    function d.start(m) return m.token == "bad" and { "false" } or old.start(m) end'
wipe='for i = 1, 3 do c[i]:crash(); c[i]:wipe() end'
plays 0 'refused to start as configured' "$wipe; c:bootstrap { token = 'new', member = { [3] = { token = 'bad' } } }" \
    'intends = { "refused_start" },'
plays 1 'exited unexpectedly' "$wipe; c:bootstrap { token = 'bad' }"

# with_term NAME EXPRESSION: members report that term, where `t` is the true one.
with_term() { given "$1" "function d.status(m) local r = old.status(m); local t = r.term; r.term = t and ($2); return r end"; }
failover='local m = c:leader(); m:crash(); c:await_leader { other_than = m }'
with_term 'two leaders in a term' '7'
plays 1 'election: two leaders' "$failover"
with_term 'terms may begin at 0' 't - 1'
plays 0 '1 held' "expect(c:leader().term == 0); $failover"
with_term 'a term that falls' 'now() < 3 and t + 5 or t'
plays 1 'vote: term fell: ' 'sleep(4)'
with_term 'a term that a restart forgets, unless it was new or the disk is gone' 'm.incarnation == 1 and t or 0'
plays 1 'term fell across a restart' 'sleep(3); c:followers()[1]:crash()'
plays 0 '1 held' 'c:followers()[1]:crash()'
plays 0 'terms were not compared.* wiped' 'sleep(3); local m = c:followers()[1]; m:crash(); m:wipe(); m:restart()'
given 'a full disk excuses the loss of only those terms that came after a failed write' 'd.programs = { "./echo", "sh", "sync" }
    function d.status(m) local r = old.status(m); if m.incarnation > 1 then r.term = r.term and 0 end; return r end'
filled='local m = c:followers()[1]; m:disk { full = 1 }'
plays 1 'term fell across a restart' "sleep(3); $filled; m:crash(); m:disk { full = 0 }"
plays 1 'term fell across a restart' "sleep(3); $filled; c:exec({ 'sh', '-c', 'echo x >/data/x' }, { on = m }); m:crash(); m:disk { full = 0 }"
plays 0 '1 held' "$filled; c:exec({ 'sh', '-c', 'echo x >/data/x' }, { on = m }); sleep(3); m:crash(); m:disk { full = 0 }"
lacks 'terms were not compared'
plays 0 'terms were not compared.* failed a sync' "sleep(3); local m = c:followers()[1]; m:disk { error = { sync = 1 } }
    c:exec({ 'sh', '-c', 'echo x >/data/x; sync /data/x' }, { on = m }); m:crash(); m:disk { error = { sync = 0 } }"
with_term 'wiped followers may repeat a term, also if only leaders report one' 'r.leader == m and 1 or nil'
plays 0 'terms were not compared' "for _, m in ipairs(c:followers()) do m:crash(); m:wipe(); m:restart() end; $failover"
given 'an unsupported call leaves a run unjudged only if its member has failed' \
    'function d.start(m) old.start(m); return { "echo", m.id == 4 and "msgget" or nil } end'
newcomer='local m = c:add_member(); c:await_healthy()'
plays 0 '1 held' "$newcomer; expect(c:remove_member(m)); if m.alive then m:stop() end; sleep(2)"
plays 3 'unsupported system call' "$newcomer; expect(false)"
given 'the coverage counts the loss of a packet' ''
plays 0 'never injected:.* loss,' 'sleep(1)'
plays 0 '^faults injected: .* loss' 'sleep(1)' 'network = { loss = 0.05 },'
lacks 'never injected:.* loss,'
with_commit() { given "$1" "function d.status(m) local r = old.status(m); r.commit = r.commit and ($2); return r end"; }
with_commit 'a commit index that falls' 'now() < 3 and 48 or 44'
plays 1 'monotone: commit index fell: m[123] reported 44 after 48' 'sleep(4)'
with_commit 'a commit index may fall in a restart' 'm.incarnation == 1 and r.commit + 9 or r.commit'
plays 0 '1 held' 'sleep(1); local m = c:followers()[1]; m:crash(); m:restart(); sleep(2)'

# with_lines NAME LINES: each member prints those, as "TERM COMMIT LEADS", between two polls.
with_lines() {
    given "$1" "d.programs = { './echo', 'sh', 'sleep' }
    function d.start(m) old.start(m); return { 'sh', '-c', 'for l in $2; do echo state \$l; done; sleep 999' }, { 'echo' } end
    function d.log_status(_, line)
      local term, commit, leads = line:match '^state (%d+),(%S+),(%d)'
      return term and { term = term, commit = commit, leader = leads == '1' or nil }
    end"
}
with_lines 'lines may be ahead of the polls' '5,40,0 6,50,0'
plays 0 '1 held' 'sleep(1); expect(c[1].commit == 50)'
with_lines 'a commit index that falls only between two polls' '1,48,0 1,44,0 1,48,0'
plays 1 'monotone: commit index fell: m[123] reported 44 after 48' ''
with_lines 'so does a term' '2,1,0 1,1,0 2,1,0'
plays 1 'vote: term fell: ' ''
with_lines 'two members lead for a moment' '9,1,1 10,1,0'
plays 1 'election: two leaders' ''
with_lines 'a line with a wrong number' '1,x,0'
plays 2 'd.lua:[0-9]*: log_status: commit: found .*expected a whole number' ''
given 'lines replace no polls' 'd.status = nil; function d.log_status() end'
plays 2 'log_status: needs leader or status as well' ''

given 'one torn status is no second leader' 'function d.status(m) local r = old.status(m)
    if now() > 2 and not m.was_torn then r.leader, m.was_torn = true, true end return r end'
plays 0 '1 held' 'sleep(3)'

given 'a finding names the member that performed a redirected request' 'function d.get(m) return m.id ~= 2 and redirect(2) or nil end
    function d.put(m) return m.id == 3 or redirect(3) end'
plays 1 'on m2 found no value .* but m3 had acknowledged' 'local cli = c:client { endpoints = c[1] }; cli:put("k", "w"); cli:get("k")'
given 'a client can refuse redirects' ''
plays 0 '1 held' 'local m = c:followers()[1]
    expect(c:client { endpoints = m }:get("k") and c:client { endpoints = m, redirects = false }:get("k") == false)'

given 'all hooks give all claims but those on leases' 'd.claims = { "leader.elected", "majority.disaster", "bootstrap.anew" }'
claims 0 '^A majority [a-z ]* .* [45] of 5$' run --json report.json --db results.db
is 'claims with a result' 24 "$(results)"
is 'the rebuilding of a cluster' held "$(claim_verdict report.json majority.disaster)"
has '"difference": *"not observed: the write waits"' report.json
ends 0 report results.db -o page.html
has '>differs</span>' page.html
has 'the driver lacks grant' page.html
given 'get, put and leader give most claims' 'function d.leader(m) return old.status(m).leader end
    d.status, d.modes, d.uses_token, d.add_member, d.remove_member, d.backup = nil'
claims 0 '^claims that do not apply to this system: 8' run --json report.json
is 'claims with a result' 19 "$(results)"
has '"needs": .*the driver lacks backup' report.json
ends 0 run scenarios/servers/claims --claim leader.elected --seeds 1 --server quorum_driver.lua --db other.db
gives 0 'quorum (2: quorum.*driver.lua)' report results.db other.db
given 'a claim that the driver makes can fail' 'd.claims = { "leader.queued" }'
claims 1 '^  violated  *a member that knows of no leader' run --claim leader.queued
stuck='function d.status(m) if m.cluster.leader then m.cluster.led = now() end return old.status(m) end'
given 'without failover, the system only differs' "$stuck d.guarantees = { 'history' }"
claims 0 '^  differs  *a failed leader is replaced' run --claim leader.elected
given 'the guarantee of failover binds without a claim' "$stuck"
claims 1 '^  differs  *a failed leader is replaced' run --claim leader.elected

# claiming NAME CLAIM LUA: the driver makes that claim, and a write waits until members have noticed earlier faults.
claiming() {
    given "$1" "d.claims = { '$2' }; local function put(...) sleep(0.6); return old.put(...) end; d.put = put; $3"
}
claiming 'a member never counts again after a partition' partition.heal '
    function d.status(m) local was = m.checked; local r = old.status(m); m.is_stuck = m.is_stuck or was and not m.checked; return r end
    function d.put(m, ...) put(m, ...)
        for _, p in ipairs(m.peers) do if p ~= m and not p.is_stuck then return true end end
        fail("no quorum") end'
claims 1 'a quorum that needs the healed member' run --filter 'leader is on the majority side'
for mode in restore force join; do
    claiming "a restart loses the data of a $mode" majority.disaster "function d.start(m)
        if m.last_mode == '$mode' then m.cluster.values = {} end
        m.last_mode = m.mode; return old.start(m) end"
    claims 1 '^  violated  *an operator can rebuild' run --claim majority.disaster
done
claiming 'an election loses the write that a running member has missed' leader.uncommitted '
    function d.put(m, key, value) put(m, key, value)
        for _, p in ipairs(m.peers) do if not p.checked then p.missed, p.missed_in = key, m.cluster.term end end
        return true end
    function d.start(m) m.missed = nil; return old.start(m) end
    function d.status(m) local r = old.status(m)
        if r.leader and m.missed and r.term > m.missed_in then m.cluster.values[m.missed] = nil end
        return r end'
claims 1 'witnessed' run --claim leader.uncommitted
claiming 'a healed member has not applied what it missed' partition.heal '
    function d.put(m, key, value) put(m, key, value)
        for _, p in ipairs(m.peers) do p.lacks = p.lacks or key == "k" and not p.checked end
        return true end
    function d.get(m, key) local value = old.get(m, key); return not (m.lacks and key == "k") and value or nil end'
claims 1 '^  violated  *the minority catches up' run --claim partition.heal
claiming 'a leader serves reads until it steps down' partition.minority-side '
    function d.status(m) local r = old.status(m)
        if r.leader == m then m.lease, m.own = now() + 5, r end
        return not m.checked and now() < (m.lease or 0) and m.own or r end
    function d.get(m, key) if m.checked or now() > (m.lease or 0) then return old.get(m, key) end end'
claims 1 'read of "deposed"' run --claim partition.minority-side
claiming 'five members need four' minority.progress 'd.cluster = { members = 5 }
    function d.put(m, ...) local down = 0
        for _, p in ipairs(m.peers) do down = down + (try(tcp, p, 80, { timeout = 0.05 }) and 0 or 1) end
        return down < 2 and old.put(m, ...) or fail("no quorum") end'
claims 1 'every request to a survivor succeeds' run --claim minority.progress
claiming 'slow writes are not blamed on a stalled disk' disk.slow-follower 'function d.put(...) sleep(0.6); return put(...) end'
claims 0 '^  held  *a slow or stalled follower' run --claim disk.slow-follower
given 'only one member takes backups' 'function d.backup(via) return via.id == 3 and old.backup(via) or redirect(3) end'
claims 0 '1 held' run --filter 'lost cluster'
given 'a single member is not replaced' 'd.cluster = { members = 1 }'
gives 0 ' held, 0 did not' run scenarios/servers/claims/load --server d.lua --seeds 1
claiming 'five members need three' majority.no-writes 'd.cluster = { members = 5 }'
claims 0 '^  held  *nothing commits' run --claim majority.no-writes
claiming 'two of five members commit' majority.no-writes 'd.cluster = { members = 5 }
    function d.put(m, key, value)
        for _, p in ipairs(m.peers) do
            if p ~= m and try(tcp, p, 80, { timeout = 0.05 }) then m.cluster.values[key] = value; return true end
        end
        reject("alone") end'
claims 1 'no write succeeds without a quorum' run --claim majority.no-writes
# after_outage LUA: a member that does not lead does this after 15 s without a quorum.
after_outage() {
    echo "function d.status(m) m.seen = m.seen_by == m.incarnation and (m.checked or m.seen) or now(); m.seen_by = m.incarnation
        if now() > m.seen + 15 and m.cluster.leader ~= m then $1 end return old.status(m) end"
}
alone=$(after_outage 'm.cluster.voters = { [m.id] = m }')
claiming 'a follower continues alone' majority.no-writes "$alone"
claims 1 'followers without a quorum accept no write' run --claim majority.no-writes
claiming 'the first member stops waiting for the others' bootstrap.all "$alone"
claims 1 '^  violated  *bootstrap completes' run --claim bootstrap.all
claiming 'a follower gives up' majority.recovers "$(after_outage 'm.cluster.voters = {}')"
claims 1 '^  violated  *service resumes' run --claim majority.recovers
claiming 'a claim without its hooks does not apply, also after a violation' majority.no-writes '
    function d.put(m, key, value) m.cluster.values[key] = value; return true end'
claims 1 '^  does not apply  *an outage does not count' run --claim majority.no-writes
claiming 'two members cannot lose one' leader.elected 'd.cluster = { members = 2 }'
claims 0 'needs at least 3 members' run --filter 'is replaced'

# fuzzes STATUS PATTERN ARGUMENT…
fuzzes() { gives "$@" --server d.lua --seed 1 --param workloads=registers --param triggered=false; }
stays_down='function d.ready(m) return m.incarnation == 1 end'
given 'the fuzzer demands a recovery before its ending' "$stays_down"
fuzzes 1 '^progress: .* there is no leader.* m1 is not ready' fuzz --faults crash_all --param ending=restore
given 'it does not without the guarantee of progress' "$stays_down d.guarantees = { 'durability' }"
fuzzes 3 'final reads are impossible' fuzz --faults crash_all --param ending=restore
never_removes='function d.remove_member() fail("busy") end'
given 'the fuzzer demands a removal after the faults' "$never_removes"
fuzzes 1 'a healed cluster removes a member' fuzz --faults membership
given 'without the guarantee of progress, a removal may fail' "$never_removes d.guarantees = { 'durability' }"
fuzzes 0 '1 held' fuzz --faults membership

own='claims = { "leader.elected" }, needs = { "registers" },'
given 'a difference hides neither a lost write nor a mistake' 'function d.get(m) old.get(m, "k") end'
plays 1 'write lost\|not linearizable' 'claim("leader.elected", function() expect(false) end)' "$own"
plays 2 'oops' 'claim("leader.elected", function() error("oops") end)' "$own"
plays 2 "one of the scenario's claims" 'claim("other", print)' "$own"
given 'a claim that no block tested has no result' ''
plays 0 '^leader.elected .* not run' '' "$own"
finish
