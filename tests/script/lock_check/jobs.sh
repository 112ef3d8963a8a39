#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# jobs.sh PROGRAM COMPILER: long jobs, and locks that last as long as a TCP connection.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"
requires python3
mkdir src
cp "$here/session_store.py" "$here/session_worker.py" src

# works STATUS VERDICT WORKER ROW [OPTIONS]
works() {
    test_case "$3, when $4"
    echo "lock_check { 'python3', '-IS', '/app/session_worker.py', '$3', accept = 'needs fencing', ${5:-steps = 1,}
      setup = function(c) c:app { 'python3', '-IS', '/app/session_store.py' } end }" >case.lua
    gives "$1" "^$4 .*  $2" fuzz case.lua --program python3 --mount /app=./src --jobs 1 --scenario "$4"
}

works 0 'held' periodic 'the holder is paused'
works 1 'loss not noticed' job 'the holder is cut off'
works 1 'no failover' session_sound 'the holder dies' 'within = 10,'
works 0 'held' session_sound 'a reply is lost' 'within = 10, steps = 3,'
works 1 'loss not noticed' session_flawed 'a reply is lost' 'within = 10, steps = 3,'

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    works 1 'loss not noticed' stopping 'the holder gets SIGTERM'
    works 0 'held' sound 'the holder gets SIGTERM' 'steps = 8,'
    works 1 'loss not noticed' second_term 'the holder is cut off'
    works 1 'loss not noticed' second_term 'the store restarts' 'steps = 1, in_memory = false,'
fi
finish
