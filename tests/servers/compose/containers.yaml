x-idle: &idle
  image: probe:1
services:
  one:
    <<: *idle
    container_name: first
    hostname: host-one
    environment: [MODE=x]
    networks:
      default:
        aliases: [uno]
        ipv4_address: 172.20.0.5
    tmpfs: /scratch
    volumes:
      - own:/srv/own
      - shared:/shared
      - ./bound:/bound
      - home:/var/lib/app
      - ./inner:/data/inner
      - ./absent:/absent
      - ./state:/etc/state
      - ./note:/etc/note:ro
  two:
    <<: *idle
    user: app
    working_dir: /www
    read_only: true
    volumes:
      - shared:/www
      - shared:/view:ro
  three:
    <<: *idle
    entrypoint: /entry.sh
    volumes:
      - shared:/shared
volumes:
  home:
  own:
  shared:
