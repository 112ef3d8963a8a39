#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD CC CXX
# installed.sh BUILD CC CXX: from an installation, generate an adapter in each language, build it with
# the installed header, see its first scenario fail, and run the contract checks.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
install_build
PKG_CONFIG_PATH=$(dirname "$(find "$work/usr" -name faultline.pc)")
export PKG_CONFIG_PATH
flags=$(pkg-config --cflags faultline)

# try LANGUAGE CORE MAKE-ARGUMENT…
try() {
    language=$1
    core=$2
    shift 2
    faultline core --new "$language" --language "$language" >/dev/null
    rm -rf "$language/include" # The installed header must suffice.
    make -C "$language" "$@" >out 2>&1 || abort "make fails in $language"
    ! grep -i warning out || fail "found a warning in $language"
    cd "$language"
    gives 1 "expected a leader within 30s" run first.lua --seeds 2 --core "$core"
    gives 1 "^FAILS  three members elect a leader" core "$core" --seeds 1
    cd ..
    gives 2 "is not an empty folder" core --new "$language"
}

try c ./core.so CC="$2" CPPFLAGS="$flags"
try c++ ./core.so CXX="$3" CPPFLAGS="$flags"
try python 'exec:python3 core.py'
if command -v cargo >/dev/null 2>&1; then
    try rust ./core.so
fi
finish
