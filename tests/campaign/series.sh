#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# series.sh PROGRAM: the times of samples, figures over time, bars, ranges, boolean axes, and points without agreement.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot
cp "$here/series.lua" .

# column FIGURE BLOCK N: that column of one of the figure's data blocks, on one line.
column() { sed -n "/^.$2 <</,/^EOD/p" "o/series_$1.gp" | awk -v n="$3" '/^[-0-9]/ { print $n }' | paste -sd ' '; }

ends 0 sweep series.lua -o o --jobs 1 --html page.html

test_case "a rate is counted in each interval, from each run's first sample"
is "times" "0.5 1.5 2.5 3.5 4.5 5.5 6.5 7.5 8.5 9.5" "$(column rate c0 1)"
is "with the outage" "10 10 10 10 0 0 10 10 10 10" "$(column rate c0 2)"
is "without" "10 10 10 10 10 10 10 10 10 10" "$(column rate c1 2)"

test_case "only the point with a fault is shaded"
is "the fault" "4 6" "$(column rate f0 1)"
is "a second fault" "" "$(column rate f1 1)"

test_case "an outage at the start of a load shows"
cat >outage.lua <<'LUA'
experiment "outage" { grid = { down = { 2 } }, seeds = 1, figure = { name = "rate", kind = "time", y = "rate of latency", step = 1*s },
  run = function(c)
    c:await_healthy(); c[1]:crash(); c[2]:crash()
    c:load { rate = 50, timeout = 500*ms, record = "latency" }
    sleep(3*s); c[1]:restart(); c[2]:restart(); sleep(5*s)
  end }
LUA
ends 0 sweep outage.lua -o early --jobs 1
is "the first seconds" "0 0 0" "$(sed -n '/^.c0 <</,/^EOD/p' early/*.gp | awk '/^[0-9]/ { print $2 }' | head -n 3 | paste -sd ' ')"

test_case "a run without any success counts as a rate of 0"
cat >silent.lua <<'LUA'
experiment "silent" { grid = { down = { 2 } }, seeds = 3, figure = { name = "rate", kind = "time", y = "rate of latency", step = 1*s },
  run = function(c)
    c:await_healthy(); expect(c:client():put("k", "v"))
    if c:seed() > 1 then c[1]:crash(); c[2]:crash() end
    local load = c:load { rate = 50, timeout = 500*ms, record = "latency" }
    sleep(3*s); load:stop(); sleep(1*s)
  end }
LUA
ends 0 sweep silent.lua -o silent --jobs 1
is "the medians" "0 0 0" "$(sed -n '/^.c0 <</,/^EOD/p' silent/*.gp | awk '/^[0-9]/ { print $2 }' | head -n 3 | paste -sd ' ')"

test_case "a statistic has a band over the seeds, and a gap where nothing was recorded"
is "median" "2 3 4 5 8 9 10 11" "$(column max c0 2)"
is "low" "1 2 3 4 7 8 9 10" "$(column max c0 3)"
is "high" "3 4 5 6 9 10 11 12" "$(column max c0 4)"
has '^set yrange \[0:20\]' o/series_max.gp

test_case "no line joins categories"
has 'with boxes' o/series_bars.gp
lacks 'with lines' o/series_bars.gp
lacks 'with lines' o/series_marks.gp

test_case "the interval of a share stays within 0 to 1, and that of another metric does not"
has '^true,kept_share,mean,3,0,0.5,0,1$' o/series.intervals.csv
has '^true,kept,mean,3,0,0.5,-0.69[0-9]*,1.69[0-9]*$' o/series.intervals.csv
is "bars" "0 0 100 100" "$(column bars c0 3) $(column bars c0 4)"

test_case "the table and the view have the same times"
is "head" "outage,seed,metric,value,time_s" "$(head -n 1 o/series.csv)"
is "a second of samples" 1 "$(awk -F, 'NR == 2 { first = $5 } NR == 12 { print $5 - first }' o/series.csv)"
is "the view" "$(sed -n 12p o/series.csv | cut -d, -f5)" \
    "$(sqlite3 o/results.db "SELECT time_s FROM measured WHERE outage = 'true' AND seed = 1 ORDER BY 1 LIMIT 1 OFFSET 10")"

test_case "merged shards give the same files"
for shard in 1 2; do ends 0 sweep series.lua --shard $shard/2 --db part-$shard.db --jobs 1; done
mkdir merged
ends 0 merge part-1.db part-2.db -o merged/results.db
ends 0 sweep series.lua -o merged --jobs 1
for file in series.csv series_rate.gp series_max.gp; do cmp o/$file merged/$file || fail "$file differs"; done

test_case "results and bundles from before time_s still open and verify"
ends 0 bundle o -o old.tar.gz
tar -xzf old.tar.gz
# reseal FILE: give a changed file of the bundle its checksum.
reseal() { (cd old && sed -i "s/^.*  $1\$/$(sha256sum <"$1" | cut -c 1-64)  $1/" SHA256SUMS); }
sqlite3 old/results.db 'DROP VIEW measured; DROP TABLE metric_time'
cut -d, -f1-4 o/series.csv >old/series.csv
reseal results.db
reseal series.csv
ends 0 report old/results.db -o old.html
ends 0 merge old/results.db -o old.db
ends_saying 0 'all tables matched' verify old --jobs 1
sed -i '5s/,1$/,/' old/series.csv
reseal series.csv
ends_saying 1 'differs: series.csv' verify old --jobs 1

test_case "mistakes in a figure are reported before any run"
# mistaken FROM TO TEXT
mistaken() {
    sed "s/$1/$2/" series.lua >typo.lua
    ends_saying 2 "$3" sweep typo.lua -o none
}
mistaken '{ 0, 20 }' '{ 20, 0 }' 'y_range: expected { low, high }'
mistaken '{ 0, 20 }' '{ 0, 20 }, log_y = true' 'expected a number above 0 on a logarithmic axis'
mistaken 'kind = "bar"' 'kind = "bar", x_range = { 0, 1 }' 'bars are evenly spaced'
mistaken 'kind = "bar"' 'kind = "bar", step = 1' 'only a figure with kind = "time" has a step'
mistaken 'name = "rate"' 'name = "rate", x = "outage"' 'since time is along x'
mistaken 'true, false' 'true, print' 'expected numbers, strings or booleans'
sed 's/step = 1\*s/step = 1*us/' series.lua >fine.lua
ends_saying 3 'found a step that gives over 10000 intervals' sweep fine.lua -o fine --jobs 1

test_case "a value outside its bounds never reads as agreement"
cat >bounds.lua <<'END'
experiment "bounds" {
  grid = { case = { "inside", "chance", "explained" } }, seeds = 3, cluster = { members = 1 },
  intends = { "ignored_option" },
  run = function(c) record("v", c:seed()) end,
  expect = {
    { where = { case = "inside" }, stat = "mean", of = "v", max = 3 },
    { where = { case = "chance" }, stat = "mean", of = "v", max = 1 },
    { where = { case = "explained" }, stat = "mean", of = "v", min = 100, parts = "a reason" },
  },
}
END
gives 0 '^  held  *bounds .case=inside' sweep bounds.lua --html bounds.html --jobs 1
has '^  undecided  *bounds .case=chance'
has '^  known  *bounds .case=explained'
has 'case=chance.*<td class="open">undecided' bounds.html
gives 0 'to decide the undecided points' sweep bounds.lua -q --jobs 1
is "the summary line" "3 scenarios: 1 held, 0 did not, 1 undecided, 1 known (9 runs)" "$(tail -n 1 out)"
finish
