#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# benchmark.sh PROGRAM COMPILER: the causes of the example's mistake and of some of the benchmark's, under the fuzzer.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/common.sh"
CC=$2 sh "$root/tests/flaws/raft/prepare.sh"

fuzzes() {
    words=$1 pattern=$2
    shift 2
    gives 1 "$pattern" fuzz --server driver.lua --server-args "$words" --fail-fast --jobs 1 "$@"
}

test_case "the example ends with its cause"
gives 0 . init kv --example replicated
gives 1 "^rule:  count copies only for an entry of the current term (figure 8)$" \
    fuzz --server kv/driver.lua --seed 4 --fail-fast --jobs 1
has '^cause: m., leader of term .*, committed entry .* because a majority had it. No majority had an entry of term'
has 'sends AppendEntries(term .*, after entry'
lacks '\["append"'

test_case "a cause that lies long before the failure has its restart"
fuzzes 'stream vote_not_synced' '^cause: m. voted .* and after a restart .* Its vote was not durable' --seed 1820002
culprit=$(sed -n 's/^cause: \(m.\).*/\1/p' out)
has " $culprit  *power off"
has " $culprit  *restarts"

test_case "a candidate that answers a read does not lead either"
echo 'scenario "candidate" { seeds = 1, run = function(c)
  local leader = c:await_leader()
  local candidate = c[leader.id % 3 + 1]
  c:isolate(candidate)
  expect(c:client { endpoints = leader }:put("key", unique_value()))
  sleep(1*s)
  leader:crash()
  c[candidate.id % 3 + 1]:pause()
  c:heal()
  sleep(2*s)
  c:client { endpoints = candidate }:get("key")
end }' >candidate.lua
gives 1 '^cause: m. answered the read of "key" from its own copy: it did not lead' \
    run candidate.lua --server driver.lua --server-args 'rpc follower_reads'
has 'sends RequestVote(term'

test_case "a deposed leader's read has a cause, even if its successor's message has arrived meanwhile"
echo 'scenario "resumed" { seeds = 1, run = function(c)
  local leader = c:await_leader()
  local reader = c:client { endpoints = leader, timeout = 10*s }
  expect(reader:put("first", unique_value()))
  expect(reader:get("first"))
  local others = c:followers()
  leader:pause()
  for _, other in ipairs(others) do c:hold(other, leader) end
  sleep(2*s)
  expect(c:client { endpoints = others }:put("key", unique_value()))
  spawn(function() reader:get("key") end)
  sleep(20*ms)
  c:hold(leader, reader)
  leader:resume()
  sleep(20*ms)
  for _, other in ipairs(others) do c:release(other, leader) end
  sleep(300*ms)
  c:release(leader, reader)
  sleep(200*ms)
end }' >resumed.lua
gives 1 '^cause: m. led term 1, and answered the read of "key".* Either it does not confirm' \
    run resumed.lua --server driver.lua --server-args 'rpc read_without_quorum'
has '^rule:  before answering a read, have a majority confirm'

test_case "a lost write that no message carried is a possible cause, even if other entries were committed meanwhile"
echo 'scenario "uncarried" { seeds = 1, run = function(c)
  local leader = c:await_leader()
  local follower = c[leader.id % 3 + 1]
  local prompt, late = c:client { endpoints = leader }, c:client { endpoints = leader }
  for n = 1, 3 do expect(prompt:put("key" .. n, unique_value())) end
  sleep(150*ms)
  c:isolate(c[follower.id % 3 + 1])
  follower:pause()
  c:hold(late, leader)
  spawn(function() late:put("lost", unique_value()) end)
  spawn(function() prompt:put("carried", unique_value()) end)
  sleep(20*ms)
  c:cut(leader, follower)
  c:release(late, leader)
  sleep(20*ms)
  follower:resume()
  sleep(50*ms)
  leader:crash()
  c:heal()
  sleep(2*s)
  c:client { endpoints = c:await_leader() }:get("lost")
end }' >uncarried.lua
gives 1 '^cause: possibly .* acknowledged the write of .* before that value had been seen in any message' \
    run uncarried.lua --server driver.lua --server-args 'rpc match_is_log_end'
has '^rule:  commit only what a majority has acknowledged'

test_case "a lack of progress shows where each member stands"
fuzzes 'stream candidate_never_retries' '^cause: m. has been a candidate of term' --seed 1 --json report.json
is "stuck candidates" 2 "$(grep -c 'candidate in term .*; last reply at .*NOT_LEADER.*; last log line: starting election' out)"
lacks 'last message from'
is "the rule" "election not repeated" "$(operand broken_rule)"

test_case "a leader that hangs is the server's failure"
fuzzes 'stream leader_hangs' 'a member hangs in the first boot' --seeds 1
has 'm1  *last reply .* requests are unanswered; it last sent anything at .*became leader'
has 'm2  *last reply .*NOT_LEADER'
has 'in pause: .*raft_on_peer'
lacks 'does not fit'

test_case "a snapshot is recognised, although the first boot has none"
echo 'scenario "catch-up" { seeds = 1, run = function(c)
  local leader = c:await_leader()
  local late = c[leader.id % 3 + 1]
  local client = c:client { endpoints = leader }
  late:crash()
  for n = 1, param("writes", 0) do expect(client:put("key" .. n, unique_value())) end
  late:restart()
  sleep(3*s)
  print("snapshots", leader.snapshots_received, late.snapshots_received)
end }' >catch-up.lua
for words in rpc stream; do
    gives 0 'snapshots	0	[1-9]' replay catch-up.lua --seed 1 -v --server driver.lua --server-args $words --param writes=200
    has 'receives InstallSnapshot(term 1, ends with entry'
done
gives 0 'snapshots	0	0' replay catch-up.lua --seed 1 -v --server driver.lua --param writes=5

test_case "a server is recognised although its first boots have snapshots, and pre-votes with the last entry's term"
gives 0 '.PREVOTE. is PreVote' run catch-up.lua --server strict.lua --server-args 'rpc prevote snapshot=8' --param writes=20

test_case "a member may forget only what the scenario has destroyed"
echo 'scenario "forget" { seeds = 1, run = function(c)
  local leader = c:await_leader()
  local follower = c[leader.id % 3 + 1]
  for n = 1, 3 do expect(c:client { endpoints = leader }:put("key" .. n, unique_value())) end
  sleep(200*ms)
  follower:crash()
  local loss = param("loss", "none")
  if loss == "wipe" then follower:wipe() end
  if loss == "truncate" then follower:disk { truncate = 40, file = "/log" } end
  c:isolate(follower)
  follower:restart()
  sleep(2*s)
  c:heal()
end }' >forget.lua
for loss in wipe truncate; do
    gives 0 "could not fully check Raft's safety: a member that had lost its data" run forget.lua --server strict.lua --server-args stream --param loss=$loss
done
gives 1 'persisted: entries forgotten' run forget.lua --server strict.lua --server-args 'stream memory'
finish
