#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# newer_library.sh PROGRAM CC: requests that Linux 6.1 lacks get its answers, and leave a failure a violation.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
"$2" -o newer "$here/newer_library.c"
echo 'scenario "newer" { run = function(c) c:app { "newer" }; sleep(1*s) end }' >case.lua
gives 1 'after: report 0, output -1, missing 20, query -1, size 0$' run case.lua --program ./newer --seed 1

test_case "a crash is placed in the program, however many of the C library's addresses are on the stack"
cat >deep.c <<'END'
#include <stdlib.h>
static int items[100000];
int main(void)
{
    qsort(items, 100000, sizeof items[0], (int (*)(const void *, const void *))abort);
    return 0;
}
END
"$2" -w -o newer deep.c
gives 1 'main (newer+0x' run case.lua --program ./newer --seed 1
finish
