# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of lock_check on store.c, whose arguments are the program and a C compiler.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
[ "$(uname -m)" = x86_64 ] || { echo "skipped: applications need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"
cp "$here/store_driver.lua" .
"$2" -o store "$here/store.c"
"$2" -o worker "$here/worker.c"

# write_check WORDS [OPTIONS]: a check of worker.c with these arguments, in case.lua.
write_check() { echo "lock_check { 'worker', $(echo "$1" | sed "s/[^ ][^ ]*/'&',/g") ${2:-} }" >case.lua; }
# on_store STATUS PATTERN ARGUMENT…
on_store() { gives "$@" --server store_driver.lua --program ./worker; }
# checks STATUS PATTERN [OPTION…]
checks() {
    wanted_status=$1 wanted_line=$2
    shift 2
    on_store "$wanted_status" "$wanted_line" fuzz case.lua --jobs 1 "$@"
}
# Prints the kinds of flaws in the table.
kinds() { grep -o '[a-z][a-z ]* (a[0-9])' out | sed 's/ (.*//' | sort -u | paste -s -d , -; }

# finds WORDS OPTIONS ROW KIND
finds() {
    test_case "worker $1: $4"
    write_check "$1" "$2"
    rows=--scenario=$3
    [ "${FAULTLINE_DEEP:-}" != 1 ] || rows=--fail-fast
    checks 1 "^$3 .*  $4 (a[123])" "$rows"
    has "^expect: $4: .*a[123]"
    is "the kinds" "$4" "$(kinds)"
}
