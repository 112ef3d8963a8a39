#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# runners.sh PROGRAM CC: a log is no runner, a runner without a summary has not passed, and entries of 0.9.0 still match.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
requires /usr/bin/python3
cp "$here/cases/test_logged.py" "$here/cases/exit.test.js" .
once() { once_status=$1 once_pattern=$2 && shift 2 && gives "$once_status" "$once_pattern" test --seeds 1 "$@"; }
prints() { once "$1" "$2" --known known.txt -- sh -c "printf '%b\\n' '$3'; exit ${4:-0}"; }
exited='assertion: N exited unexpectedly:'
echo "$exited exit status N after: old failed" >known.txt

rust='\nrunning 1 test' rust_passes='test result: ok. 1 passed; 0 failed; 0 ignored; 0 measured'
for line in '3 failed requests in 1.5s' '0 failed requests in 1.5s' '3 failed in 1.5s' '2 skipped in 0.5s' 'ERROR a.py - refused' \
    'FAILED a.py::b' '--- FAIL: TestA (0.00s)' '--- PASS: step (0.00s)' '[  FAILED  ] a.service' '# suites 1\n# fail 1' \
    'FAIL a 0.1s' 'not ok 1 - a' '✖ a (1.2345ms)'; do
    test_case "a test may log $line"
    prints 0 'passes in 1' "$line"
    prints 0 'passes in 1' "$rust\\n$line\\n$rust_passes"
done
once 0 'passes in 1' -- /usr/bin/python3 test_logged.py

tap='TAP version 13\n# Subtest: old'
for banner in '=== RUN   TestA' "$rust" '[==========] Running 1 test from 1 test suite.' '== test session starts ==' \
    'test_a (a.A.test_a) ... ' "$tap"; do
    test_case "no summary follows $banner"
    prints 3 'before its runner' "$banner"
done
prints 3 'before its runner' "$rust\\n$rust\\n$rust_passes"
prints 3 'printed no summary' "$tap\\nnot ok 1 - old"
prints 0 'passes in 1' "$tap\\nok 1 - old\\n1..1"

test_case "a filter of Go selects no subtest"
prints 3 'no test ran' '=== RUN   TestA\n--- PASS: TestA (0.00s)\ntesting: warning: no tests to run\nPASS'

test_case "Node.js: only a failed subtest counts, and a name accepts one test"
summary='1..2\n# tests 2\n# suites 0\n# pass 0\n# fail 2\n# duration_ms 1.5'
prints 0 '^A known failure' "$tap\\n    not ok 1 - old\\nnot ok 1 - parent\\nnot ok 2 - later # TODO\\n$summary" 1
prints 1 '^new fails' "$tap\\nnot ok 1 - old\\nnot ok 2 - new\\n$summary" 1
prints 3 'without a name' "$tap\\nnot ok 1 - old\\nnot ok 2 - old\\n$summary" 1

node --test-reporter=tap -e 0 2>/dev/null || skip "the last case needs Node.js"
test_case "Node.js exits with 0 after a failure, before its summary"
once 1 '^elects fails' -- node --test-reporter=spec exit.test.js
finish
