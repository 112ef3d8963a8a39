#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# sure.sh PROGRAM: `sweep --until-sure` gives trials to the points whose verdicts may be chance and to no others,
# the same on any number of processes, and says which are still open when its budget ends.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"
requires gnuplot
cat >draws.lua <<'LUA'
experiment "draws" {
  grid = { around = { 1, 2, 3 }, wide = { 0, 1 } },
  seeds = 4,
  cluster = { members = 1 },
  run = function(_, p) record("drawn", p.around + p.wide * (random() - 0.5)) end,
  expect = {
    { where = { around = 1, wide = 1 }, stat = "mean", of = "drawn", near = 1, within = 0.15 },
    { where = { around = 3, wide = 1 }, over = { around = 2 }, of = "drawn", max = param("most", 1.6) },
  },
}
LUA

# counts FOLDER: how many trials each point had.
counts() {
    cut -d, -f1,2,4 "$1/draws.points.csv" | tail -n +2 | tr '\n' ' '
}

"$program" sweep draws.lua -o first >said
has "too few runs to tell: expect mean" said
"$program" sweep draws.lua -o first --until-sure 1000 --jobs 1 >said
has '^all expectations are decided$' said
is "open rows" 0 "$(grep -c "too few runs to tell: " said || true)"
# Of a row about two points both have more; who has no row keeps what it had.
is "trials" "1,0,4 1,1,32 2,0,4 2,1,256 3,0,4 3,1,256 " "$(counts first)"
"$program" sweep draws.lua -o second --until-sure 1000 --jobs 2 >said
cmp first/draws.csv second/draws.csv || fail "the results depend on --jobs"
ends 0 report second/results.db -o second.json

# The means are 3 and 2: a bound at their ratio stays open for ever.
"$program" sweep draws.lua -o third --until-sure 100 --param most=1.5 >said || true
has '^undecided: "draws \[around=2 wide=1]", "draws \[around=3 wide=1]" after 100 seeds$' said
is "trials within it" "2,1,100 3,1,100 " "$(counts third | tr ' ' '\n' | grep '^[23],1' | tr '\n' ' ')"
for wrong in "" "--db x.db --shard 1/2" "-o x --until-sure 0"; do
    # shellcheck disable=SC2086 # The words of one call.
    ends 2 sweep draws.lua --until-sure 100 $wrong
done
finish
