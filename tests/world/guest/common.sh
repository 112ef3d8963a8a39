# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests whose arguments are PROGRAM and a compiler. They run in a temporary folder.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
compiler=${2:-cc}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline

# build ARGUMENT…: compile core.so.
build() { "$compiler" -g -fPIC -shared -o core.so "$@" -I.; }

# core STATUS PATTERN SCENARIO ARGUMENT…: run a scenario file on core.so.
core() {
    wanted=$1 text=$2
    shift 2
    gives "$wanted" "$text" run "$@" --core ./core.so --jobs 1
}
