#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# labels.sh LABELS: each folder of core, sim and reports has tests with its label, and each such label has its folder.
# LABELS is the file in which labels.cmake lists the labels that some test has.
set -eu
labels=$(realpath -e "$1")
cd "$(dirname "$0")/../.."
status=0
for folder in core/*/ sim/*/ reports/*/; do
    grep -qxF "${folder%/}" "$labels" && continue
    echo "found no test with the label ${folder%/}; name some in tests/labels.cmake"
    status=1
done
while read -r label; do
    [ "$label" = "${label#*/}" ] || [ -e "$label" ] && continue
    echo "tests/labels.cmake: found the label $label, but no such folder or file"
    status=1
done <"$labels"
exit $status
