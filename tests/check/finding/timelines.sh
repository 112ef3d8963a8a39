#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# timelines.sh PROGRAM: a timeline shows its finding's whole witness, and results files keep the finding.
set -eu
# shellcheck source=tests/check/finding/common.sh
. "$(dirname "$0")/common.sh"

gives 1 '0 held, 6 did not' run "$here/witnesses.lua" --server "$here/driver.lua" --jobs 1 --json run.json --db run.db -v

test_case "the printed operations alone are not linearizable"
python3 "$here/recheck.py" run.json >rechecked || fail "a timeline lacks part of its witness"
is "histories that were checked again" 13 "$(wc -l <rechecked)"

test_case "a swap shows its comparison and result"
has 'txn if "racy" = "a": put "racy" = "b" ← ok, comparison held'
has 'txn if "racy" = "a": put "racy" = "c" ← ok, comparison held'
has 'txn if "refusing" = "a": put "refusing" = "b" ← ok, comparison failed'

test_case "a late reply appears beside the timeout"
has 'put "slow" = "v" ← timeout'
has 'put "slow" = "v" ← ok, .* a late reply'

test_case "a lost write appears with the crash that lost it"
has 'put "k" = "lost" ← ok'
has ':crash() .* -- m1 m2 m3$'

test_case "both reads of a returning value appear, and its write appears once"
is "reads" 2 "$(grep -c 'get "flipping" ← ok, "unacknowledged"' out)"
is "writes" 1 "$(grep -c 'put "flipping" = "unacknowledged" ←' out)"

test_case "a driver's leader has no term"
has 'm1 leads$'
! grep -w term out || fail "a term was made up"

test_case "a merged results file gives the same findings"
ends 1 merge run.db -o merged.db --json stored.json
python3 -c '
import json
run, stored = ([one["finding"] for one in json.load(open(name))["findings"]] for name in ("run.json", "stored.json"))
assert run and run == stored' || fail "the stored findings differ"
finish
