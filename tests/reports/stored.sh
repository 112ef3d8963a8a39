#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# stored.sh PROGRAM: what each release stored still opens, and says the same. Release 0.15.0 wrote old/reports.txt.
set -eu
# shellcheck source=tests/cmd/ci/common.sh
. "$(dirname "$0")/../cmd/ci/common.sh"
old=$here/old
cp "$old"/* .
gzip -d results-*.db.gz

test_case "each results file gives the same report"
for file in results-*.db sweep-*.db; do
    capture "$PWD/out" "$faultline" report "$file" -o report.json
    echo "$file: status $status"
    python3 "$here/stored_facts.py" report.json
    "$faultline" report "$file" -o "$file.html" >out 2>&1 || :
    has '</html>' "$file.html"
done >reports
diff "$old/reports.txt" reports || fail "the reports differ"

test_case "known findings match the stored runs of their release"
for file in known-*.txt; do
    commit=${file#known-}
    gives 0 'known findings' merge "results-${commit%.txt}.db" -o "$commit.db" --known "$file"
done

test_case "the known findings, shrunk test, trace and bundle of 0.15.0"
gives 0 'known findings' run stale.lua --known known-e9167709.txt
gives 1 violated run shrunk-e9167709.lua --filter 'local read'
gives 0 'leads term' trace trace-e9167709.trace
tar -xzf bundle-e9167709.tar.gz
"$faultline" report bundle-e9167709/results.db -o bundle.json
has 'members=5' bundle.json

test_case "an old results file serves as a baseline"
project baseline
cp "$old/nights.lua" scenarios
gives 0 '0 of [0-9]* compared' run scenarios --seeds 6..15 --against "$work/results-76e804bc.db" --max-regression 500

for commit in 76e804bc e9167709; do
    for machines in 'one machine' 'two shards'; do
        test_case "on $machines, the failures in the memory of $commit stay until they are fixed"
        project "$commit on $machines"
        cp "$old/nights.lua" scenarios
        tar -xzf "$old/memory-$commit.tar.gz"
        [ $commit != 76e804bc ] || echo damaged >faultline-night/nightly-again-1.db
        set -- job
        [ "$machines" = 'one machine' ] || set -- sharded 2

        FAULTLINE_NIGHT=3 "$@" 1 'seed 10007'
        has 'worst: seed 20009'
        is "the memory" nightly.memory "$(ls faultline-night)"
        sed -i 's/10007/0/' scenarios/nights.lua
        FAULTLINE_NIGHT=4 "$@" 1 'worst: seed 20009'
        sed -i 's/20009/0/' scenarios/nights.lua
        FAULTLINE_NIGHT=5 "$@" 0 '^nightly: passed'
    done
done
finish
