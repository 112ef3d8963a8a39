# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of this folder, whose first argument is the program. They run in a temporary folder.
faultline=$(realpath -e "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit

fail() {
    echo "FAIL: $1"
    head -n 8 out
    : >"$work/failed"
}

# gives STATUS PATTERN ARGUMENT…: the program exits with STATUS and prints a line that matches.
gives() {
    expected=$1 pattern=$2 status=0
    shift 2
    "$faultline" "$@" >out 2>&1 || status=$?
    if [ "$status" != "$expected" ] || ! grep -q -- "$pattern" out; then
        fail "faultline $*: status $status, expected $expected and \"$pattern\""
    fi
}

# runs STATUS PATTERN BODY [OPTIONS]: the same for one seed of a scenario.
runs() {
    echo "scenario 'case' { ${4:-} run = function(c) $3 end }" >case.lua
    gives "$1" "$2" run case.lua --seeds 1 --jobs 1
}

finish() { [ ! -e "$work/failed" ]; }
