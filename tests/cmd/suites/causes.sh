#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# causes.sh PROGRAM CC: each failed test is reduced alone, and a line is named only if other seeds confirm it.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
needs go version
cp "$here"/cases/* .
GOCACHE="$root/build/go-cache" CGO_ENABLED=0 go test -vet=off -c -o suite.test suite_test.go
known='assertion: N exited unexpectedly: exit status N after:'
store=suite_test.go:$(grep -n StoreInt64 suite_test.go | cut -d : -f 1)

test_case "a delay that raises no rate names no line"
"$2" -g -pthread bystander.c -o bystander
gives 1 '^bystander fails in .* needs no delay' test --seeds 40 -- ./bystander
has '^Of other seeds, [0-9]* of [0-9]* fail with the delays of its first failure, and [1-9][0-9]* of [0-9]* without'
lacks 'bystander.c:'
gives 1 'exit status 1' replay last

test_case "tests with one cause share one report, and each runs alone"
gives 1 '^TestLogLeader fails in 1 of 1 seed. Seed [0-9]* needs one delay' test --seed 4 --reduce 10min \
    --hold "$store=2ms,syncs=1ms" -- ./suite.test -test.v -test.run Log
is "the reports" 1 "$(grep -c " ms at $store" out)"
is "the other tests" 5 "$(grep -c 'with the same cause. Of other seeds, 10 of 10 fail with that delay, and 0 of 10 without' out)"
is "the failures in the output" 6 "$(grep -c '^--- FAIL' out)"
lacks Checksums
command_gives 1 '^TestLogLeader fails in 20 of 20' sh -c "$(sed -n 's/^check a fix:  //p' out)"

test_case "without a budget, a seed is printed once and names no line"
gives 1 'needs at most' test --seed 4 --reduce 1ms --hold "$store=2ms" -- ./suite.test -test.run Log
is "the failures in the output" 6 "$(grep -c '^--- FAIL' out)"
lacks ' ms at '

test_case "a test that depends on another is reduced in the whole command"
gives 1 '^TestOpenNeeded fails .* needs one delay' test --seed 4 --hold "$store=2ms" -- ./suite.test -test.run Open
has '^TestOpenOptional fails .* with the same cause'
has '^check a fix: .* -test.run Open$'
lacks 'the store is closed'

test_case "digits tell tests apart"
gives 1 '^TestQuorum/members=3 fails in 2 of 2' test --seeds 2 -- ./suite.test -test.run Quorum
is "the findings" 3 "$(grep -c 'fails in 2 of 2' out)"
echo "$known TestQuorum/members=3 failed" >../known.txt
gives 1 '^TestQuorum/members=7 fails' test --seeds 2 --known ../known.txt -- ./suite.test -test.run Quorum
lacks 'members=3 fails\|warning'

test_case "masked digits match no test"
printf '%s\n' "$known TestQuorum/members=N failed" "$known TestOldPanic failed" >../known.txt
gives 1 '^TestQuorum/members=3 fails' test --seeds 2 --known ../known.txt -- ./suite.test -test.run Quorum
printf '%s\n' "$known TestQuorum/members=* failed" "$known TestOldPanic failed" >../known.txt
gives 0 'A known failure' test --seeds 2 --known ../known.txt -- ./suite.test -test.run Quorum

test_case "a known failure hides neither log.Fatal nor the tests after its panic"
for tests in 'Quorum|Fatal' 'OldPanic|Open'; do
    gives 3 'may hide another, because the runner printed no summary' test --seeds 1 --known ../known.txt -- ./suite.test -test.run "$tests"
done
run='./suite.test -test.run'
for script in "$run Quorum; $run Fatal" "$run Fatal; $run Quorum"; do
    gives 3 'the runner printed no summary' test --seeds 1 --known ../known.txt -- sh -c "$script"
done
gives 0 '' test --seeds 1 --known ../known.txt -- sh -c "$run Quorum; $run Quorum"

test_case "a test's child may print a failing summary, but a script's may not"
gives 0 '^--- FAIL: TestQuorum' test --seeds 1 -- ./suite.test -test.run Child
gives 1 '^TestQuorum/members=3 fails' test --seeds 1 -- sh -c './suite.test -test.run Quorum; ./suite.test -test.run Checksums'
finish
