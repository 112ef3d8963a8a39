# The readiness probe passes as soon as the peer port is open.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: coordination-production}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: registry, namespace: coordination-production}}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: registry-files, namespace: coordination-production}
  data:
    render.sh: |
      #!/bin/sh
      set -eu
      peer() { echo "http://$1.$DOMAIN:7001"; }
      cat >/run/config/etcd.yml <<END
      name: $POD
      data-dir: /state/db
      listen-peer-urls: http://0.0.0.0:7001
      listen-client-urls: http://0.0.0.0:4001
      initial-advertise-peer-urls: $(peer "$POD")
      advertise-client-urls: http://$POD.$DOMAIN:4001
      initial-cluster: registry-1=$(peer registry-1),registry-2=$(peer registry-2),registry-3=$(peer registry-3)
      END
      sync
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: registry-variables, namespace: coordination-production}
  data: {DOMAIN: registry-members-headless.coordination-production.svc.cluster.local}
---
# Helm leaves empty documents like this one.
---
apiVersion: v1
kind: Service
metadata: {name: registry-members-headless, namespace: coordination-production, annotations: null}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: registry}
  ports: [{name: peer, port: 7001}]
---
apiVersion: v1
kind: Service
metadata: {name: registry, namespace: coordination-production}
spec:
  selector: {app.kubernetes.io/name: registry}
  ports: [{name: client, port: 2379, targetPort: client, nodePort: null}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: registry, namespace: coordination-production}
spec:
  minAvailable: 51%
  selector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [registry]}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: registry, namespace: coordination-production}
spec:
  replicas: 3
  ordinals: {start: 1}
  minReadySeconds: 15
  serviceName: registry-members-headless
  selector: {matchLabels: {app.kubernetes.io/name: registry}}
  template:
    metadata: {labels: {app.kubernetes.io/name: registry}}
    spec:
      serviceAccountName: registry
      securityContext: {runAsUser: 4242, runAsGroup: 4242, fsGroup: 4343}
      terminationGracePeriodSeconds: 12
      initContainers:
      - name: render
        image: etcd:test
        command: [/scripts/render.sh]
        envFrom: [{configMapRef: {name: registry-variables}}]
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        volumeMounts: [{name: scripts, mountPath: /scripts}, {name: config, mountPath: /run/config}]
      containers:
      - name: server
        image: etcd:test
        args: [etcd, --config-file, /run/config/etcd.yml]
        securityContext: {readOnlyRootFilesystem: true}
        ports: [{name: client, containerPort: 4001}, {name: peer, containerPort: 7001}]
        readinessProbe: {tcpSocket: {port: peer}, periodSeconds: 2}
        lifecycle: {preStop: {sleep: {seconds: 2}}}
        volumeMounts:
        - {name: config, mountPath: /run/config, readOnly: true}
        - {name: state, mountPath: /state, subPath: etcd}
      volumes:
      - {name: scripts, configMap: {name: registry-files, defaultMode: 0555}}
      - {name: config, emptyDir: {medium: Memory}}
  volumeClaimTemplates:
  - metadata: {name: state}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
