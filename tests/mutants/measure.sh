#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# measure.sh [REGEX]: run the tests with matching names in build-measure, and record the conditions that each decides.
# The other tests keep their last measurement.
set -eu
cd "$(dirname "$0")/../.."
build=$PWD/build-measure
python3 -B tests/mutants/switches.py "$build"

if [ ! -e "$build/build.ninja" ]; then
    sh scenarios/install.sh --tests
    sh scenarios/servers/download.sh etcd
    # -O1 keeps the tests' costs near those of a release. A debug build would also check the core's invariants, which
    # stop some mutants before the checker that a test expects.
    cmake -S . -B "$build" -G Ninja -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++ -DCMAKE_BUILD_TYPE=MinSizeRel \
        -DCMAKE_C_FLAGS_MINSIZEREL='-O1 -pipe -w' -DCMAKE_CXX_FLAGS_MINSIZEREL=-O1 \
        -DCMAKE_PROJECT_INCLUDE="$PWD/tests/mutants/instrument.cmake"
fi
cmake --build "$build"

# shellcheck source=tests/harness/environment.sh
. tests/harness/environment.sh
status=0
FAULTLINE_BLOCKS=$build/blocks ctest --test-dir "$build" -j "$(nproc)" --output-on-failure -LE '^deep$' -R "${1:-.}" || status=$?
python3 -B tests/mutants/measurements.py "$build"
exit "$status"
