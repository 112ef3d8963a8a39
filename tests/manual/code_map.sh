#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# code_map.sh PROGRAM: sim/README.md has a row for each command and each folder. links.sh checks the rows' paths.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

test_case "each command has its code, tests and manual page"
gives 0 '^  run  ' help
sed -n 's/^  \([a-z][a-z]*\)  .*/\1/p' out >commands
while read -r name; do
    has "^[|][^|]*\`$name\`[^|]*[|] .sim/[^|]*[|] .tests/[^|]*[|].*/manual/" "$root/sim/README.md"
done <commands

test_case "each folder is listed"
for folder in "$root"/sim/*/; do
    has "[(]$(basename "$folder")/README" "$root/sim/README.md"
done
finish
