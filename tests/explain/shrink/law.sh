#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD CC
# law.sh BUILD COMPILER [MUTANT|FLAW…]: what shrink writes fails on the flawed build, and holds on the sound one.
# For a server, it also fails on a third build, which has the flaw but other names for its files.
# FAULTLINE_DEEP=1 draws more mutants and flaws, in an order that FAULTLINE_LAW_SEED chooses. Searches begin at that seed.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../../harness/use_bash.sh"
root=$(cd "$(dirname "$0")/../../.." && pwd)
build=$(realpath -e "$1") compiler=$2
shift 2
chosen=$*
set -- "$build/faultline"
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
# shellcheck source=tests/servers/server/raft/common.sh
. "$root/tests/servers/server/raft/common.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
build_raft "$compiler"
# build_renamed PROGRAM SOURCE…: into the folder `renamed`.
build_renamed() {
    mkdir -p renamed
    output=renamed/$1
    shift
    "$compiler" -O0 -Wl,--wrap=open,--wrap=rename,--wrap=access,--wrap=unlink "$root/tests/explain/shrink/cases/other_names.c" -o "$output" "$@"
}
build_renamed raft "$root"/tests/servers/server/raft/*.c
cp ./*.lua renamed
ln -s "$root/scenarios" "$root/tests" .
first=${FAULTLINE_LAW_SEED:-1}
seeds=$first..$((first + 299))

# draw COUNT: that many lines of the input.
draw() { while read -r line; do echo "$(echo "$first$line" | md5sum) $line"; done | sort | awk -v n="$1" 'NR <= n { print $3 }'; }

# obeys_law SOUND-ARGUMENT…: for the last failure.
obeys_law() {
    gives 1 'other seeds also fail' shrink last --jobs 1 --time 10min -o small.lua
    echo "$case_name: $(sed -n 's/^-- Violates \("[^"]*"\).*/\1/p' small.lua) $(grep ' → \|other seeds' out | tr '\n' ' ')"
    eval "gives 1 violated $(sed -n 's/^--   faultline //p' small.lua)"
    command_gives 0 '1 held' "$build/faultline" run small.lua --jobs 1 "$@"
}

mutate() {
    sh "$root/tests/mutants/build.sh" "$build" "$root"/tests/mutants/*/"$1.mutant" mutant
    faultline=$work/mutant/faultline
}

if [ -z "$chosen" ]; then
    test_case "a crash at a step"
    "$compiler" -o store "$root/tests/campaign/exhaust/store.c"
    build_renamed store "$root/tests/campaign/exhaust/store.c"
    tee store.lua <tests/campaign/exhaust/store_driver.lua >renamed/store.lua
    for pair in refuses:crash rewrites:crash,twice; do
        set -- --server-args "${pair%:*}" --fail-fast --jobs 1
        gives 1 violated run scenarios/procedures/first-start.lua --server store.lua --exhaust "${pair#*:}" "$@"
        obeys_law --server renamed/store.lua --seeds 1
        gives 1 'lacks the step' run small.lua --server renamed/store.lua "$@"
    done

    test_case "the call with the bug stays"
    mutate forced-alone
    gives 1 '^expect: ' run tests/explain/shrink/cases/forced.lua --seed 1
    obeys_law --seeds 10

    test_case "an edit that breaks a plan is an internal error"
    printf '%s\n' 'id: edit' 'source: none' 'file: sim/explain/shrink/simplifications.lua' 'breaks: a plan' 'finds: nothing' \
        '--- find' '  change_delays(function() return 0 end)' '--- replace' '  change_delays(function() return -1 end)' '--- end' >edit.mutant
    sh "$root/tests/mutants/build.sh" "$build" edit.mutant mutant
    gives 3 'internal error, a bug in Faultline' shrink tests/campaign/lies.lua --scenario 'three disks lie' --seed 1 \
        --jobs 1 --time 10min -o none.lua
    [ ! -s none.lua ] || fail "expected no result"
    chosen='N84 forgets-log'
fi
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    chosen="$chosen $(awk '$3 == "quick" { print $1 }' "$root/tests/mutants/detections.txt" | draw 10)
        $(printf '%s\n' unanimous dies-on-gap early-reply elects-once any-log no-sync commits-alone local-reads | draw 3)"
fi

for name in $chosen; do
    test_case "$name"
    if grep -q "^$name " "$root/tests/mutants/detections.txt"; then
        mutate "$name"
        finds=$(sed -n 's/ --seeds\? [0-9.]*//; s/^finds: //p' "$root"/tests/mutants/*/"$name.mutant")
        eval "gives 1 violated run $finds --seeds $seeds --fail-fast --jobs 1"
        obeys_law --seeds 20
    else
        faultline=$build/faultline
        only=all
        [ "$name" != forgets-log ] || only=majority
        gives 1 violated run failures.lua --param only=$only --server driver.lua --server-args "flaw=$name" --seeds "$seeds" \
            --fail-fast --jobs 1
        obeys_law --server driver.lua --seeds 5
        gives 1 violated run small.lua --server renamed/driver.lua --server-args "flaw=$name" --fail-fast --jobs 1
    fi
done
finish
