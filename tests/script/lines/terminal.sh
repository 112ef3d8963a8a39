#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# terminal.sh PROGRAM HAS-LIBEDIT: see terminal.py.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
[ "${2:-}" = 1 ] || skip "the build has no libedit"

command_gives 0 'the terminal works' python3 "$here/terminal.py" "$faultline"
finish
