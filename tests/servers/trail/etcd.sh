#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# etcd.sh PROGRAM: the reports of failures on etcd.
set -eu
cases=$(cd "$(dirname "$0")/cases" && pwd)
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

test_case "a connection that has not resumed has a row, but only while its link is open"
on_etcd 1 'watcher  *its TCP connection with m1 (port 2379) has not resumed' replay "$cases/offline.lua" --seed 1
sed '/c:heal/d; s/2\*min/1/; s/60\*s/10/' "$cases/offline.lua" >cut.lua
on_etcd 1 'client watcher was cut off at line 6' replay cut.lua --seed 1
lacks 'has not resumed'

test_case "the README's lock fits the width, with all its columns"
"$faultline" init --example app >out
sed -i 's/"lead.sh",/& steps = 1, cluster = { members = 1 },/' app.lua # This costs less.
command_gives 1 'a1 is cut off, triggered' python3 -B "$cases/../terminal.py" "$faultline" \
    fuzz app.lua --server etcd --program ./lead.sh --program sleep --fail-fast
lacks 'TOO WIDE'
has 'seeds .* restarts'

test_case "a connection whose port is cut has no row"
on_etcd 1 'port 2380 is cut' run "$cases/port-cut.lua" --seeds 1
lacks 'has not resumed'

test_case "a fault that damaged data has a row, although it has ended"
on_etcd 1 'm1 m2 m3  *disk starts ignoring syncs' run "$cases/lying-disks.lua" --seeds 1
lacks 'earlier fault'
finish
