#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM CC: one definition of recovery decides the figure and the verdict, on a small server with defects.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"
cp "$here"/*.lua .
"$2" -pthread -o relay "$here/relay.c"
modes=$root/scenarios/servers/claims/modes.lua
unrecovered='^progress: a member did not return to service'

# relay STATUS PATTERN DEFECT ARGUMENT…
relay() {
    wanted=$1 text=$2 defect=$3
    shift 3
    gives "$wanted" "$text" run "$@" --server relay_driver.lua --server-args "$defect" --seeds 1 --jobs 1
}

# measured STATUS PATTERN DEFECT FILTER [PAGE]: the page of a failure costs further runs.
measured() { relay "$1" "$2" "$3" "$modes" --filter "$4" --brief ${5:+--html "$5"}; }

# fails_to_recover PATTERN DEFECT ARGUMENT…: a replay saves the run that confirms a failure.
fails_to_recover() {
    text=$1 defect=$2
    shift 2
    gives 1 "$unrecovered$text" replay "$@" --server relay_driver.lua --server-args "$defect" --seed 1
}

test_case "a sound server"
measured 0 '^The leader loses power  *8\.[0-9] s .* 0\.[0-9]* s$' sound 'loses power'
relay 0 '1 held' sound restart-follower.lua

test_case "the primary fails for good after its restart"
measured 1 "$unrecovered" relapse 'loses power'
has '^The leader loses power  *over [0-9]* s .* not back$'
[ "$(grep -n '^The leader loses power  ' out | cut -d: -f1)" -lt "$(grep -n "$unrecovered" out | cut -d: -f1)" ] ||
    fail "the failure precedes the table"
! grep "unused input" out || fail "the measurement counts as missing"

test_case "members that accepted writes no longer do"
fails_to_recover ': m[23] served 0 of [0-9]* writes' no-writes "$modes" --scenario 'most members fail, and restart later'

for kind in no-reads freezes late-relapse unreliable-then-dead ${FAULTLINE_DEEP:+dead flaps}; do
    test_case "a measured follower: $kind"
    fails_to_recover '' "$kind" "$modes" --scenario 'a follower crashes, and restarts later'
done

for kind in relapse flaps freezes brief-lapses no-writes slow-writes ${FAULTLINE_DEEP:+dead}; do
    test_case "a follower at the end of a run: $kind"
    fails_to_recover ': m3' "$kind" restart-follower.lua
done

test_case "the figure is the start of the sustained period"
measured 0 ' 2[01]\.[0-9] s$' warms-up 'follower crashes'
measured 0 ' [67]\.[0-9] s$' stumbles 'follower crashes'
measured 0 ' [01]\.[0-9]* s$' one-failure 'follower crashes'
relay 0 '1 held' warms-up restart-follower.lua
relay 0 '1 held' freezes-once restart-follower.lua

test_case "a member need not serve better than before"
measured 0 ' [01]\.[0-9]* s$' read-only 'follower crashes'
measured 0 '1 held' unreliable 'follower crashes' page.html
has 'requests failed before the fault too' page.html

test_case "a fault that stays excuses no prompt refusal"
fails_to_recover ': m3' dead slow-disk-stays.lua

test_case "a slow disk excuses a member only if it recovers without that disk"
fails_to_recover ': m3 .* writes' silent-writes slow-disk-stays.lua
relay 0 'served steadily only after the removal of a slow disk' sound slow-primary.lua

test_case "a frozen clock excuses a member only if it recovers once the clock runs"
sed 's/^end }/c:await_healthy() c[3]:clock { freeze = 3600*s } &/' restart-follower.lua >frozen.lua
relay 0 'served steadily only after the removal' distant frozen.lua
fails_to_recover ': m3 .* writes' silent-writes frozen.lua

test_case "a member that no client had tried is listed"
sed 's/ { endpoints = c.3. }/ { endpoints = c[1] }/' restart-follower.lua >untried.lua
relay 0 'a member refused writes at the end' no-writes untried.lua

test_case "other faults do not hide what a member has served"
fails_to_recover ': m3 .* writes' no-writes earlier-faults.lua
relay 0 '1 held' sound earlier-faults.lua

test_case "a member that was always slow may stay so"
relay 0 '1 held' distant restart-follower.lua
relay 0 '1 held' sluggish restart-follower.lua
relay 0 '1 held' sluggish untried.lua
relay 0 'only the end of the run was checked' delayed hindered.lua --param hindrance=none
fails_to_recover ': m3' delayed-after-restart hindered.lua --param hindrance=none

test_case "a server that was reliable must be so again"
relay 1 "$unrecovered" mostly-dead restart-alone.lua

test_case "a few successes do not show that a server was reliable"
sed 's/1, 20/1, 1/' restart-alone.lua >few.lua
relay 0 'failed at every member' mostly-dead few.lua

test_case "a server that needed retries was not reliable"
sed 's/fail(reply)/reject(reply)/' relay_driver.lua >retrying_driver.lua
gives 0 'failed at every member' run restart-alone.lua --server retrying_driver.lua --server-args every-third --seeds 1

test_case "a primary that has handed over need not write again"
gives 0 '1 held' run switchover.lua --server primary_driver.lua --seeds 1

test_case "the end of the run decides what a measurement left open, also on a core"
gives 1 "$unrecovered" run drift-stays.lua --seeds 1 --param max_request=10
gives 0 '1 held' run drift-stays.lua --seeds 1

test_case "--exhaust demands the whole period"
gives 1 'did not return to service' run one-write.lua --server relay_driver.lua --server-args relapse --exhaust crash

test_case "loss and latency excuse a member only while they explain its failures"
for hindrance in loss latency; do
    fails_to_recover ': m3 .* writes' silent-writes hindered.lua --param hindrance=$hindrance
    relay 0 '1 held' sound hindered.lua --param hindrance=$hindrance
done

test_case "a run that loses writes has its figures and its picture"
measured 1 '^The leader loses power  *8\.[0-9] s  *[0-9]* %  *[1-9][0-9]* ' no-sync 'loses power' page.html
has 'Acknowledged writes were lost'
has 'The only run' page.html

test_case "without the guarantee, a member that does not recover is no pass"
sed -i 's/, "progress"//' relay_driver.lua
measured 3 'the driver does not guarantee progress' no-writes 'follower crashes'
finish
