#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# test etcd (slow, unsanitized): PROGRAM etcd
# law.sh PROGRAM [etcd]: runs law.py.
set -eu
# shellcheck source=tests/world/diagnosis/common.sh
. "$(dirname "$0")/common.sh"

count=60
[ -z "$target" ] || count=12
[ -z "${FAULTLINE_DEEP:-}" ] || count=$((count * 20))
command_gives 0 'all held' python3 -B "$tests/law.py" "$faultline" $count "$@"
finish
