#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# truth.sh PROGRAM: --cluster reads the logs and pages of random clusters on etcd truthfully.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

first=21 last=22 # 21 has a pause, which was once named a split.
[ "${FAULTLINE_DEEP:-}" != 1 ] || first=1 last=50
test_case "measured values are right, and no incident is misnamed"
python3 -B "$here/truth.py" "$faultline" "$etcd" $first $last || fail "see above"
finish
