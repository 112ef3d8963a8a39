# SPDX-License-Identifier: Apache-2.0
# A sound cluster, whose members are each configured in another way, beside services that are no members.
x-peers: &peers file=http://file:7001,child=http://child:2380,late=http://late:2379
services:
  prepare: {image: "etcd:debian", command: etcd --version}
  file:
    image: etcd:debian
    working_dir: /srv
    volumes: [file:/srv/state]
    environment: {PEERS: *peers, ETCD_DATA_DIR: /ignored}
    command:
      - sh
      - -c
      - |
        cat >/tmp/etcd.yml <<END
        name: file
        data-dir: ./state/db
        election-timeout: 1250
        listen-client-urls: "http://127.0.0.1:2379,http://0.0.0.0:4001"
        advertise-client-urls: http://file:4001
        listen-peer-urls: http://0.0.0.0:7001
        initial-advertise-peer-urls: http://file:7001
        initial-cluster: $$PEERS
        END
        exec etcd --config-file /tmp/etcd.yml
  child:
    image: etcd:debian
    restart: on-failure
    stop_grace_period: 1s
    volumes: [child:/store, log:/log]
    environment:
      ETCD_NAME: child
      ETCD_DATA_DIR: /link/db
      ETCD_WAL_DIR: /log/wal
      ETCD_INITIAL_CLUSTER: *peers
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://child:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://child:2379
    command:
      - sh
      - -c
      - |
        trap '' TERM
        ln -sfn /store /link
        while :; do etcd --listen-client-urls http://$$(hostname -i):2379; done
  late:
    image: etcd:debian
    depends_on: {prepare: {condition: service_completed_successfully}}
    volumes: [late:/var/lib/etcd]
    tmpfs: [/tmp]
    environment: {ETCD_INITIAL_CLUSTER: *peers}
    entrypoint: [sh, -c, 'sleep 1; rm -f /tmp/*; exec "$$@"', sh]
    command: >
      etcd -name=late --force-new-cluster=false --listen-peer-urls=http://0.0.0.0:2379
      --initial-advertise-peer-urls=http://late:2379 --listen-client-urls=http://0.0.0.0:2380
      --advertise-client-urls=http://late:2380
  gateway:
    image: etcd:debian
    restart: always
    command: etcd gateway start --endpoints=file:4001 --listen-addr=0.0.0.0:23790
volumes: {file: {}, child: {}, log: {}, late: {}}
