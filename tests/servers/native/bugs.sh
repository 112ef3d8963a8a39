#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# bugs.sh PROGRAM: etcd's reproductions give their symptom natively on an affected version, and hold on a fixed one.
# Without FAULTLINE_DEEP=1, only two short ones run.
set -eu
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"
skip_unless_allowed

version=$("$etcd" --version | sed -n 's/^etcd Version: //p')
awk -v version="$version" '
    $1 == "Scenario" { for (i = 1; i <= NF; i++) if ($i == version) column = i }
    column && $1 ~ /\.lua/ && $column != "-" { print $1, ($column ~ /^0/ ? "fixed" : "affected") }
' "$here/../etcd/failing_seeds.txt" >rows
[ "${FAULTLINE_DEEP:-}" = 1 ] || sed -i -n '/^\(18089\|18667\)-/p' rows
if [ ! -s rows ]; then
    echo "skipped: failing_seeds.txt has no column for etcd $version"
    exit 77
fi

while read -r file state; do
    reason=$(sed -n "s/^$file  *//p" "$here/unconfirmed.txt")
    if [ -n "$reason" ]; then
        echo "skipped: $file: $reason"
        continue
    fi

    test_case "$file"
    set -- run "$root/scenarios/servers/etcd/$file" --jobs 1
    if [ "$state" = fixed ]; then
        on_native_etcd 0 ' 1 held' "$@" --seeds 1
    else
        symptom=$(sed -n "s/^$file //p" "$here/../etcd/symptoms.txt")
        on_native_etcd 1 '^  *\(\[scenario: .*\] \)*'"$symptom" "$@" --seeds 100 --fail-fast
    fi
done <rows
finish
