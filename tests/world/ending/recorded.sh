#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# recorded.sh PROGRAM CC: commands conclude what recorded/verdicts.txt says: the exit status, signatures, exemptions,
# counts and timelines. A digest hashes only events, and a violation is no event, so a refactoring could otherwise change
# a verdict unseen. After an intended change, REWRITE=1 replaces the records; review the diff.
set -eu
cc=$2 build=$(cd "$(dirname "$1")" && pwd)
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
records=$here/recorded/verdicts.txt
cp "$here"/recovery/*.lua "$here"/recorded/*.lua .
"$cc" -pthread -o relay "$here/recovery/relay.c"
ln -s "$root/scenarios" "$root/tests" .
summary_option=''

# stored_rows FILE: the evidence and exemptions in a results file.
stored_rows() {
    sqlite3 "$1" "SELECT 'stored: ' || kind || ': ' || text || ' = ' || sum(count) FROM limitation GROUP BY kind, text"
}

# conclusion COMMAND…: print what the command concludes.
conclusion() {
    rm -f report.json results.db
    status=0
    "$faultline" "$@" --jobs 1 --json report.json --db results.db >out 2>&1 || status=$?
    echo "exit status: $status"
    python3 "$here/recorded/summary.py" report.json ${summary_option:+"$summary_option"}
    [ -n "$summary_option" ] || stored_rows results.db
}

# record NAME COMMAND…
record() {
    printf '\n== %s\n' "$1" >>found
    shift
    conclusion "$@" >concluded
    sed "s|$root/||g; s|$work/||g" concluded >>found
}

test_case "the built-in core"
record "endings" run endings.lua --seeds 1
record "the fuzzer" fuzz scenarios/swarm/everything.lua --seeds 10
record "the fuzzer beyond tolerance" fuzz scenarios/swarm/beyond.lua --seeds 5
record "a measurement that stays open" run drift-stays.lua --seeds 1 --param max_request=10
record "a measurement" run drift-stays.lua --seeds 1

# record_verdicts NAME COMMAND…: only the status and each scenario's verdict. The command writes report.json.
record_verdicts() {
    printf '%s: ' "$1" >>found
    shift
    capture "$work/out" "$faultline" "$@"
    sqlite3 :memory: "SELECT 'status $status; ' || group_concat((value ->> 'name') || ' ' || (value ->> 'verdict'), ', ')
        FROM json_each(CAST(readfile('report.json') AS TEXT), '$.scenarios')" >>found
}

test_case "each kind of input"
for kind in load request point handler fault injector mode metric option assertion sometimes param value; do
    printf '\n== an unused %s\n' $kind >>found
    set -- run inputs.lua --seeds 2 --jobs 1 --json report.json
    [ $kind != handler ] || set -- "$@" --program sh
    [ $kind != param ] || set -- "$@" --param size=2
    rm -f ./*.db

    record_verdicts alone "$@" --param cases=idle-$kind --db results.db
    stored_rows results.db | grep -v ': operations ' >>found
    record_verdicts "beside a sound one" "$@" --param cases=idle-$kind,used-$kind
    record_verdicts "beside a failing one" "$@" --param cases=idle-$kind,failing
    for shard in 1 2; do
        record_verdicts "shard $shard" "$@" --param cases=idle-$kind --shard $shard/2 --db $shard.db
    done
    capture "$work/out" "$faultline" merge 1.db 2.db -o merged.db
    record_verdicts merged report merged.db -o report.json
done

test_case "the record notices a missing final check"
conclusion run drift-stays.lua --seeds 1 --param max_request=10 >with
conclusion run drift-stays.lua --seeds 1 --param max_request=10 --checks -progress >without
! cmp -s with without || fail "the record is the same without the check of progress"

# shellcheck source=tests/world/faults/fixed.sh
. "$root/tests/world/faults/fixed.sh"

test_case "a program that has the same bytes everywhere"
record "the fuzzer of drivers" fuzz --server driver.lua --filter 'with a driver' --param members=3 --param duration=15 --seeds 2
record "the fuzzer of Compose files" fuzz compose.yaml --images fixed.tar --faults all --param duration=15 --seeds 2

test_case "a server with defects"
summary_option=--portable
for defect in sound dead relapse no-writes; do
    record "a follower that is $defect" run restart-follower.lua --server relay_driver.lua --server-args $defect --seeds 1
done
record "a disk that stays slow" run slow-primary.lua --server relay_driver.lua --server-args sound --seeds 1
summary_option=''

# mutant ID COMMAND…: record the command on a build with that bug.
mutant() {
    sh "$root/tests/mutants/build.sh" "$build" "$(grep -lx "id: $1" "$root"/tests/mutants/*/*.mutant)" mutant >out 2>&1 ||
        abort "the mutant $1 does not build"
    faultline=$work/mutant/faultline id=$1
    shift
    record "the mutant $id" run "$@" --seed 1
}

test_case "mutants of the core"
mutant LS21 tests/core/hazards/lock.lua --filter holders
mutant watch-past tests/core/hazards/watch.lua --filter "quiet cluster"
mutant L20 tests/core/hazards/network.lua --filter 'comes late'
mutant N168 scenarios/swarm/everything.lua

test_case "records"
if [ "${REWRITE:-}" = 1 ]; then
    cp found "$records"
elif ! diff -u "$records" found; then
    rm out
    fail "a command now concludes something else (if that is intended, use REWRITE=1)"
fi
finish
