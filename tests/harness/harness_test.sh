#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): ROOT/tests
# harness_test.sh TESTS: a failed shell test keeps its evidence, and no test depends on the caller's environment.
set -eu
tests=$(realpath "$1")
# shellcheck source=tests/helpers.sh
. "$tests/helpers.sh"
mkdir tmp

# inner STATUS PATTERN LINE…: a test of `seq`, whose lines begin at line 3.
inner() {
    inner_status=$1 inner_pattern=$2
    shift 2
    printf '%s\n' 'set -eu' ". '$tests/helpers.sh'" "$@" >inner.sh
    command_gives "$inner_status" "$inner_pattern" env TMPDIR="$work/tmp" sh inner.sh "$(command -v seq)"
}

test_case "a test that passes or is skipped leaves nothing"
inner 0 passed 'gives 0 2 3' 'echo passed' finish
inner 77 'skipped: no data' 'skip no data'
is "folders" "" "$(ls tmp)"

test_case "a failure has its line, its command, the end of the output and its folder"
for check in 'gives 1 "" 100' 'ends 1 100' 'exits 1 seq 100'; do
    inner 1 '^FAIL: inner.sh:4: counting: status 0, expected 1' 'test_case counting' "$check" finish
    has 'last command: .*seq 100$'
    has '| 100$'
    lacks '| 1$'
    [ -d "$(sed -n "s/^the test's files are in //p" out)" ] || fail "the folder is gone"
done

test_case "a failure in the test's own function names the call too"
inner 1 '^FAIL: inner.sh:4, via line 3: ' 'own() { is number 1 2; }' own finish

test_case "lacks passes only if it has searched its file"
inner 0 passed 'echo a >out' 'lacks b' 'echo passed' finish
inner 1 'did not expect' 'echo a >out' 'lacks a' finish
inner 1 'cannot search missing.txt' 'lacks a missing.txt' finish
inner 1 'cannot search' 'echo a >out' 'lacks "a [x"' finish

test_case "an early end is a failure"
inner 1 '^FAIL: inner.sh:3: ls missing: ' 'ls missing' finish
inner 1 'ended before finish' true
inner 1 'skipped' 'fail first' 'skip later'

test_case "a missing tool skips a test, but hides neither an earlier failure nor a misspelt command"
inner 77 'skipped: needs absent' 'requires seq absent' finish
inner 77 'skipped: needs sqlite3' 'PATH=/absent sqlite3 || fail query' finish
inner 1 first 'fail first' 'PATH=/absent sqlite3' finish
inner 1 'sqlit3: command not found' sqlit3 finish

test_case "a test sees only the listed variables"
command_gives 0 '^FAULTLINE_ETCD=a b$' env CI=true NO_COLOR=1 FAULTLINE_SEEDS=3 FAULTLINE_ETCD='a b' sh "$tests/harness/limited.sh" env
lacks '^CI=\|^NO_COLOR=\|^FAULTLINE_SEEDS='
finish
