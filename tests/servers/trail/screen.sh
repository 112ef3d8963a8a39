#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# screen.sh PROGRAM: a terminal's width changes only the wrapping, and the conclusion comes last.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"

# shows STATUS PATTERN ARGUMENT…
shows() {
    wanted_status=$1 wanted_text=$2
    shift 2
    command_gives "$wanted_status" "$wanted_text" python3 -B "$here/terminal.py" "$faultline" "$@"
    lacks 'TOO WIDE'
}

# same_facts STATUS CONCLUSION ARGUMENT…: each width shows the same words, and at 80 columns the last 12 rows have the conclusion.
# The names of scenarios that did not run do not count as rows, since their number has no bound.
same_facts() {
    wanted_status=$1 conclusion=$2
    shift 2
    for width in 160 60 80; do
        command_gives "$wanted_status" . env WIDTH=$width python3 -B "$here/terminal.py" "$faultline" "$@" --jobs 1
        sed 's/^TOO WIDE: //' out | tr -s ' ' '\n' | grep . | sort >words.$width
        diff words.160 words.$width || fail "the words differ at $width columns"
    done
    lacks 'TOO WIDE'
    sed '/^did not run: /,/^[^ ]/{/^  /d}' out | tail -n 12 >end
    has "$conclusion" end
}

test_case "failures"
cp "$here/cases/first.lua" .
same_facts 1 '^expect: first.lua' run first.lua --seeds 3
"$faultline" init --example server >out
same_facts 1 '^history: not linearizable' fuzz --server driver.lua --server-args=--no-sync --seed 2 --fail-fast
has 'loses /data/'

test_case "a described cluster keeps its assumptions and columns"
"$faultline" init cluster --example cluster >out
cp cluster/m?.txt .
same_facts 1 '^The objective is missed' run --cluster m1.txt --cluster m2.txt --cluster m3.txt --seeds 1
has '(assumed)'
has 'controllers'

test_case "the first command's table is one piece"
same_facts 0 ' held, 0 did not' run failures/modes.lua failures/partition.lua --brief --claims --seeds 1
has '^The leader is cut off .* [0-9] of [0-9]$'
is "rows of that fault" 1 "$(grep -c '^A follower crashes' out)"

test_case "campaigns"
shows 0 '^swarm/basics.lua$' fuzz --seeds 1
lacks 'arms:'

test_case "help loses no word"
for topic in run fuzz test check replay explain shrink trace wal bench options; do
    shows 0 . help $topic
    is "the words of help $topic" "$("$faultline" help $topic | tr -d ' \n' | cksum)" "$(tr -d ' \n' <out | cksum)"
done
finish
