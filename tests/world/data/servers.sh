#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# servers.sh PROGRAM COMPILER: disk bandwidth and `data` on etcd and on a driver.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp "$here/snapshot.lua" "$root/tests/servers/server/drivers/memory_driver.lua" .

test_case "work takes the matching time"
on_etcd 0 held run "$here/durations.lua" --seeds 1 --jobs 1

test_case "the final reads reach the last page"
on_etcd 1 'faultline-data-00001270' run "$here/pages.lua" --seeds 1 --program dd

test_case "a driver's data is written first"
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"
ends 0 run "$here/written.lua" --seeds 1 --server memory_driver.lua

test_case "runs must fit in memory"
export FAULTLINE_MEMORY_MIB=100
on_etcd 2 'pages.lua:2: data: .* needs about [0-9]* MiB of memory, but this host allows 100 MiB' run "$here/pages.lua"
on_etcd 2 'this host allows 100 MiB' replay "$here/pages.lua" --seed 1
FAULTLINE_MEMORY_MIB=400
gives 0 'starting 1 of 2 workers' run "$here/written.lua" --seeds 2 --jobs 2 --server memory_driver.lua
unset FAULTLINE_MEMORY_MIB

test_case "computation takes time, which cpu and m:slow scale"
on_etcd 0 '4 held' run "$here/computation.lua" --seeds 1 --jobs 1 --verify
lacks 'm:slow multiplies'

test_case "without cpu, m:slow warns only if no work queues up"
cat >slowed.lua <<'END'
local factor, clients = param("factor", 20), param("clients", 4)
scenario "slowed" { run = function(c)
  local leader = c:await_leader()
  c:load { clients = clients, mix = { put = 1 }, endpoints = leader }
  sleep(100*ms) -- New connections queue up work of their own.
  leader:slow(factor)
  sleep(100*ms)
end }
END
on_etcd 0 'm:slow multiplies' run slowed.lua --seeds 1
on_etcd 0 held run slowed.lua --seeds 1 --param factor=50 --param clients=64
lacks 'm:slow multiplies'

test_case "a cluster continues from a snapshot"
on_etcd 0 held replay "$here/save.lua" --seed 1 --disks disks
cp "$(find disks -name snapshot.db)" original.db
cp original.db snapshot.db
on_etcd 0 held run snapshot.lua --scenario contents --seeds 1
gives 0 "only the snapshot's size" run snapshot.lua --scenario size --seeds 1

test_case "its keys are checked, and its values are never shown"
mkdir reports
on_etcd 1 'found value = <private>' run snapshot.lua --scenario comparison --seeds 1 --db reports/1.db --html reports/1.html
mv out reports/1.txt
on_etcd 1 'key50.*<private>' run snapshot.lua --scenario corruption --seeds 1 --program dd --db reports/2.db
mv out reports/2.txt
on_etcd 1 '<private>' replay snapshot.lua --scenario comparison --seed 1 -v --trace reports/trace
if grep -rl SECRET out reports; then fail "a value was shown"; fi
cmp original.db snapshot.db || fail "the snapshot has changed"

test_case "a snapshot is part of a campaign's identity"
python3 -c 'import hashlib
database = open("original.db", "rb").read()[:-32] + bytes(4096)
open("other.db", "wb").write(database + hashlib.sha256(database).digest())'
echo 'return { data = "snapshot.db" }' >cluster.lua
echo 'scenario "idle" { seeds = 2, run = function() end }' >idle.lua
sweep() { ends 0 sweep --cluster cluster.lua --seeds 1 --filter 100/1000 --tables -o figures --json "$1"; }
ends 0 run idle.lua --cluster cluster.lua --shard 1/2 --db first.db
sweep first.json
cp other.db snapshot.db
ends 0 run idle.lua --cluster cluster.lua --shard 2/2 --db second.db
ends_saying 2 'belongs to another campaign' run --db first.db --resume
ends_saying 2 'belongs to another campaign' run idle.lua --cluster cluster.lua --shard 1/2 --db first.db --resume-or-start
ends_saying 2 'the snapshot snapshot.db differs' merge first.db second.db -o merged.db
sweep second.json
has "$(head -c -32 other.db | sha256sum | cut -c 1-64)" second.json
says "moved another campaign's results"
ends_saying 2 'snapshot.db' run idle.lua --cluster cluster.lua --json snapshot.db

test_case "damaged snapshots"
head -c -32 original.db >snapshot.db
on_etcd 2 'snapshot.db: found a database without a checksum' run snapshot.lua
head -c -1 original.db >snapshot.db
on_etcd 2 'snapshot.db: the snapshot is damaged' run snapshot.lua
finish
