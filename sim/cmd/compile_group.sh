#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# compile_group.sh MARK COMMAND…: the compiler's launcher in scenarios/build.sh. CMake gives the source last.
#
# A system's headers may declare a name that is static in another file of a group (unity.cmake). If a group fails and
# each of its files compiles alone, this script creates the file MARK, and the build starts again without groups.
# Any other error would come back, so it ends the build.
set -eu
mark=$1
shift
"$@" && exit

for group; do :; done
case $group in */Unity/*) ;; *) exit 1 ;; esac

for argument; do
    shift
    [ "$argument" = "$group" ] || set -- "$@" "$argument"
done
sed -n 's/^#include "\(.*\)"$/\1/p' "$group" | while IFS= read -r source; do
    "$@" -fsyntax-only "$source" 2>/dev/null || exit
done && : >"$mark"
exit 1
