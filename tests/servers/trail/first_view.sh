#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# first_view.sh PROGRAM: at 1440 by 800 pixels, the first view of a failure's page explains it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
chromium --version >/dev/null 2>&1 || skip "there is no working chromium"
cp "$here"/cases/* .

# views ARGUMENT…: replays a failure, and leaves what its page shows in `out`.
views() {
    gives 1 . replay "$@" --seed 1 --html run.html
    { echo "<script>" && cat "$here/first_view.js" && echo "</script>"; } >>run.html
    set -- --host-resolver-rules='MAP * ~NOTFOUND' --headless --disable-gpu --no-first-run --disable-background-networking \
        --user-data-dir="$PWD/user" --window-size=1440,800 --virtual-time-budget=5000 --dump-dom "file://$PWD/run.html"
    [ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
    chromium "$@" >out 2>log || chromium "$@" >out 2>log

    has '^hidden numbers: 0$'
    has '^hidden list: false$'
    has '^undelivered beyond their lane: 0$'
    has '^cut title: false$'
    has '^wide by events: true$'
    has '^wide by time: false$'
}

test_case "an assertion on the core"
views first.lua
has '^wrong: get "color" (serializable) ← "red" from m[123]$'
has '^source: 9  expect(color == "blue")$'

test_case "a server's messages"
views restart.lua --server replica.lua
has '^arrow: sends {"type":"outdated"} to m1$'
has '^wrong: get "color" ← "red" from m2$'
has '^source: 8 .*:get("color")$'
has '^places of a merged receipt: 2$'
has '^search: 4 in the whole run$'

test_case "a lost message of Maelstrom"
views cut.lua --server maelstrom --server-binary ./node.py
is "crosses" 1 "$(grep -c '^cross: sends {"type": "rumour", .*4711} to m3$' out)"
finish
