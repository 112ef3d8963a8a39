#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# clients.sh PROGRAM: the rows of the table, and the controllers and lease holders of a described cluster.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"
cp "$here"/operators/*.* .

# flowing PATTERN: the output has this text, wherever its lines break.
flowing() { tr -s ' \n' ' ' <out | grep -q -- "$1" || fail "expected \"$1\""; }
dies() { gives "$@" --filter machine --seeds 3 --jobs 1 --json r.json; }

test_case "each row names its fault, and both roles get both faults"
gives 0 '^A follower crashes  *0 s  *0 %' run scenarios/failures/modes.lua --brief --seeds 3 --jobs 1
has '^A follower loses power  *0 s  *3[0-9] %'
has '^The leader crashes  *[12]\.[0-9] s[ ().0-9]* 1\?[0-9] %'
has '^The leader loses power  *[12]\.[0-9] s[ ().0-9]* [34][0-9] %'
has '^Bootstrap: late start'

test_case "a client with keepalive leaves a dead member after 10 s"
gives 0 '1 held' run dead-member.lua

test_case "a distribution selects the local member, and the dead machine's controllers count apart"
dies 0 'API servers use their local member (assumed for Talos)' run --cluster talos.yaml
has '^the built-in core, 3 members; API servers use their local member'
has '^A follower loses power  *0 s  *0  *0 % .* 0 %  *2 s$'
metric controllers_on_failed_share 0.33 0.34
flowing 'Those on a dead machine are lost with it, and are not counted'
dies 0 'their local member (assumed for kubeadm)' run --cluster first-node.yaml --param members=3

test_case "a TTL must outlast the 7 s for which a renewal waits for a dead leader"
gives 0 '^The leader loses power .* 0 %  *1[05] s$' run --cluster talos.yaml --filter 'leader loses' --seeds 1

test_case "the API server's own list of members prevails over the distribution"
printf 'kube-apiserver-arg:\n  - etcd-servers=https://a:2379,https://b:2379\n' >external.yaml
gives 0 'stated: API servers (external.yaml:2)' run --cluster external.yaml --filter stalls
has 'API servers use all members;'

test_case "with all members, few controllers give up, and a line explains each alarming column"
describe 'kubernetes = { endpoints = "all" }'
dies 0 '^A follower loses power  *0 s  *0  *33 % .* none$' run --cluster d.lua
metric controllers_lost_share 0 0.24
metric controllers_on_failed_share 0 0
flowing 'Controllers give up their leadership after 10 s'
flowing 'a holder waits for a dead machine for ever, so no TTL is safe; try load.keepalive'

test_case "the controllers' deadline is read, and saves them"
gives 0 '^A follower crashes  *0 s  *0  *33 % .* 33 %' run --cluster k3s.yaml --filter 'follower crashes' --seeds 1
gives 0 '^A follower crashes  *0 s  *0  *33 % .* 0 %' run --cluster k3s-patient.yaml --filter 'follower crashes' --seeds 1
has 'stated: renew deadline (k3s-patient.yaml:4)'
head -n 4 k3s-patient.yaml >half.yaml
gives 0 'but the scheduler still has 10 s' run --cluster half.yaml --filter stalls
printf 'kind: ClusterConfiguration\nscheduler:\n  extraArgs: {leader-elect-renew-deadline: 1m}\ncontrollerManager:
  extraArgs:\n  - {name: leader-elect-renew-deadline, value: 45s}\n' >kubeadm.yaml
gives 0 'controllers give up after 45 s$' run --cluster kubeadm.yaml --filter stalls

test_case "the advice tries a longer deadline, and the local members"
describe 'objectives = { controllers_lost_share = 0 }'
ends 1 sweep --cluster d.lua --seeds 4 --jobs 1 --param changes=single --filter 'change=' --json r.json
is "the cures" "a renew deadline of 30 s for the controllers" "$(python3 -c 'import json
for point in json.load(open("r.json"))["scenarios"]:
    if point["metrics"]["objectives_missed"]["max"] == 0:
        print(*(name[8:] for name in point["metrics"] if name.startswith("change: a")), end="")')"
has 'change: API servers that use only their local member' r.json

test_case "a mistake in the description"
describe 'kubernetes = { endpoints = "some" }'
ends_saying 2 'd.lua:2: kubernetes.endpoints' run --cluster d.lua
finish
