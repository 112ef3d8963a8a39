services:
  store:
    image: store:${TAG}
    environment: [TAG, PROJECT=$COMPOSE_PROJECT_NAME]
    volumes: [./seed:/seed, data:/data]
volumes:
  data:
