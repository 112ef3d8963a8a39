#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# machine_code.sh GCC AR LIBRARY: replace the intermediate code of a static library with machine code, which any
# compiler can link.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$1" -r -nostdlib -flto=auto -flinker-output=nolto-rel -Wl,--whole-archive "$3" -o "$work/all.o"
"$2" rcs "$work/library.a" "$work/all.o"
cat "$work/library.a" >"$3"
