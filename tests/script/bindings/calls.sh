#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# calls.sh PROGRAM: calls work in their natural order, and get the same errors on the core and on etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp "$here"/*.lua .
core_seeds=10 etcd_seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || core_seeds=2000 etcd_seeds=30

set -- add-early.lua renewal-error.lua start-added.lua stop-restart.lua stop-restore.lua operator.lua --jobs 1
gives 0 '6 held' run "$@" --seeds $core_seeds
on_etcd 0 '6 held' run "$@" --seeds $etcd_seeds

test_case "one machine is replaced twice within a second"
on_etcd 0 '1 held' run operator.lua --seed 5

test_case "stop returns at once, and a running member is still refused"
runs 0 '1 held' 'c:await_healthy() local m, began = c:leader(), now() m:stop() expect(now() == began and m.alive)'
runs 2 'is running already' 'c:await_healthy() c[1]:restart()'

test_case "a member that never stops is a missed deadline"
runs 1 'waited 90 s for m. to stop' 'c:await_healthy() local m = c:followers()[1] c:isolate(m) expect(c:remove_member(m)) m:wipe()'

test_case "a removed member can be wiped at once"
echo 'scenario "reuse" { run = function(c) c:await_healthy() local m = c:followers()[1]
    expect(c:remove_member(m)) m:wipe() expect(c:add_member { on = m }) c:await_healthy() end }' >reuse.lua
gives 0 '1 held' run reuse.lua --seeds 5 --jobs 1
on_etcd 0 '1 held' run reuse.lua --seeds $etcd_seeds --jobs 1

test_case "explain follows a call that waits"
runs 1 'expected' 'c:await_healthy() local m = c:leader() m:stop() m:restart() c:await_healthy() expect(c:leader() == m)'
gives 1 'graceful stop of m.*: 0 of' explain case.lua --seed 1 --jobs 1

test_case "a late reply is a missed deadline"
gives 1 'c:await_healthy' run flapping.lua --seeds 20 --jobs 1
lacks 'Assertion'

test_case "c:await_converged waits for a stopped load's replies, but not for its locks"
runs 0 '1 held' 'c:await_leader() local load = c:load { clients = 4, rate = 50, mix = { put = 1, lock = 1 } }
    sleep(3*s) c:await_converged() expect(load.offered > load.ok + load.failed + load.unknown)'
runs 1 'a load still waits for a reply' 'c:await_healthy() local m = c:followers()[1] m:power_off()
    c:load { endpoints = m } c:await_converged { within = 1*s }'

test_case "a server names the nearest fault"
write_case "c:inject('drop', { type = 'MsgApp' })"
on_etcd 3 'the nearest fault is c:cut' run case.lua
finish
