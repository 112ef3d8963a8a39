#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# comparison.sh PROGRAM COMPILER: each curve in a report on several sweeps is the one that its own sweep draws.
set -eu
# shellcheck source=tests/script/experiment/common.sh
. "$(dirname "$0")/common.sh"
requires gnuplot

# The wrapper keeps the scripts that `report` draws.
mkdir bin
# shellcheck disable=SC2016
printf '#!/bin/sh\ncat ./*.gp >>"%s/drawn"\nexec "%s" "$@"\n' "$work" "$(command -v gnuplot)" >bin/gnuplot
chmod +x bin/gnuplot
compares() { : >drawn && PATH="$work/bin:$PATH" gives "$@" -o page.html; }

# blocks LETTER FILE…: one line for each data block of that kind.
blocks() {
    letter=$1
    shift
    awk -v start="^[$]${letter}[0-9]+ << EOD" '/^EOD/ { if (on) print ""; on = 0 } on { printf "%s;", $0 } $0 ~ start { on = 1 }' "$@" | sort
}

printf 'members,ms\n1,2\n3,7\n' >paper.csv
cat >kinds.lua <<'END'
experiment "writes" {
  grid = { members = param("wide", false) and { 2, 5 } or { 1, 3 }, delay = { 1*ms, 5*ms } },
  seeds = 2,
  cluster = function(p) return { members = p.members } end,
  network = function(p) return { latency = p.delay } end,
  run = function(c)
    c:await_healthy()
    c:load { mix = { put = 1 }, record = "latency" }
    sleep(1*s)
  end,
  figure = {
    { x = "members", y = "p90 of latency", y_unit = "ms", by = "delay", log_y = true,
      curves = { { file = "paper.csv", x = "members", y = "ms", y_unit = "ms", title = "a paper" } } },
    { kind = "bar", x = "delay", y = "mean of latency", panels = "members" },
    { kind = "cdf", x = "latency", where = { delay = 5*ms } },
    { kind = "time", y = "rate of latency", step = 250*ms },
  },
}
END

test_case "each kind of figure, also with other values on an axis"
build_core -O0
gives 0 held sweep kinds.lua --jobs 1 -o a
gives 0 held sweep kinds.lua --jobs 1 -o "<b>'" --core ./core.so --param wide=true
rm kinds.lua paper.csv
compares 0 '^| target .*built-in core.*core.so' report a/results.db "<b>'/results.db"
is "the figures" 4 "$(grep -c '<img class="plot"' page.html)"
is "the curves" "$(blocks c a/*.gp "<b>'"/*.gp)" "$(blocks c drawn)"
is "their number" 20 "$(blocks c drawn | wc -l)"
is "the published curve" '1 2;3 7;' "$(blocks q drawn)"
has '>&lt;b&gt;' page.html

test_case "two versions of one adapter"
on_adapter 0 held failover.lua --seeds 1 --filter members=3 -o before
slow_elections
on_adapter 0 held failover.lua --seeds 1 --filter members=3 --db after.db
compares 0 'members=3 *| 1\.[0-9]* s *| 3\.[0-9]* s' report before/results.db after.db
has 'title .before.' drawn
has 'title .after.' drawn

test_case "without usable figures, as from 0.11.0, the medians are drawn"
for figures in NULL "'[{\"kind\":\"bar\",\"x\":\"none\",\"y\":\"failover_time\"},3,{\"kind\":\"time\",\"y\":\"a\"}]'"; do
    for file in before/results.db after.db; do sqlite3 $file "UPDATE word SET word = $figures WHERE kind = 'figures'"; done
    compares 0 'median of failover' report before/results.db after.db
    is "the curves" 2 "$(blocks c drawn | wc -l)"
done

test_case "a point that was not judged is marked"
sweeps 0 held spread.lua --seeds 1 --db taken.db
sweeps 3 'no effect' spread.lua --seeds 1 --db ignored.db --core ./core.so
compares 3 'not judged' report taken.db ignored.db

test_case "sweeps that cannot share a figure"
compares 2 'no two have an experiment with the same name' report a/results.db after.db
sed 's/{ 3, 5 }/{ 3 }, other = { 1 }/' failover.lua >other.lua
sweeps 0 held other.lua --seeds 1 --db other.db
compares 2 'other.db: .*"failover" has other axes' report after.db other.db
sweeps 0 held failover.lua --seeds 1 --filter members=5 --db five.db
"$faultline" merge after.db five.db -o mixed.db
compares 2 'merges points of several systems' report after.db mixed.db
finish
