#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# kinds.sh PROGRAM COMPILER: each flaw gets its kind and no other at the first seed, and a correct program gets none.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"
leases=2 seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || leases='2 15 60' seeds=50
accept="accept = 'needs fencing'"

for lease in $leases; do
    finds "$lease deaf" "$accept" 'the holder is cut off' 'loss not noticed'
    finds "$lease lazy" "$accept" 'the holder is cut off' 'loss not noticed'
    finds "$lease eager" "$accept" 'the waiters are cut off' 'false grant'
    finds "$lease once" "$accept" 'the holder is cut off' 'no failover'
    finds "$lease constant" '' 'the holder dies' 'bad token'
    finds "$lease" '' 'the holder is paused' 'needs fencing'

    test_case "a fenced program holds with a lease of $lease s"
    write_check "$lease fenced"
    checks 0 '^the holder is paused .* 1 action .* held; [0-9]* stale actions fenced$' --seeds "$seeds"
done

test_case "--fail-fast completes the table, in which a flaw has only its own kind"
write_check '2 eager' "$accept"
checks 1 '(12 runs)$' --fail-fast
is "the kinds" 'false grant' "$(kinds)"
is "failures shown" 1 "$(grep -c '^expect:' out)"

finds '2 falling' '' 'the holder dies' 'bad token'
finds '2 shares' '' 'the holder is paused' 'needs fencing'
finds '2 reckless' '' 'the holder dies' 'false grant'
has 'before this fault$'

test_case "a store that forgets its lock repeats a token"
write_check '2 fenced'
checks 1 'bad token' --scenario 'the store loses its majority' --server-args forgets
finish
