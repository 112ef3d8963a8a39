#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# measure.sh [FOLDER|FILE|NAME…]: run those tests in build-measure, which records the lines that each reaches and the
# conditions that it decides. The other tests keep their last measurement. Without arguments, run all, and rewrite places.csv.
set -eu
cd "$(dirname "$0")/../.."
build=$PWD/build-measure
python3 -B tests/mutants/switches.py "$build"

if [ ! -e "$build/build.ninja" ]; then
    sh scenarios/install.sh --tests
    sh scenarios/servers/download.sh etcd
    # -O1 keeps the lines of a block together, and the tests' costs near those of a release. A debug build would also
    # check the core's invariants, which stop some mutants before the checker that a test expects.
    cmake -S . -B "$build" -G Ninja -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++ -DCMAKE_BUILD_TYPE=MinSizeRel \
        -DCMAKE_C_FLAGS_MINSIZEREL='-O1 -pipe -w' -DCMAKE_CXX_FLAGS_MINSIZEREL=-O1 \
        -DCMAKE_PROJECT_INCLUDE="$PWD/tests/selection/instrument.cmake"
fi

# shellcheck source=tests/harness/environment.sh
. tests/harness/environment.sh
status=0
if [ $# = 0 ]; then
    cmake --build "$build"
    FAULTLINE_BLOCKS=$build/blocks ctest --test-dir "$build" -j "$(nproc)" --output-on-failure || status=$?
else
    FAULTLINE_BLOCKS=$build/blocks python3 -B tests/selection/edit.py "$build" "$@" || status=$?
fi

python3 -B tests/selection/measurements.py "$build"
[ "$status" = 0 ] || exit "$status"
[ $# -gt 0 ] || python3 -B tests/selection/choose.py "$build"
