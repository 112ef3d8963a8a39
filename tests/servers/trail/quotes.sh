#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# quotes.sh PROGRAM: a timeline has what the members said, and the causes that act long afterwards.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
cp "$here"/cases/* "$here/../../scenarios/swarm/programs/raft.py" .

test_case "a lack of progress has the repeated line once, and the last exchange"
mkdir unreadable
cp plain.lua unreadable
sed 's/\*\*fields)).encode()/&[::-1]/; s/udp.recv([^)]*)/&[::-1]/' raft.py >unreadable/raft.py
chmod +x unreadable/raft.py
gives 1 'log: .*append rejected by.* ([0-9]* times' run behind.lua --server unreadable/plain.lua --server-args short_memory
is "rows with that line" 1 "$(grep -c ' m. log: append rejected' out)"
is "last messages" 2 "$(grep -c 'last message from m' out)"
lacks 'note: audit\|stacks at the end\|log: .*became leader'

test_case "and the data that a power loss took, although later faults followed"
mkdir unsynced
cp plain.lua unsynced
sed 's/os.fsync(file.fileno())/&; open("notes", "a").write("x" * 5000)/' raft.py >unsynced/raft.py
chmod +x unsynced/raft.py
sed 's/^  late:crash()/  client:put("a", "b"); late:power_off(); late:restart()\n  for _ = 1, 9 do sleep(0.1); late:pause(); sleep(0.1); late:resume() end\n&/' behind.lua >loss.lua
gives 1 'disk lost .* of /data/notes' run loss.lua --server unsynced/plain.lua --server-args short_memory

test_case "lines are chosen by comparison, and a value is followed in base64"
sed -i 's/cannot decode the saved state/all is well/; s/became leader/FATAL error/' raft.py
gives 1 'log: .*all is well.*(3 times on m1 m2 m3' run all-restart.lua --server plain.lua --server-args 'short_read base64'
has 'acknowledges "6310113": synced on'
lacks 'too common\|log: .*FATAL'

sed -i 's/^    os.fsync(file)/&; print("stored", entry)/' json_replica.py
test_case "a field's name is not taken for the value, and an echoed key makes no line unusual"
gives 1 'to m3, but that message does not arrive' run missed.lua --server json.lua
lacks 'which is in its\|log: '
test_case "without a first boot, another write's record ends the search"
echo 'local d = require "json"; d.exits = { stop = 0 }; return d' >declared.lua
gives 1 '"value" is too common to follow from here on' run missed.lua --server declared.lua
lacks 'which is in its'

test_case "a long value is cut between characters"
gives 1 '"aЖЖЖЖЖЖЖЖЖЖЖ…"' run missed.lua --server json.lua --param text=aЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖЖ
iconv -f UTF-8 -t UTF-8 out >/dev/null || fail "the report is not UTF-8"

test_case "a load's values can be followed"
echo 'scenario "load" { seeds = 1, run = function(c)
  c:await_healthy(); c:isolate(c[3])
  local load = c:load { endpoints = c[1], keys = 1, rate = 20, mix = { put = 1 } }
  sleep(1); load:stop(); sleep(1)
end }' >load.lua
gives 1 'acknowledges "473' run load.lua --server json.lua
lacks 'too common'

test_case "each holder that gives up has a row"
gives 1 'found #keys = ' run holder-gives-up.lua --fail-fast --jobs 1
is "holders" $((10 - $(sed -n 's/^expect.*found #keys = \([0-9]*\).*/\1/p' out))) "$(grep -c ' cli#[0-9]*  *gives up lease' out)"

test_case "a serializable read says so, and a replay names its page"
gives 1 'get "color" (serializable) ← ' replay first.lua --seed 1 --html page.html
has '^page.html: written'
lacks 'draw it'

test_case "shrink shows its result's timeline, and the command for the original seed"
gives 1 'After the fix, rerun the original seed' shrink first.lua --seed 1 --jobs 1 -o small.lua
has 'c:isolate(.*)  -- m.$'
has 'faultline replay first.lua --seed 1'
finish
