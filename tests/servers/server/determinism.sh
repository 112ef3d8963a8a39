#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# determinism.sh PROGRAM: a seed repeats exactly, also with other paths, environment and user.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

[ "${FAULTLINE_DEEP:-}" = 1 ] && seeds=200 || seeds=3
cp "$faultline" "$here/faults.lua" .
cp "$etcd" renamed
chmod a+rwx .
on_etcd 0 '1 held' run faults.lua --seeds "$seeds" --jobs 1 --db first.db
set --
[ "$(id -u)" != 0 ] || set -- setpriv --reuid=65534 --regid=65534 --clear-groups
"$@" env -i TZ=Asia/Kathmandu GOGC=1 ETCD_NAME=other ./faultline run faults.lua --seeds "$seeds" --jobs 3 \
    --db second.db --server etcd --server-binary ./renamed >out 2>&1 || fail "the second campaign"
for run in first second; do
    sqlite3 $run.db 'SELECT digest FROM run ORDER BY seed' >$run
done
diff first second >out || fail "the digests differ"
[ "$(sort -u first | wc -l)" = "$seeds" ] || fail "expected $seeds distinct digests"
finish
