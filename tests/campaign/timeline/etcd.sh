#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: timelines and pages of failures on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# The causes are followed by enough routine calls on the same key to fill a timeline.
cat >busy.lua <<'END'
scenario "busy" { seeds = 1, run = function(c)
  c:await_healthy()
  local other = c:client { endpoints = c[2] }
  local client = c:client { endpoints = c[3] }
  expect(not other:txn { success = { { "get", "x" }, { "put", "k", "one" }, { "put", "k", "two" } } })
  for i = 1, 12 do
    other:put("k", tostring(i))
    other:get("k")
    client:get("k", { rev = 1000 })
  end
  expect(client:get("k"))
  c[1]:pause()
  c[3]:pause()
  spawn(function() c:update_member(c[1], "http://m1:2390") end)
  spawn(function() other:txn { success = { { "get", "x" }, { "put", "k", "pending" } } } end)
  sleep(100*ms)
  expect(false, 'c3 read a stale "k" after "3"')
end }
END
on_etcd 1 'stale' run busy.lua
has 'txn: get "x", put "k" = "one", and 1 more ← duplicate key .*, from m2$'
has 'get "k" ← ok, "12", .*, from m3$'
has 'put "k" = "3" ← ok'
has 'update a member (m1): in flight$'
has 'put "k" = "pending": in flight$'

on_etcd 1 'acknowledged a TTL' run "$root/scenarios/servers/etcd/renewal-by-deposed-leader.lua" --seed 1 --html report.html
has "renew lease .* ← ok, .*, from $(sed -n 's/.* (\(m.\) acknowledged a TTL.*/\1/p' out | head -n 1)\$"
has ' 1 run · ' report.html
has 'timer stall</th>\(<td class="never"></td>\)*</tr>' report.html
has '<th scope="row">MsgHeartbeat</th>\(<td class="never"></td>\)*<td>[1-9][0-9]*</td><td class="never">' report.html
finish
