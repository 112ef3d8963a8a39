#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# library.sh BUILD: an external program links the installed core with gcc, clang and g++, with and
# without link-time optimisation, through pkg-config and CMake.
set -eu
source=$(realpath -e "$(dirname "$0")/library/one.c")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
install_build
PKG_CONFIG_PATH=$(dirname "$(find usr -name faultline-core.pc)")
export PKG_CONFIG_PATH
flags=$(pkg-config --cflags --libs faultline-core)
tried=0

# said PROGRAM HOW: the program must print only that its proposal was committed.
said() {
    found=$("./$1") || fail "found status $? of the program by $2, expected 0"
    is "the output of the program by $2" "committed hello" "$found"
    tried=$((tried + 1))
}

# try COMPILER [FLAG…]
try() {
    command -v "$1" >/dev/null 2>&1 || return 0
    # The flags are words.
    # shellcheck disable=SC2086
    "$@" -Wall -Wextra -Werror -o one "$source" $flags
    said one "$*"
}

cp "$source" one.cpp
try gcc -std=c17
try gcc -std=c17 -fno-lto
try clang -std=c17
source=one.cpp
try g++ -std=c++17
try clang++ -std=c++17
[ "$tried" -ge 3 ] || fail "found $tried compilers, expected gcc and g++"

# The package must not define target names that a user's project might use.
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(other C)
foreach(name flags strict core sim reports)
    add_library(${name} INTERFACE)
endforeach()
find_package(faultline REQUIRED COMPONENTS core)
add_executable(two two.c)
target_link_libraries(two PRIVATE faultline::core)
END
cp one.cpp two.c
{ cmake -S . -B two-build -DCMAKE_PREFIX_PATH="$work/usr" && cmake --build two-build; } >log 2>&1 || {
    cat log
    exit 1
}
said two-build/two CMake
finish
