#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# step_faults.sh PROGRAM COMPILER: flaws that need a fault at a certain step, what is accepted, and known findings.
set -eu
# shellcheck source=tests/script/lock_check/common.sh
. "$(dirname "$0")/common.sh"
accept="accept = 'needs fencing'"

finds '2 split' "$accept, within = 20" 'the holder dies' 'no failover'
has 'a1 lost power at its request 1 for the lock'
checks 1 'no failover' --filter dies --seeds 4 --db split.db
is "failing seeds" 4 "$(sqlite3 split.db 'SELECT count(*) FROM finding')"
finds '2 drains' "$accept" 'the holder gets SIGTERM' 'loss not noticed'
finds '2 forgetful' "$accept" 'the holder is cut off' 'loss not noticed'

test_case "the two lines of a paused job are accepted, but not three"
write_check '2 twice' "$accept"
checks 0 'held; [0-9]* stale actions accepted' --filter paused
write_check '2 thrice' "$accept"
checks 1 'loss not noticed' --filter paused

test_case "a deadline that counts from the reply is a flaw, which the table shows even if it is accepted"
write_check '5 deadline reply' 'steps = 3'
checks 1 '^expect: loss not noticed: .* got a late reply .*count the lease from the request' --filter late
write_check '5 deadline reply' "$accept, steps = 3"
checks 0 '^a reply is late .* [12]\.[0-9] s  *0  held; [0-9]* stale actions* accepted' --filter late
write_check '5 deadline' 'steps = 3'
checks 0 '^a reply is late .* 0 s  *0  held$' --filter late
write_check '2 deaf' "$accept"
checks 1 'loss not noticed' --filter late

test_case "a program cannot know whether the store acted on a request without a reply"
write_check '5 hopeful' "$accept, steps = 3"
checks 1 '^expect: loss not noticed: .* lost a request' --filter 'is lost'

test_case "a new number for each action fences nothing, unlike the token of the grant"
write_check '2 blind counter'
checks 1 'loss not noticed' --filter paused
write_check '2 blind fenced'
checks 0 'stale actions fenced' --filter paused

test_case "a store from setup restarts, unless the scenario declines that"
from_setup() {
    write_check '2 fenced' "env = { HOSTS = 'a1' }, setup = function(c) c:app { 'store', $3 } end, ${4:-}"
    gives "$1" "$2" fuzz case.lua --program ./store --program ./worker --jobs 1 --filter ' re'
}
from_setup 0 '^the store restarts .* held; store down for 7.0 s' '' 'steps = 2, outage = 7'
from_setup 1 '^expect: bad token: .*declare in_memory = true' '"forgets"' 'steps = 2'
from_setup 0 '^the store restarts .* does not apply' '"forgets"' 'steps = 2, in_memory = true'
from_setup 0 '^the store restarts .* does not apply' '"forgets", fuzz = false' 'steps = 2'

test_case "a released check of a store without any file keeps its status, and says what it left out"
from_setup 0 'the store has written no file, so no row restarts it' '"memory"' 'steps = 2'
from_setup 1 '^expect: bad token' '"memory"' 'steps = 2, in_memory = false'

test_case "a row goes on after a known finding"
echo 'expect: bad token: the token of N did not rise' >known.txt
write_check '2 eager falling'
checks 1 '^the waiters are cut off .* false grant (a[123])$' --filter waiters --known known.txt
write_check '2 falling'
checks 0 '^the waiters are cut off .* known: bad token (a[123])$' --filter waiters --known known.txt

test_case "a known flaw causes no other"
echo 'expect: loss not noticed: N worked beyond its lease' >known.txt
write_check '2 lazy' "$accept, steps = 3"
checks 0 'known: loss not noticed' --seeds 1 --known known.txt

test_case "a row whose fault never came is not judged"
echo 'expect: no failover: N did not take the lock' >known.txt
write_check '60 fenced' 'within = 10'
checks 3 'the fault of this row never came, after the known "no failover"' --filter waiters --known known.txt

test_case "the limits are printed, and changes of holder are counted"
write_check '2 fenced' 'steps = 2, grace = 3, within = 50'
checks 0 '^limits: within = 50 s, grace = 3 s, steps = 2 of [5-9]$' --filter SIGTERM
has '^changes of holder without a fault: 0 in [1-9]'
has '^faults injected: 1 power_off, 2 stop$'
write_check '2 shares fenced'
checks 0 '^changes of holder without a fault: [1-9]' --filter waiters

test_case "a regression test of version 0.11.0 keeps its row"
{ echo 'regression { scenario = 7, seeds = 1 }' && cat case.lua; } >old.lua
on_store 0 '^shrunk: random faults' run old.lua --jobs 1

test_case "a scenario can use the point after a request"
cat >point.lua <<'END'
scenario "point" { seeds = 1, run = function(c)
  c:await_healthy()
  local app, seen = c:app { "worker", "2", env = { HOSTS = "m1" } }, {}
  at(param("point", "after:request"), { member = app }, function(_, event)
    table.insert(seen, event.peer.name .. " " .. event.size)
  end)
  app:await "working"
  expect(table.concat(seen, ", ") == "m1 9, m1 7") -- "acquire 2" and "renew 1"
end }
END
on_store 0 '1 held' run point.lua
on_store 2 'point.lua:4: .*expected after:request' run point.lua --param point=request
finish
