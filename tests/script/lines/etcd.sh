#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the script's view, the prompt and a forced cluster on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

test_case "the laws of generated.py"
for law in faults prompt; do
    command_gives 0 'all held' python3 "$here/generated.py" "$faultline" $law 1 --server etcd --server-binary "$etcd"
done

test_case "replies that are no events"
write_case 'c:await_healthy()
  c:http("GET", "http://m1:2379/version")
  c:http("GET", "http://m1:1/")'
on_etcd 0 'GET http://m1:2379/version ← 200, "{' replay case.lua --seed 1
has 'c:http ← connection refused'

test_case "the prompt shows a fault once, also if it causes no event"
printf 'c[1]:stop()\nsleep(1*s)\n' >typed
on_etcd 0 '^held' replay -i <typed
[ "$(grep -c 'm1 was told to stop' out)" = 1 ] || fail "the stop is not shown exactly once"

test_case "the final healing leaves down the members that a forced cluster has lost"
echo 'scenario "forced" { seeds = 1, run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  sleep(1*s)
  for _, m in ipairs(c:members()) do m:crash() end
  expect(c:force_new_cluster(c[1]))
  if param("old", false) then c[2]:restart() sleep(1*s) c:client { endpoints = c[1] }:get("k") end
end }' >forced.lua
on_etcd 0 '^held' replay forced.lua --seed 1
lacks 'exempted\|could not fully check'
on_etcd 0 'a member of the old cluster ran beside it' replay forced.lua --seed 1 --param old=true
finish
