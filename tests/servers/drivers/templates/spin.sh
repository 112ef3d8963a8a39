#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# spin.sh PROGRAM COMPILER: a loop that watches the clock is polling.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

"$2" -o spin "$here/spin.c"
test_case "it reads the clock far less often, and sees its deadline in time"
echo 'scenario "case" { seeds = 1, run = function(c)
  local result = c:exec { "spin" }
  expect(result.status == 0, result.stdout)
end }' >case.lua
gives 0 '1 held' run case.lua --server none --program ./spin

test_case "also if computation takes time, as in faultline test"
gives 0 'passes in 1 of 1' test --seeds 1 -- ./spin
finish
