#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# scenarios.sh PROGRAM: the Lua API and the fault models work on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

gives 0 ' 4 held' run "$here/api.lua" --seeds 5
on_etcd 0 ' 4 held' run "$here/api.lua" --seeds 1 --jobs 1
on_etcd 0 ' 8 held' run "$here/processes.lua" --seeds 1 --jobs 1 --server-binary "next=${FAULTLINE_ETCD_NEXT:-$etcd}"
on_etcd 0 ' [34] held' run "$here/resources.lua" "$root/scenarios/servers/costs.lua" --seeds 1 --jobs 1
finish
