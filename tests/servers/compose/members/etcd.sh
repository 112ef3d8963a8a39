#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: services that run etcd become the members.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../common.sh"
etcd_image

# cluster SIZE KEYS [FLAGS]: writes compose.yaml, with member N on line N + 1. @ stands for the member's name.
cluster() {
    peers=$(seq "$1" | sed 's|.*|e&=http://e&:2380|' | paste -s -d ,)
    echo 'services:' >compose.yaml
    for n in $(seq "$1"); do
        echo "  @: {image: 'etcd:debian', $2, command: 'etcd --name @ --data-dir /db --initial-cluster $peers" \
            "--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://@:2380" \
            "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://@:2379 ${3:-}'}" |
            sed "s/@/e$n/g" >>compose.yaml
    done
}

# checks STATUS PATTERN ARGUMENT…
checks() { gives "$@" --server etcd --images images --seeds 1 --jobs 1; }

# outage KIND STATUS PATTERN [OPTION…]: the fuzzer without its random faults.
outage() {
    ending=$1 wanted=$2 text=$3
    shift 3
    checks "$wanted" "$text" fuzz compose.yaml --param duration=0 --param ending="$ending" --param audit=none "$@"
}

volume='volumes: ["./@:/db"]'

echo "case: a sound deployment that looks unusual"
checks 0 'are the services file, child, late ' run "$here/unusual.lua" --compose "$here/unusual.yaml" -v
has 'needs 5 members, but the Compose file has 3'
has 'needs another cluster.snapshot_entries'
has 'needs c:add_member'

echo "case: data outside a volume survives a power loss, but no new container"
cluster 1 'volumes: ["./@:/db2"]'
outage blackout 0 '^  held'
outage redeploy 1 'compose.yaml:2: e1 (m1): its data folder /db is on no volume'
replays 1 'is on no volume'

echo "case: shrink and --exhaust"
cat >case.lua <<'END'
scenario "x" { run = function(c)
  c:await_healthy()
  c:explore()
  c:client():put("key", "value")
  c:explore(false)
  if param("recreate", false) then c[1]:recreate() end
end }
END
[ "${FAULTLINE_DEEP:-}" != 1 ] || gives 1 '^-- Shrunk from' shrink case.lua --compose compose.yaml --server etcd \
    --images images --seed 1 --param recreate=true
checks 0 'steps survived' run case.lua --compose compose.yaml --exhaust crash

echo "case: other ways to lose the data"
cluster 1 'volumes: [/db]'
outage redeploy 1 'is on an anonymous volume'
cluster 1 'tmpfs: [/db]'
outage blackout 1 'is on a tmpfs'
cluster 1 "$volume, entrypoint: [sh, -c, 'rm -rf /db/member; \$\$*; exit', sh]"
outage blackout 1 'was emptied by its entry script'

echo "case: a setting is a cause only after the fault that makes it matter"
cluster 1 "$volume, environment: [ETCD_UNSAFE_NO_FSYNC=true]"
outage blackout 1 'it runs with --unsafe-no-fsync'
echo 'scenario "x" { run = function(c) c:await_healthy() c[1]:crash() c[1]:restart() expect(false) end }' >case.lua
checks 1 '^expect: ' run case.lua --compose compose.yaml
! grep 'no-fsync' out || fail "a crash was blamed on the missing syncs"
cluster 3 "$volume" --force-new-cluster
outage redeploy 1 'it restarted with --force-new-cluster.*; likewise e2, e3'

test_case "a missing sync names the line of its variable, before any power loss"
cluster 1 "$volume, environment: *variables"
sed -i '1i x-variables: \&variables\n  TZ: UTC\n  ETCD_UNSAFE_NO_FSYNC: "true"' compose.yaml
outage none 1 '^likely cause: compose.yaml:3: e1 (m1): it runs with --unsafe-no-fsync'

test_case "a data folder that cannot be written"
cluster 1 'volumes: ["./@:/db:ro"]'
outage none 1 '^likely cause: compose.yaml:2: e1 (m1): its data folder /db is mounted read-only'
! grep ' never: ' out || fail "missed states precede the finding"
cluster 1 'read_only: true'
outage none 1 '^likely cause: compose.yaml:2: .* read_only forbids writing'
cluster 1 "$volume, read_only: true" --name=other
outage none 1 'm1 exited unexpectedly'
! grep '^likely cause' out || fail "a writable volume was blamed"
test_case ''

echo "case: the claims on five members"
cluster 5 "$volume"
checks 0 '^majority.recovers .* held' run "$root/scenarios/servers/claims" --compose compose.yaml --claims \
    --claim majority.recovers

echo "case: a deployment's bootstrap is measured and drawn"
cluster 3 "$volume"
checks 0 '^Bootstrap: late start  [0-9.]* s' run "$root/scenarios/servers/claims/modes.lua" --compose compose.yaml --brief \
    --scenario 'one member starts long before the others' --html page.html
has 'class="a-failed"' page.html

echo "case: separate clusters"
cluster 2 "$volume" --initial-cluster=@=http://@:2380
outage none 1 '^bootstrap: split brain'
has '^likely cause: .*founded another cluster'

echo "case: a member that cannot start, or cannot be reached"
cluster 1 "$volume" --name=other
outage none 1 'm1 exited unexpectedly.*m1 is the service e1'
cluster 1 "$volume" --listen-client-urls=http://127.0.0.1:2379
outage none 1 'its listen-client-urls has no address'

echo "case: a run that holds notes a WAL on no volume and a local advertised URL"
cluster 1 "$volume" '--wal-dir /wal --advertise-client-urls http://localhost:2379'
outage none 0 'compose.yaml:2: e1 (m1): .* lose its data in /wal'
has 'compose.yaml:2: e1 (m1): its advertise-client-urls is only local'

echo "case: a redeployment reruns an awaited job"
cluster 1 "$volume, depends_on: {init: {condition: service_completed_successfully}}"
echo '  init: {image: "etcd:debian", command: rm -rf /db/member, volumes: ["./e1:/db"]}' >>compose.yaml
outage redeploy 1 'its data folder /db was empty after a restart'

echo "case: members without a common network"
cluster 2 "$volume, networks: [@]" --initial-cluster=@=http://@:2380
echo 'networks: {e1: {}, e2: {}}' >>compose.yaml
outage none 1 'compose.yaml:2: e1 on e1 shares no network with compose.yaml:3: e2 on e2'

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    echo "case: a voter whose script exits before etcd starts"
    cluster 3 "$volume"
    sed -i '4s/command:/entrypoint: [sh, -c, exit], &/' compose.yaml
    outage none 1 'is a voter of the cluster.*compose.yaml:4: e3'
fi

echo "case: a user who may not write the data folder"
cluster 1 'volumes: [/db], user: "1001"'
outage none 1 'denied access to /db.*(compose.yaml:2)'

echo "case: a short election timeout"
cluster 1 "$volume" '--heartbeat-interval 10 --election-timeout 50'
outage redeploy 0 'compose.yaml:2: e1 (m1): its election timeout is only 50 ms'

echo "case: without --server, without members, and with flags from elsewhere"
cluster 1 "$volume"
gives 0 'add --server etcd' fuzz compose.yaml --images images --seeds 1 --faults none --param duration=0
outage none 2 'remove --server-args' --server-args --pre-vote
echo 'services: {idle: {image: "etcd:debian", command: sleep 9, x-faultline: {member: true}}}' >compose.yaml
outage none 2 'compose.yaml:1: idle: it has member: true, but did not start etcd'

echo "case: a password"
with_password() {
    cluster 1 "$volume, x-faultline: {$1}" --bcrypt-cost=4
    cat >>compose.yaml <<'END'
  users:
    image: etcd:debian
    environment: [ETCDCTL_ENDPOINTS=e1:2379]
    command: sh -exc 'etcdctl user add root:${SECRET}; etcdctl auth enable'
END
}
export SECRET=opensesame
with_password "client: {user: root, password: '\${SECRET}'}"
outage blackout 0 '^  held' --json report.json
gives 0 'user add root' replay compose.yaml --server etcd --images images --seed 1 --param duration=0 -v
! grep "$SECRET" out report.json || fail "a report has the password"
with_password 'client: {password: mistaken}'
outage none 2 'etcd refuses the user or password'
with_password 'member: true'
outage none 2 'etcd demands a login'

if command -v openssl >/dev/null; then
    echo "case: a client certificate, which is younger than the default date"
    mkdir tls
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=e1 -addext subjectAltName=IP:127.0.0.1 \
        -keyout tls/key.pem -out tls/cert.pem 2>/dev/null
    mounts='volumes: ["./@:/db", "./tls:/tls:ro"]'
    flags='--listen-client-urls https://0.0.0.0:2379 --cert-file /tls/cert.pem --key-file /tls/key.pem'
    flags="$flags --client-cert-auth --trusted-ca-file /tls/cert.pem"
    cluster 1 "$mounts, x-faultline: {client: {cert: /tls/cert.pem, key: /tls/key.pem}}" "$flags"
    outage redeploy 0 '^  held'
    cluster 1 "$mounts" "$flags"
    outage none 2 "refuses Faultline's client"
fi
finish
