#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# variants.sh PROGRAM COMPILER: with their quorums declared and all checkers on, the right variants of variants.tsv hold,
# and the broken ones fail. The labels are model-labelled.
set -eu
cc=$2
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

gives 0 . core --new skeleton --language c
command_gives 0 '' sh -c "echo; '$cc' -O1 -Iskeleton/include -fPIC -shared -o variant.so '$here/variant.c'"

tail -n +2 "$here/variants.tsv" >rows
while IFS='	' read -r name right members elect commit options; do
    test_case "$name"
    set -- fuzz --core ./variant.so --core-options "$options" --param members="$members" \
        --quorums "elect=$elect; commit=$commit"
    if [ "$right" = held ] && [ "${FAULTLINE_DEEP:-}" = 1 ]; then
        gives 0 '4 held' "$@" --seeds 100 </dev/null
    elif [ "$right" = held ]; then
        gives 0 '4 held' "$@" --seeds 2 </dev/null
    elif [ "$name" != old-terms ]; then
        seed=1
        [ "$name" != votes-unweighted ] || seed=3
        gives 1 violated "$@" --seed $seed --fail-fast --jobs 1 </dev/null
    elif [ "${FAULTLINE_DEEP:-}" = 1 ]; then # It needs figure 8 of the Raft paper, which is rare.
        gives 1 violated "$@" --seeds 1000 --fail-fast </dev/null
    fi
done <rows

test_case "the names of a rule set the size"
gives 0 ' 6 members, seed 1' replay "$root/scenarios/swarm/everything.lua" --seed 1 -v --core ./variant.so \
    --core-options 'elect=2,1,1,1,1,1:4 commit=2,1,1,1,1,1:4' --quorums '4 of m1*2 m2 m3 m4 m5 m6'

test_case "a size that the user gives holds"
for file in everything basics walk beyond; do
    for seed in 1 ${FAULTLINE_DEEP:+2 3}; do
        gives 0 ' 6 members, seed' replay "$root/scenarios/swarm/$file.lua" --seed "$seed" -v --core ./variant.so --param members=6
    done
done

test_case "a cluster that lacks a named member does not apply"
echo "scenario 'small' { cluster = { members = 3 }, run = function() end }" >small.lua
capture "$PWD/out" "$faultline" run small.lua --core ./variant.so --quorums '3 of m1 m2 m3 m4 m5'
has 'has 3 voters, but the quorums name m5'
finish
