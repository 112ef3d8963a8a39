#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM SANITIZERS
# curves.sh PROGRAM: published values give the same result in every form that spreadsheets save.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# experiment COLUMNS
experiment() {
    echo "experiment 'wait' { grid = { n = { 1 } }, seeds = 20, cluster = { members = 1 },
        run = function() record('wait', 0.5 + random()) end,
        expect = { { of = 'wait', max = 0.9, curve = { file = 'paper.csv', x_unit = 'ms', $1 } } } }" >curve.lua
}
# same COMMAND…: the table, filtered through the command, gives the same distance as the first one.
same() {
    "$@" <plain.csv >paper.csv
    gives 0 wait sweep curve.lua --jobs 1
    grep distance out >result
    [ -f expected ] || cp result expected
    cmp -s result expected || fail "$* changes the result"
}
# refused PATTERN SED-SCRIPT
refused() {
    sed "$2" plain.csv >paper.csv
    gives 2 "$1" sweep curve.lua
}
printf 'ms,share,who\n500.5,0.0,A\n750.5,0.25,A\n1000.5,0.9,A\n1500.5,1.0,A\n' >plain.csv
for columns in '' "x = 'ms', y = 'share', rows = { who = 'A' }"; do
    experiment "$columns"
    rm -f expected
    same cat
    same sed 's/,/, /g'
    same sed 's/,/   /g'
    same tr ',.' ';,'
    same tr ',.' '\t,'
    same tr , '|'
    same tr '\n' '\r'
    same sed 's/$/\r/; 1s/^/\xef\xbb\xbf/'
    same sed 's/1000/1\xc2\xa0000/'
    same iconv -t UTF-16
    same sed 's/[^,]*/"&"/g; s/\./,/g'
    same sed 's/1000.5/"1,000.5"/'
    same sed 'y/,./;,/; s/1000/1.000/; 1s/^/sep=;\n/'
    same sed '1s/^/2014 results, Figure 16\n,,\n# A comment\n/; s/share/Share/; 3s/$/\n,,/'
done
sed 's/0\.9/0.5/' plain.csv >paper.csv
gives 0 wait sweep curve.lua --jobs 1
! grep distance out | cmp -s - expected || fail "another curve gives the same result"
refused 'paper.csv:4: .*unambiguous' 's/1000.5/"1,000"/'
refused 'paper.csv:4: .*unambiguous' 'y/,./;,/; s/1000,5/1.000/'
refused 'paper.csv:3: .*never closed' '3s/^/"/'
refused 'paper.csv:2: .*1000 columns' "2s/\$/,$(seq -s , 1000)/"
refused 'zero byte' '3s/^/\x00/'
finish
