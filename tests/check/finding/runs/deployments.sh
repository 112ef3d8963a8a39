#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# deployments.sh PROGRAM COMPILER: pairs for the findings about etcd's files and clients, Compose files and manifests, which need an image.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../../../servers/compose/common.sh"
# shellcheck source=tests/check/finding/runs/common.sh
. "$here/common.sh"
flock "$DEBS" sh "$root/scenarios/compose/etcd/image.sh" images/etcd.tar
write='c:await_healthy(); expect(c:client():put("k", "v"))'

# --- Compose files ---

# composes SCRIPT KEYS BODY
composes() {
    echo "services: {app: {image: 'etcd:debian', entrypoint: [sh, -c, '$1'], $2}}" >compose.yaml
    replay "local app = c:compose('compose.yaml').app; $3" '' --images images
}
pair 'is not healthy, because it has exited' composes 'sleep 3' 'sleep 1d' 'healthcheck: {test: "true", interval: 1s}' 'sleep(5)'

mkdir -p commands/main
commands() {
    printf '#!/bin/sh\n%s\nexit %s\n' "${2:-}" "$1" >commands/main/serial_driver_case
    chmod +x commands/main/serial_driver_case
    cp "$root/scenarios/compose/sdk/usr/lib/sdk.sh" .
    echo "services: {app: {image: 'etcd:debian', entrypoint: [sh, -c, '. /sdk.sh; setup_complete; sleep 1d'],
        volumes: ['./commands:/opt/antithesis/test/v1:ro', './sdk.sh:/sdk.sh:ro']}}" >compose.yaml
    "$faultline" replay compose.yaml --images images --seed 1 --faults none --param duration=1s
}
pair 'exited with status' commands 4 0
pair 'exited with status.*after' commands 4 0 'echo broken'

# members EDIT COUNT: a cluster of etcd. The edit applies to the Compose file, which has member N on line N + 1.
members() {
    peers=$(seq "$2" | sed 's|.*|e&=http://e&:2380|' | paste -s -d ,)
    {
        echo 'services:'
        for name in $(seq -f e%g "$2"); do
            echo "  $name: {image: 'etcd:debian', volumes: ['./$name:/db'], command: 'etcd --name $name --data-dir /db" \
                "--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$name:2380" \
                "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$name:2379 --initial-cluster $peers'}"
        done
    } | sed "$1" >compose.yaml
    replay "$write" '' --compose compose.yaml --server etcd --images images
}
pair 'split brain' members '2s/,e2=[^:]*:[^:]*:2380//; 3s/e1=[^,]*,//' '' 2
pair 'is a voter of the cluster' members '4s/command:/entrypoint: [sh, -c, exit], &/' \
    '4s/command:/entrypoint: [sh, -c, exit], &/; s/,e3=[^:]*:[^:]*:2380//' 3
pair 'database not synced' members 's/--name/--unsafe-no-fsync &/' '' 1

# --- stand-ins for etcd, which save a snapshot and then wait for ever ---

etcd=${FAULTLINE_ETCD:-$root/build/servers/etcd/usr/bin/etcd}
[ -x "$etcd" ] || flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" etcd
"$2" -o hasty "$root/tests/servers/etcd/rules/hasty_snapshot.c"
sed 's/write(file, "x", 1)/& + fsync(file)/' "$root/tests/servers/etcd/rules/hasty_snapshot.c" | "$2" -o careful -x c -

# joins BINARY [OPTIONS]: a learner starts with that binary.
joins() {
    replay "$write; assert(c:add_member { learner = true, start = false }):start { binary = 'learner' }; sleep(1)" \
        "cluster = { members = 1 }, ${2:-}" --server etcd --server-binary "$etcd" --server-binary "learner=$1"
}
pair 'never finished its start' joins ./careful "$etcd"
pair 'snapshot not synced' joins ./hasty ./careful 'intends = { "refused_start" },'

# --- manifests ---

cases=$root/tests/servers/kubernetes/cases
alone='s/replicas: 3/replicas: 1/; s/,store-1=.*//'
pair_of_pods='s/replicas: 3/replicas: 2/; s/,store-2=.*//'

# deploys EDIT COMMON-EDIT OBJECTS OPERATION OUTAGE: sound.yaml with further objects, in those phases of the fuzzer.
deploys() {
    printf '\n---\n%b\n' "$3" | cat "$cases/sound.yaml" - |
        sed 's/etcd:test/etcd:debian/; s|/readyz|/health|; s|/livez|/metrics|' | sed "$2" | sed "$1" >store.yaml
    "$faultline" replay "$root/scenarios/swarm/servers.lua" --deployment store.yaml --server etcd --images images --seed 1 \
        --param bootstrap=none --param ending=none --param duration=0 --param "operation=$4" --param "outage=$5"
}
budget='apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: store}
spec: {selector: {matchLabels: {app: store}}, minAvailable: 2}'
starts_with() { echo "s|\[etcd\]|[sh, -c, '$1; exec etcd \"\$@\"', --]|"; }

pair 'the bootstrap never ends' deploys 's|mountPath: /data|&, readOnly: true|' '' "$alone" '' none none
pair 'leads to no member' deploys '' 's/2397/2379/' "$alone" "$(cat "$cases/client-port.yaml")" none none
pair 'advertises no URL' deploys '/advertise-client/s|//.*:|//localhost:|' '' "$alone" '' none none
pair 'a pod does not recover' deploys "$(starts_with 'set -e; mkdir /data/lock')" "$(starts_with 'set -e; mkdir -p /data/lock')" \
    "$alone" '' rollout none
pair 'a probe killed a member' deploys 's|/metrics|/health|' '' "$pair_of_pods" '' none majority
pair 'an eviction took the quorum' deploys 's/minAvailable: 2/minAvailable: 1/' '' '' "$budget" evict none
pair 'a drain never ends' deploys 's/minAvailable: 2/minAvailable: 3/' '' '' "$budget" evict none
pair 'a rollout took the quorum' deploys /readinessProbe/d '' "$(starts_with 'sleep 8')" '' rollout none

# --- clients of etcd ---

# serves FLAW ROLE ROW OPTIONS
serves() {
    echo "client_check { 'python3', '-IS', '/app/service.py', '$2', '$1', within = 20, outage = 5, $4 }" >case.lua
    "$faultline" replay case.lua --seed 1 --scenario "$3" --server etcd --server-binary "$etcd" --program python3 \
        --mount "/app=$root/tests/script/lock_check"
}
works='working = "^done"' watches='watches = "/config", shows = "^config is (.*)"' single='cluster = { members = 1 }'
pair 'partial failover' serves rotating sound work 'the store loses its leader' "$works"
pair 'partial recovery' serves limping sound work 'the program is cut off' "$works, $single"
pair 'stale value' serves stale polling watch 'the store is partitioned' "$watches"
pair 'missed change' serves skipping sound watch 'the program is cut off' "$watches, $single"
finish_pairs
