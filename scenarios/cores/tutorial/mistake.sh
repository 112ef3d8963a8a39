#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# mistake.sh N [OPTION…]: apply mistake N to its stage, build it, and run that stage's scenarios
# on it; options go to `faultline run`. The program is $FAULTLINE, the one in build/ unless set.
set -eu
cd "$(dirname "$0")"
root=$(cd ../../.. && pwd)
number=$(printf %02d "${1:?expected the number of a mistake, 1 to 10}")
shift
patch=$(echo mistakes/"$number"-*.patch)
if [ ! -f "$patch" ]; then
    echo "mistake.sh: found $number, expected the number of a mistake, 1 to 10" >&2
    exit 2
fi
stage=$(sed -n 's/^--- \(.*\)\.c$/\1/p' "$patch")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir "$work/faultline"
cp "$root/sim/world/guest/core.h" "$work/faultline/"
cp "$stage.c" "$work/"
patch -s "$work/$stage.c" "$patch"
"${CC:-cc}" -std=c23 -O2 -fPIC -shared -I"$work" -o "$work/$stage.so" "$work/$stage.c"
echo "$stage: $(head -n 1 "$patch")"
"${FAULTLINE:-$root/build/faultline}" run "$stage.lua" --core "$work/$stage.so" "$@"
