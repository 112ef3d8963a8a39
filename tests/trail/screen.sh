#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# screen.sh PROGRAM: the README's failures fit 80 columns by 24 rows, and help and tables fit the width.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"

# shows STATUS PATTERN ARGUMENT…
shows() {
    wanted_status=$1 wanted_text=$2
    shift 2
    command_gives "$wanted_status" "$wanted_text" python3 -B "$here/terminal.py" "$faultline" "$@"
    lacks 'TOO WIDE'
}
fails_on_one_screen() {
    shows 1 "$@"
    [ "$(wc -l <out)" -le 24 ] || fail "found $(wc -l <out) rows, expected at most 24"
}

test_case "failures"
cp "$here/cases/first.lua" .
fails_on_one_screen '^draw it:  *faultline replay last --html run.html$' run first.lua --seeds 100
"$faultline" init --example server >out
fails_on_one_screen 'not synced on m1' fuzz --server driver.lua --server-args=--no-sync --fail-fast --jobs 1
has 'loses /data/'
"$faultline" init cluster --example cluster >out
cp cluster/m?.txt .
fails_on_one_screen '^The objective is missed' run --cluster m1.txt --cluster m2.txt --cluster m3.txt --seeds 1
has '^The leader is cut off  *[0-9]'

test_case "a long timeline keeps its asserted reply, and counts the rows that it omits"
sed 's/red"/a very dark shade of red"/; s/blue"/a very dark shade of blue"/' first.lua >long.lua
fails_on_one_screen '([0-9]* more rows with -v)' run long.lua --seed 1
has 'c3  *get "color'
has 'world  m. is cut off'

test_case "tables and campaigns"
shows 0 'writes stop .* all members' run --brief --seeds 3
shows 0 '^swarm/basics.lua$' fuzz --seeds 2
lacks 'arms:'

test_case "help loses no word"
for topic in run fuzz test check replay explain shrink trace wal bench options; do
    shows 0 . help $topic
    is "the words of help $topic" "$("$faultline" help $topic | tr -d ' \n' | cksum)" "$(tr -d ' \n' <out | cksum)"
done
finish
