# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For the tests of this folder, whose arguments are PROGRAM COMPILER.
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
compiler=$2
cp "$root"/tests/script/inventory/*.lua .

# build leases|membership [FILE SED-SCRIPT]: puts a sample server and its driver into the current folder, with that change.
# minikv.patch gives the second the request COMPACT, and further options and flaws.
build() {
    rm -f ./*.[ch]
    cp "$root/tests/flaws/$1"/*.[ch] "$root/tests/flaws/$1"/*.lua .
    server=leased
    if [ "$1" = membership ]; then
        server=minikv
        patch -s -p1 <"$root/tests/script/inventory/minikv.patch"
    fi

    if [ $# -gt 1 ]; then
        sed -i.sound "$3" "$2"
        ! cmp -s "$2" "$2.sound" || abort "$3 changes nothing in $2"
    fi
    "$compiler" -O1 -w -o "$server" ./*.c
}

# vary CODE: writes d.lua, in which the code has changed the driver `d`.
vary() { printf '%s\n' 'local d = require "driver"' "$1" 'return d' >d.lua; }

# plays STATUS PATTERN BODY [OPTION…]: runs one seed with d.lua.
plays() {
    wanted=$1 wanted_line=$2
    echo "scenario 'case' { seeds = 1, run = function(c) c:await_healthy(); $3 end }" >case.lua
    shift 3
    gives "$wanted" "$wanted_line" run case.lua --server d.lua "$@"
}
