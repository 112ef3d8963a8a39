#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (only_sanitized): PROGRAM CC
# unwatched.sh PROGRAM CC: under sanitizers, `faultline core` warns that it cannot intercept a shared
# object's C library calls. It gives no such warning for a process.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
build -std=gnu17 -w -O1 "$root/scenarios/cores/tutorial/election.c"
# told CORE: is the warning printed? The verdict is ignored.
told() {
    "$program" core "$1" --seeds 1 >"$work/said" 2>&1 || [ $? = 1 ]
    grep -q "cannot intercept the core's C library calls" "$work/said"
}
told ./core.so || fail "expected the warning for a shared object: $(cat said)"
! told "exec:python3 $root/scenarios/cores/tutorial/election.py" || fail "found the warning for a process"
finish
