#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# config.sh PROGRAM: --server-config.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/config/etcd.env" "$here/config/etcd.conf.yml" "$here/config/pod.yaml" .

# configured STATUS PATTERN FILE [OPTION…]
configured() {
    status=$1 pattern=$2
    shift 2
    on_etcd "$status" "$pattern" run case.lua --jobs 1 --server-config "$@"
}

# refuses PATTERN LINES
refuses() {
    printf '%b\n' "$2" >bad
    configured 2 "--server-config: bad:$1" bad
}

echo "case: each format reaches the command line, the cluster options and the parameters"
write_case 'c:await_healthy()
  expect(E == 5 and param("election", 1) == 5)
  local command = c:exec({ "cat", "/proc/100/cmdline" }, { on = c[1] }).stdout
  for _, flag in ipairs { "heartbeat-interval=250", "election-timeout=5000", "max-txn-ops=256", "pre-vote=true",
    "backend-batch-interval=50000000ns", "auto-compaction-retention=8", "name=m1" } do
    expect(command:find(flag, 1, true), flag)
  end'
configured 0 'replaced name, data-dir, proxy, auto-tls, peer-client-cert-auth, log-outputs' etcd.conf.yml --program cat
{ printf '\357\273\277' && sed 's/$/\r/' etcd.env; } >windows.env
configured 0 'applied heartbeat-interval (line 7), election-timeout (line 8)' windows.env --program cat
has 'did not simulate ETCDCTL_API'
! grep overrode out || fail "the scenario sets no option"

echo "case: a scenario's own option wins, with a note"
write_case 'c:await_healthy() expect(E == 2)' 'election = 2'
configured 0 'the scenario overrode election-timeout' etcd.env

echo "case: errors have a line and a cause"
refuses '2: snapshot-cuont: etcd .* not defined' 'name: a\nsnapshot-cuont: 5\nmax-wals: 3'
refuses '1: election-timeout: etcd .* invalid value "1s"' 'ETCD_ELECTION_TIMEOUT=1s'
refuses '2: election-timeout: .* 5 times' 'heartbeat-interval: 100\nelection-timeout: 200'
refuses '1: auto-compaction-mode: .*daily' 'auto-compaction-mode: daily'
refuses '2: ETCD_NAME: found an unclosed quote' '# Comment\nETCD_NAME="a\nETCD_DEBUG=1'
refuses '2: invalid YAML' 'name: a\n  data-dir: b'
refuses '1: config-file: .* pass that file' 'ETCD_CONFIG_FILE=/etc/etcd.yml'
refuses '2: found a Kubernetes StatefulSet' 'apiVersion: apps/v1\nkind: StatefulSet'
refuses '2: found no container whose command' 'kind: Pod\nspec: {containers: [{command: [sh, -c, etcd]}]}'
refuses '1: election-timeout: found a string' 'election-timeout: "1000"'
refuses '2: max-wals: found both a flag and its variable' 'ETCD_MAX_WALS=3\nDAEMON_ARGS=--max-wals=3'
refuses '1: pre-vote: etcd .* refuses' 'DAEMON_ARGS="--pre-vote false"'
refuses '2: log-level: etcd .* refuses' 'logger: zap\nlog-level: verbose'
refuses '2: max-wals: etcd .* invalid value "many"' \
    "kind: Pod\\nspec: {containers: [{command: [etcd, --max-wals=\$(N)], env: [{name: N, value: many}]}]}"
refuses '1: found no setting' '# Comment'
configured 2 'absent: No such file' absent
gives 2 'without --server' run case.lua --server-config etcd.env

echo "case: kubeadm's pod survives a power loss, but not without syncs"
set -- run "$root/scenarios/servers/claims" --claim several.at-once --jobs 1
on_etcd 0 'did not simulate image, livenessProbe' "$@" --seeds 1 --server-config pod.yaml
sed 's/- etcd$/&\n    - --unsafe-no-fsync/' pod.yaml >unsafe.yaml
on_etcd 1 'applied unsafe-no-fsync (line 12)' "$@" --seeds 3 --fail-fast --server-config unsafe.yaml
has 'faults injected:.* power'
has 'replay .* --server-config unsafe.yaml .*,config+'

echo "case: a campaign resumes after a new comment, but not with other settings"
configured 0 '1 held' etcd.env --db results.db
echo '# Comment' >>etcd.env
gives 0 '1 held' run --db results.db --resume
echo ETCD_MAX_WALS=3 >>etcd.env
gives 2 'config' run --db results.db --resume

echo "case: a bundle reads the file only if its reader names it"
mkdir study
echo 'experiment "e" { trials = 1, cluster = { members = 1 }, run = function(c) c:await_healthy() record("E", E) end }' >study/e.lua
on_etcd 0 '1 held' sweep study/e.lua --server-config etcd.env -o figures --jobs 1
gives 0 '' bundle figures -o bundle.tar.gz
on_etcd 2 'the bundle was made with --server-config' verify bundle.tar.gz
on_etcd 0 '1 matched' verify bundle.tar.gz --server-config etcd.env --jobs 1
finish
