#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC BUILD/tests/broken_client
# cores.sh PROGRAM COMPILER BROKEN_CLIENT: pairs for the findings about scenarios, cores and the client library.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
# shellcheck source=tests/check/finding/runs/common.sh
. "$here/common.sh"

write='c:await_healthy(); local client = c:client(); expect(client:put("k", "v"))'
reads() { replay "$write; expect(client:get('k') == '$1')" ''; }
pair 'expected a true condition' reads w v

bounds() { replay "$write; record('size', 5)" "expect = { { of = 'size', stat = 'median', $1 } },"; }
pair 'to be at most' bounds 'max = 4' 'max = 5'
pair 'to be at least' bounds 'min = 6' 'min = 5'

bootstraps() {
    replay "c:bootstrap { member = { $1 } }; sleep(5); expect(c:client { endpoints = { 1, 2 } }:put('k', 'v'))" \
        'cluster = { members = 2, start = "none" },'
}
pair 'split brain' bootstraps '{ peers = { 1 } }, { peers = { 2 } }' '{ peers = { 1, 2 } }, { peers = { 1, 2 } }'

mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
"$2" -I. -fPIC -shared -o core.so "$here/failing_core.c"
on_core() { "$faultline" replay "$root/tests/world/guest/one.lua" --seed 1 --core ./core.so --core-options "$1"; }
pair 'the adapter breaks the contract' on_core 'answered twice' ''
pair 'stopped with a fatal error' on_core 'fatal error' ''
pair 'failed an assertion' on_core assertion ''
pair 'crashed during a step' on_core crash ''

broken_client=$3
watches() {
    echo "scenario 'case' { cluster = { members = 1 }, run = function(c)
        $write; local watch = c:client { keepalive = { every = 10, timeout = 1 } }:watch('k')
        sleep(1); $2; expect(client:put('k', 'w')); sleep(1) end }" >case.lua
    "$broken_client" "$1" case.lua
}
pair 'after cancelling it' watches keeps-watch none 'watch:cancel()'
pair 'watch not resumed' watches forgets-watch none 'c[1]:crash(); c[1]:restart(); sleep(150)'
pair 'is in a livelock' watches spins none 'sleep(20)'
finish_pairs
