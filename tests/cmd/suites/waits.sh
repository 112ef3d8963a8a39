#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test gcc (slow): PROGRAM g++
# test clang (slow): PROGRAM clang++
# waits.sh PROGRAM g++|clang++: races of C++ whose window has no statement of the project.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
needs "$2" --version
cp "$here"/cases/*.cc .
for level in -O0 ${FAULTLINE_DEEP:+-O2}; do
    test_case "a wake-up is lost between a predicate and its wait, with $level"
    "$2" -g "$level" -pthread stop.cc -o stop
    gives 1 '^stop hangs' test --seed 9 --jobs 1 --limit 5s --reduce 10min -- ./stop
    has ' ms at condition_variable:[0-9]*, in a wait, after its predicate'

    test_case "it is not lost if the flag is set under the lock"
    sed 's/stopping = true;/mutex.lock(); & mutex.unlock();/' stop.cc >fixed.cc
    "$2" -g "$level" -pthread fixed.cc -o fixed
    gives 0 'passes in 20 of 20' test -- ./fixed

    test_case "an update is lost within one line, with $level"
    "$2" -g "$level" -pthread term.cc -o term
    gives 1 ' ms at term.cc:7, ' test --seed 2 --jobs 1 -- ./term
done
finish
