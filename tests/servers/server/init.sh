#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# init.sh PROGRAM: what `faultline init --server NAME` writes works, for each shipped server. Servers that start
# slowly run only with FAULTLINE_DEEP=1, as does the whole recipe for pull requests.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

for name in etcd consul dqlite galera hashicorp mariadb mongodb nats ovsdb postgres postgres12 redis valkey vault zookeeper; do
    test_case "$name"
    gives 0 "server --get $name" init "$name" --server "$name"
    has "^server=$name\$" "$name/pull-request.sh"
    [ "$name" = valkey ] && release=13 || release=12
    is "the images' Debian" "$release" "$(sed -n 's/ *container: .*debian:*\([0-9]*\).*/\1/p' "$name"/.github/workflows/*.yml | sort -u)"
    case $name in mongodb | vault) continue ;; esac # drivers/mature.sh runs them.
    case ${FAULTLINE_DEEP:-}:$name in 1:* | *:etcd | *:postgres | *:redis) ;; *) continue ;; esac
    if [ "$name" = valkey ] && ! apt-cache show valkey-server >out 2>&1; then
        echo "skipped: this distribution has no Valkey"
        continue
    fi
    if [ "$name" = postgres12 ] && ! command -v micromamba >out; then
        echo "skipped: postgres12 needs micromamba"
        continue
    fi
    sh "$root/scenarios/servers/download.sh" "$name"
    gives 0 '1 held' run "$name/scenarios" --server "$name" --seeds "$((1 + ${FAULTLINE_DEEP:-0}))" --jobs 1
done

test_case "only a server with a catalogue gets --known shipped"
has '^known=shipped' redis/pull-request.sh
! grep -r 'known[ =]shipped' postgres || fail "postgres has no catalogue"

test_case "the recipe of a chosen release takes the change's binaries"
gives 0 pull-request.sh init release --server etcd@3.5.30
has '^server=etcd$' release/pull-request.sh

test_case "a driver must be in the project"
gives 0 'CI expects the driver at without/d.lua' init without --server d.lua
mkdir with
touch with/d.lua
gives 0 pull-request.sh init with --server d.lua
! grep warning out || fail "init misses the driver"

# recipe STATUS ARGUMENT…
recipe() {
    expected=$1 status=0
    shift
    PATH=$(dirname "$faultline"):$PATH FAULTLINE_SEEDS=4 FAULTLINE_COMPARE_SEEDS=1 sh etcd/pull-request.sh "$@" --jobs 1 >out 2>&1 || status=$?
    is "the status" "$expected" "$status"
}

test_case "the recipe fails a server that does not sync"
recipe 1 "$etcd" --server-args --unsafe-no-fsync --fail-fast
has '^claims: failed'
has '<failure' faultline-report/claims.xml

test_case "--help passes nothing, and an empty base is none"
recipe 2 "$etcd" --help
recipe 2 missing ''
has '^compare: skipped'
has '^costs: skipped'

test_case "the recipe fails in every part if the binary is missing"
recipe 2 missing missing
is "failed parts" 5 "$(grep -c ': failed with status 2' out)"
[ ! -s faultline-report/claims.xml ] || fail "the previous report is left"

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    test_case "the recipe passes an unchanged server"
    recipe 0 "$etcd" "$etcd"
    is "passed parts" 5 "$(grep -c ': passed' out)"
fi
finish
