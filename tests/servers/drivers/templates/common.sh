# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of short drivers, whose first argument is the program.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
cp "$here"/*.py "$here"/*.lua .

# short START PUT GET [FIELDS]: writes d.lua, with these on the lines 2 to 5.
short() { printf 'return {\n  start = [[%s]],\n  put = [[%s]],\n  get = [[%s]],\n  %s\n}\n' "$1" "$2" "$3" "${4:-}" >d.lua; }

# kv OPTIONS [FIELDS]: d.lua drives kv.py.
kv() { short "./kv.py {id} {count} $1" ':7000 PUT {key} {value}' ':7000 GET {key}' "${2:-}"; }

# [options=FIELDS] plays STATUS PATTERN BODY [ARGUMENT…]: runs one seed on d.lua.
plays() {
    printf 'scenario "case" { seeds = 1, %srun = function(c) c:await_healthy(); local cli = c:client {}; %s end }\n' \
        "${options:+$options, }" "$3" >case.lua
    want=$1 text=$2 options=''
    shift 3
    gives "$want" "$text" run case.lua --jobs 1 --server d.lua "$@"
}

# store WORDS [FIELDS]: d.lua drives ./store, which the test has built from store.c.
store() { short "./store $1" ':8080 PUT {key} {value}' ':8080 GET {key}' "cluster = { members = 1 }, ${2:-}"; }
