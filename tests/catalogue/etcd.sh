#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# etcd.sh PROGRAM: failures just outside the conditions of etcd's catalogue stay new. server/bugs.sh tests the matches.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/../server/common.sh"

# A disk that ignores syncs loses a write after these steps, which leave the store intact.
stays_new() {
    write_case "local cli = c:client(); cli:put('k', 1); $1; sleep(1*s)
        c[1]:disk { lie = true }; for i = 1, 9 do cli:put('k', i) end; c[1]:power_off(); c[1]:restart(); c:client():get('k')"
    on_etcd 1 '^    resembles .*#22376 (cause not seen)' run case.lua --known shipped --seeds 5 --fail-fast --jobs 1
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

# After a known bug in one watch, the others are still checked.
write_case "local cli = c:client(); local revision = cli:txn { success = { { 'put', 'k', 1 }, { 'delete', 'k', '\\0' } } }.revision
    cli:put('k', 2); cli:compact(revision); sleep(300*ms); cli:watch('k', { rev = revision }); sleep(1*s)"
on_etcd 0 'disabled after a known finding: watch' run case.lua --known shipped
! grep 'watch.* disabled after' out || fail "a bug in one watch disables the checks of all"

# after_watch_bug MESSAGE: sets `found` to the checkers of the new findings, if an expectation fails after that bug.
after_watch_bug() {
    sed "s/sleep(1\*s)/& expect(false, '$1')/" case.lua >later.lua
    "$faultline" run later.lua --known shipped --json later.json --server etcd --server-binary "$etcd" >out 2>&1 || true
    found=$(python3 -c 'import json
print([f["checker"] for f in json.load(open("later.json"))["findings"] if not f["known"]])')
}
test_case "a known bug excuses an expectation that may rely on its watch"
after_watch_bug 'the cache is current'
is "new findings" "$found" "[]"
test_case "it excuses no expectation that the catalogue lists as independent"
after_watch_bug 'a member recovers the alarms'
is "new findings" "$found" "['expect']"

test_case "conditions"
cp -r "$root"/scenarios/servers/etcd/causes* "$here/conditions.lua" "$here/made_up.lua" .
gives 0 ' held, 0 did not' run conditions.lua
finish
