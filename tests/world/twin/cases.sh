#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core: PROGRAM core
# test etcd (slow, unsanitized): PROGRAM etcd
# test client (slow, unsanitized): PROGRAM client
# cases.sh PROGRAM PART: the scenarios beside this file hold.
set -eu
twin=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=/dev/null
case $2 in
core) . "$twin/../../helpers.sh" ;;
*) . "$twin/../../servers/server/common.sh" ;;
esac

[ "$2" = core ] || prefer_etcd_3_5 || true

case $2 in
core)
    gives 0 '0 did not' run "$twin/cases.lua" "$twin/core.lua" --seeds 5
    ;;
etcd)
    on_etcd 0 '0 did not' run "$twin/cases.lua" --known shipped
    ;;
client)
    on_etcd 0 '0 did not' run "$twin/client.lua"
    if ! "${etcd:?}" --version | grep -q '^etcd Version: 3\.4\.'; then
        test_case "the built-in client's pings are real"
        on_etcd 0 'c2 .* receives Refusal from m1' replay "$twin/client.lua" --seed 1 --scenario 'etcd disconnects both for their pings' -v
    fi
    ;;
esac
finish
