#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): BUILD/tests/finding_rig
# kinds.sh RIG: every kind of finding has a pair of cases, and the guard notices when one has not.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
rig() { "$program" "$here/../rig/run.lua" "$@"; }

test_case "each kind has a pair"
rig "$here"/../pairs/*.lua >findings
command_gives 0 'has a pair' python3 -B "$here/guard.py" "$root" pairs findings
cat out

test_case "the guard notices planted kinds, and one that is gone"
mkdir -p tree/sim/check/service tree/sim/check/client tree/sim/script/audit
cp "$root/sim/check/client/report.c" tree/sim/check/client
cp "$root/sim/script/audit/audit.c" tree/sim/script/audit
sed 's/"TTL too short/"TTL too brief/' "$root/sim/check/service/lease.c" >tree/sim/check/service/lease.c
echo 'audit:fail(m, is_late and "planted in Lua" or "planted beside it", problem)' >tree/sim/script/audit/planted.lua
cat >tree/sim/check/client/planted.c <<'END'
static void wrapper(struct check_clients *clients, const char *name)
{
    check_clients_finding(clients, CHECK_LEASE, 1, name);
}

void planted(struct check_clients *clients)
{
    wrapper(clients, clients->now ? "planted rule" : "its alternative");
    check_violate(clients->check, CHECK_LEASE, 0, 0, "unknown lease %d", 1);
    check_finding_new(CHECK_LEASE, 0, 0, computed());
}
END
command_gives 1 'no pair trips lease: TTL too brief' python3 -B "$here/guard.py" tree pairs findings
has 'no such kind.*TTL too short'
has 'no pair trips lease: planted rule'
has 'no pair trips lease: its alternative'
has 'no pair trips lease: unknown lease …' # The pair of "unknown lease renewed" fits it too, but counts only once.
lacks 'unknown lease renewed'
has 'cannot read the rule of the finding in planted'
has 'no pair in servers.sh names planted in Lua'
has 'no pair in servers.sh names planted beside it'
has 'servers.sh: the source has no such kind.*does not catch up'

# refuses PATTERN WORDS TERM: a member of term 2 goes to that term. The rig refuses the case, and reports no finding for it.
refuses() {
    echo "trips('$2', function() require('core').led(); check.role(2, 'follower', $3) end)" >case.lua
    command_gives 1 "$1" rig case.lua
    lacks '^vote'
}
test_case "the rig refuses what is no pair"
refuses 'no variation holds' 'term decreased' 1
refuses 'term decreased: held' 'term decreased' 'unless("it rises", 2, 3)'
refuses 'unless it falls further: found vote' 'term decreased' 'unless("it falls further", 1, 0)'
refuses 'even if it rises: held' 'term decreased' 'even_if("it rises", unless("it stays", 1, 2), 3)'
refuses 'double vote: found vote' 'double vote' 'unless("it stays", 1, 2)'
finish
