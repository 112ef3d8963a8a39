#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# host.sh PROGRAM COMPILER: a native run of a Lua driver is confined, leaves nothing behind, and notices a busy host.
set -eu
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"
skip_unless_allowed
cp "$root/tests/servers/server/drivers/memory_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# descendants PID: one "PID NAME" for each.
descendants() {
    cat /proc/[0-9]*/stat 2>/dev/null | awk -v top="$1" '
        { name[$1] = $2; parent[$1] = $4 }
        END {
            for (pid in parent) {
                for (above = parent[pid]; above in parent && above != top; above = parent[above]) {}
                if (above == top) print pid, name[pid]
            }
        }'
}

is_running() { grep -qs '^State:.[^ZX]' "/proc/$1/status"; }

# start ARGUMENT…: runs busy.lua in the background, until its program `sleep` has started.
start() {
    TMPDIR=$work/temporary "$faultline" run busy.lua --server forgetful_driver.lua --program sleep --native "$@" >out 2>&1 &
    campaign=$!
    until descendants "$campaign" >processes && grep -q '(sleep)' processes; do
        is_running "$campaign" || abort 'the run ended early'
        sleep 0.2
    done
}

# starve STATUS ARGUMENT…: suspends the processes of a run for longer than the election timeout.
starve() {
    expected=$1 status=0
    shift
    start "$@"
    cut -d ' ' -f 1 processes | while read -r pid; do kill -STOP "$pid"; done
    sleep 2
    cut -d ' ' -f 1 processes | while read -r pid; do kill -CONT "$pid"; done
    kill "$(sed -n 's/ (sleep)//p' processes)"
    wait "$campaign" || status=$?
    campaign=
    is 'the status' "$expected" "$status"
}

test_case 'a machine is confined'
mkdir temporary
natively 0 '1 held' run machine.lua --server memory_driver.lua --program cat --param host_file="$work/machine.lua"

test_case 'nothing outlives SIGKILL'
start
has '(echo)' processes
kill -KILL "$campaign"
campaign=
while read -r pid name; do
    for _ in $(seq 300); do
        is_running "$pid" || break
        sleep 0.2
    done
    ! is_running "$pid" || fail "$name is still running"
done <processes
is 'the files left' '' "$(ls -A temporary)"
lacks ' /proc/fs/\?[^ ]* .* tmpfs ' /proc/self/mountinfo

test_case 'a busy host gives neither a pass nor figures'
starve 3 -v
has 'the host was too busy'
lacks '^ *figure '

test_case 'nor a failed expectation'
starve 3 --param failure=expectation
has 'the host was too busy'

test_case 'safety is still checked'
starve 1 --param failure=safety
has '^history: .*"forgotten"'
finish
