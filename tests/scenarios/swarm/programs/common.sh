# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For the tests of this folder, whose arguments are the program and a compiler. Builds the server of tests/flaws/raft.
root=$(cd "$(dirname "$0")/../../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
CC=$2 sh "$root/tests/flaws/raft/prepare.sh"
cp "$root"/tests/scenarios/swarm/programs/*.lua .

# on OPTIONS STATUS PATTERN ARGUMENT…: as `gives`, on the server with those options and mistakes.
on() {
    options=$1
    shift
    gives "$@" --server "${driver:-driver.lua}" --server-args "$options"
}

# script BODY [OPTIONS]: writes case.lua, in which `a` leads a healthy cluster, and `b` and `pivot` follow.
script() {
    printf '%s\n' "scenario 'case' { seeds = 1, ${2:-} run = function(c)" \
        'c:await_healthy()' 'local a, b, pivot = c:leader(), table.unpack(c:followers())' "$1" 'end }' >case.lua
}

# variant NAME STATEMENT: writes a driver that differs from driver.lua, and selects it.
variant() {
    printf '%s\n' 'local driver = require "driver"' "$2" 'return driver' >"$1.lua"
    driver=$1.lua
}
