#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# starts.sh PROGRAM COMPILER: how members start and stop.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"
"$2" -o store "$here/store.c"

test_case "the first boot learns the status of an orderly stop, but not that of a panic"
stop='cli:put("k", "v"); cli:get("none"); c[1]:stop(); sleep(1)'
store status1
plays 0 'stop  *status 1 after SIGTERM' "$stop"
plays 1 'exited unexpectedly: panic: closed twice' "cli:put('poison', 'v'); $stop"
plays 1 'exited unexpectedly: panic: closed twice' "$stop" --server-args panic
lacks 'after SIGTERM'

test_case "a declared status overrides it, and an error from before the stop is not the exit's message"
store status1 'exits = { stop = 0 }'
plays 1 'exited unexpectedly: exit status 1 after: bye' "$stop"

test_case "an unsupported call is optional only if the server served after it in the first boot"
loss='cli:put("msgget", "v"); cli:put("lost", "v"); cli:get("lost")'
store msgget
plays 1 'calls  *it served despite the unsupported msgget' "$loss"
store ''
plays 3 'unsupported system call (msgget)' "$loss"

test_case "each member gets its own file of one name, and a quote can be escaped"
mkdir driver m1 m2
echo one >m1/node.conf
echo two >m2/node.conf
# shellcheck disable=SC2016 # The member's shell expands them.
echo 'read -r text <"$1"; echo "has $text $2"; exec store' >driver/run.sh
short 'sh run.sh ../m{id}/node.conf "{\"id\":{id}}"' ':8080 PUT {key} {value}' ':8080 GET {key}' \
    'programs = { "../store" }, cluster = { members = 2 }, guarantees = {}'
mv d.lua driver
echo 'scenario "case" { run = function(c) c:await_healthy() end }' >case.lua
gives 0 'm1 .*has one {"id":1}$' replay case.lua --seed 1 -v --server driver/d.lua
has 'm2 .*has two {"id":2}$'
finish
