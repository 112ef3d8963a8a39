#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test gcc (slow): PROGRAM gcc
# test clang (slow): PROGRAM clang
# test rustc (slow): PROGRAM rustc
# lines.sh PROGRAM gcc|clang|rustc: threads are held at the source lines of that compiler's programs.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
compiler=$2
needs "$compiler" --version

with_rustc() {
    cat >stop.rs <<'END'
use std::{sync::Mutex, thread};
static NODE: Mutex<(bool, u32)> = Mutex::new((false, 0));
fn propose() {
    let was_stopped = NODE.lock().unwrap().0;
    if !was_stopped {
        NODE.lock().unwrap().1 += 1;
    }
}
#[test]
fn answers() {
    let proposer = thread::spawn(propose);
    let stopper = thread::spawn(|| *NODE.lock().unwrap() = (true, 0));
    proposer.join().unwrap();
    stopper.join().unwrap();
    assert_eq!(NODE.lock().unwrap().1, 0);
}
END
    for pair in 0:5 2:6; do
        test_case "a delay at the line of the race exposes it, at opt-level ${pair%:*}"
        rustc --test -g -C opt-level="${pair%:*}" stop.rs
        gives 1 '^answers fails in ' test --hold "stop.rs:${pair#*:}=2ms" --seeds 10 --jobs 1 -- ./stop
        [ "${FAULTLINE_DEEP:-}" = 1 ] || continue

        test_case "the search reduces the race to its line, at opt-level ${pair%:*}"
        gives 1 '^answers fails in [0-9]* of [0-9]* seeds\?\. Seed [0-9]* needs one delay:' test --seeds 6..100 --fail-fast --jobs 1 -- ./stop
        has '^  [0-9.]* ms at stop.rs:[4-6], in .*propose'
    done
}

# finds PROGRAM…: the reduction of a failing seed names a line between the critical sections, and its check of a fix fails too.
finds() {
    gives 1 ' needs \(one delay\|2 delays\):$' test --seed 8 --jobs 1 -- "$@"
    has "^  [0-9.]* ms at stop.c:\($((second - 2))\|$second\), in propose"
    check=$(sed -n 's/^check a fix:  //p' out)
    command_gives 1 ' fails in [0-9]* of 20' sh -c "$check"
}

with_c() {
    cp "$here/stop.c" .
    second=$(grep -n '/\* second' stop.c | cut -d : -f 1)
    cat >main.c <<'END'
#include <stdlib.h>
#include <unistd.h>
_Bool stop_answers_all(void);
int main(int argc, char **argv)
{
    for (int earlier = argc > 1 ? atoi(argv[1]) : 0; earlier > 0; earlier--) stop_answers_all();
    return !stop_answers_all();
}
END
    for level in -O0 -O2; do
        test_case "the race is reduced to its line, with $level"
        "$compiler" -g $level -pthread main.c stop.c -o stop
        finds ./stop
    done
    gives 1 'a thread is held for [0-9.]* ms at .*stop.c:' replay last
    lacks differs

    test_case "a shared library of the project has sites"
    "$compiler" -g -O1 -shared -fPIC stop.c -o libstop.so
    "$compiler" main.c -o linked -pthread -L. -lstop -Wl,-rpath,"$PWD"
    finds ./linked

    test_case "a crash has one signature, also if its line is a site"
    sed 's/pending += !was_stopped;/if (!was_stopped \&\& is_stopped) __builtin_abort();/' stop.c >crash.c
    "$compiler" -g -O2 -pthread main.c crash.c -o crash
    gives 1 '^crash fails' test --seeds 30 --reduce 0s -- ./crash
    is "the findings" 1 "$(grep -c '^crash fails' out)"

    test_case "earlier tests do not use up the holds"
    gives 1 '^stop fails' test --seeds 8 --hold "stop.c:$second=1ms" -- ./stop 200
    gives 1 '^stop fails' test --seed 8 --reduce 0s -- ./stop 200

    test_case "holds repeat exactly"
    gives 1 '^stop fails' test --seeds 16 --verify --hold "stop.c:$second~2ms,lines=4ms" -- ./stop 3
    lacks 'not deterministic'

    test_case "the fixed program passes, with the hold and without"
    sed 's/!was_stopped/!was_stopped \&\& !is_stopped/' "$here/stop.c" >stop.c
    "$compiler" -g -O2 -pthread main.c stop.c -o stop
    gives 0 'passes in 20 of 20' test --hold "stop.c:$second=2ms" -- ./stop
    gives 0 'passes in 30 of 30' test --seeds 30 -- ./stop
    lacks 'line table'
    gives 2 'cannot hold at stop.c:2: .* nearest such line is 1[4-7]' test --hold stop.c:2=1ms -- ./stop

    test_case "without a line table, the report says what it cannot find"
    "$compiler" -pthread main.c "$here/stop.c" -o stripped
    gives 0 'without a line table was delayed only after system calls' test --seeds 3 -- ./stripped
    gives 0 'also ran programs without a line table' test --seeds 2 -- sh -c './stripped && ./stop'
    lacks 'Build C'
    echo 'scenario "calls" { seeds = 1, run = function(c)
        c:app({ "stripped", may_exit = true }):hold_at("*", { share = 1, hold = 8*ms, lasting = true }) sleep(1*s) end }' >calls.lua
    gives 0 'a thread is held for [1248] ms at futex@[0-9]*' replay calls.lua --program ./stripped --seed 1 -v
}

if [ "$compiler" = rustc ]; then with_rustc; else with_c; fi
finish
