#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# fuzzer.sh PROGRAM COMPILER: a failure of the default fuzzer becomes a test that fails before the fix, and holds after.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
cp "$root/scenarios/cores/tutorial/persistence.c" fixed.c
sed 's/ && up_to_date;/;/' fixed.c >buggy.c
for core in fixed buggy; do "$2" -fPIC -shared -I. -o $core.so $core.c; done

test_case "voters ignore the candidate's log"
gives 1 '^completeness: ' fuzz --core ./buggy.so --seed 1 --fail-fast --jobs 1
gives 1 '^A plain run has [0-9]* seed' shrink last --jobs 1 --time 10min -o vote.lua
gives 1 '^completeness: ' run vote.lua --core ./buggy.so --jobs 1
gives 0 '1 held' run vote.lua --core ./fixed.so --jobs 1

test_case "--jobs changes nothing"
cp vote.lua first.lua
gives 1 '^completeness: ' fuzz --core ./buggy.so --seed 1 --fail-fast --jobs 1
gives 1 'other seeds' shrink last --jobs 3 --time 10min -o vote.lua
is "the result" "$(cat first.lua)" "$(cat vote.lua)"
finish
