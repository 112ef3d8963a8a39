# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of --exhaust on store.c. Their arguments are the program and a C compiler.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
"$2" -o store "$here/store.c"
cp "$here/store_driver.lua" driver.lua
scenario=$root/scenarios/procedures/first-start.lua

# explores STATUS FLAW FAULTS [OPTION…]: runs $scenario, with its reports in `out` and r.json.
explores() {
    expected=$1 flaw=$2 faults=$3
    shift 3
    rm -f r.json
    gives "$expected" '' run "$scenario" --server driver.lua --server-args "$flaw" --exhaust "$faults" --json r.json "$@"
}

# steps EXPRESSION [FILE]: prints it for `s`, the first scenario's steps, and `w`, its windows.
steps() {
    python3 -c 'import json, sys
s = json.load(open(sys.argv[2]))["scenarios"][0]["steps"]
w = s["windows"]
print(eval(sys.argv[1]))' "$1" "${2:-r.json}"
}

# shows WHAT EXPRESSION
shows() { is "$1" True "$(steps "$2")"; }

# write_scenario BODY [OPTIONS]
write_scenario() {
    scenario=case.lua
    echo "scenario 'case' { ${2:-} run = function(c) $1 end }" >case.lua
}
