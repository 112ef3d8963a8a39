#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# servers.sh PROGRAM COMPILER: pairs for the findings about servers and applications, on the small programs of other tests.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
# shellcheck source=tests/check/finding/runs/common.sh
. "$here/common.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
export XDG_CACHE_HOME="$work/cache"
compiler=$2

build() { "$compiler" -o "$1" "$root/tests/$2"; }
write='c:await_healthy(); local client = c:client(); expect(client:put("k", "v"))'
alone='cluster = { members = 1 },'

# --- a store that lives in its driver ---

build echo servers/server/drivers/echo.c
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .

# write_driver X CODE: the code changes `d`, a correct driver whose functions stay in `old`. Its X stands for that text.
write_driver() {
    cat >d.lua <<LUA
local d, old = require "quorum_driver", {}
table.insert(d.guarantees, "store")
function d.get_own(m, key) tcp(m, 80):send("."); return m.cluster.values[key] end
function d.move_leader(_, m) m.cluster.leader, m.cluster.term, m.cluster.led = m, m.cluster.term + 1, now(); return true end
for name, value in pairs(d) do old[name] = value end
${2%%X*}$1${2#*X}
return d
LUA
}

# driven X CODE BODY [OPTIONS]
driven() {
    write_driver "$1" "$2"
    replay "$write; $3" "${4:-}" --server d.lua
}

# reports VALUE FIELD BODY: members report that value for the field of their status, whose true value is `v`.
reports() { driven "$1" "function d.status(m) local r = old.status(m); local v = r.$2; r.$2 = v and (X); return r end" "$3"; }

# refuses CONDITION HOOK BODY [OPTIONS]
refuses() { driven "$1" "function d.$2(m, ...) if X then fail('no') end; return old.$2(m, ...) end" "$3" "${4:-}"; }

pair 'two leaders' reports 7 'v + 7' term 'local m = c:leader(); m:crash(); c:await_leader { other_than = m }'
pair 'term fell: ' reports 'now() < 3 and 6 or 5' 'now() < 3 and 5 or 6' term 'sleep(4)'
pair 'term fell across a restart' reports '9 - m.incarnation' 9 term 'sleep(3); c:followers()[1]:crash()'
pair 'commit index fell' reports 'now() < 3 and 9 or v' 'now() < 3 and 1 or v' commit 'sleep(4)'

pair 'voters have been connected' refuses 'now() > 5' 'now() > 5 and now() < 9' put 'sleep(6)' "$alone"
pair 'keeps failing a request' refuses 'now() > 5 and now() < 50' 'now() > 5 and now() < 25' put \
    'while now() < 55 do local _ = client:put("k", "v"); sleep(1) end' "$alone"
pair 'did not return to service' refuses 'm.incarnation > 1' 'm.incarnation > 2' get \
    'local m = c:followers()[1]; c:measure_failure(function() m:crash(); sleep(1); m:restart() end)'

audit() { echo "client:put('k', 'w'); sleep(1); expect(c:audit { steps = { '$1' } })"; }
pair 'does not catch up' driven true 'now() < 4' \
    'function d.status(m) local r = old.status(m); if m.id == 2 then r.commit = X and 1 or m.cluster.commit end; return r end' "$(audit catch_up)"
pair 'does not stay the leader' reports 'v + now() // 2' 'v + math.min(now() // 2, 2)' term "$(audit idle)"
pair 'members disagree' driven true 'now() < 4' \
    'function d.get_own(m, key) return m.id == 2 and X and "v" or old.get_own(m, key) end' "$(audit catch_up)"
pair 'serves no write' refuses 'm.id == 2 and now() > 1' 'm.id == 2 and now() > 1 and now() < 4' put "$(audit serve)"
pair 'serves no write in time' refuses 'now() > 1 and now() < 100' 'now() > 1 and now() < 4' put \
    'sleep(1); expect(c:turn(c:members(), { watch = 120 }))'
pair 'cannot become the leader' refuses true 'now() < 4' move_leader "$(audit lead)"
pair 'commits nothing as the leader' refuses 'm.id == 2 and m.cluster.leader == m' 'm.id == 2 and m.cluster.leader ~= m' put \
    "$(audit lead)"
pair 'cannot add a member' refuses true 'now() < 4' add_member "$(audit membership)"
pair 'cannot remove a member' refuses true 'now() < 4' remove_member "$(audit membership)"
pair 'while a minority is cut off' refuses 'not m.members[2].checked' 'not m.checked' put "$(audit minority)"
# While m2 is cut off, the cluster drops m3 from its voters.
pair 'stops serving after the cluster shrank its quorum' driven 'now() > 5' 'false' \
    'function d.members(via) return X and not via.members[2].checked and { 1, 2 } or { 1, 2, 3 } end
     function d.put(m, ...) if #d.members(m) == 2 then fail("no") end; return old.put(m, ...) end' "sleep(5); $(audit minority)"
pair 'while a minority is down' refuses 'not try(tcp, m.members[2], 80)' 'not try(tcp, m, 80)' put \
    'expect(c:audit { steps = { "minority" }, fault = "crash" })'

# --- applications ---

# applies SCRIPT [FIELDS]: a shell script runs beside the store for two seconds.
applies() {
    replay "$write; c:app { 'sh', '-c', [[$1]], ${2:-} }; sleep(2)" "$alone" --server quorum_driver.lua --program sh --program sleep
}
job='exits = { final = "completed" }'
pair 'exited unexpectedly' applies 'exit 1' 'exit 0' "$job"
pair 'has not completed by the end' applies 'sleep 1d' 'sleep 1' "$job"

asserts() {
    applies "echo '{\"antithesis_assert\": {\"message\": \"M\", \"must_hit\": false, $1, $2}}' >\$ANTITHESIS_SDK_LOCAL_OUTPUT" "$job"
}
pair 'to keep its assertion' asserts '"condition": false' '"condition": true' '"assert_type": "always", "hit": true'
pair 'never to reach' asserts '"hit": true' '"hit": false' '"assert_type": "reachability", "condition": false'

cp "$here/node.sh" .
on_node() {
    echo "return { protocol = 'maelstrom', start = './node.sh $1', $alone tolerates = { crash = false } }" >d.lua
    replay "$write; local _ = client:txn { compare = { { 'k', 'version', '=', 0 } }, success = { { 'put', 'k', 'w' } } }" '' --server d.lua
}
pair 'wrote a line that is no message' on_node chatty sound
pair 'to an unknown destination' on_node astray sound
pair 'swapped a value that nobody wrote' on_node credulous sound

# --- syncs, crashes and builds ---

build store servers/server/rules/store.c

# stores STEPS: a put opens, writes, syncs, renames and acknowledges in that order.
stores() {
    cat >d.lua <<LUA
local stored = {}
return {
  name = "store", programs = { "./store" }, ready = 80, guarantees = { "history", "synced_writes", "synced_renames" },
  start = function() return { "store", "$1" } end,
  put = function(m, key, value) stored[key] = value return tcp(m, 80):send("p"):read_line() == "OK" end,
  get = function(m, key) tcp(m, 80) return stored[key] end,
}
LUA
    replay "$write" "$alone" --server d.lua
}
pair 'write acknowledged before any sync' stores owasr owsar
pair 'unsynced file renamed' stores owrsa owsra

# exhausts SCRIPT MEMBERS GUARANTEE: m1 crashes at each step on its disk, and then runs the script before its server.
exhausts() {
    write_driver "$1" "d.programs, d.guarantees, d.exits = { './echo', 'sh', 'sleep' }, { '$3' }, { final = 'any' }
        function d.start(m)
          local script = m.incarnation == 1 and ': >/data/file' or 'X'
          local command = old.start(m)
          return m.id == 1 and { 'sh', '-c', script .. '; exec echo' } or command
        end"
    echo "scenario 'case' { seeds = 1, cluster = { members = $2 }, run = function(c) sleep(3); c:client():put('k', 'v') end }" >case.lua
    "$faultline" run case.lua --server d.lua --exhaust crash --jobs 1
}
pair 'the cluster did not recover' exhausts 'sleep 1d' 'sleep 1' 1 history
pair 'a member did not recover' exhausts 'exit 0' 'sleep 1' 3 progress

mkdir base new
build base/kv world/ending/kv.c
sed 's/%79s %79s"/%79s %7s"/' "$root/tests/world/ending/kv.c" | "$compiler" -o new/kv -x c - # It keeps 7 bytes of a value.
cp "$root/tests/world/ending/kv_driver.lua" base/kv .
compares() {
    echo 'local d = require "kv_driver"; d.guarantees = { "progress" }; return d' >d.lua
    replay "$write; client:put('k', '$1'); observe('get', 'k', (client:get('k')))" '' \
        --server d.lua --server-binary new/kv --base-binary base/kv
}
pair 'the builds differ' compares 12345678 1234567

# --- first boots ---

first_boot() { "$faultline" replay servers/first-boot.lua --seed 1 --server "$2" --server-args "$1"; }

# With --fail-puts, this build still accepts its first put.
sed 's/has("--fail-puts")/& \&\& open(".used", O_CREAT | O_EXCL, 0600) < 0/' "$root/tests/world/ending/kv.c" | "$compiler" -o kv -x c -
echo "return { $alone start = './kv', put = ':7000 PUT {key} {value}', get = ':7000 GET {key}' }" >d.lua
pair 'stopped serving in the first boot' first_boot --fail-puts --sound d.lua

"$compiler" -o store "$root/tests/servers/drivers/templates/store.c"
echo "return { $alone start = './store', put = ':8080 PUT {key} {value}', get = ':8080 GET {key}' }" >d.lua
pair 'a read missed a write in the first boot' first_boot boot-drop sound d.lua
pair 'a restart of all members lost a write in the first boot' first_boot boot-forget sound d.lua
pair 'no recovery in the first boot' first_boot boot-hang sound d.lua

"$compiler" -o raft "$root"/tests/servers/server/raft/*.c
cp "$root"/tests/servers/server/raft/*.lua .
pair 'no failover in the first boot' first_boot flaw=elects-once '' driver.lua

CC=$compiler sh "$root/tests/flaws/raft/prepare.sh"
pair 'a member hangs in the first boot' first_boot leader_hangs '' driver.lua

# --- lock_check and client_check ---

build store script/lock_check/store.c
build worker script/lock_check/worker.c
cp "$root/tests/script/lock_check/store_driver.lua" .

# locks FLAW ROW
locks() {
    echo "lock_check { 'worker', '2', '$1' }" >case.lua
    "$faultline" replay case.lua --seed 1 --scenario "$2" --server store_driver.lua --program ./worker
}
pair 'loss not noticed' locks deaf sound 'the holder is cut off'
pair 'false grant' locks eager sound 'the waiters are cut off'
pair 'no failover' locks once sound 'the holder is cut off'
pair 'bad token' locks constant fenced 'the holder dies'
pair 'needs fencing' locks sound fenced 'the holder is paused'

works() {
    echo "client_check { 'worker', '2', '$1', working = '^working', within = 10, outage = 5 }" >case.lua
    "$faultline" replay case.lua --seed 1 --scenario 'the program is cut off' --server store_driver.lua --program ./worker
}
pair 'no recovery' works once sound
finish_pairs
