#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# newer_library.sh PROGRAM CC: requests that Linux 6.1 lacks get its answers, and leave a failure a violation.
set -eu
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/../server/common.sh"
"$2" -o newer "$here/newer_library.c"
echo 'scenario "newer" { run = function(c) c:app { "newer" }; sleep(1*s) end }' >case.lua
gives 1 'after: report 0, output -1, missing 20, query -1, size 0$' run case.lua --program ./newer --seed 1
finish
