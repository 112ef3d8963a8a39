#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# image.sh ARCHIVE: assembles the image zookeeper:debian from Debian's packages.
set -eu
python3 "$(dirname "$0")/../../compose/make_image.py" "$1" zookeeper:debian \
    --packages default-jre-headless,libzookeeper-java,libslf4j-java,libcommons-cli-java,libcommons-io-java,busybox \
    --config '{"Env":["PATH=/usr/lib/jvm/default-java/bin:/usr/bin:/bin"]}'
