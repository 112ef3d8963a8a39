#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test bursts (slow, unsanitized): PROGRAM CC bursts
# test debugger (slow, unsanitized): PROGRAM CC debugger
# test java (slow, unsanitized): PROGRAM CC java
# test static (slow, unsanitized): PROGRAM CC static
# stub.sh PROGRAM COMPILER PART: the stub's answers change no run, in one kind of program or tool.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/../../../scenarios/swarm/programs/common.sh"
# shellcheck source=tests/servers/linux/stub/common.sh
. "$root/tests/servers/linux/stub/common.sh"
compiler=$2 first=$((${FAULTLINE_LAW_SEED:-1} * 4 + 1))

with_faults() { agrees_without_stub bursts.lua --server driver.lua --seeds "$first..$((first + 1))" "$@"; }

check_bursts() {
    test_case "the reference stops at every call"
    counts_stops 0 '1 held' run bursts.lua --server driver.lua --seeds 1 --jobs 1
    all=$stops
    without_hook
    counts_stops 0 '1 held' run bursts.lua --server driver.lua --seeds 1 --jobs 1
    if has_fast_path && [ "$stops" -ge "$all" ]; then fail "found $stops stops, and $all with the hook"; fi

    test_case "faults in the middle of a burst, after a checkpoint"
    with_faults
    with_faults --server-args stream
}

check_static() {
    test_case "a static program"
    "$compiler" -O1 -static -o raftkv "$root"/tests/flaws/raft/*.c || skip "needs a static C library"
    with_faults

    test_case "the same with musl"
    requires musl-gcc
    musl-gcc -O1 -static -o raftkv "$root"/tests/flaws/raft/*.c
    with_faults --server-args stream
}

check_debugger() {
    test_case "a breakpoint in a read that has been patched"
    requires gdb
    without_hook
    set -- bursts.lua --seed 1 --server driver.lua
    gives 0 '^held' replay "$@"
    end=$(sed -n 's/^held: \([^ ]*\) of simulated time.*/\1/p' out)
    gives 0 "^the run ends at $end: held" debug "$@" --at m1@1.2s -- -nx -batch -ex 'set breakpoint pending on' -ex 'break *read' -ex continue \
        -ex "x/i \$pc" -ex 'bt 2' -ex continue -ex reverse-continue -ex delete -ex continue </dev/null
    is 'the hits' 3 "$(grep -c '^Breakpoint 1, ' out)"
    has '^#1 .* in \(receive\|main\) '
    lacks '=> .*jmp'
    lacks 'has diverged'
}

check_java() {
    test_case "the JVM"
    requires java javac
    javac -d classes "$speed/Talk.java"
    agrees_without_stub java.lua --server driver.lua --program "java" --mount /opt/classes=./classes --seeds 1
}

"check_$3"
finish
