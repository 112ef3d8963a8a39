#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# table.sh PROGRAM CC: each row of the exit table, and a failure just outside it.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"
"$2" -O0 -o server "$here/server.c"
cp "$here/driver.lua" .

# member_ends STATUS PATTERN BODY: `send` gives m1 its steps, and `app` starts an application with some.
member_ends() {
    echo "scenario 'case' { seeds = 1, run = function(c)
        c:await_healthy()
        local m = c[1]
        local function send(steps) c:client { endpoints = m, timeout = 1*s }:put(steps, '') sleep(1*s) end
        local function app(steps, options)
          options = options or {}
          options[1], options[2] = 'server', steps
          return c:app(options)
        end
        $3 end }" >case.lua
    gives "$1" "$2" run case.lua --server ./driver.lua --jobs 1
}
found='^assertion: [ma]1 exited unexpectedly'

wipe='c[3]:crash() c[3]:wipe() c[3]:restart() sleep(5*s)'
for message in 'lease renewal failed' 'panic: runtime error: index out of range [3] with length 3' \
    'cannot decode a request' 'bad record 7' 'giving up'; do
    member_ends 1 "$found" "$wipe send('die:$message')"
done
has '^likely cause: .*driver.lua:[0-9]*: another member lost .*, but exits.lost_data of the driver does not declare'
member_ends 0 'which is allowed: another member lost' "$wipe send('die:peer is behind') m:restart()"
member_ends 1 "$found" "send('die:peer is behind')"
member_ends 1 "$found: signal 11" "$wipe send('say:peer is behind;null')"

# A crash has no message to declare, so the driver is not its likely cause.
failed_sync='m:disk { error = { sync = 1 } } send("sync") m:disk { error = { sync = 0 } } sleep(20*s)'
member_ends 1 "$found: signal 11" "$failed_sync send('null')"
has 'before the crash, a sync of its disk failed'
lacks 'does not declare\|likely cause'
member_ends 0 'which is allowed: a sync of its disk failed' "$failed_sync send('die:bad record 7') m:restart()"

error='m:disk { error = { write = 1 } } send("write") m:disk { error = { write = 0 } }'
excused='which is allowed: its disk returned an error'
member_ends 0 "$excused" "$error send('die:giving up') m:restart()"
member_ends 0 "$excused" "$error send('die:write: Input/output error') m:restart()"
member_ends 0 "$excused" "$error send('say:giving up;die:goodbye') m:restart()"
member_ends 0 "$excused" "$error send('sleep:2;die:giving up') m:pause() sleep(30*s) m:resume() sleep(2*s) m:restart()"

# After a failed write, a member may print anything. A failed sync excuses only what the driver declares.
member_ends 0 'which is allowed: a write to its disk failed' "$error send('die:lease renewal failed') m:restart()"
sync_error='m:disk { error = { sync = 1 } } send("sync") m:disk { error = { sync = 0 } }'
member_ends 1 "$found" "$sync_error send('die:lease renewal failed')"
has '\(note\|^likely cause: .*\): its disk returned an error'
member_ends 1 "$found" "$sync_error send('say:sync: Input/output error;die:goodbye')"
member_ends 0 'which is allowed: a write to its disk failed' \
    "m:disk { error = { sync = 1 } } send('synced-write') m:disk { error = { sync = 0 } } send('die:goodbye') m:restart()"
member_ends 1 "$found" "$error sleep(20*s) send('die:giving up')"
member_ends 1 "$found" "m:disk { error = { write = 1 } } send('die:giving up')"

# Applications.
handled='a:disk { error = { write = 1 } } sleep(3*s) a:disk { error = { write = 0 } } sleep(30*s)'
member_ends 1 "$found" "local a = app('sleep:1;write;sleep:20;die:two workers hold the lock') $handled"
member_ends 1 "$found" "local a = app('sleep:1;write;die:no cache') $handled"
member_ends 0 "$excused" "local a = app('sleep:1;write;die:no cache', { exits = { disk_error = 'no cache' } }) $handled"
member_ends 0 'which is allowed: the application has may_exit: signal 6' "app('abort', { may_exit = true }) sleep(1*s)"
member_ends 2 'exits.disk_error: found "\*", expected a part of a message' "app('', { exits = { disk_error = '*' } })"
member_ends 2 'disk_eror' "app('', { exits = { disk_eror = 'x' } })"
member_ends 2 'exits.final: found "gone"' "app('', { exits = { final = 'gone' } })"
member_ends 2 'exits.stop: found "256"' "app('', { exits = { stop = 256 } })"

# A failed write excuses bad data during the next recovery, but neither long after it nor after a successful one.
failed="local a = app('sleep:1;write', { exits = { bad_data = 'bad sum' } }) $handled a:crash()"
member_ends 0 'which is allowed: a failed write' "$failed a:restart { 'server', 'sleep:50;die:bad sum' } sleep(51*s)"
member_ends 1 "$found" "$failed a:restart { 'server', 'sleep:70;die:bad sum' } sleep(71*s)"
member_ends 1 "$found" "$failed a:restart() sleep(70*s) a:crash() a:restart { 'server', 'die:bad sum' } sleep(1*s)"

# Child processes.
member_ends 1 "$found: child process server: signal 6 \[at take_steps" "app('fork;abort') sleep(1*s)"
member_ends 1 "$found: child process server: signal 11" "send('fork;null')"
member_ends 1 "$found: child process server: panic: odd" "send('fork;say:panic: odd;say:goroutine 1 [running]:;die:main.f()')"
member_ends 0 '1 held' "send('fork;die:no such file')"
! grep -q 'which is allowed' out || fail "a child's status is no crash"
member_ends 0 "$excused: child process" "$error send('fork;say:giving up;abort')"
member_ends 0 'which is allowed: its parent gets the status' "send('fork;say:Traceback (most recent call last):;die:KeyError: 1')"
member_ends 1 "$found: child process server: KeyError" "send('fork;say:Traceback (most recent call last):;say:KeyError: 1;abort')"

# An exception that the parent has logged neither describes nor excuses the end of a child.
logged='say:Traceback (most recent call last):;say:KeyError: 1'
member_ends 0 '1 held' "send('$logged;fork;die:shutting down')"
! grep -q 'which is allowed' out || fail "the child got its parent's exception"
member_ends 1 "$found: child process server: signal 6" "send('$logged;fork;abort')"

member_ends 0 'which is allowed: it belongs to a tool' "c:exec({ 'server', 'fork;abort' }, { on = m })"
member_ends 0 'which is allowed: server crashed, and its caller' "c:exec({ 'server', 'abort' }, { on = m })"

sed 's/"giving up"/{ 7 }/' driver.lua >wrong.lua
gives 2 'wrong.lua:4: exits.disk_error: found 7' run case.lua --server ./wrong.lua
finish
