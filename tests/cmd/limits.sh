#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM SANITIZERS
# limits.sh PROGRAM [SANITIZERS]: input beyond a stated limit gives exit status 2 and names the limit.
# shellcheck disable=SC3045 # dash and bash both have ulimit -v.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

nested() {
    echo "local t = { success = { { 'put', 'a', 'b' } } }
        for _ = 2, $1 do t = { ${2:-success} = { { 'txn', t } } } end expect(c:client():txn(t))"
}
runs 0 held "$(nested 8)"
runs 2 'limit of 8' "$(nested 9)"
runs 2 'limit of 8' "$(nested 100000 failure)"
runs 2 'limit of 8' "local t = {} t.success = { { 'txn', t } } c:client():async('txn', t):await()"

full='c:await_leader() for _ = 1, 4030 do c:client() end'
one='cluster = { members = 1 },'
runs 0 held "$full" "$one"
for more in 'c:client()' 'c:load {}' 'c:add_member {}' 'c:bootstrap { discovery = "t" }'; do
    runs 2 'limit of 4030 clients' "$full $more" "$one"
done
runs 2 'limit of 4030 clients' 'c:load { clients = 2048 } c:load { clients = 2048 }'
runs 2 64 '' 'cluster = { members = 65 },'
runs 2 64 '' 'cluster = { members = 60, learners = 5 },'
runs 2 64 'c:add_member {}' 'cluster = { members = 64 },'
runs 2 64 'c:await_leader() c:restore(c:backup(c:leader()), { members = 64 })'
runs 2 '256 MiB' 'local _ = ("x"):rep(300 * MiB)'
runs 2 instructions 'while true do end'
runs 2 sleep 'sleep(1e30)'
runs 2 1048576 'c:load { value = 2 * MiB }'
# etcd's own limits are errors of the request.
runs 0 held 'expect(not c:client():put("k", ("x"):rep(2 * MiB)))'
runs 0 held 'local t = {} for i = 1, 129 do t[i] = { "get", "k" } end expect(not c:client():txn { success = t })'
gives 2 jobs run case.lua --jobs 1000000

for i in $(seq 128); do echo 'return 1' >"module$i.lua"; done
runs 2 'more than 127' 'for i = 1, 128 do require("module" .. i) end'
echo 'local g = {} for i = 1, 9 do g["a" .. i] = { 1 } end experiment "e" { grid = g, run = function() end }' >axes.lua
gives 2 8 sweep axes.lua
echo 'local v = {} for i = 1, 400 do v[i] = i end experiment "e" { grid = { a = v, b = v }, run = function() end }' >grid.lua
gives 2 100000 sweep grid.lua
{ printf '{:process 0 :type :invoke :f :write :value '; printf '[%.0s' $(seq 300); } >deep.edn
gives 2 'deep.edn:1' check deep.edn --model kv

echo 'string.find(("a"):rep(100), ("a*"):rep(30) .. "b")' >slow.lua
gives 2 'slow.lua: loading .* limit of 1 s' run slow.lua --seed-time 1s
timeout -k 60 0.5 "$faultline" run slow.lua >out 2>&1 || true
! grep -q 'limit of' out || fail "SIGTERM does not end a file that is still loading"

# Sanitizers reserve more address space than any such limit allows.
[ -n "${2:-}" ] || ulimit -v 400000
truncate -s 9G big.lua
gives 2 '8 GiB' check big.lua --model kv
gives 2 '256 MiB' run big.lua
runs 2 '256 MiB' 'require "big"'
echo 'experiment "e" { grid = { n = { 1 } }, run = function() record("x", 1) end,
    expect = { { of = "x", max = 1, curve = { file = "big.lua" } } } }' >curve.lua
gives 2 '256 MiB' sweep curve.lua
# A zstd frame header that declares 9 GiB.
printf '\050\265\057\375\300\000\000\000\000\100\002\000\000\000' >big.zst
gives 2 '8 GiB' check big.zst --model kv
if [ -z "${2:-}" ]; then
    gives 2 'out of memory' check /dev/zero --model kv
    # A run that exhausts memory has no verdict; the other runs of the campaign continue.
    runs 3 'out of memory' 'local k, v = c:client(), ("x"):rep(MiB) for i = 1, 1000 do k:put("k" .. i, v) end'
fi
finish
