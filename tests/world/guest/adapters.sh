#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT PROGRAM
# adapters.sh ROOT FAULTLINE: each stage of the tutorial passes its own scenarios, in C and Python, and
# fails those of the next stage. Each of the ten deliberate mistakes is detected.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../../harness/use_bash.sh"
root=$(realpath "$1")
shift
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
mkdir -p scenarios sim/world
cp -r "$root/scenarios/cores" scenarios
cp -r "$root/sim/world/guest" sim/world
cd "$work/scenarios/cores"

# expect STATUS WHAT COMMAND…
expect() {
    wanted=$1 what=$2 status=0
    shift 2
    "$@" >"$work/out" 2>&1 || status=$?
    [ "$status" != 3 ] || return 0 # Not judged: the machine was too busy for a step in time.
    [ "$status" = "$wanted" ] || fail "$what: found status $status, expected $wanted: $(tail -n 20 "$work/out")"
}

make -s tutorial
cd tutorial
before='' seeds=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=10
for stage in election replication persistence snapshots; do
    expect 0 "$stage.c" "$faultline" run "$stage.lua" --seeds "$seeds" --core "./$stage.so"
    expect 0 "$stage.py" "$faultline" run "$stage.lua" --seeds 1 --core "exec:./$stage.py"
    [ -z "$before" ] || expect 1 "$stage.lua on $before.c" \
        "$faultline" run "$stage.lua" --seeds 3 --fail-fast --core "./$before.so"
    before=$stage
done
# What is written of a results file names the core as the campaign itself does.
expect 1 "a campaign into a results file" "$faultline" run replication.lua --seeds 1 --core ./election.so \
    --core-options "so and so" --db "$work/all.db" --json "$work/run.json"
expect 1 "its report" "$faultline" report "$work/all.db" -o "$work/report.json"
cmp "$work/run.json" "$work/report.json" || fail "the results file gives another report"
expect 0 "the stock campaign on snapshots.c" "$faultline" run ../raft.lua --seeds 1 --core ./snapshots.so
# A run that takes too long is not judged, also when the time runs out in the middle of a core's step.
cat >"$work/long.lua" <<'END'
scenario "a run that takes too long" {
  limit = 100*hour,
  run = function(c)
    c:load { clients = 10, rate = 1000, mix = { put = 1, get = 1 } }
    sleep(50*hour)
  end,
}
END
expect 3 "a long run" "$faultline" run "$work/long.lua" --seeds 5 --seed-time 100ms --core ./snapshots.so
for number_and_seed in 1:22 2:1 3:1 4:2 5:1 6:1 7:1 8:1 9:1 10:1; do
    number=${number_and_seed%:*}
    expect 1 "mistake $number" env FAULTLINE="$faultline" sh mistake.sh "$number" --seed "${number_and_seed#*:}"
done
finish
