#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# sweep.sh PROGRAM: what an experiment leaves behind. Tables have what was recorded, a row a
# value, figures have every curve and what was published, and both are the same each time.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../helpers.sh"
requires gnuplot
cd "$here"

ends 0 sweep grid.lua -o "$work/a/b" --jobs 2
ends 0 sweep grid.lua -o "$work/again" --jobs 1
out="$work/a/b"
one=squares-by-side-and-sign two=squares-in-one-heap
is "values" 49 "$(wc -l <"$out/$one.csv")"
is "head" "side,sign,seed,metric,value,time_s" "$(head -n 1 "$out/$one.csv")"
is "a row" "2,minus,3,square,-4,0" "$(grep -m 1 '^2,minus,3' "$out/$one.csv")"
is "points" "3,plus,square,8,9,9,9.05,9.1,9.1,9.1" "$(grep '^3,plus' "$out/$one.points.csv")"
is "verdicts" "3,plus,median,square,9,5,0.1,,,yes,parts,nine is not five,," "$(grep -m 1 ',nine' "$out/$one.expect.csv")"
is "curves" 2 "$(grep -c '^\$c[0-9]* <<' "$out/$one.gp")"
is "published" "2 4.1" "$(sed -n '/^\$p0/,/EOD/p' "$out/$one.gp" | sed -n 2p)"
for slug in $one $two; do
    grep -q '</svg>' "$out/$slug.svg" || is "$slug.svg" "a figure" "none"
    for kind in csv points.csv expect.csv gp svg; do
        cmp -s "$out/$slug.$kind" "$work/again/$slug.$kind" || is "$slug.$kind" "the same bytes" "others"
    done
done
grep -q '^2,minus,square,mean,8,0,-3.95,-3.95,-3.95$' "$out/$one.intervals.csv" || is "intervals" "a mean's" "$(cat "$out/$one.intervals.csv")"
# More of the same is added, something else leaves the earlier results whole.
ends 1 sweep grid.lua -o "$work/again" --seeds 12 # Its count is another one.
is "more trials" 145 "$(wc -l <"$work/again/$one.csv")"
ends 0 sweep grid.lua -o "$work/again"
cmp -s "$out/$one.csv" "$work/again/$one.csv" || is "$one.csv" "the same bytes" "others"
ends 1 sweep grid.lua -o "$work/again" --param least=100
grep -q "results to $work/again/earlier/1" "$work/said" || is "another campaign" "word of the earlier one" "$(cat "$work/said")"
cmp -s "$out/$one.csv" "$work/again/earlier/1/$one.csv" || is "earlier/1/$one.csv" "the same bytes" "others"
ends 0 report "$out/results.db" -o "$work/report.html"
ends 0 sweep grid.lua --seeds 5..8 -o "$work/repeat"
is "other seeds" "2,minus,5,square,-4,0" "$(grep -m 1 "^2,minus" "$work/repeat/$one.csv")"
ends 0 sweep grid.lua --scenario "squares, by side and sign [side=2 sign=plus]"
grep -q 'held: expect max of square: found 4.1, expected 4.1 within 1% as published' "$work/said" || is "verdict" "met" "$(cat "$work/said")"
ends 0 sweep grid.lua --html "$work/sweep.html"
is "a point's row" 1 "$(grep -c 'side=2 sign=plus.* of square: 4' "$work/said")"
is "tables of metrics" 0 "$(grep -c ' p90 ' "$work/said")"
grep -q '<img class="plot"' "$work/sweep.html" || is "the page" "a figure" "none"
is "the point's row on the page" 1 "$(grep -c '^<tr>.*side=2 sign=plus.*<td>4' "$work/sweep.html")"
ends 1 sweep grid.lua --param least=100
ends 1 sweep grid.lua --param least=100 --seeds 2
ends 0 replay grid.lua --seed 2 --scenario "squares, by side and sign [side=3 sign=minus]"
ends 2 run grid.lua
ends 2 sweep held.lua
ends 2 sweep grid.lua -o "$here/held.lua/below"
exits 3 env PATH=/nowhere "$faultline" sweep grid.lua -o "$work/undrawn"
grep -q "gnuplot" "$work/said" || is "without gnuplot" "its name" "$(cat "$work/said")"
finish
