#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# axes.sh PROGRAM COMPILER: an axis reaches its target, or the experiment says that it does not.
set -eu
# shellcheck source=tests/script/experiment/common.sh
. "$(dirname "$0")/common.sh"

test_case "an option that no external core gets"
on_adapter 3 'the option "election_spread" of .* has no effect' spread.lua --seeds 1
sweeps 0 '2 held' spread.lua --seeds 1
sed '/^experiment /s/{/& intends = { "ignored_option" },/' spread.lua >intended.lua
on_adapter 0 '2 held' intended.lua --seeds 1

test_case "a scenario keeps its status, also with the option of a restart"
body='c:await_healthy() c[1]:crash() c[1]:restart { backoff = 2 } expect(c:client():put("k", "v"))'
for kind in scenario experiment; do echo "$kind 'x' { seeds = 1, run = function(c) $body end }" >$kind.lua; done
gives 0 'warning: this target ignores the option "backoff"' run scenario.lua --core "$adapter"
on_adapter 3 'the option "backoff"' experiment.lua

test_case "an external core pays for its messages"
on_adapter 0 '2 held' cost.lua -o cost
awk -F , '$2 == "latency" { mean[n++] = $6 } END { exit !(mean[1] > mean[0] + 0.010) }' cost/*.points.csv ||
    fail "a write needs two messages of 5 ms"

test_case "an option that the adapter gets and ignores"
on_adapter 3 '"pre_vote" .* identical' prevote.lua --db flat.db
gives 3 '' report flat.db -o flat.html
on_adapter 0 '1 held' prevote.lua --filter false
sed '/^experiment /s/{/& intends = { "ignored_option" },/' prevote.lua >intended.lua
on_adapter 0 '2 held' intended.lua

test_case "args make a variant an axis, of which only some values and rows need to matter"
sed 's/seeds = 4/seeds = 1/; s/{ 3, 5 }/{ 3, 4 }, factor = { "1", "01", "3" }/
    s/members = p.members/&, args = { p.members == 3 and p.factor or "1" }/' failover.lua >variant.lua
on_adapter 3 '"args" .* identical' variant.lua --filter members=3
sed -i 's/start\["election_ns"\]/& * int(start["options"] or 1)/' raft.py
on_adapter 0 'factor=3 members=3.*failover_time: [3-6]\.' variant.lua

test_case "args follow --core-options, and each incarnation has its own"
sed -i 's/int(start\["options"\] or 1)/1; print(self.id, start["options"], file=open("options", "a"))/' raft.py
echo 'scenario "x" { seeds = 1, cluster = { members = 2, args = "a=1", member = { [2] = { args = { "b", "c d" } } } },
  run = function(c) c:await_healthy() c[1]:crash() c[1]:restart { args = "e" } end }' >members.lua
gives 0 '1 held' run members.lua --core "$adapter" --core-options all
is "the options" "1 all|1 all a=1|1 all e|2 all b 'c d'" "$(LC_ALL=C sort -u options | paste -s -d '|')"

test_case "a driver gets no pre_vote, and this one does not read its election timeout"
[ "$(uname -m)" = x86_64 ] || finish
gives 0 driver.lua init --example server
sweeps 3 'the option "pre_vote"' prevote.lua --server driver.lua
sed 's/pre_vote/election/g; s/true, false/2, 3/' prevote.lua >election.lua
sweeps 3 'the option "election"' election.lua --server driver.lua
finish
