#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# matrix.sh PROGRAM CC: builds what matrix.py needs, and runs it.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../../compose/common.sh"
mkdir -p built/usr/bin
"$2" -O1 -static -o ending "$here/ending.c"
cp ending built/usr/bin
image ending ending:1 --add built
python3 "$here/matrix.py" "$faultline"
finish
