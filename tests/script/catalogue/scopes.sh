#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# scopes.sh PROGRAM: a damage explains the later findings about it, and none just outside; the queries of a cause.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
shipped=$root/scenarios/servers/etcd

mkdir -p bin scenarios/servers/etcd # A copy of the program takes this folder for its shipped catalogue.
cp "$faultline" bin/faultline
faultline=$work/bin/faultline

# catalogue BODY [FIELDS]: one bug, whose only symptom never occurs. In the body of its cause, f is the finding.
catalogue() {
    echo "return { { id = 'A', title = 't', symptoms = { 'vote: none' },
        scopes = { 'key', 'lease', 'watch', 'member', 'cluster' }, ${2:-}
        cause = function(run) local f = run.finding; $1 end } }" >scenarios/servers/etcd/known_bugs.lua
}
# explains DAMAGE, misses DAMAGE: about the finding of case.lua
explains() {
    catalogue "return $1"
    on_etcd 0 '^  A: t' run case.lua --known shipped --seeds 1
}
misses() {
    catalogue "return $1"
    on_etcd 1 '^new findings' run case.lua --known shipped --seeds 1
    lacks 'the catalogue failed'
}

# A stale disk loses the key k.
lose_key='c:await_healthy(); local cli = c:client(); cli:put("a", 1); sleep(1*s); local image = c[1]:image()
    cli:put("k", 1); c[1]:crash(); c[1]:restart { image = image }; sleep(2*s); cli:get("k")'

test_case "the cluster, and the time of a damage"
write_case 'sleep(2*s); expect(false)'
explains '{ cluster = true, since = run.time }'
has 'checking stopped'
has '^    in that run, the bug damaged the cluster at '
misses '{ cluster = true, since = run.time + 1e-6 }'
misses '{ member = "m1", since = 0 }'
misses '{}'

test_case "a member"
write_case "$lose_key"
explains '{ { key = "other", since = 0 }, { member = "m1", since = 0 } }'
has 'damaged m1 at '
lacks 'checking stopped'
misses '{ member = "m2", since = 0 }'
misses '{ member = "abc", since = 0 }'

test_case "a watch, and a key"
cp "$shipped/superseded-event.lua" case.lua
explains '{ watch = f.watch, client = f.client, since = 0 }'
misses '{ watch = f.watch + 1, client = f.client, since = 0 }'
misses '{ watch = f.watch, client = "c9", since = 0 }'
explains '{ key = f.key, since = 0 }'
explains '{ key = "\1", range_end = f.key .. "\0", since = 0 }'
misses '{ key = "\1", range_end = f.key, since = 0 }'
misses '{ key = f.key .. "x", since = 0 }'

test_case "an expectation about another damaged key is excused, and no other"
sed 's/^  end,$/    expect(c:client():get(param("key", "b")))\n&/' "$shipped/superseded-event.lua" >case.lua
explains '{ { key = f.key or "", since = 0 }, { key = "b", since = 0 } }'
on_etcd 1 '^new findings' run case.lua --known shipped --seeds 1 --param key=c

test_case "damage to one key leaves the others checked"
cat >case.lua <<'LUA'
scenario "altered values" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local client = c:client()
  expect(client:put("a", "sound-a") and client:put("b", "sound-b") and client:put("d", "sound-d"))
  sleep(1*s)
  c[1]:crash()
  local edit = ("s/sound-\\([%s]\\)/wrong-\\1/g"):format(param("keys", "a"))
  expect(c:exec({ "sed", "-i", edit, "/data/etcd/member/snap/db" }, { on = c[1] }).status == 0)
  c[1]:restart()
  c:await_healthy()
  for _, key in ipairs { "a", "a", "b" } do print(client:get(key)) end
  for _, key in ipairs { "a", "d" } do
    print(client:txn { compare = { { key, "value", "=", "sound-" .. key } }, success = { { "put", "c", 1 } } })
  end
end }
LUA
catalogue 'return { key = "a", since = 0 }'
set -- run case.lua --seeds 1 --program sed
on_etcd 0 '^  A: t' "$@" --known shipped
on_etcd 1 'key "b" is "wrong-b"' "$@" --known shipped --param keys=ab
echo 'history: inconsistent replies' >known.txt
on_etcd 0 'known' "$@" --known known.txt
on_etcd 1 'history: wrong result' "$@" --known known.txt --param keys=ad

test_case "a lease"
cp "$shipped/renewal-by-deposed-leader.lua" case.lua
explains '{ lease = f.lease, since = 0 }'
misses '{ lease = "abc", since = 0 }'

test_case "the damage of a process ends with its restart"
cat >case.lua <<'LUA'
scenario "two crashes" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  for _ = 1, 2 do
    local client = c:client { timeout = 1*s }
    local reply = assert(client:put("k", "old") and client:txn { success = { { "delete", "k", "\0" }, { "put", "k", 1 } } })
    sleep(1*s)
    client:compact(reply.revision)
    sleep(1*s)
    client:get("k")
    eventually(function() return not c[1].alive end)
    c[1]:restart()
    c:await_healthy()
  end
end }
LUA
if ! "$etcd" --version | grep -q 'Version: 3\.4'; then # It does not panic there.
    first='not run:select("restart")[1] and'
    explains "$first { member = 'm1', since = 0 }"
    misses "$first { member = 'm1', since = 0, until_restart = true }"
    has '^  A: t'
fi

test_case "a wait for health is about the member that does not serve"
cat >case.lua <<'LUA'
scenario "cut off" { run = function(c)
  c:await_healthy()
  if c:leader() == c[2] then c:move_leader(c[1]) end
  c:isolate(c[2])
  c:await_healthy { within = 10*s }
end }
LUA
explains '{ member = "m2", since = 0 }'
misses '{ member = "m3", since = 0 }'

test_case "a bug is listed once, with all its symptoms"
write_case 'expect(c:seed() ~= 1, "first")
    expect(c:seed() ~= 2, "second")'
catalogue 'return { cluster = true, since = 0 }'
on_etcd 0 '^    expect: .*: first$' run case.lua --known shipped --seeds 2
has '^    expect: .*: second$'
[ "$(grep -c '^  A: t' out)" = 1 ] || fail "the bug has several headings"

test_case "an entry without scopes keeps its meaning"
write_case 'expect(false)'
catalogue 'return { cluster = true, since = 0 }' 'scopes = nil,'
on_etcd 1 '^new findings' run case.lua --known shipped
catalogue 'return { member = "m7", time = 99 }' 'scopes = nil, consequences = { "expect: *" },'
on_etcd 0 '^  A: t' run case.lua --known shipped

test_case "a finding with the symptom says that it is outside the damage"
catalogue 'return run.has_symptom and { key = "k", since = 0 }' 'symptoms = { "expect: *" },'
on_etcd 1 'resembles A (outside its damage)' run case.lua --known shipped

test_case "a wrong damage leaves the failure new, with the reason"
for pair in 'true|damage: found a boolean' '{ since = 0 }|names one of the entry.s scopes' \
    '{ key = "k" }|since: found nothing' '{ key = "k", since = 0/0 }|since: found a number' \
    '{ member = 1, since = 0 }|member: found a number' '{ watch = 1, since = 0 }|client: found nothing' \
    '{ key = "k", member = "m1", since = 0 }|only the fields of the scope'; do
    catalogue "return ${pair%%|*}"
    on_etcd 1 "the catalogue failed: .*known_bugs.lua:1: .*${pair#*|}" run case.lua --known shipped
done
catalogue 'return { cluster = true, since = 0 }' 'scopes = { "key" },'
on_etcd 1 'names one of the entry.s scopes: key' run case.lua --known shipped

test_case "a wrong entry is refused"
for pair in 'scopes = { "disk" },|scopes: found "disk"' 'scopes = {},|at least one scope' \
    'consequences = { "expect: *" },|scopes replace them'; do
    catalogue '' "${pair%%|*}"
    on_etcd 2 "known_bugs.lua:1: .*${pair#*|}" list --bugs
done

test_case "the queries"
cat >case.lua <<'LUA'
scenario "queries" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local client = c:client()
  sleep(1*s)
  at("before:func lease.(*lessor).Grant", { member = c[1], nth = 1, hold = 10*ms }, function() end)
  client:grant(7*s)
  client:put("k", 1)
  sleep(1*s)
  c[1]:disk { lie = true }
  for i = 1, 9 do client:put("k", i) end
  c[1]:power_off()
  expect(false)
end }
LUA
catalogue 'local hold = run:holds("m1", "(*EtcdServer).applyEntryNormal")[1]
    assert(hold.stack[1]:find "%(%*lessor%)%.Grant$" and hold.span == 0.01 and #hold.stack > 4)
    assert(not run:holds("m1", "EntryNormal")[1] and not run:holds("m2")[1] and #run:holds() == 1)
    assert(run:select("return", { ttl = 7 })[1].lease_id)

    local before, after = run:applied("m1", hold.time), run:applied("m1", hold.time + 0.5)
    assert(after.index == before.index + 2 and after.revision == 2 and not run:applied("m1", 0))
    assert(run:configuration("m1").voters[1] == ("%x"):format(run:select("identity")[1].member_id))
    assert(not run:configuration("m1").learners[1] and not run:configuration("m2"))

    local loss = run:lost("m1", "%.wal$")[1]
    assert(loss.size > 0 and loss.offset and loss.time == run.time and not run:lost("m1", "^wal")[1])
    for _, event in ipairs(run.events) do assert(event.kind ~= "applied" and event.kind ~= "name lost") end
    return { cluster = true, since = 0 }'
on_etcd 0 '^  A: t' run case.lua --known shipped --seeds 1
finish
