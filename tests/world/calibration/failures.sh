#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core (slow, unsanitized): PROGRAM core
# test etcd (unsanitized): PROGRAM etcd
# failures.sh PROGRAM core|etcd: failures last as long as on a real cluster. The native figures are those of etcd 3.5,
# so the test of etcd needs that version, as FAULTLINE_ETCD or among FAULTLINE_ETCD_VERSIONS.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
program=$1
target=$2

# Under heavy loss, the median of three seeds is too noisy for its range. The deep test takes compare.py's eleven.
set -- --seeds 3 leader-8 partition-30
[ "${FAULTLINE_DEEP:-}" != 1 ] || set --
[ "$target" != core ] || exec python3 -B "$here/compare.py" "$program" "$@"
binaries=${FAULTLINE_ETCD:-$here/../../../build/servers/etcd/usr/bin/etcd}:${FAULTLINE_ETCD_VERSIONS:-}
IFS=:
for etcd in $binaries; do
    if [ "$(uname -m)" = x86_64 ] && [ -x "$etcd" ] && "$etcd" --version | grep -q '^etcd Version: 3\.5\.'; then
        exec python3 -B "$here/compare.py" "$program" --etcd "$etcd" "$@"
    fi
done
echo "skipped: needs etcd 3.5"
exit 77
