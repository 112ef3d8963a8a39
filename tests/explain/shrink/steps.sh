#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# steps.sh PROGRAM COMPILER: a fault at a single step can be explained, and becomes a test that survives the fix.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
"$2" -o store "$root/tests/campaign/exhaust/store.c"
cp "$root/tests/campaign/exhaust/store_driver.lua" driver.lua
start=$root/scenarios/procedures/first-start.lua

# becomes_test FLAW FAULT
becomes_test() {
    gives 1 "s  needed  *without the $2 of m1 [a-z]* step [0-9]" explain last --runs 6 --jobs 1
    gives 1 '^\([5-9]\|10\) of 10 other seeds' shrink last --jobs 1 --time 10min -o small.lua
    lacks 'faultline run.*--exhaust' small.lua
    gives 1 violated run small.lua --server driver.lua --server-args "$1" --jobs 1
    gives 0 '^faults injected: [1-9]' run small.lua --server driver.lua --jobs 1
}

pairs='refuses:crash rewrites:crash,twice'
[ "${FAULTLINE_DEEP:-}" != 1 ] || pairs="$pairs no-sync:power_off ignores-directory:disk_error rewrites-at-stop:stop,crash,twice"
for pair in $pairs; do
    test_case "$pair"
    flaw=${pair%:*} faults=${pair#*:}
    gives 1 ' --exhaust ' run "$start" --server driver.lua --server-args "$flaw" --exhaust "$faults" --fail-fast --jobs 1
    becomes_test "$flaw" "${faults%%,*}"
done

test_case "a crash comes at the end if the fix has removed its step, but an error cannot"
for fault in 'crash", at = "after:' 'disk_error", at = "'; do
    echo "regression { seeds = 1, inject = { { on = 'm1', fault = \"${fault}truncate\" } } }
        scenario 'x' { run = function(c) c:await_healthy() c:client():put('k', 'v') end }" >"${fault%%\"*}.lua"
done
gives 0 '^faults injected: 1 crash' run crash.lua --server driver.lua
gives 3 'm1 never reached the step "truncate"' run disk_error.lua --server driver.lua

test_case "the README's server"
mkdir example
cd example
gives 0 driver.lua init --example server
gives 1 ' --exhaust ' run "$start" --server driver.lua --server-args=--no-sync --exhaust power_off --fail-fast --jobs 1
becomes_test --no-sync power_off
finish
