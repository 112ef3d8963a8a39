#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# page.sh PROGRAM: on the run page, a line of the source and its events select each other.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
chromium --version >/dev/null 2>&1 || skip "there is no working chromium"

gives 1 . replay "$here/cases/rolling-restart.lua" --seed 1 --html run.html
{ echo "<script>" && cat "$here/page.js" && echo "</script>"; } >>run.html
set -- --host-resolver-rules='MAP * ~NOTFOUND' --headless --disable-gpu --no-first-run --disable-background-networking \
    --user-data-dir="$PWD/user" --window-size=1440,800 --virtual-time-budget=5000 --dump-dom "file://$PWD/run.html"
[ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
chromium "$@" >out 2>log || chromium "$@" >out 2>log

has '^statements: 16$'
has '^selectable: 2 3 4 6 7 8 9 11$'
has '^selected: m1 power off$'
has '^below the line: power off; .*power off; .*power off'
has '^current: 7 *sleep(15\*s)$'
has '^detail: line 7  sleep(15\*s)$'
finish
