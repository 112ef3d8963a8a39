#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# subsets.sh PROGRAM COMPILER: the law of subsets.py, and a driver without keys, on minikv.
set -eu
root=$(cd "$(dirname "$0")/../../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
CC=$2 sh "$root/tests/flaws/membership/prepare.sh"

command_gives 0 ' 0 wrong$' python3 "$root/tests/servers/drivers/habits/subsets.py" "$faultline"

test_case "the shipped campaigns take a driver without keys"
cat >d.lua <<'END'
return {
  start = "./minikv {id} <all,{id}>", added = "--join", modes = { "bootstrap" }, leader = "became leader",
  add_member = ":7000 ADD {id}", remove_member = ":7000 REMOVE {id}", members = ":7000 MEMBERS",
}
END
gives 0 '^ok *a member is added' server d.lua
has '^skip .*: needs leases, but the driver lacks grant, renew and revoke$'
gives 0 ' held, 0 did not' fuzz --server d.lua --seeds 10 --jobs 1
gives 3 'the driver lacks get' run --brief --server d.lua --seeds 1 --jobs 1
finish
