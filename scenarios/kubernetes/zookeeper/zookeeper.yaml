# Three ZooKeeper servers. image.sh makes their image.
# The servers have their full names, since only that of a pod is in its /etc/hosts. A server that cannot resolve its own
# name at the start never listens for elections.
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zk}
  ports: [{name: client, port: 2182}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: zk}
data:
  zoo.cfg: |
    dataDir=/data
    clientPort=2182
    tickTime=500
    syncLimit=4
    initLimit=10
    preAllocSize=64
    minSessionTimeout=1000
    maxSessionTimeout=3600000
    admin.enableServer=false
    server.1=zk-1.peers.default.svc.cluster.local:2888:3888
    server.2=zk-2.peers.default.svc.cluster.local:2888:3888
    server.3=zk-3.peers.default.svc.cluster.local:2888:3888
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec:
  replicas: 3
  ordinals: {start: 1}
  serviceName: peers
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: zk}}
  template:
    metadata: {labels: {app: zk}}
    spec:
      initContainers:
      - name: id
        image: zookeeper:debian
        command: [sh, -ec, 'echo "${HOSTNAME##*-}" >/data/myid; sync']
        volumeMounts: [{name: data, mountPath: /data}]
      containers:
      - name: zookeeper
        image: zookeeper:debian
        command:
        - java
        - -Xmx128m
        - -XX:-UsePerfData
        - -XX:TieredStopAtLevel=1
        - -Dzookeeper.jmx.log4j.disable=true
        - -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error
        - -cp
        - /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
        - org.apache.zookeeper.server.quorum.QuorumPeerMain
        - /conf/zoo.cfg
        ports: [{name: client, containerPort: 2182}]
        readinessProbe: {tcpSocket: {port: client}, periodSeconds: 5}
        livenessProbe: {tcpSocket: {port: client}, initialDelaySeconds: 30}
        volumeMounts: [{name: data, mountPath: /data}, {name: conf, mountPath: /conf}]
      volumes: [{name: conf, configMap: {name: zk}}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
