#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# servers.sh PROGRAM: the shipped procedures find known windows of etcd and dqlite.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
procedures=$root/scenarios/procedures

on_etcd 0 '12 held' run "$procedures"
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then # This search tries many steps of a whole cluster.
    on_etcd 1 '^  #22340' run "$procedures" --filter receives --exhaust power_off --fail-fast
fi
case $("$etcd" --version) in
*'Version: 3.4.23'*) on_etcd 1 '^  #17780' run "$procedures" --filter compacted --exhaust crash ;;
*) on_etcd 0 'steps survived (' run "$procedures" --filter compacted --exhaust crash ;;
esac

test_case "etcd's #16596: the first write of its database is torn"
echo 'scenario "first write" { cluster = { members = 1, start = "none" }, run = function(c)
    local is_synced = false
    at("after:syscall fdatasync /snap/db", { nth = 1 }, function() is_synced = true end)
    c:explore() c:bootstrap {} eventually(function() return is_synced end, { every = 1*ms }) c:explore(false)
    c:await_healthy() end }' >first.lua
on_etcd 0 'needed a wipe: power_off of m1' run first.lua --exhaust power_off
has 'after .* pwrite64 .*/snap/db'

flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" dqlite
gives 1 'after .* to info.yaml in ' run "$procedures" --filter 'single member' --server dqlite --exhaust crash
has 'after .*/metadata1 in '
finish
