#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# containers.sh PROGRAM COMPILER: users, files, names and volumes of services.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
mkdir -p bound inner/folder built/usr/bin
"$2" -o built/usr/bin/peer "$here/peer.c"
"$2" -o built/usr/bin/permissions "$here/permissions.c"
# Only root can show how the host treats other users.
[ "$(id -u)" = 0 ] && scope=all || scope=own
mkdir native
(cd native && ../built/usr/bin/permissions "$scope") >built/permissions."$scope"
chmod -R u+rwx native
image probe probe:1 --packages busybox,gosu,util-linux,coreutils,findutils,bash,dumb-init,libnss-wrapper,iputils-ping \
    --add "$here/probe" --add built \
    --own /var/lib/app=999:999:700 --own /etc/app/key=999:999:600 \
    --config '{"Cmd":["sleep","infinity"],"Volumes":{"/data":{}}}'
cp "$here/containers.yaml" "$here/containers.lua" .
echo host >bound/file
echo hello >note
echo old >state
gives 0 '20 held' run containers.lua --images images --jobs 1
has 'a power loss spared what one wrote in /shared'
has 'damage to the files of one spared the shared volume at /shared'
! grep "only crashes" out || fail "the scenario has checks of its own"
is "the bound folder on the host" "file host" "$(ls bound) $(cat bound/file)"

test_case "a replay names the files that a power loss has torn"
for seed in 1 2 3 4 5 6; do
    "$faultline" replay containers.lua --images images --seed $seed -v \
        --scenario 'a power loss tears the own files and every kind of volume, but spares what is synced'
done >out
has 'disk lost 5 bytes of /etc/app/[ab] '
! grep 'disk lost.*/synced' out || fail "a synced file is listed"
finish
