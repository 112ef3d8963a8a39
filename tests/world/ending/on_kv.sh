# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests that run kv.c. Their arguments are the program and a C compiler.
# shellcheck source=tests/servers/server/common.sh
. "${0%/tests/*}/tests/servers/server/common.sh"
"$2" -O0 -o kv "$root/tests/world/ending/kv.c"
cp "$root/tests/world/ending/kv_driver.lua" .

# variant LUA: d.lua is the driver `d` with this change.
variant() { printf 'local d = require "kv_driver"\n%s\nreturn d\n' "$1" >d.lua; }
variant ''

# on_kv STATUS PATTERN BODY [ARGUMENT…]: one seed, with a ready member `m` and a client `cli`.
on_kv() {
    echo "scenario 'case' { seeds = 1, run = function(c)
        c:await_healthy(); local m, cli = c[1], c:client { timeout = 1*s }; $3 end }" >case.lua
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run case.lua --server d.lua --jobs 1 "$@"
}
