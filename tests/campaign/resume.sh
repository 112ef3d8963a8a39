#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# resume.sh PROGRAM: a campaign that is ended half way leaves what it had done, and comes to
# the same in the end as one that went through.
# shellcheck disable=SC2086 # $run is several words, or none.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot
cd "$here"
results=$work/results # What the interrupted campaigns write.
mkdir "$results"

# cut SIGNAL WORD…: start a campaign, and send it the signal when its first scenario is done.
# On a busy machine the signal can arrive after the last run. kill still succeeds then, so only the
# campaign's status or message shows that it was interrupted. Retries are bounded, so that a
# program that ignores the signal fails.
cut() {
    rm -rf "$work/before"
    cp -a "$results" "$work/before"
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        cut_once "$@"
        if [ "$status" -ge 2 ] || grep -q "stopped by SIG$1" "$work/said"; then return 0; fi
        # A sweep would reuse the finished results, and end before any signal.
        rm -rf "$results"
        cp -a "$work/before" "$results"
    done
    abort "SIG$1 interrupted none of 10 campaigns"
}

cut_once() {
    signal=$1
    shift
    : >"$work/said" # What was said before may be there until the program begins.
    "$program" "$@" >"$work/said" 2>&1 &
    campaign=$!
    until grep -q "at once" "$work/said" || ! kill -0 "$campaign" 2>/dev/null; do
        sleep 0.05
    done
    kill "-$signal" "$campaign" 2>/dev/null || true
    status=0
    wait "$campaign" || status=$?
    campaign=
}

# same WHAT FILE FILE
same() {
    cmp -s "$2" "$3" || is "$1" "the same bytes" "others"
}

run="run long.lua --jobs 2 --param more=1"
ends 1 $run --db "$work/whole.db" --json "$work/whole.json" --junit "$work/whole.xml"
ends 1 report "$work/whole.db" -o "$work/whole-report.json"

cut TERM $run --db "$results/term.db" --json "$work/half.json" --junit "$work/half.xml"
is "the status of a campaign that found something and was stopped" 1 "$status"
says "in flight: \"in its own time\" seed"
grep -q '"runs": 20' "$work/half.json" || is "the JSON of half a campaign" "20 runs" "$(cat "$work/half.json")"
grep -q '</testsuites>' "$work/half.xml" || is "the JUnit of half a campaign" "a whole file" "$(cat "$work/half.xml")"
ends 1 report "$results/term.db" -o "$work/half.html"
says "not judged: the campaign did not finish: seeds"
ends 1 run --db "$results/term.db" --resume --json "$work/term.json" --junit "$work/term.xml"
same "the JSON after SIGTERM" "$work/whole.json" "$work/term.json"
same "the JUnit after SIGTERM" "$work/whole.xml" "$work/term.xml"
ends 1 report "$results/term.db" -o "$work/term-report.json"
same "the results file after SIGTERM" "$work/whole-report.json" "$work/term-report.json"

# Killed while there is an older file of that name: that one stays until the end.
cp "$work/whole.db" "$results/kill.db"
cut KILL $run --db "$results/kill.db"
same "the older results file" "$work/whole.db" "$results/kill.db"
ends 1 report "$results/kill.db" -o "$work/older.html"
says "holds an earlier campaign; the later one did not finish"
ends 1 $run --db "$results/kill.db" --resume --json "$work/kill.json"
same "the JSON after SIGKILL" "$work/whole.json" "$work/kill.json"
ends 1 report "$results/kill.db" -o "$work/kill-report.json"
same "the results file after SIGKILL" "$work/whole-report.json" "$work/kill-report.json"

# An experiment's tables and figures, too.
ends 0 sweep long.lua -o "$work/swept" --jobs 2
cut TERM sweep long.lua -o "$results/cut" --jobs 2
is "the status of a campaign that was stopped" 3 "$status"
ends 0 sweep -o "$results/cut" --resume
for file in "$work"/swept/*.csv "$work"/swept/*.gp "$work"/swept/*.svg; do
    same "the sweep's $(basename "$file")" "$file" "$results/cut/$(basename "$file")"
done

# Only the same campaign can go on.
ends 2 $run --db "$results/term.db" --resume --seeds 5
says "--seeds: found \"1..5\", expected nothing: the results file belongs to another campaign"
ends 2 run held.lua --db "$results/term.db" --resume
ends 2 run --db "$work/none.db" --resume
ends 2 run --resume
cp long.lua "$work/changed.lua"
ends 1 run "$work/changed.lua" --scenario "at once" --db "$work/changed.db"
echo "-- changed" >>"$work/changed.lua"
ends 2 run --db "$work/changed.db" --resume
says "the scripts or the system under test have changed"
finish
