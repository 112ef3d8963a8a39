#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test go (slow): PROGRAM go
# test rust (slow): PROGRAM rust
# test googletest (slow): PROGRAM googletest
# test pytest (slow): PROGRAM pytest
# test unittest (slow): PROGRAM unittest
# test node (slow): PROGRAM node
# runner_table.sh PROGRAM RUNNER: with each of its output options, a known failure of a real runner hides no other.
#
# Each suite in runners/ has two tests. Issue101 is known to fail, and the variable MODE says what Issue202 does:
# "known" passes, "new" fails, "crash" dies of a signal, "exit" leaves with the status of a failed suite, and "flaky" fails on four
# processors. In "sound" both pass, and in "skipped" both skip themselves.
# In "quit", the first passes and the second exits with 0. Without FAULTLINE_DEEP, slow runners skip some columns of later rows.
# shellcheck disable=SC2016,SC2086
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
cp "$here"/runners/* .
runner=$2

# The exit statuses in each mode. "piped" is "new" through a pipe, which loses the runner's status.
modes='known new crash exit skipped sound piped'
table='
go         0 1 1 3 3 0 1 -test.v
go         0 1 1 3 0 0 1
go         0 1 1 3 3 0 1 -test.v -test.count=2
go         3 3 3 3 0 0 1 -test.failfast
rust       0 1 1 3 3 0 1
rust       0 1 1 1 3 0 1 -q
rust       0 1 1 3 3 0 1 --nocapture --test-threads=1
rust       0 1 1 3 3 0 1 --show-output --color always
googletest 0 1 1 3 3 0 1
googletest 0 1 1 3 3 0 1 --gtest_print_time=0
googletest 0 1 1 3 3 0 1 --gtest_brief=1
googletest 0 1 1 3 3 0 1 --gtest_color=yes --gtest_repeat=2
googletest 3 3 3 3 3 0 1 --gtest_fail_fast
pytest     0 1 1 1 3 0 1
pytest     0 1 1 1 3 0 1 -q -s
pytest     0 1 1 3 3 0 1 -v -rs --color=yes
pytest     1 1 1 1 3 0 1 -rs
pytest     3 1 1 1 0 0 1 -qq
pytest     3 3 3 3 3 0 1 -x
unittest   0 1 1 1 3 0 1
unittest   0 1 1 1 3 0 1 -v
unittest   0 1 1 1 3 0 1 -q -b
unittest   3 3 3 3 3 0 1 -f
unittest   3 3 3 3 3 0 1 -vf
node       0 1 1 1 3 0 1 --test-reporter=spec
node       0 1 1 1 3 0 1 --test-reporter=tap
'

case $runner in
go)
    needs go version
    GOCACHE="$root/build/go-cache" CGO_ENABLED=0 go test -vet=off -c -o store.test store_test.go
    command=./store.test known=TestIssue101 filter='-test.run=^TestIssue202$'
    ;;
rust)
    needs rustc --version
    rustc --test store.rs
    command=./store known=issue101 filter='--exact issue202'
    ;;
googletest)
    needs test -e /usr/include/gtest/gtest.h
    c++ store_test.cc -o store -lgtest -lgtest_main -pthread
    command=./store known=Store.Issue101 filter=--gtest_filter=Log.Issue202
    ;;
pytest)
    needs /usr/bin/python3 -m pytest --version
    command='/usr/bin/python3 -m pytest test_store.py' known=test_store.py::Store::test_issue101 filter=::test_issue202
    ;;
unittest)
    needs /usr/bin/python3 --version
    command='/usr/bin/python3 -m unittest' known=test_store.Store.test_issue101 filter='*test_store.Store.test_issue202'
    ;;
node)
    needs node --test-reporter=spec -e 0
    command='node --test' known=issue101 filter=
    ;;
esac
echo "assertion: N exited unexpectedly: exit status N after: $known failed" >../known.txt
unset RUST_BACKTRACE

# check STATUS MODE OPTIONS
check() {
    test_case "$command $3, in the mode $2"
    case $runner-$2 in
    *-piped) gives "$1" ' fails in ' test --seeds 1 --env MODE=new -- sh -c "$command $3 2>&1 | cat" ;;
    rust-skipped) gives "$1" 'no test ran' test --seeds 1 -- $command $3 ignored ;;
    *) gives "$1" 'in [01] of 1 seed\|no test ran' test --seeds 1 --reduce 0s --env MODE="$2" --known ../known.txt -- $command $3 ;;
    esac
}

wanted=$modes
echo "$table" | sed -n "s/^$runner  *//p" >../rows
while read -r row; do
    options=$(echo "$row" | cut -d ' ' -f 8-)
    set -- $row
    for mode in $modes; do
        case $wanted in *$mode*) check "$1" "$mode" "$options" ;; esac
        shift
    done
    case $runner${FAULTLINE_DEEP:-} in pytest | unittest | node) wanted='known new' ;; esac
done <../rows

test_case "no entry accepts a runner that has not finished, or a failure without a name"
echo 'assertion: *' >../all.txt
gives 3 'may hide another' test --seeds 1 --env MODE=exit --known ../all.txt -- $command
if [ "$runner" = pytest ]; then
    gives 3 'without a name' test --seeds 1 --env MODE=new --known ../all.txt -- $command -rs
    gives 3 'before its runner' test --seeds 1 --env MODE=quit -- $command -q
    check 0 sound -qq

    test_case "a suite that pytest.exit ends has not finished"
    # Within a class of unittest, pytest ignores the status that the test has chosen.
    printf '%s\n' 'import pytest' 'def test_end(): pytest.exit("no store", returncode=0)' >ending.py
    gives 3 'pytest.exit ended' test --seeds 1 --env MODE=sound -- $command ending.py
    gives 1 'exit status 2' test --seeds 1 --env MODE=end -- $command
    gives 3 'pytest.exit ended' test --seeds 1 --env MODE=end --env LENGTH=20 -- sh -c "$command -qq -s | cat"
    gives 3 'stopped early' test --seeds 1 --env MODE=known-end --known ../known.txt -- $command
elif [ "$runner" = googletest ]; then
    check 1 fixture ''
    check 3 fixture --gtest_brief=1
    gives 3 'stopped early' test --seeds 1 --env MODE=new --env GTEST_FAIL_FAST=1 --known ../all.txt -- $command
elif [ "$runner" = go ]; then
    gives 3 'stopped early' test --seeds 1 --env MODE=new --known ../all.txt -- sh -c "$command -test.failfast"
    gives 3 'does not explain' test --seeds 1 --env MODE=known --known ../all.txt -- \
        sh -c "$command; echo '==7==ERROR: AddressSanitizer: heap-use-after-free'; exit 1"
fi

if [ -n "$filter" ]; then
    test_case "a test that exits with status 0 does not pass its suite"
    gives 3 'status 0 before its runner' test --seeds 1 --env MODE=quit -- $command

    test_case "the runner's filter selects the failed test"
    gives 1 'ssue202 fails' test -v --seed 2 --delays syncs --env MODE=flaky --known ../known.txt -- $command
    sed -n 's/^any checkout: //p' out | grep -qF -- "$filter" || fail "expected $filter"
    is "the other test's failures" 0 "$(grep -c 'an accepted bug' out || true)"
fi
finish
