#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# nights.sh PROGRAM [SEEDS]: measures how a job fares once a flaw of tests/flaws/raft is accepted. README.md explains it.
set -eu
program=$(realpath "$1") seeds=${2:-20}
flaws=$(cd "$(dirname "$0")/../../flaws/raft" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
sh "$flaws/prepare.sh"

# fuzz FLAWS [OPTION…]
fuzz() {
    arguments=$1
    shift
    CI=true "$program" fuzz --server driver.lua --server-args "rpc $arguments" --filter 'with a driver' --jobs 1 "$@" >out 2>&1
}

# accept FLAW: writes the lines of one campaign to known.txt.
accept() {
    fuzz "$1" --seeds "$seeds" || :
    grep '^ *\[scenario: ' out >known.txt || :
}

accept follower_not_synced
found=0 red=0
for flaw in $(grep -v 'entries forgotten' "$flaws/flaws.csv" | sed -n "s/,.*'rpc [a-z0-9_]*'\$//p" | head -n 20); do
    if fuzz "$flaw" --seeds "$seeds" --fail-fast; then continue; fi
    found=$((found + 1))
    if fuzz "$flaw follower_not_synced" --seeds "$seeds" --fail-fast --known known.txt; then
        echo "hidden: $flaw"
    else
        red=$((red + 1))
    fi
done
echo "a second flaw turns the job red: $red of $found"

for flaw in follower_not_synced early_reply figure8 votes_twice read_without_quorum; do
    accept $flaw
    red=0
    for night in $(seq 10); do
        fuzz $flaw --seeds "${night}0001..$((night * 10000 + seeds))" --known known.txt --fail-fast && continue
        red=$((red + 1))
        grep '^ *\[scenario: ' out | tee -a known.txt
    done
    echo "$flaw: $red of 10 nights are red, if each red one is then accepted"
done
