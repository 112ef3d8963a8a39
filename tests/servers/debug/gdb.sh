#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# gdb.sh PROGRAM CC: sessions of real gdb.
# shellcheck disable=SC2016 # The dollars are gdb's.
set -eu
# shellcheck source=tests/servers/debug/common.sh
. "$(dirname "$0")/common.sh"
needs_gdb

# session ARGUMENT… <COMMANDS: faultline debug. A command that fails does not end the session.
session() {
    set -- "$@" -- -nx -batch -ex 'set width 0'
    while read -r command; do set -- "$@" -ex "$command"; done
    "$faultline" debug "$@" >out 2>&1 </dev/null || true
    ! grep -q 'diverged\|internal-error' out || fail "the session went wrong: $(cat out)"
}
subject_session() { session puts.lua --seed 1 --server ./driver.lua "$@"; }

on_subject 0 '^held'
plain=$(digest out)

# Breakpoints, steps and watchpoints, in both directions and across the restart after the third put.
subject_session --at m1@1.5s <<'END'
info threads
break put
continue
continue
print put_count
next
next
reverse-next
reverse-continue
reverse-continue
monitor run grep -a -o "v[0-9]" store
set var put_count = 9
delete
watch put_count
continue
continue
continue
reverse-continue
reverse-continue
delete
watch -location *(long *)first_bytes
continue
bt
reverse-continue
delete
reverse-continue
remote get /etc/hosts hosts
continue
continue
END
in_order '^m1:100 /opt/bin/subject at 1\.' 'Thread 102 "subject" \(m1:100, in clock_nanosleep\)' \
    'Breakpoint 1, put .*"v3"' 'Breakpoint 1, put .*"v4"' '^[$]1 = 0$' 'pairs\[slot\]\[0\]' 'pairs\[slot\]\[1\]' \
    'pairs\[slot\]\[0\]' 'Breakpoint 1, put .*"v4"' 'Breakpoint 1, put .*"v3"' '^v2$' 'Cannot access memory' \
    'Old value = 2' 'New value = 3' 'New value = 1' 'New value = 2' 'New value = 1' 'put_count\+\+' 'New value = 0' \
    'Hardware watchpoint 3' 'New value' ' in tick ' 'New value' \
    'No more reverse-execution history|Reached end of recorded history' ' in .* from .*ld-linux' \
    '^the run ends at .*: held' '^held: ' 'exited normally'
is 'the digest after a session' "$plain" "$(digest out)"
has m2 hosts

# A breakpoint behind a call in which one thread waits for ever still stops the others.
cat >waits.c <<'END'
#include <pthread.h>
#include <unistd.h>
int count;
static void *tick(void *unused) { for (;; count++) sleep(1); }
int main(void) { pthread_t thread; pthread_create(&thread, 0, tick, 0); sleep(1000); }
END
"$2" -g -pthread -o waits waits.c
echo 'scenario "waits" { run = function(c) c:app { "waits" }; sleep(5*s) end }' >waits.lua
session waits.lua --seed 1 --program ./waits --at a1@1.5s <<'END'
thread 1
break *$pc
continue
continue
print count
reverse-continue
print count
set scheduler-locking on
thread 1
stepi
END
in_order 'Thread 2 .* hit Breakpoint 1' 'Thread 2 .* hit Breakpoint 1' '^[$]1 = 2$' 'hit Breakpoint 1' '^[$]2 = 1$'

# Other machines, processes and times. The second process runs another program.
subject_session --at m1@1.5s <<'END'
print put_count
at m2
print put_count
at m1:101
info inferiors
monitor when
at m1@0.7s
print put_count
at m9
monitor at
detach
END
in_order '^[$]1 = 2$' '^m2:100 /opt/bin/subject at 1\.' '^[$]2 = 0$' 'executing new program: .*sleep' \
    '^m1:101 .*sleep at 1\.' 'executing new program: .*subject' '^[$]3 = 1$' 'found m9, expected one of the processes'

# By default it stops at a crash, and a watchpoint leads back from there.
subject_session --param last=crash <<'END'
bt
watch put_count
reverse-continue
delete
continue
END
in_order 'exited unexpectedly' '^#0 .*fail_if_asked .*"crash"' 'Old value = 3' 'New value = 2' 'SIGSEGV'

ends_saying 2 'no violation to look at' debug puts.lua --seed 1 --server ./driver.lua -- -nx -batch
ends_saying 2 'found m7, expected a machine' debug puts.lua --seed 1 --server ./driver.lua --at m7@1s -- -nx -batch
ends_saying 2 'found no --seed' debug puts.lua

# gdb's own pipe, with its short timeouts.
gdb -nx -q -batch -ex "target remote | '$faultline' replay puts.lua --seed 1 --server ./driver.lua --gdb m1@1.5s" \
    -ex 'print put_count' -ex continue -ex continue >out 2>&1
in_order '^[$]1 = 2$' '^held: ' 'exited normally'

# A socket, which is the user's alone and does not replace a file.
on_subject 2 'cannot serve gdb on hosts: File exists' --gdb m1@1s --gdb-socket hosts
"$faultline" replay puts.lua --seed 1 --server ./driver.lua --gdb m1@1.5s --gdb-socket socket >served 2>&1 &
campaign=$!
until grep -q 'waiting for gdb' served || ! kill -0 "$campaign"; do sleep 0.05; done
is 'the mode of the socket' 600 "$(stat -c %a socket)"
gdb -nx -q -batch -ex 'target remote socket' -ex 'print put_count' -ex detach >out 2>&1
wait "$campaign" || fail "the replay failed: $(cat served)"
campaign=
has '^[$]1 = 2$'
is 'the digest after detaching' "$plain" "$(digest served)"
[ ! -e socket ] || fail 'the socket is left'

# A program and libraries that exist only in an image.
mkdir -p image/usr/bin
cp subject /usr/bin/sleep image/usr/bin
ldd subject /usr/bin/sleep | grep -o '[[:space:]]/[^ ]*' | sort -u | while read -r library; do cp --parents -L "$library" image; done
sed 's|"./subject"|"subject"|' driver.lua >in_image.lua
session puts.lua --seed 1 --server ./in_image.lua --image image --at m1@1.5s <<'END'
break put
continue
info sharedlibrary
monitor run /usr/bin/sleep 0.1
END
in_order '^m1:100 /usr/bin/subject' 'Breakpoint 1, put .*"v3"' 'Yes.*target:.*libc\.so'
! grep -q 'cannot run' out || fail 'expected a command to run without a shell'

# A stripped Go program: names, lines and inlined calls.
if command -v go >/dev/null; then
    cat >main.go <<'END'
package main

import "time"

//go:noinline
func leaf(n int) int { return n * n }

func inlined(n int) int { return leaf(n) + 1 }

func main() {
	for n := 0; ; n++ {
		println(inlined(n))
		time.Sleep(time.Second)
	}
}
END
    [ "${FAULTLINE_DEEP:-}" = 1 ] && mode=pie || mode=exe # The first compiles the standard library again.
    go_build -buildmode="$mode" -ldflags='-s -w' -o squares main.go
    echo 'scenario "go" { run = function(c) c:app { "squares" }; sleep(5*s) end }' >go.lua
    session go.lua --seed 1 --server ./driver.lua --program ./squares --at a1@3.5s <<'END'
rbreak main.leaf
reverse-continue
bt
print $rax
END
    in_order '^#0 +main\.leaf .*main\.go:6$' '^#1 .*main\.inlined .*main\.go:8$' '^#2 .*main\.main .*main\.go:12$' '^[$]1 = 3$'
fi

# The built-in core runs inside Faultline, which gdb then debugs.
echo 'scenario "late" { run = function(c) sleep(3*s); expect(false, "wrong") end }' >late.lua
session late.lua --seed 1 <<'END'
continue
bt
END
in_order '^expect: .*wrong' 'SIGTRAP' 'sim_world_step' 'Breakpoint 2, .*check_report'
ends_saying 2 'no violation to stop at' debug restart.lua --seed 1 -- -nx -batch
finish
