#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# boundaries.sh PROGRAM CC: inputs that only one operand of a condition tells apart; see tests/mutants/README.md.
set -eu
# shellcheck source=tests/gates/common.sh
. "$(dirname "$0")/common.sh"
put='expect(c:client():put("k", "v"))'

test_case "an administrative request that a fault has failed is no unused input"
runs 0 '1 held' "$put local m = c:leader() c:isolate(m) c:client { endpoints = m }:compact(2) c:heal()" 'strict = true,'

test_case "scenarios of one name in two files have their own trends"
for took in 1 5; do
    echo "scenario 'same' { seeds = 12, run = function() record('took', param('took$took', $took) + random(9) / 100) end }" >$took.lua
done
gives 0 '' run 1.lua 5.lua --db base.db --jobs 1
gives 1 'higher' run 1.lua 5.lua --param took1=3 --against base.db --max-regression 20 --jobs 1
gives 2 'max-regression' report base.db --against base.db --max-regression %

test_case "a sweep needs no fault"
echo 'experiment "e" { seeds = 1, run = function() record("took", 1) end }' >e.lua
gives 0 '' sweep e.lua
lacks 'no fault was injected'
finish
