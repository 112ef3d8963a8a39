#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shrunk_tests.sh PROGRAM: measures whether shrunk tests survive a change of the server. README.md explains it.
# Each line gives the exit statuses with the flaw and without it, after a limit has grown by one and after it has doubled.
set -eu
program=$(realpath "$1")
flaws=$(cd "$(dirname "$0")/../../flaws/raft" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

for timeout in 300 301 600; do
    cp -r "$flaws" $timeout
    sed -i "s/ELECTION_MS = 300/ELECTION_MS = $timeout/" $timeout/raftkv.h
    (cd $timeout && "${CC:-cc}" -O1 -o raftkv ./*.c)
done

# status_of TIMEOUT ARGUMENTS [OPTION]
status_of() {
    status=0
    "$program" run test.lua --server "$1/$driver" --server-args "$2" --fail-fast --jobs 1 ${3:+"$3"} >out 2>&1 || status=$?
    echo $status
}

# shrink ARGUMENTS: writes test.lua.
shrink() {
    rm -f test.lua
    "$program" fuzz --server "300/$driver" --server-args "$1" --seeds 100 --fail-fast --jobs 1 >out 2>&1 && return 1
    "$program" shrink last -o test.lua --jobs 1 >out 2>&1 || :
    [ -f test.lua ]
}

# every_fifth FILE COUNT: prints the driver and the server's arguments for those flaws.
every_fifth() { sed -n "s/.*--server \([a-z.]*\) .*'\(.*\)'\$/\1 \2/p" "$flaws/$1" | awk 'NR % 5 == 0' | head -n "$2"; }

every_fifth flaws.csv 9 | while read -r driver flawed; do
    fixed=${flawed% *}
    shrink "$flawed" || { echo "$flawed: no test" && continue; }
    echo "$flawed: flawed $(status_of 301 "$flawed") $(status_of 600 "$flawed")," \
        "fixed $(status_of 301 "$fixed") $(status_of 600 "$fixed")"
done

# The test of a rare failure has hundreds of seeds, so the fixed server runs only fifty.
every_fifth snapshots.csv 3 | while read -r driver flawed; do
    transport=${flawed%% *} flaw=${flawed##* }
    shrink "$flawed" || { echo "$flawed: no test" && continue; }
    echo "$flawed: flawed $(status_of 300 "$transport snapshot=51 $flaw") $(status_of 300 "$transport snapshot=100 $flaw")," \
        "fixed $(status_of 300 "$transport snapshot=51" --seeds=50) $(status_of 300 "$transport snapshot=100" --seeds=50)"
done
