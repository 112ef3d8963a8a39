# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # The caller has sourced helpers.sh, and has set $root.
# Pairs of whole runs. ../README.md explains them.

# pair WORDS COMMAND FLAW REMEDY [ARGUMENT…]: COMMAND FLAW ARGUMENT… fails with a finding that has those words, and
# COMMAND REMEDY ARGUMENT… holds.
pair() {
    words=$1 player=$2 flaw=$3 remedy=$4
    shift 4
    test_case "$words"

    command_gives 1 "^[a-z-]*: .*$words" "$player" "$flaw" "$@"
    # A likely cause moves the details to a line of their own.
    { grep -m 1 "^[a-z-]*: .*$words" out && sed -n 's/^details: //p' out; } | paste -s -d ' ' - >>"$work/findings"

    command_gives 0 held "$player" "$remedy" "$@"
}

# replay BODY OPTIONS [ARGUMENT…]: one run of a scenario.
replay() {
    printf '%s\n' "scenario 'case' { $2 run = function(c) $1 end }" >case.lua
    shift 2
    "$faultline" replay case.lua --seed 1 "$@"
}

finish_pairs() {
    test_case "each kind of this group has a pair"
    command_gives 0 'has a pair' python3 -B "$root/tests/check/finding/kinds/guard.py" "$root" "$(basename "$0" .sh)" "$work/findings"
    finish
}
