#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# links.sh PROGRAM CC: a program that is a link starts under the link's name, as on Linux.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

printf '#include <stdio.h>\n#include <sys/auxv.h>\nint main(void) { puts((char *)getauxval(AT_EXECFN)); }\n' >target.c
"$2" -o target target.c
ln -s target mine

for command in '"mine"' '"sh", "-c", "exec mine"'; do
    write_case "local result = c:exec { $command }
        expect(result.stdout:match('([^/]*)\\\\n') == 'mine', result.stdout .. result.stderr)"
    gives 0 '1 held' run case.lua --program ./mine --program sh
done
finish
