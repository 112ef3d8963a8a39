# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For the tests that vary model_driver.lua. Their arguments are the program and a C compiler.
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/check/workloads/model_driver.lua" .
"$2" -o idle "$root/tests/check/workloads/idle.c"

# variant LUA: d.lua is the correct driver `d`, changed on line 2. `was` has its functions.
variant() {
    printf 'local d, was = require "model_driver", {}; for k, v in pairs(d) do was[k] = v end\n%s\nreturn d\n' "$1" >d.lua
}

# plays STATUS PATTERN BODY [ARGUMENT…]
plays() {
    echo "scenario 'case' { run = function(c) c:await_healthy(); local cli = c:client {}; $3 end }" >case.lua
    wanted=$1 text=$2
    shift 3
    gives "$wanted" "$text" run case.lua --seeds 1 --jobs 1 -v --server d.lua "$@"
}
