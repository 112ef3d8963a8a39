#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# asked.sh PROGRAM: the stock swarm makes every call that the scenario language has for clients,
# leases and watches, and a small campaign asks for everything that a member can be asked: all that
# clients ask for of leaders, of followers, and of somebody who is neither.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cd "$root"

# Whether a lease is alive is known without asking anybody. General operations come from c:workload or a driver.
"$program" help api | awk '
    /^a client cli$|^a lease$|^a watch$/ { is_on = 1; next }
    /^$/ { is_on = 0 }
    is_on && match($1, /:[a-z_]+/) { print substr($1, RSTART + 1, RLENGTH - 1) }' |
    grep -vxE 'alive|transact|append|read_log|add|read_set|enqueue|dequeue|invoke' >"$work/calls"
while read -r call; do
    grep -q "[:\"]$call\\b" scenarios/swarm/*.lua scenarios/swarm/*/*.lua ||
        fail "found no call of $call in scenarios/swarm, expected one, such as in workloads/api_calls.lua"
done <"$work/calls"
[ "$(wc -l <"$work/calls")" -ge 30 ] || fail "found no list of calls in help api"

ends 0 run scenarios/swarm/everything.lua --seeds 1..80 --jobs 1 -v
# Names are as wide as the first column; behind them stand the roles.
awk '
    /^ +request / { is_on = 1; next }
    !is_on || /^ +(note|operations): | exempted: | excused exits?: / { next }
    /never requested/ {
        print "asked: found" $0 ", expected nothing"
        has_failed = 1
    }
    /never requested|checkers|^[^ ]|^$/ { exit }
    {
        rows++
        name = substr($0, 15, 16)
        sub(/ +$/, "", name)
        split(substr($0, 31), of)
        # Changes of members and leaders go to whoever is known to lead, and are rare.
        is_rare = name ~ /_|promote|progress/
        if (of[1] + of[2] == 0 || (!is_rare && (of[1] == 0 || of[2] == 0 || of[3] + of[4] + of[5] == 0))) {
            printf "asked: found %s asked of leaders, followers, others during %d, %d, %d kinds of faults, expected some\n",
                name, of[1], of[2], of[3] + of[4] + of[5]
            has_failed = 1
        }
    }
    END {
        if (rows < 20) {
            printf "asked: found %d rows in the table, expected 20 or more\n", rows
            has_failed = 1
        }
        exit has_failed
    }' "$work/said" || fail "some requests are never made"
finish
