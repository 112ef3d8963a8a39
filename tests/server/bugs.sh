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
    column && $2 ~ /\.lua/ { gsub(/`/, ""); sub("/", " ", $column); print $2, $column, $4 }
' "$root/scenarios/servers/README.md" >rows
if [ ! -s rows ]; then
    echo "skipped: the table of bugs has no column for etcd $version"
    exit 77
fi
for file in "$root"/scenarios/servers/etcd/*-*.lua; do
    has "^${file##*/} " rows
done

while read -r file failed seeds checkers; do
    set -- run "$root/scenarios/servers/etcd/$file" --jobs 1
    if [ "$failed" = 0 ]; then
        [ "${FAULTLINE_DEEP:-}" = 1 ] || seeds=1
        on_etcd 0 ' 1 held' "$@" --seeds "$seeds"
    elif [ $((2 * failed)) -ge "$seeds" ] || [ "${FAULTLINE_DEEP:-}" = 1 ]; then
        # Failing seeds differ between hosts.
        on_etcd 1 "^${checkers% or *}: \|^${checkers#* or }: " "$@" --seeds $((20 * seeds / failed)) --fail-fast
    fi
done <rows
finish
