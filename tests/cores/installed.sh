#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# installed.sh BUILD CC CXX: from an installation, generate an adapter in each language, build it with
# the installed header, see its first scenario fail, and run the contract checks.
set -eu
build=$(realpath -e "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$build" --prefix "$work/usr" >/dev/null
cd "$work"
PATH=$work/usr/bin:$PATH
PKG_CONFIG_PATH=$(dirname "$(find "$work/usr" -name faultline.pc)")
export PATH PKG_CONFIG_PATH
flags=$(pkg-config --cflags faultline)

wrong() {
    echo "installed: $1"
    cat out
    exit 1
}

# fails STATUS TEXT COMMAND…: the command must exit with STATUS and print TEXT.
fails() {
    expected=$1
    text=$2
    shift 2
    status=0
    "$@" >out 2>&1 || status=$?
    [ "$status" = "$expected" ] || wrong "found status $status of $*, expected $expected"
    grep -q "$text" out || wrong "found this of $*, expected in it: $text"
}

# try LANGUAGE CORE MAKE-ARGUMENT…
try() {
    language=$1
    core=$2
    shift 2
    faultline core --new "$language" --language "$language" >/dev/null
    rm -rf "$language/include" # The installed header must suffice.
    make -C "$language" "$@" >out 2>&1 || wrong "make fails in $language"
    ! grep -i warning out || wrong "found a warning in $language"
    cd "$language"
    fails 1 "expected a leader within 30s" faultline run first.lua --seeds 2 --core "$core"
    fails 1 "^FAILS  three members elect a leader" faultline core "$core" --seeds 1
    cd ..
    fails 2 "is not an empty folder" faultline core --new "$language"
}

try c ./core.so CC="$2" CPPFLAGS="$flags"
try c++ ./core.so CXX="$3" CPPFLAGS="$flags"
try python 'exec:python3 core.py'
if command -v cargo >/dev/null 2>&1; then
    try rust ./core.so
fi
