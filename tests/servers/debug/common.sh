# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the debugger's tests, whose arguments are the program and a C compiler. Builds subject.c.
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
cp "$here/driver.lua" "$here/puts.lua" "$here/restart.lua" .
"$2" -g -O0 -pthread -o subject "$here/subject.c"

needs_gdb() { command -v gdb >/dev/null || { echo "skipped: gdb is not installed"; exit 77; }; }

# on_subject STATUS PATTERN ARGUMENT…: like `gives`, for a replay of puts.lua.
on_subject() {
    wanted_status=$1 wanted_pattern=$2
    shift 2
    gives "$wanted_status" "$wanted_pattern" replay puts.lua --seed 1 --server ./driver.lua "$@"
}

# in_order PATTERN…: lines of `out` match these extended patterns, one after the other.
in_order() {
    cp out rest
    for pattern; do
        line=$(grep -n -m 1 -E -- "$pattern" rest | cut -d : -f 1)
        if [ -z "$line" ]; then
            fail "expected \"$pattern\" after the patterns before it"
            cat out
            return
        fi
        sed -i "1,${line}d" rest
    done
}

digest() { grep -o 'digest [0-9a-f]\{32\}' "$1"; }
