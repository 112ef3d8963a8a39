#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# trace.sh PROGRAM: a run that was written down is read back whole; what is cut, damaged or
# foreign is named with its place, and so is what cannot be printed.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
cd "$here"

# with BYTE AT: the old trace with this byte (octal) there.
with() {
    cp "$old" "$work/damaged.trace"
    printf '%b' "\\0$1" | dd of="$work/damaged.trace" bs=1 seek="$2" conv=notrunc 2>/dev/null
}

# Every event that replay -v prints is in the trace, and says the same.
rows() {
    sed '/^exemptions$/,$d' "$1" | grep '^ '
}
"$program" replay held.lua --seed 5 -v >"$work/replayed"
ends 0 replay held.lua --seed 5 --trace "$work/run.trace"
ends 0 trace "$work/run.trace"
rows "$work/replayed" >"$work/expected"
rows "$work/said" >"$work/rows"
cmp "$work/expected" "$work/rows" || fail "the files differ"
is "the digest" "$(sed -n 's/.*digest //p' "$work/replayed")" "$(sed -n 's/.*digest //p' "$work/said")"
ends 0 trace "$work/run.trace" "$work/run.trace"
says "identical"
ends 0 replay ../../scenarios/examples/01-first.lua --seed 1 --trace "$work/first.trace"
ends 0 trace "$work/first.trace" --member c1
says 'invoke          put "answer" = "42"'

# A run of another seed parts from it, and a filter looks further.
ends 0 replay held.lua --seed 6 --trace "$work/other.trace"
ends 1 trace "$work/run.trace" "$work/other.trace"
says "diverge at event 1, field seed"
ends 1 trace "$work/run.trace" "$work/other.trace" --kind role
says "field time"

# A run's page marks where it parts from another of its seed.
ends 0 replay held.lua --seed 5 --html "$work/run.html" --compare "$work/run.trace"
grep -q '"parted":{"other":"[^"]*run.trace"}' "$work/run.html" || is "a run against itself" "no parting" "one"
ends 0 replay held.lua --seed 5 --until 2s --html "$work/run.html" --compare "$work/run.trace"
grep -q '"parted":{"lines":\["","m' "$work/run.html" || is "a run that ends before" "a parting at its end" none
ends 2 replay held.lua --seed 5 --html "$work/run.html" --compare "$work/other.trace"
says "other.trace: found a run of seed 6, expected one of seed 5"
ends 2 replay held.lua --seed 5 --compare "$work/run.trace"
says "--compare requires --html"

# Wherever a file ends too early, it says so.
old=../reports/old/trace-c50f417.trace
size=$(wc -c <"$old")
for left in 0 7 11 500 1500 2000 2500 $((size - 1)); do
    head -c "$left" "$old" >"$work/cut.trace"
    ends 2 trace "$work/cut.trace"
    says "cut.trace: "
    ends 2 trace "$old" "$work/cut.trace"
    says "cut.trace: "
done
says "at byte $((size - 44)): found the end of the file, expected a block or the end mark"

# No bit of what happened can turn unnoticed.
at=$((size - 1))
while [ "$at" -gt $((size - 1000)) ]; do
    before=$(od -An -tu1 -j "$at" -N 1 "$old")
    with "$(printf %o $((before ^ 4)))" "$at"
    ends 2 trace "$work/damaged.trace"
    says "damaged.trace: at byte "
    at=$((at - 19))
done
with 020 1423 # The number of the first event.
ends 2 trace "$work/damaged.trace"
cat "$old" "$old" >"$work/two.trace"
ends 2 trace "$work/two.trace"
says "at byte $size: found data after the end mark, expected the end of the file"
printf 'FAULTTR9 and what a later program makes of it' >"$work/later.trace"
ends 2 trace "$work/later.trace"
says "later.trace: found version 9, expected at most 2"
ends 2 trace held.lua
says "held.lua: found no FAULTTR header, expected a file from replay --trace"
ends 2 trace "$work"
ends 2 trace "$work/nothing"
says "nothing: cannot be read"

# What could not be printed was not shown, whatever it was.
if [ -w /dev/full ]; then
    for files in "$old" "$old $work/other.trace"; do
        status=0
        # shellcheck disable=SC2086 # One file, or two.
        "$program" trace $files >/dev/full 2>"$work/said" || status=$?
        is "trace to a full disk" 3 "$status"
        says "standard output: cannot be written"
    done
fi
mkfifo "$work/pipe"
# shellcheck disable=SC2094 # The reader lets the writer open the pipe, and is then closed.
exec 3<>"$work/pipe" 4>"$work/pipe" 3<&-
status=0
"$program" trace "$old" >&4 2>"$work/said" || status=$?
is "trace to a reader who has gone" 3 "$status"
says "standard output: cannot be written"
finish
