#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# unwatched.sh ROOT PROGRAM CC: under sanitizers, `faultline core` warns that it cannot intercept a shared
# object's C library calls. It gives no such warning for a process.
set -eu
root=$(realpath -e "$1")
program=$(realpath -e "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/faultline"
cp "$root/sim/guest/core.h" "$work/faultline/core.h"
"$3" -std=gnu17 -w -O1 -I"$work" -fPIC -shared -o "$work/core.so" "$root/scenarios/cores/tutorial/election.c"
# told CORE: is the warning printed? The verdict is ignored.
told() {
    "$program" core "$1" --seeds 1 >"$work/said" 2>&1 || [ $? = 1 ]
    grep -q "cannot intercept the core's C library calls" "$work/said"
}
told "$work/core.so" || { cat "$work/said"; echo "unwatched: found no word of what is not watched"; exit 1; }
if told "exec:python3 $root/scenarios/cores/tutorial/election.py"; then
    echo "unwatched: found a process whose C library was to be watched"
    exit 1
fi
