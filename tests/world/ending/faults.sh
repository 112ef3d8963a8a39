#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# faults.sh PROGRAM CC: reports count faults, and a fault or an option that does nothing says so.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/on_kv.sh"

on_kv 0 '^faults injected: 1 crash, 2 pause, 1 storm$' \
    'm:pause() sleep(1) m:resume() m:pause() m:crash() m:restart() c:network { latency = 5*ms }' --json r.json --html r.html --db r.db
has '"link change": 1' r.json
"$faultline" report r.db -o stored.html
for page in r.html stored.html; do has '1 crash, 2 pause, 1 storm' $page; done

on_kv 3 'note: a disk was set to fail or be full, but no operation failed' \
    'm:disk { error = { write = 1 } } sleep(1) m:disk { error = { write = 0 } }' -v
has '^faults injected: 1 disk_error$'
on_kv 0 '1 held' 'm:disk { error = { write = 1 } } cli:put("k", "v") m:disk { error = { write = 0 } } expect(cli:put("k", "v"))'
! grep -q 'no operation failed' out || fail "the disk fault had an effect"

# Bit rot needs synced data, and a power loss concerns only the disk.
tools='--program /bin/sh --program /bin/mkdir'
echo 'scenario "rot" { seeds = 1, arms = { "bit rot" }, run = function(c)
  c:exec({ "sh", "-c", "echo text >/data/young" }, { on = c[1] })
  c[1]:disk { file = "/young", rot = 50 }
end }' >rot.lua
# shellcheck disable=SC2086
gives 1 'faults not injected: bit rot' run rot.lua --server d.lua $tools
has '^warning: bit rot flipped nothing'

write_case 'expect(c:client():put("k", "v"))'
gives 0 '1 held' run case.lua --server d.lua
gives 3 'no fault took effect in any run' fuzz case.lua --server d.lua --junit r.xml --db idle.db
has 'type="not judged"' r.xml
gives 3 'not judged' merge idle.db -o merged.db
gives 3 'not judged' fuzz case.lua
gives 2 'faults: found no scenario that calls c:app' fuzz case.lua --server d.lua --faults crash,pause
gives 2 'partition needs at least two members' fuzz --server d.lua --seed 1 --param faults=partition
# Both options take the same names, also the earlier ones. An error offers only the current ones.
for list in disk_stall,skew disk,clock; do
    gives 0 'faults injected: .*skew.*disk_stall' fuzz --server d.lua --seed 1 --param faults=$list
    mv out $list
done
is 'faults under their earlier names' "$(grep injected disk_stall,skew)" "$(grep injected disk,clock)"
gives 2 'expected one of .* disk_stall, .* skew,' fuzz --server d.lua --seed 1 --param faults=stalls
! grep -qE 'expected one of.* (piece|ruin|disk|clock),' out || fail "the error offers an earlier or unusable name"

plain='--seed 1 --param features=none --param workloads=registers --param triggered=false --param ending=none'
fuzzer() {
    want=$1 text=$2
    shift 2
    # shellcheck disable=SC2086
    on_etcd "$want" "$text" fuzz $plain "$@"
}
fuzzer 0 '^faults injected: [0-9]* crash$' --faults crash --param members=1
fuzzer 2 'no script uses the parameter "fault"' --param fault=crash
fuzzer 2 'no script uses the parameter "feature"' --param feature=tls
fuzzer 2 'found no --param upgrade' --param downgrade=true
fuzzer 2 'disk_error needs at least three members' --param members=1 --param faults=disk_error,disk_full
fuzzer 2 'disk_failure exists only in' --param members=3 --param faults=disk_failure,replace
fuzzer 0 'faults injected: .*skew' --param members=1 --param faults=clock
fuzzer 3 'faults injected: none' --param members=3 --param faults=crash --param duration=2 -v
# After etcd has exited on a disk error, its machine reboots.
fuzzer 0 'which is allowed: its disk returned an error' --param members=3 --param faults=disk_full
count() { sed -n "s/^faults injected:.* \([0-9]*\) $1.*/\1/p" out; }
is 'power losses' "$(count disk_full)" "$(count power_off)"
finish
