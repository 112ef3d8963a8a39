#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# requests.sh PROGRAM: the etcd fuzzer generates all of etcd's API, and its audit can fail.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp -RL "$root/scenarios/swarm" .
cp "$here/schema.lua" "$here/audit.lua" swarm

test_case "the audit"
on_etcd 0 '1 held' run swarm/audit.lua
on_etcd 0 '1 held' run swarm/audit.lua --param flaw=writes
on_etcd 1 'healthy members raise no alarm' run swarm/audit.lua --param flaw=alarm --known shipped
on_etcd 1 'a healthy member answers a request for its alarms' run swarm/audit.lua --param flaw=silence
has 'for its alarms (m.): found alarm list ← [a-z]'
on_etcd 1 'members agree on their accounts' run swarm/audit.lua --param flaw=lost_role
has 'their accounts: found that m. has .*role reader'
on_etcd 1 'for its health (m.): found GET /[a-z].* ← 503 {"health":"false","reason":"RAFT NO LEADER"}' \
    run swarm/audit.lua --param flaw=unhealthy -v
has '^  *\[scenario: .*] expect: .*for its health (mN)$'

test_case "a configuration without the gateway is no finding"
echo 'enable-grpc-gateway: false' >etcd.yml
on_etcd 0 skipped_gateway fuzz -v --seeds 1 --jobs 1 --server-config etcd.yml --faults none --param members=1 \
    --param features=none --param duration=0 --param workloads=

test_case "the sequences reach their states"
on_etcd 0 '1 run: generated requests contended' fuzz --seeds 1 --jobs 1 --faults none -v --param duration=0 \
    --param workloads= --param members=1 --param features=none --param compaction_batch=2 --param objects=key,role \
    --param sequence=generated_requests,overlapping_maintenance --known shipped
has '1 run: other maintenance overlapped'

status=0
python3 "$here/schema.py" "$etcd" >swarm/descriptors.lua || status=$?
if [ $status = 77 ]; then
    echo "skipped: this etcd has no compressed descriptors to compare the schema with"
    exit 77
else
    test_case "the schema is complete"
    gives 0 '1 held' run swarm/schema.lua

    test_case "a missing field or call is noticed"
    sed -i 's/ count_only = "flag",//' swarm/etcd/requests/schema.lua
    gives 1 'RangeRequest.count_only is generated' run swarm/schema.lua
    sed -i '/^  Defragment = /d' swarm/etcd/requests/schema.lua
    gives 1 'Defragment is generated' run swarm/schema.lua
fi
finish
