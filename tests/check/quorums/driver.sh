#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# driver.sh PROGRAM: a server with weighted votes is held to its declaration, and etcd refuses one.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
requires python3
cp "$here/weighted.py" .
export FAULTLINE_BOOT_CACHE=1 XDG_CACHE_HOME="$work/cache" # Each driver then has one first boot.

# write_driver FILE THRESHOLD FIELD
write_driver() {
    echo "return { start = './weighted.py $2 m1=2 m2=1 m3=1', put = ':7000 PUT {key} {value}', get = ':7000 GET {key}', $3 }" >"$1"
}

test_case "m1 with either other member is a quorum"
write_driver right.lua 3 'quorums = "3 of m1*2 m2 m3"'
gives 0 '1 held' fuzz --server right.lua --seeds 1 --param duration=4
gives 0 ' 0 did not' run "$root/scenarios/servers/claims/majority.lua" --filter 'a failed majority' --server right.lua --seeds 1
gives 0 ' 0 did not' run "$root/scenarios/servers/claims/load/leader.lua" --filter crashes --server right.lua --seeds 1

test_case "a server that needs every member is blamed"
write_driver wrong.lua 4 'cluster = { quorums = "3 of m1*2 m2 m3" }'
gives 1 'no failover in the first boot: .* m2 was cut off' fuzz --server wrong.lua --seeds 1

test_case "--quorums replaces the driver's"
gives 0 '1 held' fuzz --server wrong.lua --seeds 1 --filter 'with a driver' --param duration=4 --quorums all

test_case "refusals"
write_driver bad.lua 3 'quorums = "3 of m1*2 two"'
gives 2 'bad.lua:1: .*quorums: found "two"' fuzz --server bad.lua
on_etcd 2 'etcd uses only majorities' fuzz --quorums 'elect=3; commit=1'
write_case "c:client():put('k', 'v')"
on_etcd 0 '1 held' run case.lua --quorums majority
write_case '' 'quorums = "all"'
on_etcd 2 'case.lua:1: .*etcd uses only majorities' run case.lua
finish
