#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# lengths.sh PROGRAM COMPILER: the fuzzers of servers begin with short seeds, keep the depth of long ones, and write
# values that a report can search for.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# This copy of etcd's fuzzer only reports its draws, so the built-in core can run a whole campaign.
cp -RL "$root/scenarios/swarm" .
sed -i 's/^local VERSION = .*/local VERSION = 3005030/' swarm/etcd/features.lua
sed -i '/^if not (offers("processes")/d; /^  cluster = world.cluster/,$d' swarm/servers.lua
cat >>swarm/servers.lua <<'LUA'
  cluster = { members = 1 },
  run = function(c)
    c:end_boot()
    local length = is_short and "short" or "long"
    reached(length)
    reached(length .. " members " .. world.cluster.members)
    for name in (needs.names or ""):gmatch "[^,]+" do reached(length .. " feature " .. name) end
    for name in audits.draw(is_short):gmatch "[^,]+" do reached(length .. " step " .. name) end
  end,
}
LUA
sed -i 's/^    local feature = all.name.$/& needs.names = (needs.names or "") .. "," .. name/' swarm/etcd/features.lua
compiler=$2
set -- run swarm/servers.lua -v --jobs 1 --param length=mixed # It turns the first pass off.

test_case "without a first pass, the long seeds have every feature, size and step of the audit"
gives 0 ' 60 runs: long$' "$@"
has ' 240 runs: short$'
is features "$(grep -c 'options = function' swarm/etcd/features.lua)" "$(grep -c ': long feature' out)"
is sizes 5 "$(grep -c ': long members' out)"
is steps 6 "$(grep -c ': long step' out)"
lacks ': short \(members [45]\|feature wal_cut\)'

test_case "a campaign begins with short seeds, unless the user has chosen what they do"
gives 0 ' 28 runs: short$' "$@" --seeds 28
set -- run swarm/servers.lua -v --jobs 1
gives 0 ' 4 runs: long$' "$@" --seeds 4 --param length=long
gives 0 ' 4 runs: long$' "$@" --seeds 4 --param features=auth
gives 0 ' 4 runs: short$' "$@" --seeds 29..32 --param features=auth --param length=short
gives 2 'expected one of' "$@" --param length=tiny

cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
"$compiler" -o echo "$root/tests/servers/server/drivers/echo.c"
set -- "$root/scenarios/swarm/drivers.lua" --server quorum_driver.lua

test_case "a driver's short seeds are shorter"
for length in short long; do gives 0 '1 held' fuzz "$@" --seeds 3 --jobs 1 --param length=$length --db $length.db; done
events() { sqlite3 "$1.db" 'SELECT sum(events) FROM run'; }
[ "$(events short)" -lt "$(events long)" ] || fail "found $(events short) events, and $(events long) in long seeds"

test_case "each write has its own value of seven digits"
for seed in 1 2 3; do
    gives 0 'invoke  *put' replay "$@" --seed $seed -v
    sed -n '/"faultline-probe"/d; s/.* invoke  *put "[^"]*" = "\([^"]*\)".*/\1/p' out >values
    has '^[0-9]\{7\}$' values
    is 'other values' '' "$(sed '/^[0-9]\{7\}\(xx*…\)\?$/d' values)" # A torn write is padded.
    is 'repeated values' '' "$(sort values | uniq -d)"
done
finish
