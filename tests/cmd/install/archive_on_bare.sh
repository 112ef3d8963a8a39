#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# archive_on_bare.sh ARCHIVE SYSTEM: in a copy of a bare Debian (see bare.sh), a user without root runs the built-in
# core, etcd and a Compose file from the archive. Entering the system needs root.
set -eu
source=$(realpath -e "$(dirname "$0")/../../..")
archive=$(realpath -e "$1") system=$(realpath -e "$2")
# shellcheck source=tests/helpers.sh
. "$source/tests/helpers.sh"
. "$source/tests/cmd/install/bare.sh"

fresh "$system" "$work/copy"
home=$work/copy/home/user
mkdir -m 777 "$home"
cp "$archive" "$home/faultline.tar.gz"
python3 "$source/scenarios/compose/make_image.py" "$home/box.tar" box:1
cat >"$home/compose.yaml" <<'END'
services:
  web:
    image: box:1
    command: httpd -f -h /etc
    healthcheck: { test: wget -q -O /dev/null http://web/passwd, interval: 1s }
END
cat >"$home/test.sh" <<'END'
cd
tar -xzf faultline.tar.gz
PATH=$HOME/faultline/bin:$PATH
faultline run failures --filter "failed leader" --seeds 1 -q
faultline server --get etcd
faultline run servers/claims --filter "failed leader" --seeds 1 --server etcd --param tls=true -q
faultline fuzz compose.yaml --images box.tar --seeds 2 -q
END
inside "$work/copy" 'HOME=/home/user setpriv --reuid=1000 --regid=1000 --clear-groups sh -eu /home/user/test.sh' ||
    fail "the archive does not work on ${system##*/}"
finish
