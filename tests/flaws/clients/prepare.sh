#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Puts the programs of tests/script/lock_check and their scenarios into the current folder.
set -eu
sample=$(dirname "$0")
programs=$sample/../../script/lock_check
for name in store worker; do
    "${CC:-cc}" -O1 -o $name "$programs/$name.c"
done
mkdir src
cp "$programs"/*.py src
cp "$sample"/*.lua .
