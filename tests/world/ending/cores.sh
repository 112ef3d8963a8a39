#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# cores.sh PROGRAM: short runs of the built-in core give the rules of the ending the right facts.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
served='c:await_healthy() local cli = c:client() expect(cli:put("k", "v")) local m = c:followers()[1]'
alone='c:bootstrap { member = { { peers = { 1 } }, { peers = { 2 } }, { peers = { 3 } } } } sleep(4*s)'
unstarted='cluster = { start = "none" },'

test_case "Faultline's own write is no workload, and neither is a status"
runs 3 'no write succeeded' 'c:await_healthy() c:client():put("", "v")'
runs 3 'no request succeeded' 'sleep(4*s) c:client():get("k", { rev = 99 }) c:client():status(1)'
runs 0 '1 held' "$served"
lacks 'left out'

test_case "nor are the reads of c:await_healthy, so a test of refused reads needs an intent or an assertion"
runs 3 'no request succeeded' 'c:await_healthy() c:client():get("k", { rev = 99 })'
runs 3 'no write succeeded' 'c:await_healthy() expect(c:leader()) c:client():put("", "v")'
refused='c:await_healthy() c:isolate(c[1]) c:client { endpoints = 1 }:get("k")'
runs 3 'no request succeeded' "$refused"
runs 0 '1 held' "$refused" 'intends = { "failed_requests" },'
runs 0 'the scenario asserts that failure' 'c:await_healthy() expect(c:client():get("k", { rev = 99 }) == false)'

test_case "several clusters need an intent, and must not share a client"
runs 3 'the members formed several clusters' "$alone" "$unstarted"
runs 0 '1 held' "$alone" "$unstarted intends = { 'several_clusters' },"
runs 1 'its endpoints also lead to' "$alone c:client { endpoints = { 1, 2 } }:put('k', 'v')" "$unstarted"
runs 1 'its endpoints also lead to' "$served m:crash() m:wipe() cli:get('k')
    c:bootstrap { only = { m.id }, member = { [m.id] = { peers = { m.id } } } } sleep(4*s)
    m:pause() for _ = 1, 3 do cli:get('k') end"
runs 1 'and before that by' "$served for i = 1, 3 do c[i]:crash() end c[1]:wipe()
    c:bootstrap { only = { 1 }, member = { { peers = { 1 } } } } sleep(4*s) for _ = 1, 3 do cli:get('k') end"

test_case "a member without its data stays down, and is listed unless it was removed"
runs 0 'left out a member that was down' "$served m:crash() m:wipe()"
runs 0 '1 held' "$served sleep(6*s) expect(c:remove_member(m))"
lacks 'left out'

test_case "a lost quorum needs an intent"
lose='for i = 1, 2 do c[i]:crash() c[i]:wipe() end'
runs 3 'no quorum was alive after healing' "$served $lose"
runs 3 'no quorum was alive after healing' "$served $lose expect(not cli:put('k', 'w'))"
runs 0 'which the scenario intends' "$served $lose" 'intends = { "no_quorum" },'
lacks 'left out'

test_case "members whose clocks stand still elect nobody, and the fault is named"
runs 0 'left in place: freeze' "$served for i = 1, 3 do c[i]:crash() c[i]:restart() c[i]:clock { freeze = 3600*s } end"
lacks 'the writes went to'

test_case "the healing restarts timers"
runs 0 '1 held' "$served for i = 1, 3 do c[i]:crash() c[i]:restart() c[i]:stall { timer = 3600*s } end"

test_case "a refused change of membership is a mistake, unless random faults may have caused it"
runs 3 'no promotion of the scenario' "$served c:promote(m)"
runs 0 '1 held' "$served c:nemesis { during = 20*s, kinds = { 'pause' } } c:promote(m) sleep(20*s)"

test_case "a fault after a measurement makes the voters show their recovery again"
measured="$served c:measure_failure(function() m:crash() m:restart() end)"
runs 0 '1 held' "$measured m:crash() m:wipe()" 'cluster = { learners = 1 },'
runs 1 'did not return to service' "$measured m:crash() m:restart { max_request = 10 }"
finish
