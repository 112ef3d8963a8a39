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

# Sets $etcd to a release of 3.5, with which the built-in core is compared, and fails if there is none. It looks at $etcd and
# FAULTLINE_ETCD_VERSIONS. A deep test also tries to download one.
prefer_etcd_3_5() {
    downloaded=$root/build/servers/etcd@3.5.30/usr/bin/etcd
    for attempt in look download; do
        [ $attempt = look ] || { [ "${FAULTLINE_DEEP:-}" = 1 ] && sh "$root/scenarios/servers/download.sh" etcd@3.5.30; } || return
        for binary in "$etcd" $(echo "${FAULTLINE_ETCD_VERSIONS:-}" | tr : ' ') "$downloaded"; do
            if [ -x "$binary" ] && "$binary" --version | grep -q '^etcd Version: 3\.5\.'; then
                etcd=$binary
                return 0
            fi
        done
    done
    return 1
}

# write_case BODY [CLUSTER-OPTIONS [SCENARIO-OPTIONS]]: a scenario in case.lua, by default with one member.
write_case() {
    case_cluster="members = 1, ${2:-}"
    case ${2:-} in members\ =*) case_cluster=$2 ;; esac
    echo "scenario 'case' { seeds = 1, cluster = { $case_cluster }, ${3:+$3, }run = function(c) $1 end }" >case.lua
}
