#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# cores.sh PROGRAM CC: the built-in core and a sound external one survive every step, and one that does not sync fails.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
procedures=$root/scenarios/procedures

gives 0 '12 held, 0 did not' run "$procedures" --exhaust power_off
is "scenarios that survived every step" 12 "$(grep -c '^ *\([1-9][0-9]*\) of \1 steps survived' out)"
gives 0 '2 held, 0 did not' run "$procedures/first-start.lua" --exhaust all
gives 0 ' \([1-9][0-9]*\) of \1 steps of recoveries survived' run "$procedures" --filter 'single member' \
    --exhaust crash,power_off,twice
# What a restart finds after a failed sync is not durable yet. A request can wait out a forced restart.
for name in 'single member' 'is forced'; do
    gives 0 '1 held' run "$procedures" --filter "$name" --exhaust disk_error,power_off,twice
done
# A member can finish its restore and serve a write while it shuts down. The trial must not restore it again.
gives 0 '1 held' run "$procedures" --filter 'backup is restored' --exhaust stop
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    gives 0 '12 held, 0 did not' run "$procedures" --exhaust all,twice
fi

# These scenarios break bootstraps on purpose, and a trial can end them halfway.
gives 0 'the script ended while it had given members different bootstrap settings' \
    run "$root/scenarios/servers/claims/bootstrap.lua" --exhaust crash -v

echo 'scenario "lies" { cluster = { members = 1 }, run = function(c) c[1]:disk { lie = true }
    c:await_healthy(); c:client():put("k", "v") end }' >lies.lua
gives 0 'steps survived (' run lies.lua --exhaust crash --checks client
gives 1 'failed: power_off of m1' run lies.lua --exhaust power_off --checks client

mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
"$2" -shared -fPIC -I. -o paxos.so "$root/scenarios/cores/paxos/paxos.c"
gives 0 '2 held, 0 did not' run "$procedures/first-start.lua" --core ./paxos.so --exhaust all
finish
