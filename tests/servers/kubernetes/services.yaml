# The pods of services.lua. They need only BusyBox.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Service
  metadata: {name: pods}
  spec: {clusterIP: None, selector: {app: web}, ports: [{name: http, port: 8080}, {name: admin, port: 9090}]}
- apiVersion: v1
  kind: Service
  metadata: {name: front-end}
  spec: {clusterIP: 10.96.7.7, selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}, {name: admin, port: 90, targetPort: 9090}]}
- apiVersion: v1
  kind: Service
  metadata: {name: sticky}
  spec: {sessionAffinity: ClientIP, selector: {app: web}, ports: [{port: 8080}]}
- apiVersion: v1
  kind: Service
  metadata: {name: alias}
  spec: {type: ExternalName, externalName: front-end.default.svc.cluster.local}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: web}
  spec:
    podSelector: {matchLabels: {app: web}}
    ingress:
    - ports: [{port: http}]
    - {from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 9000, endPort: 9100}]}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: confined}
  spec:
    podSelector: {matchLabels: {statefulset.kubernetes.io/pod-name: user-1}}
    policyTypes: [Egress]
    egress: [{to: [{podSelector: {matchLabels: {statefulset.kubernetes.io/pod-name: web-0}}}]}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  replicas: 2
  serviceName: pods
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      enableServiceLinks: false
      containers:
      - name: web
        image: box:test
        command: [sh, -c, 'cd /tmp; hostname >name; touch ready; httpd -p 9090; httpd -f -p 8080']
        ports: [{name: http, containerPort: 8080}]
        lifecycle: {preStop: {sleep: {seconds: 20}}}
        readinessProbe: {httpGet: {path: /ready, port: 9090}, periodSeconds: 1, failureThreshold: 1}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: user}
spec:
  replicas: 2
  selector: {matchLabels: {app: user}}
  template:
    metadata: {labels: {app: user}}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 2000}
      containers:
      - name: user
        image: box:test
        command: [sleep, "10000"]
        securityContext: {readOnlyRootFilesystem: true}
        volumeMounts: [{name: data, mountPath: /data}, {name: data, mountPath: /view, readOnly: true}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
