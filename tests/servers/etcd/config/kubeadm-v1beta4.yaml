apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
etcd:
  local:
    extraArgs:
      - name: election-timeout
        value: "3000"
      - {name: experimental-initial-corrupt-check, value: "false"}
    extraEnvs:
      - {name: ETCD_HEARTBEAT_INTERVAL, value: "300"}
      - {name: PASSWORD, value: SECRET}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
certificateKey: SECRET
