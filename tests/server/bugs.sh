#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# bugs.sh PROGRAM: each reproduction fails or holds as the table in scenarios/servers/README.md says for
# this version of etcd. Rare failures, and all seeds on a fixed version, need FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/common.sh"

version=$("$etcd" --version | sed -n 's/^etcd Version: //p')
awk -F ' *[|] *' -v version="$version" '
    $2 == "Scenario" { for (i = 1; i <= NF; i++) if ($i == version) column = i }
    column && $2 ~ /\.lua/ { gsub(/`/, ""); sub("/", " ", $column); print $2, $column }
' "$root/scenarios/servers/README.md" >rows
if [ ! -s rows ]; then
    echo "skipped: the table of bugs has no column for etcd $version"
    exit 77
fi
for file in "$root"/scenarios/servers/etcd/*-*.lua; do
    has "^${file##*/} " rows
    has "^${file##*/} " "$here/symptoms.txt"
done

symptom() { sed -n "s/^$1 /^  /p" "$here/symptoms.txt"; }

while read -r file failed seeds; do
    set -- run "$root/scenarios/servers/etcd/$file" --jobs 1
    if [ "$failed" = 0 ]; then
        [ "${FAULTLINE_DEEP:-}" = 1 ] || seeds=1
        on_etcd 0 ' 1 held' "$@" --seeds "$seeds"
    elif [ $((2 * failed)) -ge "$seeds" ] || [ "${FAULTLINE_DEEP:-}" = 1 ]; then
        # Failing seeds differ between builds of etcd.
        on_etcd 1 "$(symptom "$file")" "$@" --seeds $((20 * seeds / failed)) --fail-fast
    fi
done <rows

# Without its fault, a reproduction does not give its symptom.
sed '/m:disk/d' "$root/scenarios/servers/etcd/18810-defrag-panic.lua" >case.lua
on_etcd 1 '^expect: ' run case.lua --seeds 1
! grep -q "$(symptom 18810-defrag-panic.lua)" out || fail "#18810 shows without a full disk"

# No packaged version has #14370, so a disk that ignores syncs stands in for the missing one.
sed 's/local client = c:client()/c:await_healthy() sleep(1*s) c[1]:disk { lie = true } &/' \
    "$root/scenarios/servers/etcd/14370-lost-write.lua" >case.lua
on_etcd 1 "$(symptom 14370-lost-write.lua)" run case.lua --seeds 5 --fail-fast --jobs 1
finish
