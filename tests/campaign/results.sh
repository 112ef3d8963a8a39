#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# results.sh PROGRAM: what a results file says when the campaign is over: the same verdict
# as the campaign, over all its shards.
# shellcheck disable=SC2086 # $options is several words, or none.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot
cd "$here"

# A bound that one run breaks is broken in every shard; a median is for all of them.
ends 1 run budget.lua --param most=1 --seeds 1
ends 1 run budget.lua --param most=1 --shard 3/4
for shard in 1 2 3; do
    ends 0 run budget.lua --param usual=1 --shard $shard/3 --db "$work/$shard.db"
    says "too few runs to tell: expect median of took: found 2"
done
ends 1 merge "$work/1.db" "$work/2.db" "$work/3.db" -o "$work/all.db"
says "violated: expect median of took: found 2, expected at most 1"
ends 1 report "$work/all.db" -o "$work/all.json"
ends 0 report "$work/1.db" -o "$work/one.html"

# What has changed since an earlier campaign stands in the page.
ends 1 report "$work/all.db" --against "$work/1.db" -o "$work/changes.html"
grep -q 'id="changes"' "$work/changes.html" || is "a page that compares" "what has changed" nothing
grep -q 'class="bad">violated' "$work/changes.html" || is "a verdict that changed" violated nothing
ends 2 report "$work/all.db" --against "$work/nothing.db" -o "$work/changes.html"
says "--against: "

# A shard that nobody brought is missed.
ends 3 merge "$work/1.db" "$work/3.db" -o "$work/most.db"
says "not judged: shard 2 of 3 is missing: seeds 2 5 8 of \"a budget\""

# Files of older programs (scenarios/manual/reference/formats.md): three seeds held, and one of three did not.
old=../reports/old/results-c50f417.db
cp "$old" "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.json"
says "2 scenarios: 1 held, 1 did not (6 runs)"
ends 1 merge "$work/old.db" "$work/1.db" "$work/2.db" "$work/3.db" -o "$work/both.db"
says "3 scenarios: 1 held, 2 did not (14 runs)"
ends 2 run --db "$work/old.db" --resume
says "found no stored command line"

# The same of one shard of two, which had failures with events; it can be merged.
old=../reports/old/results-a54d56d.db
cp "$old" "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.json"
says "1 scenario: 0 held, 1 did not (10 runs)"
grep -q '"what": "starts"' "$work/old.json" || is "the events of an older file" "some" "none"
ends 1 merge "$work/old.db" -o "$work/both.db"
says "not judged: shard 1 of 2 is missing: seeds 1 3 5"

# An experiment of six trials: what lies on the wrong side of a bound by chance is open there, too.
old=../reports/old/results-b8c3a51.db
cp "$old" "$work/old.db"
ends 0 report "$work/old.db" -o "$work/old.json"
grep -q '"state": "open"' "$work/old.json" || is "a verdict by chance" "open" "something else"
ends 0 merge "$work/old.db" -o "$work/both.db"

# Version 0.2.0 recorded neither the system nor limits, and its known findings had no scopes.
cp ../reports/old/results-e8021f7.db "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.html"
says "2 scenarios: 1 held, 1 did not (4 runs)"
ends 0 merge "$work/old.db" -o "$work/both.db" --known ../reports/old/known-e8021f7.txt
says "known findings"

# Version 0.3.0 stored no counts, notes, logs or diagrams with a server's runs.
cp ../reports/old/results-afe87062.db "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.html"
says "2 scenarios: 1 held, 1 did not (2 runs)"
ends 1 merge "$work/old.db" -o "$work/merged-0.3.db" --json "$work/old.json"
says 'an unobserved client may have changed the key "other"'

# Version 0.4.0 stored a finding only as a sentence.
cp ../reports/old/results-08fdda48.db "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.html"
says "2 scenarios: 1 held, 1 did not (2 runs)"
ends 0 merge "$work/old.db" -o "$work/merged-0.4.db" --known ../reports/old/known-08fdda48.txt
says "known findings"

# Version 0.10.0 stored the parts of an audit, and gave the signature of an assertion an anchor.
cp ../reports/old/results-ce755a9b.db "$work/old.db"
ends 1 report "$work/old.db" -o "$work/old.html"
says "2 scenarios: 1 held, 1 did not (2 runs)"
ends 0 merge "$work/old.db" -o "$work/merged-0.10.db" --known ../reports/old/known-ce755a9b.txt
says "known findings"

# Others read it, too: a column for each axis, and units in the names.
ends 0 sweep grid.lua --db "$work/grid.db" -o "$work/grid"
is "what was measured" "2|minus|3|-4.0
2|minus|3|-3.9" "$(sqlite3 "$work/grid.db" "SELECT side, sign, seed, value FROM measured
    WHERE scenario = 'squares, by side and sign' AND side = 2 AND sign = 'minus' AND seed = 3 AND metric = 'square'")"
is "the runs" "held|1|4" "$(sqlite3 "$work/grid.db" "SELECT verdict, simulated_s > 0, count(*) FROM runs
    WHERE side = 3 AND sign = 'plus' GROUP BY 1, 2")"

# What is no results file is not written over.
echo "not to be lost" >"$work/notes"
ends 2 run budget.lua --db "$work/notes"
is "the notes" "not to be lost" "$(cat "$work/notes")"
sqlite3 "$work/theirs.db" "CREATE TABLE theirs(value)"
ends 2 run budget.lua --db "$work/theirs.db"

# An empty shard leaves the verdict to merge. Otherwise, nothing judged is not held.
ends 0 run budget.lua --seeds 2 --shard 3/3
says "nothing was checked"
echo 'scenario "short" { run = function() end }
scenario "long" { limit = 1e6, run = function(c) c:load { rate = 100 }; sleep(9e5) end }' >unreached.lua
ends 3 run unreached.lua --time 0.5s --jobs 1
ends 3 run endless.lua --time 1ms --jobs 1
says "nothing was checked"

# What cannot be written is named, and all else is.
if [ -w /dev/full ]; then
    for option in --json --html --junit; do
        ends 3 run budget.lua --seeds 2 $option /dev/full
        says "/dev/full: cannot be written"
    done
    rm -f "$work/report.xml"
    ends 1 run budget.lua --seeds 2 --param most=1 --json /dev/full --junit "$work/report.xml"
    grep -q "</testsuites>" "$work/report.xml" || is "the other report" "whole" "missing"
    for options in "" --tap; do
        status=0
        "$program" run budget.lua --seeds 2 $options >/dev/full 2>"$work/said" || status=$?
        is "a full output" 3 "$status"
        says "standard output: cannot be written"
    done
fi
status=0
"$program" run budget.lua --seeds 2 --db "$work/closed.db" >&- 2>"$work/said" || status=$?
is "a closed output" 3 "$status"
ends 0 report "$work/closed.db" -o "$work/closed.html"
finish
