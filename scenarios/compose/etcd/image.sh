#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# image.sh ARCHIVE: assembles the image etcd:debian from Debian's packages.
set -eu
python3 "$(dirname "$0")/../make_image.py" "$1" etcd:debian --packages etcd-server,etcd-client,busybox \
    --config '{"Cmd":["etcd"],"WorkingDir":"/var/lib/etcd"}'
