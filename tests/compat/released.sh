#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# released.sh BUILD CC: every header of each release is still installed, and a call of each of its
# functions compiles and links, as does a use of each type, constant, variable and field. No header, function or
# type is installed by accident. At a release, record its headers with declarations.pl.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
install_build
cd usr/include/faultline

sed -n 's/^\([a-z].*\) # .*/\1/p' "$here/releases.txt" >"$work/released"
xargs ls <"$work/released" >/dev/null
# Installing a header commits every later release to it, so each new one must be listed on purpose.
xargs -a "$work/released" sed -n 's/^#include "\(.*\)"$/\1/p' |
    cat - "$work/released" "$here/public_headers.txt" >"$work/allowed"
if find . -name '*.h' -printf '%P\n' | grep -vxFf "$work/allowed"; then
    abort "these headers are installed, but neither released nor listed in tests/compat/public_headers.txt"
fi

# Writes the new functions and types of the headers here to $work/out, except those that are meant for users.
find_unlisted() {
    perl "$here/declarations.pl" unlisted "$here/releases.txt" . >"$work/new"
    awk -F '\t' 'NR == FNR { listed[$0]; next } !($1 in listed)' "$here/public_headers.txt" "$work/new" >"$work/out"
}

test_case "a new function or type is installed only on purpose"
find_unlisted
if grep . "$work/out"; then
    abort "move these to a header that is not installed, or list those for users in tests/compat/public_headers.txt"
fi

test_case "each kind of new declaration is noticed"
cp sim/disk/disk.h "$work/disk.h"
cat >>sim/disk/disk.h <<END
#ifndef PLANTED
#define PLANTED
struct opaque *new_function(void (*callback)(int));
static inline int new_inline(void) { return 0; }
struct new_struct { enum new_enum { NEW } field; };
typedef struct { int field; } new_alias;
typedef void (*new_pointer)(int);
#endif
END
find_unlisted
is "the new names" 'enum new_enum,new_function,new_inline,struct new_struct,typedef new_alias,typedef new_pointer' \
    "$(cut -f 1 "$work/out" | paste -sd ,)"
mv "$work/disk.h" sim/disk/disk.h

test_case "released declarations compile"
mkdir "$work/calls"
cd "$work/calls"
perl "$here/declarations.pl" calls "$here/releases.txt" .
# shellcheck disable=SC2046 # The flags are separate words.
"$2" -std=c17 -c -pipe -Wconversion -Werror -Wno-format-security -I../usr/include/faultline $(pkg-config --silence-errors --cflags lua5.4 || pkg-config --cflags lua) ./*.c

test_case "a lost constant is noticed"
mkdir lost
printf 'core/base/hash.h # x\n\tconstant BASE_NO_SUCH_NAME # x\n' >lost/list
perl "$here/declarations.pl" calls lost/list lost >/dev/null
! "$2" -fsyntax-only -I../usr/include/faultline lost/*.c 2>"$work/out" || fail "the use compiles"
has BASE_NO_SUCH_NAME "$work/out"

test_case "released declarations link"
cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.22)
project(user C CXX)
find_package(faultline 0.1 REQUIRED)
find_package(faultline 0.2 REQUIRED)
find_package(faultline 0.3 REQUIRED)
find_package(faultline 0.4 REQUIRED)
find_package(faultline 0.7 REQUIRED)
find_package(faultline 0.8 REQUIRED)
find_package(faultline 0.9 REQUIRED)
find_package(faultline 0.10 REQUIRED)
file(GLOB calls *.o)
add_executable(user "$here/old_calls.c" \${calls})
target_link_libraries(user PRIVATE faultline::reports -fno-lto)
END
cmake -B build -DCMAKE_C_COMPILER="$2" -DCMAKE_PREFIX_PATH="$work/usr" >/dev/null
cmake --build build
build/user

test_case "this version sorts after 0.9.0, although its text does not"
packages=$(dirname "$(find "$work/usr" -name faultline.pc)")
for package in faultline faultline-core; do
    PKG_CONFIG_PATH=$packages pkg-config --exists "$package > 0.9.0" || fail "pkg-config takes $package for older"
done
finish
