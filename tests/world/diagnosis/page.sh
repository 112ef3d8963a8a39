#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# page.sh PROGRAM: the page of a lease that etcd 3.4 has ended early shows all of its evidence at once.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
chromium --version >/dev/null 2>&1 || skip "there is no working chromium"
"$etcd" --version | grep -q 'Version: 3\.4\.23' || skip "needs etcd 3.4.23"

on_etcd 1 '^on etcd 3\.4\.23$' replay "$root/scenarios/servers/etcd/renewal-by-deposed-leader.lua" --seed 1 --html run.html
marked_count=$(grep -c '^> ' out)
{ echo "<script>" && cat "$here/page.js" && echo "</script>"; } >>run.html
set -- --host-resolver-rules='MAP * ~NOTFOUND' --headless --disable-gpu --no-first-run --disable-background-networking \
    --user-data-dir="$PWD/user" --window-size=1440,800 --virtual-time-budget=5000 --dump-dom "file://$PWD/run.html"
[ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
chromium "$@" >out 2>log || chromium "$@" >out 2>log

has '^heading: .* · etcd 3\.4\.23 · '
has '^why: m3 still acted at .* as the leader of term 2, although m2 led term 3$'
has '^red: lease .* is gone'
is "red rows" 1 "$(grep -c '^red: ' out)"
has '^row of client#2$'
is "marked rows" "$marked_count" "$(grep -c '^row of ' out)"
has '^a click on the red row: client#1: receives .* from m1$'
has '^a click on the watch: client#1: receives .* from m1$'
has '^numbers of clients in statements: 0$'
has '^plot: .*ended [0-9.]* s early'
finish
