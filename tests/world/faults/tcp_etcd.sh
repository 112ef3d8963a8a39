#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# tcp_etcd.sh PROGRAM: outages of real etcd that depend on TCP's packet sizes and timers.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

test_case "a snapshot crosses a slow link"
on_etcd 0 ' 1 held' run "$here/tcp/slow_link.lua" --seeds 1 --jobs 1

test_case "an MTU black hole"
on_etcd 0 ' 2 held' run "$here/tcp/mtu.lua" --seeds 1 --jobs 1

test_case "deadlines count from the next retransmission"
on_etcd 0 ' 2 held' run "$here/tcp/timers.lua" --filter 'waits for the next' --seeds 1 --jobs 1
finish
