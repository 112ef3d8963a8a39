#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# digests.sh PROGRAM [ETCD…]: runs of real etcd have the digests in digests.txt, whichever host recorded them.
# Records are kept per binary and set of libraries. After an intended change of the emulation or the driver,
# REWRITE=1 replaces all records with those of the tests' etcd and of the binaries named here.
set -eu
for binary; do
    set -- "$@" "$(realpath -e "$binary")"
    shift
done
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/common.sh"
shift
records=$here/digests.txt
cp "$here/faults.lua" .
write_case 'expect(false)'

: >found
for binary in "$etcd" "$@"; do
    gives 1 'server-build' run case.lua --server etcd --server-binary "$binary"
    build=$(sed -n 's/.* replay .*--server-build \([^ ]*\).*/\1/p' out)
    if [ "${REWRITE:-}" != 1 ] && ! grep -qF "$build " "$records"; then
        echo "skipped: digests.txt has no record of this etcd and its libraries ($build)"
        continue
    fi
    rm -f runs.db
    gives 0 '1 held' run faults.lua --seeds 2 --jobs 1 --db runs.db --server etcd --server-binary "$binary"
    sqlite3 -separator ' ' runs.db "SELECT '$build', seed, digest FROM run ORDER BY seed" >>found
done
finish
if [ "${REWRITE:-}" = 1 ]; then
    sort -u found >"$records"
elif [ ! -s found ]; then
    exit 77
elif grep -vxFf "$records" found >out; then
    fail "these digests are not in digests.txt: a run depends on the host, or it has changed (then use REWRITE=1)"
fi
finish
