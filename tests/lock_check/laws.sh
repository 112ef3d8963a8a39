#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# laws.sh PROGRAM: runs laws.lua. `require` passes no arguments, so each module is wrapped in a function.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/lock_check/laws.lua" .
for module in history flaws; do
    printf 'return function(...) %s\nend\n' "$(cat "$root/sim/script/lock_check/$module.lua")" >$module.lua
done

test_case "each history gets its kind and its copy"
gives 0 '21 held' run laws.lua --jobs 1
finish
