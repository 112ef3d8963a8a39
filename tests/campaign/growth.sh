#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (sanitized): PROGRAM
# growth.sh PROGRAM: the jobs of `bench growth`, and what keeps their cost linear.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

test_case "every job of the benchmark runs, and only the one that should fail does"
gives 1 '^22 scenarios: 21 held' run "$root/sim/cmd/bench/growth.lua" --seed 1 --jobs 1
has '^  violated  *failure '

test_case "the names of metrics are limited, and their values are not"
runs 0 '1 held' 'for i = 1, 20000 do record("m" .. i % 10000, i) end'
runs 2 ':[0-9]*: record.*more than 10000 different names, the last "m10001"' 'for i = 1, 3000000 do record("m" .. i, i) end'
runs 0 '1 held' 'for i = 1, 2000 do record("m" .. i % 1000, i, { unit = "B" }) end'
runs 2 'more than 1000 different names with options' 'for i = 1, 1001 do record("m" .. i, i, { unit = "B" }) end'
runs 2 'sometimes.*more than 10000 different names' 'for i = 1, 3000000 do sometimes("s" .. i, true) end'

test_case "tasks that wait for the same change wake in the order of their age"
runs 0 '1 held' '
  local order = {}
  local first = spawn(function() sleep(1*s) end)
  for i = 1, 5 do
    spawn(function() sleep((6 - i)*ms) first:await() order[#order + 1] = i end)
  end
  sleep(2*s)
  expect(table.concat(order) == "12345")'

test_case "a task that has timed out or lost an event to another still gets the next one"
runs 0 '1 held' '
  c:await_leader()
  local client, seen = c:client(), {}
  local watch = client:watch("k")
  for i = 1, 2 do
    spawn(function()
      expect(not watch:next { within = i*ms })
      seen[i] = watch:next().value
    end)
  end
  sleep(1*s)
  client:put("k", "a")
  sleep(1*s)
  client:put("k", "b")
  sleep(1*s)
  expect(table.concat(seen) == "ab")'

if [ -n "${FAULTLINE_DEEP:-}" ]; then
    test_case "the benchmark prints the worst ratio first"
    gives 0 '^growth.check ' bench growth
    is "the order" "$(awk '{ print $2 }' out | LC_ALL=C sort -rn)" "$(awk '{ print $2 }' out)"
fi
finish
