#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# config.sh PROGRAM: --server-config.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
requires gnuplot
cp "$here/config/etcd.env" "$here/config/etcd.conf.yml" "$here/config/etcd.service" "$here/config/pod.yaml" .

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

echo "case: flags and variables reach the command line, the cluster options and the parameters"
write_case 'c:await_healthy()
  expect(E == 5 and param("election", 1) == 5)
  local command = c:exec({ "cat", "/proc/100/cmdline" }, { on = c[1] }).stdout
  for _, flag in ipairs { "heartbeat-interval=250", "election-timeout=5000", "max-txn-ops=256", "pre-vote=true",
    "backend-batch-interval=50000000ns", "auto-compaction-retention=8", "name=m1" } do
    expect(command:find(flag, 1, true), flag)
  end'
echo 'EnvironmentFile=-/nonexistent/%p.absent' >>etcd.service
: >etcd.absent
configured 0 'did not simulate Type, Restart' etcd.service --program cat
configured 0 'passed the settings as flags' etcd.conf.yml --program cat --server-args --max-wals=3
{ printf '\357\273\277' && sed 's/$/\r/' etcd.env; } >windows.env
configured 0 'applied heartbeat-interval (line 7), election-timeout (line 8)' windows.env --param members=1 --program cat
has 'did not simulate ETCDCTL_API'
has 'etcd ignores snapshot-cuont (line 15)'
! grep overrode out || fail "the scenario sets no option"

test_case "a unit's environment file overrides its Environment="
# shellcheck disable=SC2016 # systemd expands it.
printf '[Service]\nEnvironment=T=3000\nEnvironmentFile=/absent/tuning\nExecStart=/bin/etcd --election-timeout $T\n' >unit
configured 2 'unit:3: EnvironmentFile: found no /absent/tuning' unit
echo T=4000 >tuning
write_case 'c:await_healthy() expect(E == 4)'
configured 0 '1 held' unit

test_case "a member starts from the user's YAML file, with its own identity"
write_case 'c:await_healthy()
  expect(E == 5)
  local file = c[1]:read_file("/etc/etcd/etcd.conf.yml")
  for _, line in ipairs { "heartbeat-interval: 250", "max-txn-ops: 256", "quota-backend-bytes: 0", [[name: "m1"]] } do
    expect(file:find(line, 1, true), line)
  end
  expect(c:exec({ "cat", "/proc/100/cmdline" }, { on = c[1] }).stdout:find("^etcd.%-%-config%-file=[^=]*$"))'
configured 0 'replaced name, data-dir, proxy, auto-tls, peer-client-cert-auth, log-outputs' etcd.conf.yml --program cat

test_case "etcd reads every key that stands for a scenario's option"
write_case 'c:await_healthy() expect(c:client():put("k", "v")) sleep(2)' 'peer_tls = true, auth = true, max_request = 100000,
  commit_interval = 0.2, quota = 1e8, corrupt_check = 60, initial_corrupt_check = true, compact_period = 60,
  compaction_batch = 10, progress_notify = 3, strict_reconfig = false, election = 3'
on_etcd 0 'held' replay case.lua --seed 1 --server-config etcd.conf.yml --at m1@2s --copy /etc/etcd/etcd.conf.yml=member.yml
has '^election-timeout: 3000$' member.yml
has '^auto-compaction-retention: "60000000000ns"$' member.yml
write_case 'c:await_healthy()'
configured 0 '1 held' member.yml
! grep ignores out || fail "etcd does not read a key"

test_case "a key that etcd does not know is reported, and sets no option"
printf 'snapshot-cuont: 5\nnote: {by: me}\npeer-transport-security: {key: x}\nname: a\n---\nelection-timeout: 2000\n' >unknown.yml
write_case 'c:await_healthy() expect(E == 1)'
configured 0 'ignores snapshot-cuont (line 1), note (line 2), peer-key (line 3), a further document' unknown.yml

test_case "a file for another host starts"
cat >other.yml <<'END'
name: b
data-dir: /var/lib/etcd
listen-peer-urls: https://10.1.0.2:2380
listen-client-urls: http://10.1.0.2:2379,http://[::1]:2379,http://127.0.0.1:2379
advertise-client-urls: http://b.example:2379
initial-advertise-peer-urls: https://10.1.0.2:2380
initial-cluster: a=https://a.example:2380,b=https://b.example:2380
initial-cluster-state: existing
peer-transport-security: {cert-file: /pki/b.crt, key-file: /pki/b.key, trusted-ca-file: /pki/ca.crt}
log-outputs: [/var/log/etcd/etcd.log]
END
configured 0 '1 held' other.yml --param members=1

echo "case: a scenario's own option wins, with a note"
write_case 'c:await_healthy() expect(E == 2)' 'election = 2'
configured 0 'the scenario overrode election-timeout' etcd.env --param members=1

echo "case: errors have a line and a cause"
refuses '2: snapshot-cuont: etcd .* not defined' 'ETCD_NAME=a\nETCD_OPTS=--snapshot-cuont=5\nETCD_MAX_WALS=3'
refuses '1: backend-batch-interval: .*cannot unmarshal' 'backend-batch-interval: 5s'
refuses '1: auto-compaction-retention: .*cannot unmarshal' 'auto-compaction-retention: 1'
refuses '[12]: .*local name .*one' 'name: one\ninitial-cluster: two=http://10.0.0.1:2380'
refuses '3: listen-peer-urls: .*TLS' 'peer-cert-file: a.crt\npeer-key-file: a.key\nlisten-peer-urls: https://10.0.0.1:2380'
refuses '2: ExecStart: expected etcd itself' '[Service]\nExecStart=/bin/sh start.sh'
refuses '1: found an alias before the end' 'a: &a [*a]'
refuses '1: election-timeout: etcd .* invalid value "1s"' 'ETCD_ELECTION_TIMEOUT=1s'
refuses '2: election-timeout: .* 5 times' 'heartbeat-interval: 100\nelection-timeout: 200'
refuses '1: auto-compaction-mode: .*daily' 'auto-compaction-mode: daily'
refuses '2: ETCD_NAME: found an unclosed quote' '# Comment\nETCD_NAME="a\nETCD_DEBUG=1'
refuses '2: invalid YAML' 'name: a\n  data-dir: b'
refuses '1: config-file: .* pass that file' 'ETCD_CONFIG_FILE=/etc/etcd.yml'
refuses '2: found a Kubernetes StatefulSet' 'apiVersion: apps/v1\nkind: StatefulSet'
refuses '2: found no container whose command' 'kind: Pod\nspec: {containers: [{command: [sh, -c, etcd]}]}'
refuses '1: election-timeout: .*cannot unmarshal string' 'election-timeout: "1000"'
refuses '2: max-wals: found both a flag and its variable' 'ETCD_MAX_WALS=3\nDAEMON_ARGS=--max-wals=3'
refuses '1: pre-vote: etcd .* refuses' 'DAEMON_ARGS="--pre-vote false"'
refuses '2: log-level: etcd .* refuses' 'logger: zap\nlog-level: verbose'
refuses '2: max-wals: etcd .* invalid value "many"' \
    "kind: Pod\\nspec: {containers: [{command: [etcd, --max-wals=\$(N)], env: [{name: N, value: many}]}]}"
refuses '1: found no setting' '# Comment'
configured 2 'absent: No such file' absent
gives 3 'does not read snapshot-cuont (line 15)' run case.lua --server-config etcd.env

echo "case: kubeadm's pod survives a power loss, but not without syncs"
set -- run "$root/scenarios/servers/claims" --claim several.at-once --jobs 1
on_etcd 0 'did not simulate image, livenessProbe' "$@" --seeds 1 --server-config pod.yaml --param members=3
sed 's/- etcd$/&\n    - --unsafe-no-fsync/' pod.yaml >unsafe.yaml
on_etcd 1 'applied unsafe-no-fsync (line 12)' "$@" --seed 1 --fail-fast --server-config unsafe.yaml --param members=3 -v
has 'faults injected:.* power'
has 'replay .* --server-config unsafe.yaml .*,config+'

echo "case: a campaign resumes after a new comment, but not with other settings"
configured 0 '1 held' etcd.env --param members=1 --db results.db
echo '# Comment' >>etcd.env
gives 0 '1 held' run --db results.db --resume
echo ETCD_MAX_WALS=3 >>etcd.env
gives 2 'config' run --db results.db --resume

echo "case: a bundle reads the file only if its reader names it"
mkdir study
echo 'experiment "e" { seeds = 1, cluster = { members = 1 }, run = function(c) c:await_healthy() record("E", E) end }' >study/e.lua
on_etcd 0 '1 held' sweep study/e.lua --server-config etcd.env --param members=1 --strict -o figures --jobs 1
gives 0 '' bundle figures -o bundle.tar.gz
on_etcd 2 'the bundle was made with --server-config' verify bundle.tar.gz
on_etcd 0 '1 matched' verify bundle.tar.gz --server-config etcd.env --jobs 1
finish
