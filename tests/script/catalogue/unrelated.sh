#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# unrelated.sh PROGRAM [REPRODUCTION…]: a known bug of etcd hides nothing else. For each reproduction that fails on
# this version, or for a sample unless FAULTLINE_DEEP=1:
#
#   1. --known shipped accepts it, but not the same finding about another member, subject or time (displaced.lua).
#   2. A failure that is planted after its cause, just before its symptom, is new (planted.lua).
#   3. So is one after its symptom, if the run continues.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
shift

# A copy of the program takes this folder for its shipped catalogue.
folder=scenarios/servers/etcd
mkdir -p bin scenarios/servers
cp "$faultline" bin/faultline
faultline=$work/bin/faultline
cp -r "$root/$folder" scenarios/servers
mv $folder/known_bugs.lua $folder/shipped_bugs.lua
cp "$here/displaced.lua" $folder/known_bugs.lua
cp "$here/planted.lua" $folder

awk -v version="$("$etcd" --version | sed -n 's/^etcd Version: //p')" '
    $1 == "Scenario" { for (i = 1; i <= NF; i++) if ($i == version) column = i }
    column && $1 ~ /\.lua/ && $column ~ /^[1-9]/ && $NF != "#17780?" { print $1 }
' "$root/tests/servers/etcd/failing_seeds.txt" >files
if [ ! -s files ]; then
    echo "skipped: failing_seeds.txt has no column for this etcd"
    exit 77
fi
if [ $# = 0 ] && [ "${FAULTLINE_DEEP:-}" != 1 ]; then
    set -- 18667-diverging-txn.lua 21845-permission-not-reduced.lua auth-during-snapshot.lua \
        renewal-by-deposed-leader.lua superseded-event.lua
fi
[ $# = 0 ] || printf '%s\n' "$@" >files

# attempt FILE ARGUMENT…: sets `kind` to none, new or known, and the finding's `checker` and `moment`, less 2 ms.
attempt() {
    rm -f report.json
    "$faultline" run "$@" --seed "$seed" --known shipped --json report.json --jobs 1 --server etcd \
        --server-binary "$etcd" >out 2>&1 || true
    python3 -c 'import json
for finding in json.load(open("report.json"))["findings"]:
    print("known" if finding["known"] else "new", finding["checker"], finding["time_ns"] / 1e9 - 0.002)
print("none")' >result
    read -r kind checker moment <result
}

# is_new WHEN: the last attempt has reported the planted failure.
is_new() {
    case $kind:$checker in
    new:durability | new:monotone | new:history | new:lease | new:completeness | new:election | new:vote) ;;
    new:configuration) has 'member survived a forced restart' ;; # The stale disk has undone that restart.
    new:expect) has 'the unrelated write survives' ;;
    *) fail "$file: a loss $1 its symptom gave: $kind $checker" ;;
    esac
    ! grep 'the catalogue failed' out || fail "$file: a condition failed on a loss $1 its symptom"
}

while read -r file; do
    for seed in $(seq 30); do
        attempt "$folder/$file"
        [ "$kind" = none ] || break
    done
    if [ "$kind" != known ]; then
        fail "$file is not accepted: $(grep -m 1 '; note: ' out)"
        continue
    fi
    continues=$(grep -c 'could not fully check .* after a known finding: \(lease\|watch\|permission\|assertion\)' out || true)
    {
        echo 'local planted = require "planted"; local scenario, step = planted.scenario, planted.interruptible'
        echo 'local sleep, expect, assert = step(sleep), step(planted.expect), step(assert)'
        cat "$folder/$file"
    } >$folder/case.lua
    case $checker:$continues in lease:0 | watch:0 | permission:0) fail "$file: the run did not continue" ;; esac
    attempt $folder/case.lua --param plant_at="$moment"
    is_new before
    # These members fail again as they start, before the loss can show. variants.sh covers such a case.
    case $file in 20271-* | 22340-* | compaction-before-start*) continues=0 ;; esac
    if [ "$continues" != 0 ]; then
        attempt $folder/case.lua
        is_new after
    fi
done <files
finish
