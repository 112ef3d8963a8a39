#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# images.sh FOLDER: assembles the tutorial's two images from Debian's packages.
set -eu
mkdir -p "$1"
out=$(realpath "$1")
cd "$(dirname "$0")"
python3 ../make_image.py "$out/orders-store.tar" orders/store:1 --packages redis-server,gosu,busybox --add store \
    --config '{"Entrypoint":["docker-entrypoint.sh"],"Cmd":["redis-server"],"WorkingDir":"/var/lib/redis",
        "Volumes":{"/var/lib/redis":{}}}'
python3 ../make_image.py "$out/orders-client.tar" orders/client:1 --packages redis-tools,busybox --add ../sdk \
    --add client --config '{"Entrypoint":["docker-entrypoint.sh"]}'
