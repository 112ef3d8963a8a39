version: v1alpha1
debug: false
machine:
  type: controlplane
  token: SECRET.SECRET
  ca: {crt: SECRET, key: SECRET}
cluster:
  secret: SECRET=
  controlPlane: {endpoint: "https://192.0.2.1:6443"}
  etcd:
    ca: {crt: SECRET, key: SECRET}
    extraArgs:
      election-timeout: "6000"
      quota-backend-bytes: ["8589934592"]
---
apiVersion: v1alpha1
kind: HostnameConfig
auto: stable
