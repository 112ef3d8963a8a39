#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# console.sh PROGRAM: tables fit the terminal, and numbers have three digits and a unit.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

test_case "a narrow terminal gets every figure, and no longer line"
set -- run "$here/../../../scenarios/failures/modes.lua" --brief --seeds 2 --filter crashes --jobs 1
gives 0 'writes stop' "$@"
figures=$(grep -o '[0-9.]* [s%]' out | sort)
for columns in 60 80; do
    command_gives 0 'back after' python3 "$here/terminal.py" $columns "$faultline" "$@"
    is "the figures" "$figures" "$(grep -o '[0-9.]* [s%]' out | sort)"
    lacks ".\{$((columns + 1))\}"
done

test_case "an experiment's numbers"
gives 0 'found [0-9][0-9]\(\.[0-9]\)\? ms, expected at most 500 ms' sweep "$here/write-time.lua" --jobs 1
has 'faults injected: 2 late$'
echo 'experiment "near" { seeds = 1, grid = { x = { 1 } }, run = function() record("wait_time", 0.50001) end,
  expect = { { of = "wait_time", stat = "max", max = 0.5 } } }' >near.lua
gives 1 'found 0.50001, expected at most 0.5' sweep near.lua

test_case "no quantile lies below the smallest sample"
runs 0 '1 held' 'c:await_healthy() local load = c:load { rate = 20, mix = { get = 1 } } sleep(2)
  expect(load.p50 >= 80*ms and load.p50 < 81*ms)' 'cluster = { members = 1 }, network = { latency = 40*ms },'

test_case "a legend's durations"
requires gnuplot
sed 's/{ 20\*ms }/{ 12*ms, 20*ms }/' "$here/write-time.lua" >two.lua
gives 0 '2 held' sweep two.lua --jobs 1 -o figures
has '12 ms' figures/write-time.svg
finish
