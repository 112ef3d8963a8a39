#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# terminal.sh PROGRAM: see terminal.py.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

# libedit never frees the names that el_set copies. Only the slow unwinder sees that function in their stacks.
printf 'leak:el_set\n' >suppressions
export LSAN_OPTIONS="suppressions=$PWD/suppressions:print_suppressions=0:fast_unwind_on_malloc=0"

command_gives 0 'the terminal works' python3 "$here/terminal.py" "$faultline"
finish
