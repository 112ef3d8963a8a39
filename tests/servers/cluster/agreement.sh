#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# agreement.sh PROGRAM: the core and etcd give the same table for random descriptions.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

set -- 1 2 1
[ "${FAULTLINE_DEEP:-}" != 1 ] || set -- 1 50
test_case "each cell agrees within the calibration's margin"
python3 -B "$here/agreement.py" "$faultline" "$etcd" "$@" || fail "see above"
finish
