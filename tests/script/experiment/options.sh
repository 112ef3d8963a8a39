#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test builtin (unsanitized): PROGRAM CC builtin
# test core (unsanitized): PROGRAM CC core
# test etcd (slow, unsanitized): PROGRAM CC etcd
# test driver (slow, unsanitized): PROGRAM CC driver
# test programs (slow, unsanitized): PROGRAM CC programs
# test deployment (slow, unsanitized): PROGRAM CC deployment
# test native (slow, unsanitized): PROGRAM CC native
# options.sh PROGRAM COMPILER TARGET: tries every option on one kind of target; see options.py.
set -eu
tests=$(cd "$(dirname "$0")/../.." && pwd)
target=$3
# shellcheck source=/dev/null
case $target in
etcd | native) . "$tests/servers/server/common.sh" ;;
deployment) . "$tests/servers/compose/common.sh" ;;
*) . "$tests/script/experiment/common.sh" ;;
esac
requires python3

case $target in
builtin) set -- ;;
core)
    build_core
    set -- --core ./core.so
    ;;
etcd) set -- --server etcd --server-binary "${etcd:?}" --server-binary "other=$etcd" ;;
driver)
    [ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
    "$2" -o store "$tests/campaign/exhaust/store.c"
    cp "$tests/campaign/exhaust/store_driver.lua" driver.lua
    set -- --server driver.lua --server-binary ./store --server-binary other=./store
    ;;
programs)
    [ "$(uname -m)" = x86_64 ] || skip "programs need x86-64"
    set -- --program sleep
    ;;
native)
    unshare --user --map-root-user --net --pid --fork --mount-proc true 2>out || skip "this host forbids user namespaces"
    set -- --program sleep --native
    ;;
deployment)
    flock "$DEBS" sh "$tests/../scenarios/compose/etcd/image.sh" images/etcd.tar
    echo "services: {e: {image: 'etcd:debian', volumes: [/db], command: 'etcd --pre-vote=false --data-dir /db" \
        "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://e:2379'}}" >compose.yaml
    set -- --server etcd --images images --deployment compose.yaml
    ;;
esac
command_gives 0 'options agree' python3 "$tests/script/experiment/options.py" "${faultline:?}" "$target" "$@"
finish
