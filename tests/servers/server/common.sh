# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of real etcd, whose first argument is the program. They use FAULTLINE_ETCD,
# or the distribution's etcd, which they download once.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
etcd=${FAULTLINE_ETCD:-$root/build/servers/etcd/usr/bin/etcd}
if [ "$(uname -m)" != x86_64 ]; then
    echo "skipped: server binaries need x86-64"
    exit 77
fi
if [ ! -x "$etcd" ] && ! flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" etcd; then
    echo "skipped: needs etcd; set FAULTLINE_ETCD to its path"
    exit 77
fi
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# on_etcd STATUS PATTERN ARGUMENT…: like `gives`.
on_etcd() { gives "$@" --server etcd --server-binary "$etcd"; }

# write_case BODY [OPTIONS]: a scenario with one member, in case.lua.
write_case() { echo "scenario 'case' { seeds = 1, cluster = { members = 1, ${2:-} }, run = function(c) $1 end }" >case.lua; }
