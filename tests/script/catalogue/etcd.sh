#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: failures just outside the conditions of etcd's catalogue stay new. server/bugs.sh tests the matches.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# A disk that ignores syncs loses a write after these steps, which leave the store intact.
stays_new() {
    write_case "local cli = c:client(); cli:put('k', 1); $1; sleep(1*s)
        c[1]:disk { lie = true }; for i = 1, 9 do cli:put('k', i) end; c[1]:power_off(); c[1]:restart(); c:client():get('k')"
    on_etcd 1 '^    resembles .*#22376 (cause not seen)' run case.lua --known shipped --seed 1
    ! grep -q 'known bug' out || fail "a lying disk passes for a known bug after: $1"
}
stays_new "expect(not cli:txn { success = { { 'range', 'k', 'l', { rev = 99 } } } })"
stays_new "expect(not cli:txn { success = { { 'range', 'k', 'l', { rev = 99 } } }, failure = { { 'put', 'k', 2 } } })"
stays_new "expect(cli:txn { success = { { 'range', 'k', 'l', { rev = 2 } }, { 'put', 'k', 2 } } })"
stays_new "expect(cli:txn { success = { { 'delete', 'k', '\\0' }, { 'put', 'k', 2 } } }); expect(c[1]:defrag())"
stays_new "expect(not cli:txn { success = { { 'range', 'k', 'l', { rev = 99 } }, { 'put', 'k', 2 } } })"

# One member cannot disagree with another, however soon a stale disk follows the rejected transaction.
for wait in 0 20; do
    write_case "c:await_healthy(); local cli = c:client()
        cli:txn { success = { { 'range', 'a', 'b', { rev = 99 } }, { 'put', 'b', 1 } } }; cli:put('a', 1); sleep($wait.2*s)
        local image = c[1]:image(); cli:put('k', 'v'); c[1]:crash(); c[1]:restart { image = image }; sleep(3*s); cli:get('k')"
    on_etcd 1 '^new findings' run case.lua --known shipped
done

own_assertions="could not fully check the scenario's own assertions"

# After a known bug in one watch, the others are still checked.
write_case "local cli = c:client(); local revision = cli:txn { success = { { 'put', 'k', 1 }, { 'delete', 'k', '\\0' } } }.revision
    cli:put('k', 2); cli:compact(revision); sleep(300*ms); cli:watch('k', { rev = revision }); sleep(1*s)"
on_etcd 0 "$own_assertions after a known finding: watch" run case.lua --known shipped --db known.db
gives 0 "dependent expectations disabled after a known finding" merge known.db -o merged.db
lacks 'watch.* disabled after'

test_case "a finding that matches several bugs ends the run if any of them would"
mkdir -p bin scenarios/servers/etcd # A copy of the program takes these for its shipped scenarios.
cp "$faultline" bin/faultline
original=$faultline faultline=$work/bin/faultline
three_bugs() {
    echo "local function bug(id, other) return { id = id, title = 't', symptoms = { 'watch: *', other }, cause = next } end
        return { bug 'A', bug 'B', bug('C', '$1') }" >scenarios/servers/etcd/known_bugs.lua
}
three_bugs 'lease: *'
on_etcd 0 "$own_assertions after a known finding" run case.lua --known shipped
has '^  A: t'
is 'the cross references' 2 "$(grep -c 'that failure is also listed under A,' out)"
three_bugs 'commit: *'
on_etcd 0 'checking stopped at a finding' run case.lua --known shipped

test_case "a condition sees the lease of a put, and the function of a hold"
cat >scenarios/servers/etcd/known_bugs.lua <<'LUA'
local function sees_fields(run)
  local puts = run:select("invoke", '^put "k"')
  local is_leased = not puts[1].operations[1].has_lease and puts[2].operations[1].has_lease
  local hold = run:select("note", "Grant")[1]
  return is_leased and hold.held_in:find "^go%.etcd%.io/.*%(%*lessor%)%.Grant$"
end
return { { id = "A", title = "t", symptoms = { "expect: *" }, cause = sees_fields } }
LUA
cat >fields.lua <<'LUA'
scenario "fields" { seeds = 1, cluster = { members = 1 }, run = function(c)
  local cli = c:client()
  cli:put("k", 1)
  at("before:func lease.(*lessor).Grant", { member = c[1], nth = 1, hold = 10*ms }, function() end)
  cli:put("k", 2, { lease = cli:grant(10*s) })
  expect(false)
end }
LUA
on_etcd 0 '^  A: t' run fields.lua --known shipped
faultline=$original

# after_bug CODE: sets `found` to the checkers of the new findings, if this code follows the bug.
after_bug() {
    sed "s/sleep(1\*s)/&\n$1/" case.lua >later.lua
    "$faultline" run later.lua --known shipped --json later.json --server etcd --server-binary "$etcd" >out 2>&1 || true
    found=$(python3 -c 'import json
print([f["checker"] for f in json.load(open("later.json"))["findings"] if not f["known"]])')
}
test_case "a known bug excuses an expectation that relies on its watch"
for code in "expect(cli:get('k') == 'x')" "local v = cli:get('k')\n cli:get('a')\n expect(v == 'x')"; do
    after_bug "$code"
    is "new findings of $code" "$found" "[]"
done
test_case "it excuses no expectation about another key"
for code in "expect(cli:get('a'))" "expect(cli)\n local v = cli:get('a')\n expect(v)" \
    "eventually(function() return cli:get('a') end, { within = 1 })"; do
    after_bug "$code"
    is "new findings of $code" "$found" "['expect']"
done
test_case "it excuses no expectation that the catalogue lists as independent"
after_bug "expect(cli:get('k') == 'x', 'a member recovers the alarms')"
is "new findings" "$found" "['expect']"

test_case "a lease's bug excuses expectations about that lease and its keys, and no others"
sed 's/seeds = 10/seeds = 1/; s/sleep(8\*s)/&; sleep(1*s)/' "$root/scenarios/servers/etcd/renewal-by-deposed-leader.lua" >case.lua
for code in "expect(client:get('k'))" 'expect(lease:ttl())'; do
    after_bug "$code"
    is "new findings of $code" "$found" "[]"
done
after_bug "expect(client:get('a'))"
is "new findings" "$found" "['expect']"

test_case "a deposed leader renews a lease that its successor has revoked"
sed -i 's/old:resume()/expect(lease:revoke()); &/' case.lua
on_etcd 0 'lease renewed after its revocation' run case.lua --known shipped

test_case "a read that was repeated long before is no cause of a removed leader's answer"
on_etcd 1 'known bug removed-leader' run "$here/two-causes.lua" --seed 2
lacks '#20418'
seed=$(sed -n 's/^scenario ".*", seed //p' out | head -n 1)
on_etcd 0 '1 known' run "$here/two-causes.lua" --seed "$seed" --known shipped

test_case "a lost write that is planted beside that known bug is new"
cp "$here/planted.lua" .
sed 's/^scenario /require("planted").scenario /' "$here/two-causes.lua" >case.lua
on_etcd 1 '^new findings' run case.lua --seed "$seed" --known shipped
has 'also broke a rule: commit: read index without a quorum'

test_case "a condition sees a grant that went through the gateway"
on_etcd 0 '^  #21845: ' run "$here/gateway-grant.lua" --known shipped

test_case "conditions"
cp -r "$root"/scenarios/servers/etcd/causes* "$here/conditions.lua" "$here/made_up.lua" "$root/sim/script/catalogue/queries.lua" .
gives 0 ' held, 0 did not' run conditions.lua
finish
