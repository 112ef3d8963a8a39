#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# compile_copy.sh ROOT COPIES COMPILER…: a compiler launcher. If the source has a copy in COPIES, it compiles that instead.
root=$1 copies=$2
shift 2
for word; do
    shift
    copy=$copies/${word#"$root"/}
    [ ! -f "$copy" ] || word=$copy
    set -- "$@" "$word"
done
exec "$@"
