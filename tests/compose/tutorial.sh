#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tutorial.sh BUILD: the manual's tutorial runs as printed from an installed package, without the source tree.
set -eu
[ "${FAULTLINE_DEEP:-}" = 1 ] || { echo "skipped: it needs FAULTLINE_DEEP=1"; exit 77; }
# shellcheck source=tests/compose/common.sh
. "$(dirname "$0")/common.sh"
install_build
mkdir home
cd home

# block N: runs the Nth shell block of the tutorial, and prints its exit status.
block() {
    awk -v wanted="$1" '/^## /{is_in = /Tutorial/} /^```$/{shows = 0} shows; is_in && /^```sh/{shows = ++count == wanted}' \
        "$work/usr/share/faultline/scenarios/manual/compose.md" >block.sh
    flock "$DEBS" sh -e block.sh >out 2>&1 && echo 0 || echo $?
}
is "the first block" 0 "$(block 1)"
has "^$work/usr/share/faultline/scenarios/compose/fuzzer/fuzz.lua"
has '2  always "no order counts twice"'
is "the second block" 1 "$(block 2)"
replays 1 'no order counts twice'
finish
