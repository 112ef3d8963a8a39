#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# campaigns.sh PROGRAM CC: trials replay, shard, resume and appear in reports as seeds do.
set -eu
# shellcheck source=tests/campaign/exhaust/common.sh
. "$(dirname "$0")/common.sh"
export CI=true # The output then has the portable replay line.

digests() { sqlite3 "$1" 'SELECT seed, verdict, digest FROM run WHERE scenario = 1 ORDER BY seed' | cksum; }
campaign() {
    wanted=$1
    shift
    explores "$wanted" refuses crash --seeds 7..8 "$@"
}

campaign 1 --db whole.db --html r.html --junit r.xml --jobs 2 -v
whole=$(steps s)
sed -n '/^new findings/{n;p;}' out >known
shows "each seed has its own steps" 's["total"] == 34 and {x["seed"] for x in w} == {7, 8}'
has 'of 34 steps survived' r.xml
is "strips" 2 "$(grep -c 'class="strip"' r.html)"
has 'class="failed" title="failed: m1:[0-9]* rename /data/new to peers in save &lt; bootstrap' r.html

eval "set -- $(sed -n '/^debug it with/{n;s/^ *[^ ]* //p;q;}' out)"
"$faultline" "$@" -- -batch -ex backtrace >debugged 2>&1 || true
eval "set -- $(sed -n '/^replay it with/{n;s/^ *[^ ]* //p;q;}' out)"
gives 1 'found id without peers' "$@"
has 'step [0-9]*: '
! grep 'the replay differs' out || fail "the replay line gives another run"
has bootstrap debugged

campaign 1 --db plain.db --no-checkpoints --jobs 1
is "runs from checkpoints and from the start" "$(digests plain.db)" "$(digests whole.db)"
campaign 1 --verify
is "the map with --verify" "$whole" "$(steps s)"

campaign 0 --known known
shows "known windows" 's["failed"] == 0 and s["known"] >= 10'

for shard in 1 2; do
    campaign 1 --shard $shard/2 --db $shard.db
    shows "a shard leaves steps" 's["left"] > 0 and s["tried"] + s["merged"] + s["left"] == s["total"]'
done
gives 1 '' merge 1.db 2.db -o merged.db --json merged.json
is "the map of merged shards" "$whole" "$(steps s merged.json)"
explores 1 refuses crash --seed 9 --db other.db
gives 2 'other seeds or steps' merge whole.db other.db -o mixed.db

explores 3 sound crash --shard 1/1000
has 'no fault took effect'

campaign 1 --fail-fast --time 1h --db resumed.db
shows "an early end leaves steps" 's["left"] > 0'
gives 1 '' run --db resumed.db --resume --json r.json
is "the resumed runs" "$(digests whole.db)" "$(digests resumed.db)"
is "the resumed map" "$whole" "$(steps s)"

for faults in '' twice 'crash,' Crash crash@m1:3 power_off@m1:after-3 crash@m1:after-0; do explores 2 sound "$faults"; done
explores 2 sound crash --plant all
explores 3 sound crash@m1:after-999 --seed 1
has 'never reached step 999 of m1'
gives 2 'one fault' replay "$scenario" --seed 1 --exhaust crash
sed -i 's/^  name = "store",/& tolerates = { power_loss = false },/' driver.lua
explores 2 no-sync power_off
write_scenario 'c:await_healthy(); c:explore(); c:client():put("k", "v"); c:explore(false)'
explores 0 no-sync all
finish
