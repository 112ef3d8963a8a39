#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# progress.sh PROGRAM: slow commands say how far they are, on a terminal and in a log.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"

# on_terminal ARGUMENT…: each state of the progress line becomes a line of `out`.
on_terminal() {
    python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$faultline" "$@" </dev/null | tr '\r' '\n' | sed 's/.\[K//' >out
}

test_case "a campaign has no pace before its first result, and a slow pace is not zero"
echo 'scenario "endless" { run = function() while true do sleep(0) end end }' >slow.lua
on_terminal run slow.lua --seeds 3 --jobs 1 --seed-time 1100ms
has '^0/3  0 violations$'
has '^1/3  [1-9][0-9.]* s/seed .* left$'
lacks ' 0 seeds/s'

test_case "explain has a total"
on_terminal explain "$root/tests/cmd/inputs/results.lua" --scenario "it's down" --seed 1 --runs 2 --jobs 1
has '^testing faults: [0-9]* of [1-9][0-9]* runs planned so far'

test_case "a sweep of a description writes to a log"
echo 'return {}' >cluster.lua
gives 0 '^2 of 4 runs$' sweep --cluster cluster.lua --filter 100/1000 --seeds 4 --jobs 1
finish
