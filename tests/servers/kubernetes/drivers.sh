#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# drivers.sh PROGRAM: a driver in Lua attaches to pods. ZooKeeper's image has a JVM, and needs FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
image redis redis:debian --packages redis-server,busybox

# pods FLAGS: a Redis master and its replica, with a password and a port of their own.
pods() {
    cat <<END
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {password: opensesame}
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: store}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  annotations: {x-faultline: "client: {password: \$(PASSWORD)}"}
spec:
  replicas: 2
  serviceName: peers
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
      - {name: exporter, image: "redis-exporter:1"}
      - name: server
        image: redis:debian
        workingDir: /data
        command: [sh, -c]
        args:
        - |
          [ \$HOSTNAME = store-0 ] || set -- --replicaof store-0.peers.default.svc.cluster.local 7000
          exec redis-server --port 7000 --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \\
            --requirepass \$PASSWORD --masterauth \$PASSWORD \$* $1
        env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]
        readinessProbe: {tcpSocket: {port: 7000}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
END
} >pods.yaml

checks() { gives "$@" --images images --seeds 1 --jobs 1; }

test_case "clients follow a pod to its new address"
pods ''
checks 0 'are the pods store-0, store-1' fuzz pods.yaml --server redis --param duration=10s --param ending=redeploy
has 'faults injected: .*delete'
! grep opensesame out || fail "the report has the password"

test_case "clients use a Service that leads to the master and the replica"
{ echo ---; sed s/2379/7000/ "$here/cases/client.yaml"; } >>pods.yaml
checks 0 'the Service client' fuzz pods.yaml --server redis --param duration=10s

test_case "it is a violation if no member ever serves"
pods '--replicaof nobody 7000 --replica-serve-stale-data no'
checks 1 'store-0 does not serve' fuzz pods.yaml --server redis --param bootstrap=none

test_case "a server that exits at once is a violation, with its output"
pods '--no-such-flag yes'
checks 1 'the bootstrap never ends.*its last output: ' fuzz pods.yaml --server redis --param bootstrap=none

test_case "a missing login is suggested"
pods ''
sed -i /x-faultline/d pods.yaml
checks 1 '^likely cause: .*pass --login' fuzz pods.yaml --server redis --param bootstrap=none
checks 0 '1 held' fuzz pods.yaml --server redis --login PASSWORD --param duration=0 --faults none

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    example=$root/scenarios/kubernetes/zookeeper
    rm images/redis.tar
    flock "$DEBS" sh "$example/image.sh" images/zookeeper.tar

    test_case "ZooKeeper holds"
    checks 0 'are the pods zk-1, zk-2, zk-3' fuzz "$example/zookeeper.yaml" --server zookeeper

    test_case "ZooKeeper loses its data on an emptyDir"
    sed '/volumeClaimTemplates/,$d; s/volumes: \[/&{name: data, emptyDir: {}}, /' "$example/zookeeper.yaml" >empty.yaml
    checks 1 'empty.yaml:[0-9]*: .*emptyDir' fuzz empty.yaml --server zookeeper --param duration=0 \
        --param bootstrap=none --param operation=none --param outage=none --param ending=redeploy
fi
finish
