# The pods of pods.lua. They need only BusyBox.
apiVersion: v1
kind: Service
metadata: {name: a-service-whose-name-makes-host-names-long, namespace: testing}
spec:
  clusterIP: None
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: testing}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: testing}
data: {text: hello}
binaryData: {bytes: AP8=}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web, namespace: testing}
spec:
  replicas: 2
  serviceName: a-service-whose-name-makes-host-names-long
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 4
      securityContext: {fsGroup: 2000}
      initContainers:
      - name: prepare
        image: tools:test
        command: [sh, -ec, 'mkdir -p /all/conf; cp /only-in-tools /all/conf/file; echo >>/claim/inits; echo linked >/part/note']
        volumeMounts:
        - {name: scratch, mountPath: /all}
        - {name: scratch, mountPath: /part, subPath: work}
        - {name: data, mountPath: /claim}
      - name: fail-once
        image: box:test
        command: [sh, -c, 'test -e /claim/tried || { touch /claim/tried; exit 1; }']
        volumeMounts: [{name: data, mountPath: /claim}]
      containers:
      - name: web
        image: box:test
        securityContext: {runAsUser: 1000}
        command: [sh, -c, 'touch /tmp/ready /tmp/alive; [ -e /work/deaf ] || trap exit TERM; httpd -f -p 8080 -h /tmp & wait']
        env: [{name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
        startupProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
        readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1, failureThreshold: 3, successThreshold: 2}
        livenessProbe: {exec: {command: [test, -e, /tmp/alive]}, periodSeconds: 2, failureThreshold: 2}
        lifecycle:
          preStop: {exec: {command: [sh, -c, 'echo >>/data/stops']}}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: scratch, mountPath: /work, subPath: work}
        - {name: scratch, mountPath: /etc/app.conf, subPath: conf/file}
        - {name: memory, mountPath: /data/memory}
        - {name: settings, mountPath: /settings}
      volumes:
      - {name: scratch, emptyDir: {}}
      - {name: memory, emptyDir: {medium: Memory}}
      - {name: settings, configMap: {name: settings}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
