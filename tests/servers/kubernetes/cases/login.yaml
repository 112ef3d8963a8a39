# One member, whose hook turns authentication on. The password is in a Secret, a file and a variable.
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {root: opensesame, other: letmeinplease}
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: store}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  replicas: 1
  serviceName: peers
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
      - name: etcd
        image: etcd:test
        command: [etcd, --bcrypt-cost=4]
        args:
        - --name=$(POD)
        - --data-dir=/data/etcd
        - --listen-peer-urls=http://0.0.0.0:2380
        - --listen-client-urls=http://0.0.0.0:2379
        - --listen-metrics-urls=http://0.0.0.0:2381
        - --initial-advertise-peer-urls=http://$(POD).peers:2380
        - --advertise-client-urls=http://$(POD).peers:2379
        - --initial-cluster=store-0=http://store-0.peers:2380
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: WORD, valueFrom: {secretKeyRef: {name: login, key: root}}}
        - {name: PLACE, value: /login/root}
        lifecycle:
          postStart:
            exec:
              command:
              - sh
              - -c
              - etcdctl user add root:`cat /login/root` && etcdctl user grant-role root root && etcdctl auth enable; true
        ports: [{name: probes, containerPort: 2381}]
        readinessProbe: {httpGet: {path: /livez, port: probes}, periodSeconds: 5}
        livenessProbe: {httpGet: {path: /livez, port: probes}}
        volumeMounts: [{name: data, mountPath: /data}, {name: login, mountPath: /login}]
      volumes: [{name: login, secret: {secretName: login}}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
