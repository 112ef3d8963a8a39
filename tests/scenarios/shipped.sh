#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test first_run (slow, unsanitized): PROGRAM first_run
# test hazards (slow, unsanitized): PROGRAM hazards
# test swarm (slow, unsanitized): PROGRAM swarm
# shipped.sh PROGRAM PART: the shipped scenarios hold on the built-in core. A deep run uses all their seeds.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# holds OPTIONS ARGUMENT…: only a run that is not deep gets the OPTIONS.
holds() {
    sample=$1
    shift
    [ "${FAULTLINE_DEEP:-}" != 1 ] || sample=''
    # shellcheck disable=SC2086 # The options are separate words.
    gives 0 held run "$@" $sample
}

case $2 in
first_run) holds '--param quick=true --shard 1/4' "$root/scenarios/failures" ;;
hazards) holds '--shard 1/16' "$root/scenarios/hazards" "$root/tests/core/hazards" "$root/tests/core/regressions" ;;
swarm)
    holds '--seeds 60' "$root/scenarios/swarm"
    holds '--seeds 60' "$root/scenarios/swarm/everything.lua" --param profile=operators

    test_case "the cases that only a name selects"
    for episode in recovery forced_restart; do
        holds '--seeds 3' "$root/scenarios/swarm/walk.lua" --param episode=$episode
    done
    sed -n 's/^all\.\([a-z_]*\) = .*is_by_name.*/\1/p' "$root"/scenarios/swarm/sequences/*.lua >sequences
    has '^idle_status$' sequences
    while read -r sequence; do
        holds '--seeds 6' "$root/scenarios/swarm/everything.lua" --param profile=sequences --param "sequence=$sequence" </dev/null
    done <sequences
    ;;
*) abort "no part $2" ;;
esac
finish
