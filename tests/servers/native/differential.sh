#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# differential.sh PROGRAM: random faults give the same figures in the emulation as on real Linux.
set -eu
[ "${FAULTLINE_DEEP:-}" = 1 ] || { echo "skipped: takes a quarter of an hour of real time, so it needs --deep"; exit 77; }
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"
skip_unless_allowed

python3 -B "$here/differential.py" "$faultline" "$etcd"
finish
