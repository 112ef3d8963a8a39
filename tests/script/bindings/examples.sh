#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# examples.sh PROGRAM: what a newcomer copies holds on many seeds. Without FAULTLINE_DEEP, only on one that is hard.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

gives 0 '' init failures --example failures
gives 0 '1 held' run failures/partition.lua --seed 343

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    gives 0 '' init core
    gives 0 '6 held' run failures core/scenarios --seeds 2000 --jobs 1
    gives 0 '' init server --server etcd
    on_etcd 0 '1 held' run server/scenarios --seeds 30 --jobs 1
    command_gives 0 '^0 of' python3 "$here/examples.py" "$faultline" "$etcd"
fi
finish
