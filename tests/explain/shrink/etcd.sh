#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# etcd.sh PROGRAM: a shrunk failure of etcd keeps its bug on other seeds, and on each build of FAULTLINE_ETCD_VERSIONS
# that has it.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

test_case "a lease is named by its grant, and members by their roles"
on_etcd 1 '^\([89]\|10\) of 10 other seeds also fail' shrink "$here/denied.lua" --seed 1 --jobs 1 --time 10min -o small.lua
has ':lease(lease1.id)' small.lua
has 'leader1:pause()' small.lua
lacks 'c\[\|spawn' small.lua

for build in "$etcd" $(echo "${FAULTLINE_ETCD_VERSIONS:-}" | tr : ' '); do
    test_case "a plain run agrees with the original on $build"
    set -- --server etcd --server-binary "$build" --jobs 1 --fail-fast
    verdict=0
    "$faultline" run "$here/denied.lua" --seeds 3 "$@" >out 2>&1 || verdict=$?
    gives $verdict '^1 scenario' run small.lua "$@"
done
finish
