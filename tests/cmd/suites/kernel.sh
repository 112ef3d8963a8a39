#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# kernel.sh PROGRAM CC: no test is blamed for the emulated kernel, and no harmless request voids a failure.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
needs /usr/bin/python3 --version
cp "$here"/cases/* .
compiler=$2
race="ms at probe.c:$(grep -n 'seen + 1' probe.c | cut -d : -f 1), in vote"

test_case "io_uring is refused, and named if all seeds fail"
"$compiler" -g -pthread probe.c -o probe
gives 1 "$race" test -- ./probe
lacks 'not judged\|refused'
gives 1 'refused these calls.*io_uring_setup' test --seeds 1 -- sh -c './probe; exit 1'

test_case "an unsupported request of a passing seed voids no failure"
sed -i s/SYS_io_uring_setup/SYS_msgget/ probe.c
"$compiler" -g -pthread probe.c -o probe
gives 1 "$race" test -- ./probe
lacks 'not judged'
command_gives 1 '^probe fails' sh -c "$(sed -n 's/^check a fix:  //p' out)"

test_case "that seed may come after the failure, but must make the request"
set -- --seeds 4 --delays none
gives 1 '^sh fails in 2 of 4' test "$@" --db ../probe.db -- sh -c './probe; [ "$(nproc)" != 2 ]'
gives 1 'exit status 1' replay last
gives 1 'fails in 2 of 4' test --db ../probe.db --resume
gives 3 'not judged in 2 of 4.*msgget' test "$@" -- sh -c '[ "$(nproc)" != 2 ] || ! ./probe'
gives 1 '^sh fails' test "$@" --shard 2/2 -- sh -c './probe; [ "$(nproc)" = 2 ]'

test_case "epoll keeps Linux's order, unless that is a seed's disturbance"
gives 0 'passes in 1 of 1' test --seeds 1 -- /usr/bin/python3 -S order.py
gives 0 'passes in 1 of 1' test --seed 4 --delays none -- /usr/bin/python3 -S order.py
gives 1 '^  epoll reports events in a random order' test --seed 4 -- /usr/bin/python3 -S order.py
has '^check a fix: .* --hold epoll '

test_case "a busy event loop is delayed by at most 1 ms for each poll"
gives 0 'passes in 1 of 1' test --seeds 1 -- /usr/bin/python3 -S drain.py

test_case "a silent failure after a rare simplification is not judged"
for row in '0 affinity passes' '0 limit passes' '3 timeout setitimer' '3 cpu clock_gettime' '3 resident statm'; do
    # shellcheck disable=SC2086
    set -- $row
    gives "$1" "$3" test --seeds 1 -- /usr/bin/python3 -S silent.py "$2"
done
gives 1 '^  clock_gettime (' test --seeds 1 --optional-call clock_gettime -- /usr/bin/python3 -S silent.py cpu

test_case "other failures stand, and name the simplifications"
gives 1 '^  clock_gettime (' test --seeds 1 -- /usr/bin/python3 -Sc 'import time; time.process_time(); time.process_time(); assert 0'
gives 1 '^  getrusage, times (' test --seeds 1 -- /usr/bin/python3 -Sc 'import os, signal; os.times(); signal.alarm(9); os._exit(1)'

test_case "long paths and POSIX AIO work"
"$compiler" -w missing.c -o missing
for request in path aio; do gives 0 'passes in' test --seeds 1 -- ./missing $request; done

test_case "the memory limit works under AddressSanitizer"
"$compiler" -fsanitize=address grow.c -o grow
echo 'scenario "leak" { seeds = 1, cluster = { memory = 64*MiB }, run = function(c) c:app { "grow" } sleep(5*s) end }' >grow.lua
gives 1 'out of memory: grow was killed' run grow.lua --program ./grow
finish
