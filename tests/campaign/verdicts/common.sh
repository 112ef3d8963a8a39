# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests whose arguments are the program and a C compiler. They see the console's default layout.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
compiler=$2
[ "$(uname -m)" = x86_64 ] || { echo "skipped: programs need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"
cp "$root/tests/world/ending/kv_driver.lua" .

# build_kv FOLDER [SED-SCRIPT]: FOLDER/kv is the server of kv_driver.lua, with that change.
build_kv() {
    mkdir -p "$1"
    sed "${2:-}" "$root/tests/world/ending/kv.c" >"$1/kv.c"
    [ -z "${2:-}" ] || ! cmp -s "$1/kv.c" "$root/tests/world/ending/kv.c" || abort "the change $2 does not apply"
    "$compiler" -O0 -o "$1/kv" "$1/kv.c"
}

# write_case BODY [OPTIONS]: in case.lua. The body starts on line 2.
write_case() { printf "scenario 'case' { seeds = 1, %s run = function(c)\n%s\nend }\n" "${2:-}" "$1" >case.lua; }

