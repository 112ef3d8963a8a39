#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# run_on_bare.sh RELEASE [ARGUMENT…]: run .ci/run with these arguments on a clone of the last commit, in a
# minimal Debian system that has gcc 16, such as testing. This shows that the scripts install all that the tests need.
# Needs root and a Debian mirror. The system, with its logs, stays in build-bare/RELEASE.
set -eu
[ $# -gt 0 ] || { echo "usage: sh tests/run_on_bare.sh RELEASE [ARGUMENT…]" >&2; exit 2; }
source=$(cd "$(dirname "$0")/.." && pwd)
release=$1 system=$source/build-bare/$1
shift
. "$source/tests/cmd/install/bare.sh"

sh "$source/scenarios/install.sh" debootstrap git
bare "$system.minimal" "$release"
fresh "$system.minimal" "$system"
git clone -q --dissociate "$source" "$system/faultline"
data=$(realpath -qe "$source/../shared") || data=
inside "$system" "apt-get -qq update && apt-get -qq -y install ca-certificates >/dev/null
    micromamba create --quiet --yes --prefix /opt/cmake --channel conda-forge 'cmake>=4.4'
    ln -s /opt/cmake/bin/cmake /opt/cmake/bin/cpack /opt/cmake/bin/ctest /usr/local/bin
    bash /faultline/.ci/run $*" "$data"
