#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the unsafe election of `init --example app`, with the scenario of 0.10.0,
# shows its flaw, and cannot pass by rewording its output.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
export XDG_CACHE_HOME="$work/cache"
gives 0 app.lua init --example app
cp "$root/tests/script/lock_check/released_example.lua" app.lua
set -- run app.lua --program ./lead.sh --program sleep --seed 1

# The leader loses its lease, and many faults of no account follow.
sed -i 's/^    sleep(30\*s).*/    sleep(5*s); local old = leader; old:pause(); sleep(12*s)\
    for i = 1, 12 do c[1]:clock { jump = i * ms }; sleep(10*ms) end old:resume(); sleep(3*s)/' app.lua

test_case "the timeline has the fault, the last renewal and the lease's end"
on_etcd 1 'only the newest leader works' "$@"
is "the rows" 'last renewal|paused|TTL of lease|proposes to revoke|became leader' \
    "$(sed -n '/last renewal/,$p' out | grep -o 'last renewal\|paused\|TTL of lease\|proposes to revoke\|became leader' | paste -s -d '|')"

test_case "a reworded line is not judged"
sed -i 's/echo working/echo INFO working/' lead.sh
on_etcd 3 'the pattern at app.lua:12 "^working" matched no line in any run; the program printed "INFO working"' "$@"
finish
