#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# fuzzer.sh PROGRAM COMPILER: the random faults of applications include SIGTERM, resets, late replies and disk errors.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"
"$2" -o counter "$here/counter.c"
cat >case.lua <<'END'
scenario "numbers rise" { seeds = 10, run = function(c)
  local app, last = c:app { "counter", param("mode", "sound") }, 0
  app:on("^issued (%d+)", function(_, number)
    expect(tonumber(number) > last, "the number rises")
    last = tonumber(number)
  end)
  sleep(20*s)
  if param("stops", false) then app:stop() end
end }
END
set -- --program ./counter --jobs 1

test_case "an ignored disk error is found, and an exit after one is not a finding"
gives 1 'the number rises' fuzz case.lua "$@" --faults disk_error --param mode=unchecked --seed 2 --fail-fast
gives 0 '^faults injected: .*disk_error' fuzz case.lua "$@" --faults disk_error

test_case "only the exit that follows the fuzzer's SIGTERM is excused"
gives 0 'the fuzzer had sent SIGTERM' fuzz case.lua "$@" --faults stop
gives 1 'exited unexpectedly' fuzz case.lua "$@" --faults stop --param mode=fragile --seed 1 --fail-fast
gives 1 'exited unexpectedly' fuzz case.lua "$@" --faults stop --param stops=true --seed 1 --fail-fast

test_case "the default faults have the three kinds"
echo 'scenario "idle" { seeds = 1, run = function(c)
  c:app { "store" } c:app { "store" } for _ = 1, 30 do sleep(10*s) end end }' >idle.lua
draws() { gives 0 '' replay "$1" --seed 1 --program ./store --faults all -v; }
draws idle.lua
has 'receives SIGTERM'
has 'reset of 0 connections'
has 'link a. to a.: delay'
lacks 'c:reset found no connection'

test_case "a regression test draws from the kinds of its own version"
{ echo 'regression { faults = "all" }' && cat idle.lua; } >old.lua
draws old.lua
lacks 'receives SIGTERM\|reset of'
sed 's/"all"/&, kinds = 12/' old.lua >new.lua
draws new.lua
has 'receives SIGTERM'
finish
