#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# strict.sh PROGRAM: what shrink writes meets the strict rules, and holds once the cause is gone.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

test_case "long deadlines are not taken for milliseconds"
echo 'scenario "case" { cluster = { members = 1 }, run = function(c)
  c:await_healthy { within = 10*min }
  local backup = c:backup(c[1])
  c[1]:crash()
  expect(c:restore(backup, { within = 10*min }))
  for _, m in ipairs(c:members()) do if m.alive then m:disk { lie = true } end end
  expect(c:client { timeout = 10*min }:put("k", "v"))
end }' >case.lua
gives 1 'actions → [12],' shrink case.lua --seed 1 --jobs 1 --time 10min -o small.lua
lacks 'strict = false' small.lua
gives 1 '^commit: ' run small.lua --seed 1 --jobs 1

test_case "the result holds once the disk tells the truth"
sed 's/lie = true/lie = false/' small.lua >fixed.lua
gives 0 '1 held' run fixed.lua --seeds 5 --jobs 1
finish
