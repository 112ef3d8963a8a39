#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT BUILD
# client_mutants.sh ROOT BUILD: each client-side checker, alone, catches three mutants of the built-in core, and
# none raises an alarm without a mutant. Unless FAULTLINE_DEEP=1, only each checker's first mutant is tried.
set -eu
build=$(realpath -e "$2")
cd "$1"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
status=0

# catches CHECKER SEED MUTANT…: the first mutant fails on that seed. A deep run searches for each.
catches() {
    checker=$1 seeds=$2..$2
    shift 2
    if [ "${FAULTLINE_DEEP:-}" = 1 ]; then seeds=200; else set -- "$1"; fi
    for id; do
        [ -d "$work/$id" ] || sh tests/mutants/build.sh "$build" tests/mutants/*/"$id.mutant" "$work/$id"
        "$work/$id/faultline" fuzz scenarios/swarm/everything.lua --seeds "$seeds" --jobs 1 --fail-fast -q \
            --checks "client:$checker" >"$work/out" 2>&1 || true
        if found=$(grep -m 1 "^$checker: " "$work/out"); then
            echo "$id: $found"
        else
            echo "$id: MISSED by $checker:"
            head -n 6 "$work/out"
            status=1
        fi
    done
}

catches history 1 R19 txn-conditions N03
catches durability 5 N435 L18 N132
catches monotone 5 N435 N410 R19
catches store 5 N435 N410 N113
catches lease 4 revocation-fence lease-attach lease-last-key
catches watch 3 V02 V04 V05
catches lock 2 LS23 LS21 N198
"$build/faultline" fuzz --seeds 6 --jobs 1 -q --checks client
exit $status
