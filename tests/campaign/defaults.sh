#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# defaults.sh PROGRAM: commands work without further set-up, or say first what is missing.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

exits 3 env PATH=/nowhere "$program" sweep experiment.lua -o figures --jobs 1
head -n 1 "$work/said" >first
says "found no gnuplot" first
exits 0 env PATH=/nowhere "$program" sweep experiment.lua -o figures --jobs 1 --tables
! grep gnuplot "$work/said" || abort "--tables needs no gnuplot"

exits 0 faultline init
exits 0 faultline run scenarios/first.lua --seeds 1

cpu=$(sed -n 's/^Cpus_allowed_list:[^0-9]*\([0-9]*\).*/\1/p' /proc/self/status)
taskset -c "$cpu" faultline run two.lua --seeds 1000000 --db x.db >log 2>&1 &
campaign=$!
await has_runs x.db
equal 1 "$(grep -ls "^PPid:[[:space:]]*$campaign\$" /proc/[0-9]*/status | wc -l)"
stop 3

# An interval that lies outside the bounds decides, however many trials are left.
cat >bound.lua <<'LUA'
experiment "bound" { seeds = 1000, cluster = { members = 1 }, run = function() record("v", random()) end,
  expect = { { of = "v", stat = "mean", max = param("most", 0.1) } } }
LUA
exits 1 faultline sweep bound.lua --seeds 30 --jobs 1
exits 0 faultline sweep bound.lua --seeds 30 --jobs 1 --param most=0.5
says "too few runs to tell: "
finish
