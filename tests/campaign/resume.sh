#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# resume.sh PROGRAM: a campaign that is ended half way leaves what it had done, and comes to
# the same in the end as one that went through.
# shellcheck disable=SC2086 # $run is several words, or none.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
cd "$here"

# cut SIGNAL WORD…: begin a campaign, and end it by the signal when its first scenario is
# done; the others take a hundred times as long. On a busy machine it may still be over before
# the signal is sent: then once more.
cut() {
    until cut_once "$@"; do
        [ "$status" -lt 2 ] || return 0
    done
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
    is_cut=0
    kill "-$signal" "$campaign" 2>/dev/null || is_cut=1
    status=0
    wait "$campaign" || status=$?
    campaign=
    return "$is_cut"
}

# same WHAT FILE FILE
same() {
    cmp -s "$2" "$3" || is "$1" "the same bytes" "others"
}

run="run long.lua --jobs 2 --param more=1"
ends 1 $run --db "$work/whole.db" --json "$work/whole.json" --junit "$work/whole.xml"
ends 1 report "$work/whole.db" -o "$work/whole-report.json"

cut TERM $run --db "$work/term.db" --json "$work/half.json" --junit "$work/half.xml"
is "the status of a campaign that found something and was stopped" 1 "$status"
says "in flight: \"in its own time\" seed"
grep -q '"runs": 20' "$work/half.json" || is "the JSON of half a campaign" "20 runs" "$(cat "$work/half.json")"
grep -q '</testsuites>' "$work/half.xml" || is "the JUnit of half a campaign" "a whole file" "$(cat "$work/half.xml")"
ends 1 report "$work/term.db" -o "$work/half.html"
says "not judged: the campaign did not finish: seeds"
ends 1 run --db "$work/term.db" --resume --json "$work/term.json" --junit "$work/term.xml"
same "the JSON after SIGTERM" "$work/whole.json" "$work/term.json"
same "the JUnit after SIGTERM" "$work/whole.xml" "$work/term.xml"
ends 1 report "$work/term.db" -o "$work/term-report.json"
same "the results file after SIGTERM" "$work/whole-report.json" "$work/term-report.json"

# Killed while there is an older file of that name: that one stays until the end.
cp "$work/whole.db" "$work/kill.db"
cut KILL $run --db "$work/kill.db"
same "the older results file" "$work/whole.db" "$work/kill.db"
ends 1 report "$work/kill.db" -o "$work/older.html"
says "holds an earlier campaign; the later one did not finish"
ends 1 $run --db "$work/kill.db" --resume --json "$work/kill.json"
same "the JSON after SIGKILL" "$work/whole.json" "$work/kill.json"
ends 1 report "$work/kill.db" -o "$work/kill-report.json"
same "the results file after SIGKILL" "$work/whole-report.json" "$work/kill-report.json"

# An experiment's tables and figures, too.
ends 0 sweep long.lua -o "$work/swept" --jobs 2
cut TERM sweep long.lua -o "$work/cut" --jobs 2
is "the status of a campaign that was stopped" 3 "$status"
ends 0 sweep -o "$work/cut" --resume
for file in "$work"/swept/*.csv "$work"/swept/*.gp "$work"/swept/*.svg; do
    same "the sweep's $(basename "$file")" "$file" "$work/cut/$(basename "$file")"
done

# Only the same campaign can go on.
ends 2 $run --db "$work/term.db" --resume --seeds 5
says "--seeds: found \"1..5\", expected nothing: the results file belongs to another campaign"
ends 2 run held.lua --db "$work/term.db" --resume
ends 2 run --db "$work/none.db" --resume
ends 2 run --resume
cp long.lua "$work/changed.lua"
ends 1 run "$work/changed.lua" --scenario "at once" --db "$work/changed.db"
echo "-- changed" >>"$work/changed.lua"
ends 2 run --db "$work/changed.db" --resume
says "the scripts or the system under test have changed"
finish
