#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# measure.sh [CTEST-OPTION…]: run every test on a build that records the lines that it reaches, and rewrite places.csv.
# With options such as -R NAME, only those tests run again, and the others keep their last measurement of the same build.
set -eu
cd "$(dirname "$0")/../.."
build=$PWD/build-measure
sh scenarios/install.sh --tests
sh scenarios/servers/download.sh etcd

# -O1 keeps the lines of a block together, and the tests' costs near those of a release. A debug build would also
# check the core's invariants, which stop some mutants before the checker that a test expects.
cmake -S . -B "$build" -G Ninja -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++ -DCMAKE_BUILD_TYPE=MinSizeRel \
    -DCMAKE_C_FLAGS_MINSIZEREL='-O1 -pipe -w' -DCMAKE_CXX_FLAGS_MINSIZEREL=-O1 \
    -DCMAKE_PROJECT_INCLUDE="$PWD/tests/selection/instrument.cmake"
cmake --build "$build"

FAULTLINE_BLOCKS=$build/blocks ctest --test-dir "$build" -j "$(nproc)" --output-on-failure "$@"
python3 -B tests/selection/choose.py "$build" tests/selection/places.csv
