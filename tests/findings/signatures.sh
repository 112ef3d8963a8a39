#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# signatures.sh PROGRAM: accepting a finding accepts no other message, wherever the two differ.
set -eu
# shellcheck source=tests/findings/common.sh
. "$(dirname "$0")/common.sh"

# with_message MESSAGE STATUS PATTERN [OPTION…]: like `gives`, for the scenario $kind.
with_message() {
    message=$1 status=$2 pattern=$3
    shift 3
    gives "$status" "$pattern" run "$here/messages.lua" --program sh --jobs 1 --filter "$kind" --param "message=$message" "$@"
}

long=$(printf '%0700d' 0 | tr 0 z)
for kind in expect assertion exit; do
    for prefix in "after recovery;" "failed; note:" "failed [at" "$long"; do
        test_case "$kind: messages that differ after $(printf %.20s "$prefix")"
        with_message "$prefix peer 1 timed out" 1 '^new findings'
        sed -n '/^new findings/{n;p;}' out >known
        with_message "$prefix peer 22 timed out" 0 ' 1 known' --known known
        with_message "$prefix an entry was lost" 1 '^new findings' --known known --db other.db
        gives 1 '^new findings' merge other.db -o merged.db --known known
        rm merged.db
    done
done

test_case "the cut signatures of 0.4.0 still match, with a warning"
cat >known <<END
expect: messages.lua:4: expected false: after recovery
expect: sdk.sh:1: expected N to keep its assertion: after recovery
expect: sdk.sh:1: expected N to keep its assertion: $(printf %.200s "$long")
assertion: N exited unexpectedly: exit status N after: {"level":"fatal","msg":"$(printf %.176s "$long")
END
warning="accepted by an earlier release's signature"
for kind in expect assertion; do
    with_message "after recovery; cache is warm" 0 "$warning" --known known
done
for kind in assertion exit; do
    with_message "$long" 0 "$warning" --known known
done
finish
