# The cluster of cases/sound.yaml as a Compose file, for cost.lua.
services:
  store-0:
    image: etcd:test
    volumes: ["store-0:/data"]
    command: >
      etcd --name=store-0 --data-dir=/data/etcd --listen-peer-urls=http://0.0.0.0:2380
      --listen-client-urls=http://0.0.0.0:2379 --listen-metrics-urls=http://0.0.0.0:2381
      --initial-advertise-peer-urls=http://store-0:2380 --advertise-client-urls=http://store-0:2379
      --initial-cluster=store-0=http://store-0:2380,store-1=http://store-1:2380,store-2=http://store-2:2380
  store-1:
    image: etcd:test
    volumes: ["store-1:/data"]
    command: >
      etcd --name=store-1 --data-dir=/data/etcd --listen-peer-urls=http://0.0.0.0:2380
      --listen-client-urls=http://0.0.0.0:2379 --listen-metrics-urls=http://0.0.0.0:2381
      --initial-advertise-peer-urls=http://store-1:2380 --advertise-client-urls=http://store-1:2379
      --initial-cluster=store-0=http://store-0:2380,store-1=http://store-1:2380,store-2=http://store-2:2380
  store-2:
    image: etcd:test
    volumes: ["store-2:/data"]
    command: >
      etcd --name=store-2 --data-dir=/data/etcd --listen-peer-urls=http://0.0.0.0:2380
      --listen-client-urls=http://0.0.0.0:2379 --listen-metrics-urls=http://0.0.0.0:2381
      --initial-advertise-peer-urls=http://store-2:2380 --advertise-client-urls=http://store-2:2379
      --initial-cluster=store-0=http://store-0:2380,store-1=http://store-1:2380,store-2=http://store-2:2380
volumes: {store-0: {}, store-1: {}, store-2: {}}
