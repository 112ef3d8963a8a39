#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# summary.sh: print SCORES.md with its per-module table recomputed from scores.csv.
set -eu
cd "$(dirname "$0")"
sed '/^| module |/,$d' SCORES.md
echo '| module | scored | detected within 100 seeds |'
echo '| --- | --- | --- |'
tail -n +2 scores.csv | LC_ALL=C sort -t , -k 2,2 | awk -F , '
function count(key) {
    scored[key]++
    early[key] += $3 == "found" && $4 <= 100
}
function row(key) { printf "| %s | %d | %d |\n", key, scored[key], early[key] }
NR > 1 && $2 != module { row(module) }
{ module = $2; count(module); count("total") }
END { row(module); row("total") }'
sed '1,/^| total |/d' SCORES.md
