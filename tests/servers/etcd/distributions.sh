#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# distributions.sh PROGRAM: --server-config with the files of Kubernetes distributions.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
cp "$here"/config/k*.y*ml "$here/config/talos.yaml" .

has_no_secret() { ! grep -l SECRET "$@" || fail "a secret was written"; }

# on_core FILE HEARTBEAT ELECTION
on_core() {
    write_case "c:await_healthy() expect(param('heartbeat', 0) == $2 and E == $3)"
    gives 0 '1 held' run case.lua --jobs 1 --server-config "$1"
    has_no_secret out
}

# starts_with FILE FLAG…: the command line of a real member matches each. After "!", it does not.
starts_with() {
    file=$1
    shift
    write_case 'c:await_healthy()
      local command = c:exec({ "cat", "/proc/100/cmdline" }, { on = c[1] }).stdout
      for absent, flag in param("flags", ""):gmatch "(!?)(%S+)" do
        expect(not command:find(flag, 1, true) == (absent == "!"), flag)
      end'
    rm -f r.db
    on_etcd 0 '1 held' run case.lua --jobs 1 --program cat --server-config "$file" --param "flags=$*" --db r.db --html r.html
    has_no_secret out r.db r.html
}

# refuses PATTERN LINES
refuses() {
    printf '%b\n' "$2" >bad
    gives 2 "--server-config: bad:$1" run case.lua --server-config bad
    has_no_secret out
}

test_case "a core gets the user's timeouts"
on_core k3s.yaml 0.5 4
has 'does not read snapshot-cuont (line 12) as written'
on_core kubeadm-v1beta3.yaml 0.2 2.4
on_core kubeadm-v1beta4.yaml 0.3 3
on_core talos.yaml 0.1 6
on_core kubespray.yml 0.25 7

test_case "each distribution has its own defaults"
printf 'server: https://192.0.2.1:9345\ntoken: SECRET\ncni: cilium\n' >rke2.yaml
on_core rke2.yaml 0.5 5
echo 'kind: ClusterConfiguration' >kubeadm.yaml
on_core kubeadm.yaml 0.1 1
echo 'etcd_deployment_type: host' >etcd.yml
on_core etcd.yml 0.25 5

test_case "one argument needs no list, and a drop-in may append"
printf 'etcd-arg: heartbeat-interval=200\netcd-arg+: [election-timeout=2000]\n' >drop-in.yaml
on_core drop-in.yaml 0.2 2

test_case "etcd's own file stays one, whatever else it has"
printf 'name: a\ntoken: b\nelection-timeout: 2000\n' >own.yml
on_core own.yml 0.1 2

test_case "Talos's file may hold large manifests"
{ echo 'cluster: {etcd: {extraArgs: {election-timeout: 2000}}}' && yes '# A line of a manifest' | head -n 9000; } >large.yaml
on_core large.yaml 0.1 2

test_case "etcd gets the settings and the defaults, as its version spells them"
starts_with k3s.yaml heartbeat-interval=500 election-timeout=4000 max-txn-ops=256 notify-interval=5000000000ns \
    peer-cert-file '!cuont'
has 'took the defaults of k3s or RKE2'
has 'applied election-timeout (line 9), max-txn-ops (line 10), heartbeat-interval (default)'
has 'etcd ignores snapshot-cuont (line 12)'
has 'replaced listen-client-urls'
starts_with kubeadm-v1beta3.yaml heartbeat-interval=200 election-timeout=2400 heck=true
! grep overrode out || fail "etcd rounds the timeout as well"
starts_with kubeadm-v1beta4.yaml heartbeat-interval=300 election-timeout=3000 '!heck=true'
starts_with talos.yaml election-timeout=6000 quota-backend-bytes=8589934592
starts_with kubespray.yml election-timeout=7000 snapshot-count=20000 auto-compaction-retention=8

test_case "a default takes part in etcd's own check"
echo 'etcd-arg: [election-timeout=1000]' >short.yaml
on_etcd 2 'short.yaml:1: .*5 times' run case.lua --server-config short.yaml
gives 2 '1000 ms with a heartbeat of 500 ms' run case.lua --server-config short.yaml

test_case "an unknown flag stops kubeadm's etcd"
sed 's/heartbeat-interval/hartbeat/' kubeadm-v1beta3.yaml >typo.yaml
on_etcd 2 'typo.yaml:11: hartbeat: .*not defined' run case.lua --server-config typo.yaml

test_case "a file that configures no member is refused"
refuses '2: datastore-endpoint: the datastore is external' 'token: SECRET\ndatastore-endpoint: postgres://a:SECRET@db'
refuses '2: etcd.external: etcd is external' 'kind: ClusterConfiguration\netcd: {external: {endpoints: [a]}}'
refuses '1: machine.type: a worker' 'machine: {type: worker, token: SECRET}'
refuses '1: found a Kubernetes JoinConfiguration' 'kind: JoinConfiguration\ntoken: SECRET'
refuses '2: found a Kubernetes object of another kind' 'cluster-init: true\nkind: K10SECRET::server:SECRET'

test_case "a file from which nothing is taken is refused"
refuses '1: found no setting that etcd 3.4 to 3.7 reads' 'replicaCount: 3\nauth: {password: SECRET}'
on_etcd 2 'bad:1: found no setting that etcd reads' run case.lua --server-config bad
has_no_secret out

test_case "errors name the place, but not its text"
refuses '1: etcd-arg: expected NAME=VALUE' 'etcd-arg: [SECRET]'
refuses '1: etcd-arg: expected the name of a setting' 'etcd-arg: ["token SECRET="]'
refuses '1: etcd_election_timeout: .*no template' 'etcd_election_timeout: "{{ SECRET }}"'
refuses '3: found a second configuration' 'token: SECRET\n---\ntoken: SECRET'

test_case "a file without members gets a note about the size"
printf '[Service]\nExecStart=/usr/bin/etcd --name=solo --data-dir=/var/lib/etcd\n' >solo.service
echo 'scenario "three" { seeds = 1, run = function(c) c:await_healthy() end }' >three.lua
gives 0 'lists no members, so 3 were assumed' run three.lua --server-config solo.service
on_etcd 0 'lists no members, so 3 were assumed' run three.lua --server-config solo.service

test_case "the timeout of k3s misses an objective of 3 s"
echo 'return { objectives = { write_gap = 3*s } }' >gap.lua
gives 1 'writes stop for (at most 3.0 s): missed' run --cluster gap.lua --server-config rke2.yaml --filter 'leader loses' --seeds 1 --jobs 1
has_no_secret out
finish
