#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# damage.sh PROGRAM: the verdict on the logs of a damaged etcd agrees with whether it serves.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

set -- 1 2 3 8 27 # In 8, peers connect in one direction only. In 27, members lose their write-ahead logs.
# shellcheck disable=SC2046 # Each seed is a word.
[ "${FAULTLINE_DEEP:-}" != 1 ] || set -- $(seq 50)
test_case "no etcd that is down passes, and none that serves is broken"
python3 -B "$here/damage.py" "$faultline" "$etcd" "$@" || fail "see above"
finish
