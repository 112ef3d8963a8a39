services:
  root:
    image: app
    mem_limit: 64M
    ulimits: {nofile: {soft: 100, hard: 200}, memlock: -1}
  common:
    extends: {service: root}
    env_file: [{path: .env, format: raw}]
    environment: {COMMON: "${TAG:-unset}", LEVEL: common}
    volumes: [./conf:/conf:ro]
