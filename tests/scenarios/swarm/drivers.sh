#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM COMPILER: each part of the drivers' fuzzer finds the flaw that it is for, and holds without it.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
ln -s "$root/scenarios" scenarios
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# finds PATTERN FLAW ARGUMENT…: FLAW changes the correct driver `d`.
finds() {
    finding=$1
    printf 'local d = require "quorum_driver"; local get, put, start = d.get, d.put, d.start\n%s\nreturn d\n' "$2" >d.lua
    shift 2
    gives 0 '1 held' fuzz --server quorum_driver.lua --seeds 1 --jobs 1 "$@"
    gives 1 "$finding" fuzz --server d.lua --seeds 1 --jobs 1 "$@"
}

test_case 'a deposed leader serves reads'
stale='function d.put(m, k, v) put(m, k, v); m.copy = m.copy or {}; m.copy[k] = v; return true end
function d.get(m, k) if m.copy and not m.checked then tcp(m, 80):send("."); return m.copy[k] end; return get(m, k) end'
for sequence in largest_minority paused_leader; do
    finds '^history: \|^durability: ' "$stale" --faults none --param workloads= --param sequence=$sequence
done
test_case 'the default campaign finds that too'
gives 1 '^history: \|^durability: ' fuzz --server d.lua --seed 1 --jobs 1 --fail-fast

test_case 'an interrupted first start leaves a member unusable'
finds 'await_healthy\|exited' 'function d.start(m) m.starts = (m.starts or 0) + 1; return start(m) end
function d.ready(m) return m.starts == 1 and tcp(m, 80) end' --faults none --param bootstrap_faults=true --param members=1
test_case 'that violates progress even if no member was ever ready, since a start without faults works'
set -- --faults none --param bootstrap_faults=true --param members=1
slow_start='d.programs[2] = "sync"
function d.start(m)
    m.is_spoilt = read_file("/data/begun"); write_file("/data/begun", "")
    for _ = 1, 100 do exec { "sync", "/data/begun" } end
    return start(m)
end'
finds '^progress: .*there is no leader' "$slow_start; function d.ready(m) return not m.is_spoilt end" "$@"
test_case 'a driver that never works is not judged'
sed -i 's/not m.is_spoilt/false/' d.lua
gives 3 'ever became ready' fuzz --server d.lua --seeds 1 "$@"
test_case 'a member cannot be removed'
finds 'a healed cluster removes a member' 'function d.remove_member() reject("no") end' --faults membership --param triggered=false
test_case 'members forget their data when all restart'
finds '^durability: \|^history: ' 'function d.start(m) if m.incarnation > 1 then m.cluster.values = {} end; return start(m) end' \
    --faults none --param ending=restart --param workloads=inserts
test_case 'a backup is empty'
finds 'has the last write\|^durability: ' 'function d.backup() return "{}" end' --faults none --param ending=restore
test_case 'a forced member forgets its data'
finds 'has the last write\|^durability: ' 'function d.start(m) if m.mode == "force" then m.cluster.values = {} end; return start(m) end' \
    --faults none --param ending=force_new_cluster

set -- fuzz --server quorum_driver.lua --seeds 1 --jobs 1 --param triggered=false -v
test_case '--faults takes a name or its alias, and adds nothing'
for name in delay hold; do gives 0 '^faults injected: [0-9]* delay$' "$@" --faults $name; done
test_case 'the faults of hosts, and chains'
gives 0 '^faults injected: .*\(pause\|slow\|disk_stall\)' "$@" --faults sick_host
gives 0 '1 held' "$@" --faults dns
set -- "$@" --param workloads=inserts
printf 'local d = require "quorum_driver"; local status = d.status; d.programs[2] = "sh"
function d.status(m) exec { "sh", "-c", "echo >>/data/polls" }; return status(m) end\nreturn d\n' >d.lua
gives 0 '^faults injected: .*disk_full' fuzz --server d.lua --seeds 2 --jobs 1 --faults disk_full --param duration=4
gives 0 '^faults injected: .*\(isolate\|late\)' fuzz --server d.lua --seeds 2 --jobs 1 --faults none --param chains=true \
    --param duration=4
test_case 'faults that cannot be injected are refused'
gives 2 'this fuzzer has no fault update_member' "$@" --faults update_member
gives 2 'faults: cut needs at least two members' "$@" --faults cut --param members=1
gives 2 'expected one of them' "$@" --faults cut --param faults=crash
finish
