name: joined
include:
  - parts/store.yaml
services:
  base:
    extends: {file: parts/common.yaml, service: common}
    environment: [OWN=1, LEVEL=base]
    volumes: [./own:/own]
  web:
    extends: base
    command: [serve, --old]
    user: "1"
    working_dir: /old
    depends_on: {store: {condition: service_healthy}}
    networks: [front]
    extra_hosts: {one: 192.0.2.1}
    tmpfs: /run:mode=700,uid=1
    configs: [{source: inline, target: /etc/inline, mode: 0440}]
    post_start: [{command: touch /started}]
  mapped: {image: app, environment: {A: 1, B: 1}}
  listed: {image: app, environment: [A=1, B=1]}
  worker:
    image: worker
    environment: {OLD: 1}
    links: ["web:site"]
    volumes: [memory:/memory]
    deploy:
      resources: {limits: {memory: 1.5g, cpus: "1"}}
      restart_policy: {condition: on-failure, max_attempts: 2}
networks:
  front:
    ipam: {config: [{subnet: 172.28.0.0/16, ip_range: 172.28.5.0/24, gateway: 172.28.0.1}]}
volumes:
  memory: {driver_opts: {type: tmpfs, device: tmpfs, o: size=1m}}
configs:
  inline: {content: "level=${LEVEL:-none}"}
