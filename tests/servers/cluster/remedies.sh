#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# remedies.sh PROGRAM: the advice of --cluster works on etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

test_case "each remedy cures its problem, and loses no acknowledged write"
python3 -B "$here/remedies.py" "$faultline" "$etcd" || fail "see above"
finish
