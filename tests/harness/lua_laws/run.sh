#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# run.sh PROGRAM SOURCE-FOLDER FILE: checks the laws of FILE on the Lua modules of that folder.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/harness/lua_laws/law.lua" "${3%/*}"/*.lua .

# Each module becomes a string for law.modules. `require` would pass it no arguments, and would rewrite its assertions.
mkdir product
find "$root/$2" -name '*.lua' -exec awk 'FNR == 1 { out = FILENAME; sub(/.*\//, "product/", out); outs[out]; printf "return [=====[" >out }
    { print >out }
    END { for (out in outs) print "]=====]" >out }' {} +

first=${FAULTLINE_LAW_SEED:-1} last=${FAULTLINE_LAW_SEED:-1}
[ "${FAULTLINE_DEEP:-}" != 1 ] || last=$((first + 29))
test_case "the laws of $3"
gives 0 '1 held' run "${3##*/}" --seeds "$first..$last" --jobs 1
finish
