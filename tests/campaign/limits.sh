#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# limits.sh PROGRAM CC: --seed-time covers a server's own time, and --resume repeats what the host killed.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/../world/ending/on_kv.sh"

variant 'd.exits = { stop = 0 }' # This saves the trial boot, in which the server would burn too.
on_kv 3 'exceeded 300ms of CPU time' 'sleep(100)' --server-args=--burn --seed-time 300ms

children_of() { cat "/proc/$1/task/$1/children" 2>/dev/null || true; }

# kill_descendant DEPTH: kills the worker (1) or a server process (2) of a campaign, once the run has begun.
kill_descendant() {
    "$faultline" run case.lua --server d.lua --server-args=--burn --jobs 1 --db "$1.db" >out 2>&1 &
    campaign=$! victim=
    while [ -z "$victim" ] && kill -0 $campaign 2>/dev/null; do
        for worker in $(children_of $campaign); do
            for server in $(children_of "$worker"); do
                if [ "$(children_of "$worker" | wc -w)" = 2 ]; then
                    [ "$1" = 1 ] && victim=$worker || victim=$server
                fi
            done
        done
    done
    [ -z "$victim" ] || kill -KILL "$victim"
    wait $campaign || true
}

write_case 'c:await_healthy()'
variant 'd.exits = { stop = 0 }; d.poll = 0.01; d.cluster = { members = 1, election = 0.2 }'
for depth in 1 2; do
    kill_descendant $depth
    has '^not judged: .*\(killed by signal 9\|the host ended\)'
    gives 0 '1 held' run --db $depth.db --resume
done
finish
