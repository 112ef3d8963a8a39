#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# laws.sh PROGRAM: the laws of generated.py.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

count=10
[ -z "${FAULTLINE_DEEP:-}" ] || count=300
command_gives 0 'all held' python3 "$here/generated.py" "$faultline" faults $count
command_gives 0 'all held' python3 "$here/generated.py" "$faultline" prompt $count
[ -z "${FAULTLINE_DEEP:-}" ] || command_gives 0 'all held' python3 "$here/generated.py" "$faultline" explained 20
finish
