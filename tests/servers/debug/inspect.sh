#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# inspect.sh PROGRAM CC: replay --at, reading files from a scenario, and the stacks in reports.
# shellcheck disable=SC2016 # The dollars are for the machine's shell.
set -eu
# shellcheck source=tests/servers/debug/common.sh
. "$(dirname "$0")/common.sh"

on_subject 0 '^held'
plain=$(digest out)

# The actions see the moment, and change nothing, not even by deleting the data.
on_subject 0 '^held' --at m1@1.5s --stacks --run 'rm /data/store; echo "left: $(ls /data)."' \
    --run 'grep -a -o "v[0-9]" store; exit 7' --copy /data/store=copied --copy /data=folder --core-file core
in_order '^m1:100 /opt/bin/subject at 1\.' 'thread 100 "subject": in accept' '^    main  .*subject.c:[0-9]+$' \
    '^    tick  ' '^m1:101 .*sleep at' '^left: \.$' '^v2$' 'exited with status 7'
is 'the digest after the actions' "$plain" "$(digest out)"
cmp copied folder/store || fail 'the two copies differ'
grep -q M copied || fail 'the copy lacks a store to the mapping'
is 'the mode of a core file' 600 "$(stat -c %a core)"
if command -v gdb >/dev/null; then
    gdb -nx -q -batch subject core -ex 'print put_count' -ex 'print store->pairs[0][1]' -ex 'thread apply all bt' >out 2>&1
    in_order '^[$]1 = 2$' '^[$]2 = "v2' ' in tick '
fi
on_subject 0 '^m1:101 ' --at m1:101@1s --stacks
! grep -q '^m1:100' out || fail 'expected the stacks of one process'

# The default is the violation. A process that has died is shown at its last instruction.
on_subject 1 'exited unexpectedly' --param last=crash --stacks
in_order 'thread [0-9]+ "subject": running' '^    fail_if_asked ' '^    put ' 'signal 11' '^find its cause: .* explain last$'
on_subject 1 ' debug puts.lua --seed 1 .* --param last=crash' --param last=crash -v
on_subject 1 'v6' --param last=abort --run 'grep -a -o "v[0-9]" store'
on_subject 1 '^m2:100 ' --param last=crash --at m2 --stacks
on_subject 1 '^m1:100 .* at 0\.' --param last=crash --at @1s --stacks

on_subject 2 'no violation to look at' --stacks
on_subject 2 'found m7, expected a machine that has started by then: m1 m2' --at m7@1s --stacks
on_subject 2 'found m1:999, expected one of the processes' --at m1:999@1s --stacks
on_subject 2 'found the time 3600.000000000s, but the run ends at' --at m1@1hour --stacks
on_subject 2 'm1:/data/none: No such file' --at m1@1s --copy /data/none=x
echo 'my notes' >notes
on_subject 2 'notes: would replace a file of another kind' --at m1@1s --copy /data/store=notes
is "the user's file" "$(cat notes)" 'my notes'
printf 'SQLite format 3\0' >store
on_subject 2 'store: would replace a file of another kind' --at m1@1s --copy /data/store=store
rm store
on_subject 2 'no/x: No such file' --at m1@1s --copy /data/store=no/x
on_subject 2 'cannot write no/core' --at m1@1s --core-file no/core
on_subject 2 'expected /PATH=FILE' --copy store
on_subject 2 'expected MACHINE@TIME' --at m1@soon --stacks
on_subject 2 '--at requires' --at m1@1s
gives 2 'require --server' replay restart.lua --seed 1 --stacks

# case_of BODY
case_of() { echo "scenario 'case' { run = function(c) c:await_healthy(); local m = c:members()[1]; $1 end }" >case.lua; }
on_case() { gives "$1" "$2" replay case.lua --seed 1 --server ./driver.lua ${3:+--at "$3" --run "$4"}; }

# A machine that is paused or off still runs a command.
case_of 'c:client():put("k", "v1"); m:pause(); sleep(2*s); m:power_off(); sleep(2*s); m:restart()'
for time in 1.5s 3.5s; do
    on_case 0 '^v1$' "m1@$time" 'grep -a -o "v[0-9]" store'
done

# A scenario's reads leave the digest as it is, although the mapping has a store that the disk has not seen.
body='READS; expect(c:client():put("k", "v1")); m:power_off(); READS; m:restart()'
case_of "$(echo "$body" | sed 's/READS/expect(m.id == 1)/g')"
on_case 0 '^held'
plain=$(digest out)
case_of "$(echo "$body" | sed 's|READS|expect(m:read_file("/data/store"):find("M") and m:list_files("/data")[1] == "store")|g')"
on_case 0 '^held'
is 'the digest with reads' "$plain" "$(digest out)"
case_of 'local function why(_, reason) return reason end
expect(why(m:read_file("/data/none")) == "not found"); expect(why(m:read_file("/data")) == "is a directory")
expect(why(m:list_files("/data/store")) == "not a directory"); expect(why(m:read_file("/dev/urandom")) == "not a regular file")
expect(why(m:read_file("/opt/bin/subject")) == "belongs to the host"); expect(m:read_file("/etc/hosts"):find("m2"))
local a = c:app { "sleep", "100" }; expect(#a:list_files("/data") == 0); expect(a:read_file("/etc/hosts"):find("a1"))'
on_case 0 '^held'
case_of 'm:read_file("store")'
on_case 2 'expected an absolute path'

# Hangs, in the report of a campaign, of a replay and in Markdown.
gives 1 '^progress: ' run puts.lua --server ./driver.lua --param last=deadlock --jobs 1 --db results.db
in_order '^stacks at the end' '^m1:[0-9]+ /opt/bin/subject' 'in futex: .*fail_if_asked < put < serve' '^debug it: .* debug last$'
ends 1 report results.db -o results.json -o results.html
for file in results.json results.html; do has 'fail_if_asked' $file; done
on_subject 1 'in futex: .*fail_if_asked < put' --param last=deadlock --md
gives 3 'running: .*fail_if_asked < put' run puts.lua --server ./driver.lua --param last=loop --jobs 1
on_subject 1 'signal 11' --param last=crash
! grep -q '^stacks' out || fail 'expected no stacks for an exit'

# Goroutines of stripped etcd, and a client that finds its server.
on_etcd 0 '^held' replay restart.lua --seed 1
plain=$(digest out)
end=$(sed -n 's/^held: \([0-9.]*s\).*/\1/p' out)
on_etcd 0 '^held' replay restart.lua --seed 1 --at "m1@$end" --stacks --run 'etcdctl get k0' --core-file core
in_order '^  threads? [0-9]+ ' '^    runtime\.[a-zA-Z]+  .*:[0-9]+$' '^  goroutines? [0-9]+' \
    'etcdserver\.\(\*EtcdServer\)\.run  .*server\.go:[0-9]+$' '^v12$'
is 'the digest of etcd after the actions' "$plain" "$(digest out)"
finish
