#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# leader_search.sh PROGRAM COMPILER: looking at a cluster does not change it, whatever reveals its leader.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=4

variant stale 'driver.stale_reads = true'
script 'local requests, probes, elected = 0, 0, nil
for _, m in ipairs(c:members()) do
  m:on("^request (.*)", function(_, text)
    requests = requests + 1
    if text == "PUT faultlineleader" then probes = probes + 1 end
  end)
end
sleep(E)
requests = 0
for _, fault in ipairs { "crash", "isolate", "pause" } do
  sleep(3 * E)
  local injected = c:inject(fault, { on = a })
  sleep(6 * E)
  expect(requests == 0, "an idle cluster gets no request")

  elected = c:leader()
  expect(elected and elected ~= a and elected.role == "leader", "a script that asks gets the new leader at once")
  expect(c:client { endpoints = elected, redirects = false }:put("key", fault))
  injected:undo()
  sleep(10 * E)
  expect(c:client { endpoints = a }:put("key", "again"), "a write finds the leader")
  a = c:await_leader()
  sleep(3 * E)
  requests = 0
end
expect((probes > 0) == param("writes", false), "only a leader that nothing else reveals needs a write")'

test_case "the log or a read reveals the leader without a write"
for options in '' silent follower_reads; do on "verbose $options" 0 '1 held' run case.lua --seeds $seeds --jobs 1; done

test_case "otherwise a write does, but only when the script asks"
on 'verbose silent follower_reads' 0 'the member that accepts writes$' run case.lua --seeds $seeds --jobs 1 --param writes=true

test_case "a deposed leader's late reply does not make it a second leader at the end"
script 'local late = c:client { endpoints = a, timeout = 60 * E }
a:on("^request PUT late", function() c:hold(a, late) end)
local write = late:async("put", "late", "v")
sleep(E / 2)
local cut = c:inject("isolate", { on = a })
sleep(4 * E)
cut:undo()
sleep(3 * E)
expect(c:client { endpoints = c:await_leader { other_than = a } }:put("key", "v"))
c:release(a, late)
expect(write:await())'
for options in '' silent follower_reads 'silent follower_reads'; do on "verbose $options" 0 '1 held' run case.lua --seeds $seeds --jobs 1; done

test_case "a trigger on a role keeps asking, and a row says what was seen"
script 'local has_fired
at("role:leader", { member = { b, pivot } }, function() has_fired = true end)
a:crash() sleep(6 * E) expect(not has_fired)'
on silent 1 'expected not has_fired' run case.lua
has 'm. leads term 2$'
on 'silent scrambled' 1 'expected not has_fired' run case.lua
has 'm.  *accepts a read$'

test_case "a row does not call an unlearned reply a refusal"
script 'c:isolate(a)
local write = c:client { endpoints = a, timeout = 20 * E }:async("put", "k", "lost")
sleep(6 * E) c:heal() expect(not write:await())'
on 'silent scrambled' 0 'm.  *role  *gives an unlearned reply to a write$' replay case.lua --seed 1 -v

test_case "an idle election shows two leaders in one term, with or without a declared pattern"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"
cp "$root/tests/scenarios/swarm/programs/raft.py" .
sed 's/  stale_reads/  leader = "became leader", stale_reads/' own-copies.lua >named.lua
for driver in own-copies.lua named.lua; do
    on forget_vote 1 '^cause: .* votes for m. in the same term' replay idle-election.lua --seed 1
    [ "$seeds" = 1 ] || on forget_vote 1 '4 seeds, [34] violated' run idle-election.lua --seeds 4 --jobs 1
done
finish
