#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# signs.sh PROGRAM COMPILER: client_check without etcd: its options, errors, table and reports.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"
write_client() { write_check "$@" && sed -i s/lock_check/client_check/ case.lua; }

test_case "each row says how long the program and the store were down"
write_client 2 'working = "^working"'
checks 0 '^fault  *seeds  unhealthy  store down  restarts  *work  verdict$' --db results.db --verify
has '^the store restarts  *1  *6[2-5]\.[0-9] s  *6[01]\.[0-9] s  *0  *\(9[0-9]\|100\) %  held$'
has '^the program is cut off  *1  *6[01]\.[0-9] s  *0 s  *0  *\(9[0-9]\|100\) %  held$'
has '^the store loses a follower .* does not apply'
has '^limits: within = 300 s, outage = 60 s$'
"$faultline" report results.db -o all.html
has '<th>unhealthy</th><th>store down</th><th>restarts</th><th>work</th>' all.html
has '<p>limits: within = 300 s' all.html

test_case "a program that gives up is found, and can be accepted"
write_client '2 once' 'working = "^working", within = 20, outage = 5'
checks 1 '^expect: no recovery: a1 did not work again (waited for 20 s'
has '^the program starts first .* held$'
echo 'expect: no recovery: N did not work again' >known.txt
checks 0 'known: no recovery (a1)' --known known.txt

test_case "a client gets the limit that it sets, and a lock is told of a higher one"
write_client '2 once' 'working = "^working", within = 1.5, outage = 5'
checks 1 '^limits: within = 2 s' --filter 'cut off'
write_check '2 fenced' 'within = 5'
checks 0 'within = 5 s was raised to four periods' --filter majority

test_case "one that exits is restarted"
write_client '2 exits' 'working = "^working", outage = 5'
checks 0 '^the program is cut off .* 2  *[0-9]* %  held$' --filter 'cut off'

test_case "a power loss does not undo the creation of a store that never syncs"
cat >unsynced.lua <<'END'
local check = { "worker", "2", "fenced", working = "^working (%d+)", outage = 1, within = 9, env = { HOSTS = "a1" } }
if param("lock", false) then check.acquired = "^became" end
function check.setup(c)
  local store = c:app { "sh", "-c", "[ -s /data/schema ] || { echo 1 >/data/schema; echo created; }; exec store" }
  store:on("created", function() expect(now() < 1, "the store is created once") end)
  sleep(1)
end
client_check(check)
END
for lock in false true; do
    gives 0 '^the store restarts .* held' fuzz unsynced.lua --param lock=$lock --filter restarts --seeds 4 --jobs 1 \
        --program sh --program ./store --program ./worker
done

test_case "a lock is one case, and a file may have both tables"
write_client '2 fenced' 'acquired = "^became", name = "lock"'
echo 'client_check { "./worker", "2", working = "^working", outage = 5 }' >>case.lua
checks 0 'no holder' --filter majority
has 'unhealthy'

test_case "a program that is unhealthy without a fault is not judged, and no further row runs"
write_client 2 'working = "^done", within = 9, outage = 5'
checks 3 'fewer than two lines matched working = "^done", without a fault; the program printed "working"'
lacks '  held$\|no recovery\|hyphen'
has 'the other rows were not run'
has '1 did not, 6 not run'
has 'verdicts#the-program-showed-no-sign-of-health'
write_client 2 'working = "^job-done", within = 9'
checks 3 'write a hyphen as %-' --filter 'cut off'
write_client 2 'working = "^job%-[a-z]%d-.-done", within = 9'
checks 3 'without a fault; the program printed' --filter 'cut off'
write_client '' 'registers = "key"'
checks 3 'the last exit: exit status 2 after: usage' --fail-fast
has 'registers = "key" never appeared'
echo 'client_check { "sh", "-c", "kill -ABRT $$", working = "^done" }' >case.lua
checks 3 'which is allowed: the check restarts its program' --filter 'cut off' --program sh

test_case "so is one whose store does not answer"
write_client 2 'watches = function() return false end, shows = "(.*)", within = 9'
checks 3 'the store itself did not take a write for 9 s' --fail-fast
write_client 2 'registers = function() end, within = 9'
checks 3 'the store itself did not answer for 9 s' --fail-fast

test_case "a program's name does not change its environment"
cp /bin/sh node
cat >zone.lua <<'END'
scenario "zone" { seeds = 1, run = function(c)
  c:app { "./node", "-c", "echo zone ${TZ-unset}", may_exit = true }:await "^zone unset"
end }
END
gives 0 '1 held' run zone.lua --program ./node

test_case "mistakes have a place and a cause"
refuses() { write_client 2 "$1" && checks 2 "case.lua:1: .*$2" --fail-fast; }
refuses '' 'client_check: found no sign of health'
refuses 'registers = "a", working = "b"' 'found registers and working'
refuses 'registers = true' 'registers: found a boolean'
refuses 'watches = "a"' 'needs a pattern that captures the value'
refuses 'watches = "a", shows = "^config"' 'needs a pattern that captures the value'
refuses 'watches = "a", shows = "(.*)", value = "1{value}"' 'expected a template with {value}'
refuses 'working = "a", shows = "(.*)"' 'only with watches'
refuses 'working = "a", steps = 3' 'steps'
refuses 'working = { "a", 5 }' 'working: found a number'
refuses 'working = "a", accept = "needs fencing"' 'expected "partial failover"'
write_client 2 'registers = "a"'
gives 2 'a key needs a --server with get and put' fuzz case.lua --program ./worker --fail-fast
finish
