name: shop
x-server: &server
  image: base:1
  command: nc -ll -p 80 -e sh -c 'hostname; netstat -tn'
services:
  web: {<<: *server, networks: [front], links: ["proxy:gate"]}
  proxy:
    <<: *server
    networks:
      front: {ipv4_address: 172.28.0.2, aliases: [outer]}
      back: {ipv4_address: 10.0.16.9, aliases: [inner]}
      default:
  db: {<<: *server, networks: [back], deploy: {replicas: 2}}
  plain: {<<: *server, depends_on: [db, absent]}
  absent: {<<: *server, scale: 0}
  alone: {<<: *server, network_mode: none}
  job: {image: "base:1", command: "true"}
networks:
  front: {ipam: {config: [{subnet: 172.28.0.0/16}]}}
  back: {ipam: {config: [{subnet: 10.0.16.0/24}]}} # The simulation's own addresses must give way.
