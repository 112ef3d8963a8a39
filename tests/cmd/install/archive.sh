#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# archive.sh BUILD: the archive runs from any folder with its own libraries, and so do its replay lines and the tutorials.
set -eu
source=$(realpath -e "$(dirname "$0")/../../..")
# shellcheck source=tests/helpers.sh
. "$source/tests/helpers.sh"
requires patchelf
sh "$source/scenarios/archive.sh" "$faultline" faultline.tar.gz 2>out || abort "no archive was written"
has 'needs glibc 2\.[0-9]* or later'
tar -xzf faultline.tar.gz
mv faultline first
faultline=$work/first/bin/faultline

test_case "only the C and C++ runtimes come from the host"
ldd "$faultline" | grep '=>' | grep -v "$work/first/\|libc\.so\|libm\.so\|libdl\.so\|libstdc++\|libgcc_s" >out || true
[ ! -s out ] || fail "libraries are missing"

test_case "each library has its licence"
licences=first/share/doc/faultline/licences
for library in first/lib/faultline/* sqlite3.h; do
    name=$(sed -n "s/^${library##*/}: licence in \([^;]*\);.*/\1/p" $licences/README)
    [ -f "$licences/$name" ] || fail "$library has none"
done

test_case "a replay line works under another prefix"
echo 'scenario "fails" { seeds = 1, run = function() expect(random() > 1) end }' \
    >first/share/faultline/scenarios/examples/fails.lua
CI=true gives 1 'replay examples/fails.lua' run examples/fails.lua
arguments=$(sed -n '/^replay it with/{n;s/.*faultline replay //p;}' out)
mv first "second prefix"
faultline="$work/second prefix/bin/faultline"
eval "gives 1 'expected random' replay $arguments"

test_case "the tutorials work in an empty folder"
pages=$source/scenarios/manual/start/first-scenario.md
[ "${FAULTLINE_DEEP:-}" != 1 ] || pages=--tutorials
python3 "$source/tests/manual/manual.py" "$faultline" "$pages" || fail "an example failed"
finish
