# Uses most of what the reader knows. reader.py checks the result, and reader_fuzz.c mutates the text.
---
# Helm writes empty documents.
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Secret
  metadata: {name: login}
  data: {password: aHVudGVyMg==, blob: /wAB, user: b2xk}
  stringData: {user: admin}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: settings, annotations: null}
  data: {MODE: fast, start.sh: "echo $HOME {{ .x }}\n"}
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: store}
  ports: [{name: peer, port: 80, targetPort: peer}]
---
apiVersion: v1
kind: Service
metadata: {name: first}
spec:
  selector: {statefulset.kubernetes.io/pod-name: store-1}
  ports: [{port: 2379}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: quorum}
spec:
  minAvailable: 51%
  selector: {matchExpressions: [{key: app, operator: In, values: [store]}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store, namespace: data}
spec:
  replicas: 3
  ordinals: {start: 1}
  serviceName: peers
  minReadySeconds: 4
  updateStrategy: {rollingUpdate: {partition: 2}}
  selector: {matchLabels: {app: store}}
  template:
    metadata:
      labels: {app: store}
      annotations:
        tier: gold
        x-faultline: |
          client: {user: root, password: $(PASSWORD)}
    spec:
      terminationGracePeriodSeconds: 7
      securityContext: {runAsUser: 1, runAsGroup: 2, fsGroup: 3, supplementalGroups: [4]}
      hostAliases: [{ip: 10.1.2.3, hostnames: [a, b]}]
      dnsConfig: {searches: [example.org], options: [{name: ndots, value: "2"}]}
      tolerations: [{operator: Exists}]
      initContainers:
      - {name: logs, image: logs:1, restartPolicy: Always}
      - name: prepare
        image: base:1
        command: [touch, /scratch/ready]
        volumeMounts: [{name: scratch, mountPath: /scratch}]
      containers:
      - name: metrics
        image: etcd-exporter:1
        ports: [{containerPort: 9100}]
        envFrom: [{secretRef: {name: absent}}]
        livenessProbe: {grpc: {port: 9100}}
        volumeMounts: [{name: host, mountPath: /sys}]
      - name: server
        image: etcd:test
        command: [etcd]
        args: [--name=$(POD), $$(POD), $(UNKNOWN), $(IP), $$$(POD), $(POD, a$]
        securityContext: {runAsUser: 1001, readOnlyRootFilesystem: true}
        resources: {limits: {memory: 1.5Gi, cpu: 1100m}}
        ports: [{name: peer, containerPort: 2380}]
        envFrom: [{prefix: MY_, configMapRef: {name: settings}}]
        env:
        - {name: EARLY, value: $(POD)/$(MY_MODE)}
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: TIER, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['tier']"}}}
        - {name: CPUS, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
        - {name: MIB, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: 1Mi}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
        - {name: USER, valueFrom: {secretKeyRef: {name: login, key: user}}}
        - {name: NONE, valueFrom: {secretKeyRef: {name: login, key: none, optional: true}}}
        - {name: EMPTY, value: }
        startupProbe: {tcpSocket: {port: peer}, failureThreshold: 30, periodSeconds: 0}
        readinessProbe: {httpGet: {port: 9100}}
        livenessProbe:
          exec: {command: [check, $(EARLY), $(POD), $(MY_MODE)]}
        lifecycle:
          postStart: {exec: {command: [echo, $(POD)]}}
          preStop: {sleep: {seconds: 3}}
        volumeMounts:
        - {name: data, mountPath: /data/, subPathExpr: ./$(POD)}
        - {name: scratch, mountPath: /tmp}
        - {name: scripts, mountPath: /bin/start.sh, subPath: start.sh}
        - {name: all, mountPath: /etc/all}
      volumes:
      - {name: data, emptyDir: {}}
      - {name: host, hostPath: {path: /sys}}
      - {name: scratch, emptyDir: {medium: Memory}}
      - {name: scripts, configMap: {name: settings, defaultMode: 0755}}
      - name: all
        projected:
          sources:
          - secret: {name: login, items: [{key: blob, path: keys/blob, mode: 256}]}
          - downwardAPI: {items: [{path: space, fieldRef: {fieldPath: metadata.namespace}}]}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default}
automountServiceAccountToken: true
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: store}
spec:
  podSelector: {}
  ingress:
  - from: [{podSelector: {}, namespaceSelector: {matchLabels: {team: a}}}, {ipBlock: {cidr: 10.0.0.0/8}}]
    ports: [{port: peer}, {port: 2000, endPort: 3000}]
  egress: [{ports: [{port: 53, protocol: UDP}]}]
