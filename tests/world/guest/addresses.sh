#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# addresses.sh PROGRAM CC: a warning says when the processes of a core get random addresses.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
[ "$(cat /proc/sys/kernel/randomize_va_space)" != 0 ] || exit 77
"$compiler" -shared -fPIC -o refuse.so "$here/refuse_personality.c"
echo 'scenario "idle" { cluster = { members = 1 }, run = function() sleep(1*s) end }' >idle.lua

# warns COUNT PRELOAD
warns() {
    LD_PRELOAD=$2 "$program" run idle.lua --seeds 2 --jobs 2 --checks safety \
        --core "exec:python3 $root/scenarios/cores/tutorial/election.py" >out 2>&1 || fail "the run failed"
    is warnings "$1" "$(grep -c 'warning: addresses are random on this host' out)"
}

test_case "a host that refuses fixed addresses gets one warning"
warns 1 "$work/refuse.so"

if setarch -R true 2>/dev/null; then
    test_case "another host gets none"
    warns 0 ""
fi
finish
