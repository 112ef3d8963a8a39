# Three pods of the fixed program of tests/servers/server.
apiVersion: v1
kind: Service
metadata: {name: peers}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: fixed}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: fixed}
spec:
  replicas: 3
  serviceName: peers
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: fixed}}
  template:
    metadata: {labels: {app: fixed}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: fixed
        image: fixed:1
        command: [/fixed]
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
