#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# edit.sh [FOLDER|FILE|NAME…]: rebuild build-edit/faultline with warnings and without link-time optimisation, and run
# the tests of each folder or file, or those whose names match. Paths start at the top of the tree.
# It also records the cost of a new test.
set -eu
cd "$(dirname "$0")/.."
build='build-edit'

if [ ! -e $build/build.ninja ]; then
    sh scenarios/install.sh --tests
    sh scenarios/servers/download.sh etcd
    cmake -S . -B $build -G Ninja -DFAULTLINE_EDIT_BUILD=ON -DCMAKE_COMPILE_WARNING_AS_ERROR=ON
fi

# shellcheck source=tests/harness/environment.sh
. tests/harness/environment.sh
exec python3 -B tests/selection/edit.py $build "$@"
