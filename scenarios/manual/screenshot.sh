#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Regenerate start/run-page.png, which the README shows too. Needs chromium.
# For the picture in guides/application.md, run it after that page's first fuzz command, with `last` and
# PICTURE=guides/application-page.png.
# usage: sh scenarios/manual/screenshot.sh PROGRAM [REPLAY-ARGUMENT...]
# Run it from the source directory. The default run is a failure of etcd, which must have been downloaded.
set -eu
program=${1:?usage: screenshot.sh PROGRAM [REPLAY-ARGUMENT...]}
shift
[ $# -gt 0 ] || set -- scenarios/servers/etcd/renewal-by-deposed-leader.lua --seed 1 --server etcd
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Status 1 is the violation that the picture shows.
"$program" replay "$@" --html "$work/run.html" >/dev/null || [ $? = 1 ]
# Chromium cannot use its sandbox as root.
set --
[ "$(id -u)" != 0 ] || set -- --no-sandbox
chromium --headless "$@" --disable-gpu --disable-background-networking --hide-scrollbars --log-level=3 \
    --user-data-dir="$work/profile" --window-size="${SIZE:-1440,800}" --virtual-time-budget=2000 \
    --screenshot="$here/${PICTURE:-start/run-page.png}" "file://$work/run.html"
