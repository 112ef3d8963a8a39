#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# commands.sh PROGRAM: every command takes the server options, and results identify the binary.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
export CI=true # The console then has the whole replay line.

write_case 'local cli = c:client() cli:put("a", 1) cli:put("k", "v") sleep(0.3) expect(cli:get("k") == "w")'
on_etcd 1 'server-build 3\.[0-9.]*+[0-9a-f]\{12\}' run case.lua --json r.json --html r.html --db r.db \
    --server-args '--snapshot-count 100'
has "$(sha256sum "$etcd" | cut -d' ' -f1)" r.json
line=$(grep -m 1 ' replay case.lua' out)
status=0
PATH=${faultline%/*}:$PATH sh -c "$line -v --disks disks --html run.html --trace run.trace" >out 2>&1 || status=$?
[ $status = 1 ] || fail "the replay line: status $status"
has 's  m1  *log .*--snapshot-count 100'
has 's  m1  *log .*became leader'
! grep -q 'another binary' out || fail "a warning about the same binary"
gives 0 'became leader' trace run.trace --kind log
"$faultline" report r.db -o again.json >out 2>&1 || true
has 'server-build' again.json
"${etcd}ctl" snapshot status disks/m1/etcd/member/snap/db -w json >out 2>&1 || fail "etcdctl on --disks"
has '"revision":3'
on_etcd 1 'recorded with another binary' replay case.lua --seed 1 --server-build 3.0.0+0123456789ab
on_etcd 1 ' actions → ' shrink case.lua --seed 1 -o small.lua --jobs 1
on_etcd 1 '^expect' replay small.lua --seed 1

# Members that start together must not read the same wall clock, from which etcd seeds its timeouts.
write_case '' 'members = 3'
on_etcd 0 held replay case.lua --seed 1 -v
for member in 1 2 3; do
    sed -n "s/.* m$member  *log .*00:00:00\.\([0-9]\{4\}\).*/\1/p" out | head -n 1
done | sort -u | wc -l | grep -qx 3 || fail "the members' first timestamps agree to within 0.1 ms"

write_case 'expect(c:client():put("k", "v"))'
on_etcd 0 '1 held' run case.lua --verify
on_etcd 3 'no fault took effect' fuzz case.lua --seeds 1
on_etcd 0 '1 held' fuzz case.lua --seeds 1 --faults none
for shard in 1 2; do on_etcd 0 '1 held' run case.lua --seeds 2 --shard $shard/2 --db $shard.db; done
"$faultline" merge 1.db 2.db -o all.db >out 2>&1 || fail "merging two shards"
{ cat "$etcd" && echo; } >other
chmod +x other
gives 0 '1 held' run case.lua --seeds 2 --shard 2/2 --db other.db --server etcd --server-binary ./other
gives 2 'server-b' merge 1.db other.db -o mixed.db
echo 'experiment "e" { grid = { n = { 1 } }, seeds = 2, cluster = { members = 1 },
  run = function(c) record("revision", c:client():put("k", "v")) end }' >experiment.lua
on_etcd 0 '1 held' sweep experiment.lua --tables -o tables
gives 0 'tables.tar.gz' bundle tables
on_etcd 0 '2 of 2' verify tables.tar.gz
set -- run case.lua --db resumed.db --resume-or-start --server etcd --server-binary named=other
for _ in 1 2; do gives 0 '1 held' "$@"; done
echo >>other
gives 2 'another campaign' "$@"
finish
