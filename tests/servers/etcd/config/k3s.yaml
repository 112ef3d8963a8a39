# /etc/rancher/k3s/config.yaml. RKE2's has the same form.
cluster-init: true
token: K10SECRET::server:SECRET
node-ip: 192.0.2.1
write-kubeconfig-mode: "0640"
disable: [traefik]
etcd-s3-secret-key: SECRET
etcd-arg:
  - election-timeout=4000
  - --max-txn-ops=256
  - listen-client-urls=https://0.0.0.0:2379
  - snapshot-cuont=5
