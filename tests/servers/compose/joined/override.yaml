services:
  web:
    command: [serve, --new]
    user: !reset null
    environment: {LEVEL: override, OWN: !reset null, COMMON: null}
    depends_on: [base, store]
    networks: {front: {ipv4_address: 172.28.0.9, aliases: [www]}, default: }
    extra_hosts: ["two=192.0.2.2"]
    volumes: [{type: bind, source: ./other, target: /own, read_only: true}]
    ulimits: {nofile: 512}
  mapped: {environment: {A: !reset null}}
  listed: {environment: {A: !reset null}}
  worker:
    environment: !override {NEW: 2}
  store:
    scale: 2
    volumes: [./logs:/logs]
---
services:
  worker: {hostname: second-document}
