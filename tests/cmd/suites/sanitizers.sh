#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test gcc (slow): PROGRAM gcc
# test clang (slow): PROGRAM clang
# sanitizers.sh PROGRAM gcc|clang: builds with a sanitizer give their native result.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
cat >check.c <<'END'
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
static int count;
static void *add(void *unused) { count++; return unused; }
int main(int argc, char **argv)
{
    char kind = argc > 1 ? argv[1][0] : 0;
    char *volatile bytes = malloc(1);
    pthread_t thread;
    pthread_create(&thread, 0, add, 0);
    if (kind == 'r') count++;
    pthread_join(thread, 0);
    if (kind == 'o') count += INT_MAX;
    free(bytes);
    return kind == 'f' ? bytes[0] : 0;
}
END
for kind in address thread undefined; do
    needs "$2" -g -pthread -fsanitize=$kind check.c -o $kind
done

test_case "sound programs pass"
gives 0 'LeakSanitizer needs ptrace, so it was turned off' test --seeds 3 -- ./address
for kind in thread undefined; do
    gives 0 'passes in 3 of 3' test --seeds 3 -- ./$kind
    lacks LeakSanitizer
done

test_case "a spin loop ends, despite terabytes of shadow memory"
cat >spin.c <<'END'
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>
static atomic_int is_ready;
static void *set(void *unused) { usleep(1000); is_ready = 1; return unused; }
int main(void) { pthread_t setter; pthread_create(&setter, 0, set, 0); while (!is_ready) {} return pthread_join(setter, 0); }
END
needs "$2" -g -O1 -pthread -fsanitize=address spin.c -o spin
gives 0 'passes in 1 of 1' test --seeds 1 -- ./spin

test_case "a core file leaves the shadow memory out"
printf '#include <unistd.h>\nint main(void) { sleep(100); }\n' >idle.c
needs "$2" -g -fsanitize=address idle.c -o idle
echo 'scenario "idle" { run = function(c) c:app { "idle" } sleep(2*s) end }' >idle.lua
gives 0 'held' replay idle.lua --program ./idle --seed 1 --at a1@1s --core-file idle.core
[ -s idle.core ] || fail "the core file is empty"

test_case "each reports its own kind of bug, and gets its options"
export ASAN_OPTIONS=symbolize=0:exitcode=42 TSAN_OPTIONS=symbolize=0
gives 1 'AddressSanitizer: heap-use-after-free' test --seeds 1 -- ./address freed
has '^It ends with exit status 42'
gives 1 'ThreadSanitizer: data race' test --seeds 1 -- ./thread race
gives 0 'signed integer overflow' test --seeds 1 -- ./undefined overflow
export UBSAN_OPTIONS=halt_on_error=1
gives 1 'signed integer overflow' test --seeds 1 -- ./undefined overflow

test_case "they also run in a scenario"
echo 'scenario "own" { seeds = 1, run = function(c)
    local apps = { c:app { "address", may_exit = true }, c:app { "thread", may_exit = true } }
    sleep(5*s)
    expect(apps[1].status == 0 and apps[2].status == 0) end }' >own.lua
gives 0 'held' run own.lua --program ./address --program ./thread
finish
