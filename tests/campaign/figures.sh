#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# figures.sh PROGRAM: figures with panels, units and published curves; rows about two points and about a
# published distribution; a mistake is told before anything runs, and why a figure is missing at its end.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot
cp "$here/curves.lua" "$here/curves.csv" "$work"

ends_saying 0 "held: expect median of wait at [lag=10 mode=a size=3] relative to [lag=100 mode=a size=3]: found 0.1, expected at most 0.5" \
    sweep curves.lua -o out
grep -q "expect mean of wait at \[lag=100 mode=b size=5\] relative to \[lag=1 mode=b size=5\]: found 100, expected 100" said ||
    fail "found no row about a point that comes later"
grep -q "expect distance of wait from Nobody: found 0\.[0-9]*, expected at most 0.5; 95 % CI: " said ||
    fail "found no distance from a distribution"
grep -q ",median,wait,0.1,.*,lags \[lag=10 mode=a size=5\],lags \[lag=100 mode=a size=5\]" out/lags.expect.csv ||
    fail "found no points in the table of verdicts"
for name in lags lags_by-lag; do
    xmllint --noout "out/$name.svg" || fail "found no SVG"
    head -c 5 "out/$name.pdf" | grep -q "%PDF-" || fail "found no PDF"
    head -c 4 "out/$name.png" | grep -aq PNG || fail "found no PNG"
done
for text in "mode: a" "mode: b" "Nobody 1999" "median of wait (ms)" ">size<" ">30<"; do
    grep -qF -e "$text" out/lags.svg || fail "found no \"$text\" in the figure"
done
is_drawn=$(sed -n '/^.q0 <</,/EOD$/p' out/lags.gp | sed -n 4p)
[ "$is_drawn" = "100 130" ] || fail "found $is_drawn, expected the published point in the figure's units"
cp out/lags.pdf before.pdf
sleep 1 # So that a creation date would differ.
ends_saying 0 "held: expect" sweep curves.lua -o out
cmp out/lags.pdf before.pdf || fail "the files differ"
ends_saying 1 "violated: expect median of wait at [lag=10 mode=a size=3] relative" sweep curves.lua --param most=0.01
# The verdict of a results file is that of the run.
"$program" sweep curves.lua --param most=0.01 --db one.db --json one.json >said 2>&1 || [ $? = 1 ]
"$program" report one.db -o two.json >said 2>&1 || [ $? = 1 ]
cmp one.json two.json || fail "the files differ"

# mistaken FROM TO SAID: a typo, and what is said of it before the first trial.
mistaken() {
    sed "s/$1/$2/" curves.lua >typo.lua
    ends_saying 2 "$3" sweep typo.lua -o none
    [ ! -e none/lags.csv ] || fail "found runs"
}
mistaken 'panels = "mode"' 'panels = "mood"' '.panels: found "mood", expected the name of a grid axis'
mistaken 'panels = "mode"' 'panels = "mode", where = { mode = "a" }' 'which where restricts to one value'
mistaken 'name = "by lag"' 'name = ""' 'two figures are named "", expected unique names'
mistaken 'log_y = true' 'logy = true' 'found "logy", did you mean "log_y"?'
mistaken 'x = "at"' 'x = "time"' 'found "time", expected a column of curves.csv: at half value share who'
mistaken 'over = { lag = 100 }' 'over = { size = 5 }' 'expected where to select a different size'
mistaken 'file = "curves.csv"' 'file = "..\/curves.csv"' "expected one in the scenario's folder"
mistaken 'rows = { who = "me" }, title = "Nobody" ' 'title = "Nobody"' 'expected non-decreasing fractions from 0 to 1'
sed 's/1.2,1,0/soon,1,0/' curves.csv >late.csv
mistaken 'curves.csv", x = "at"' 'late.csv", x = "at"' 'late.csv:3: found "soon", expected a number'

# What only a run can know.
cat >empty.lua <<'LUA'
experiment "never" {
  seeds = 1,
  cluster = { members = 1 },
  run = function() if now() > 1*hour then record("late", 1) end record("zero", 0) end,
  figure = { kind = "cdf", x = param("what", "late"), log_x = true },
}
LUA
ends_saying 2 'never.gp: was not drawn: found no run that recorded "late"' sweep empty.lua -o empty
ends_saying 3 'never.gp: was not drawn: found no value above 0 for a logarithmic axis' sweep empty.lua -o empty --param what=zero

test_case "an experiment that does not apply to the target needs no figure"
cat >mixed.lua <<'LUA'
for name, needs in pairs { anywhere = {}, servers = { "processes" } } do
  experiment(name) { seeds = 2, needs = needs, cluster = { members = 1 },
    run = function() record("one", 1) end, figure = { kind = "cdf", x = "one" } }
end
LUA
ends_saying 0 '1 held, 0 did not, 1 that does not apply' sweep mixed.lua -o mixed
is "the figures" mixed/anywhere.svg "$(echo mixed/*.svg)"
ends_saying 3 'no scenario applies' sweep mixed.lua --filter servers -o none
finish
