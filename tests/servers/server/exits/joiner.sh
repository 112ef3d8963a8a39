#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# joiner.sh PROGRAM: a new member may give up only if none of its peers can answer.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"
requires go
cp "$etcd" etcd
etcd=$PWD/etcd
# This etcd gives up whenever it joins, as if no peer had told it the cluster's version.
go_build -o return_false "$here/return_false.go"
./return_false etcd .isCompatibleWithCluster

# joins STATUS PATTERN FAULT
joins() {
    write_case "c:await_healthy()
        sleep(6*s)
        local joiner = c:add_member { learner = true, start = false }
        $3
        joiner:start()
        eventually(function() return joiner.exit end, { within = 60*s })" 'members = 3' 'intends = { "refused_start" }'
    on_etcd "$1" "$2" run case.lua
}

joins 1 'm4 exited unexpectedly' 'c[2]:crash()'
joins 0 '1 held' 'c:isolate(joiner)'
finish
