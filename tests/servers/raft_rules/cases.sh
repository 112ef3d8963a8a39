#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# cases.sh PROGRAM: a failure names the broken rule in each encoding, and a server that is sound or not Raft gets none.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/common.sh"
cp "$here"/cases/* .

# fails SCENARIO WORDS PATTERN [ARGUMENT…]
fails() {
    scenario=$1 words=$2 pattern=$3
    shift 3
    gives 1 "$pattern" run scenarios.lua --server driver.lua --scenario "$scenario" --server-args "$words" --jobs 1 "$@"
}

test_case "a vote for an older log, over net/rpc"
fails 'long old log' 'gob longer_log_wins' \
    '^cause: m3 acknowledged entry 2 of term 2 at .*, but votes in term 3 for m1, whose log ends with entry 5 of term 1.$' \
    --json report.json
has '^rule:  vote only for a log that is at least as up to date'
has '^  raft  *over net/rpc: .Node.RequestVote. is RequestVote, .Node.AppendEntries. is AppendEntries$'
has 'm3  *sends AppendEntriesReply(term 2, accepted up to 2) to m2'
has 'm1  *sends RequestVote(term 3, ends with entry 5 of term 1) to m3'
has 'm3  *sends RequestVoteReply(term 3, granted) to m1'
has 'm1  *leads term 3'
lacks 'says the log\|replaces /data'
is "the rule" "vote for a stale log" "$(operand broken_rule)"
is "the member" m3 "$(operand broken_by)"

test_case "a commit by two of five, over gRPC"
fails 'two of five' 'grpc two_copies' '^cause: m1, leader of term 1, committed entry 2 of term 1 with 2 of 5 copies'
has 'm1  *sends AppendEntries(term 1, after entry 1 of term 1: entry 2 of term 1, commit 1) to m2'
has 'm1  *acknowledges the write of "'
lacks 'PRI \*'

test_case "a deposed leader's read, over HTTP"
fails 'deposed leader' 'http local_reads' \
    '^cause: m1 led term 1, and answered the read of "key", although no majority had accepted a heartbeat'
has 'm2 has led term 2 since 2\.8'
lacks 'stale_reads = true\|receives* "'

test_case "a cluster's id is no part of a vote's form"
gives 1 '' replay scenarios.lua --scenario 'two of five' --seed 1 --server driver.lua --server-args 'lines two_copies cluster_id' -v
has 'm1  *send data  *sends RequestVote(term 1'

test_case "a reply that names the candidate grants its vote, also to one that has not won in the first boot"
gives 0 'm1  *send data  *sends RequestVoteReply(term 3, granted) to m3' \
    replay ballots.lua --seed 1 --server driver.lua --server-args 'lines ballots' -v
lacks ' of 3 votes\|meaning unclear'

test_case "a pre-vote binds no member"
declare_raft driver.lua
gives 0 '/kv.Node/PreVote. is PreVote' run scenarios.lua --server raft.lua --server-args 'grpc pre_vote' --jobs 1
lacks 'broke\|^cause'

test_case "a rule that is broken without harm is a warning, and with the protocol a finding"
echo 'scenario "harmless" { seeds = 1, cluster = { members = 5 }, run = function(c)
  sleep(1.5*s)
  c:partition({ c[1], c[2] }, { c[3], c[4], c[5] })
  c:client { endpoints = c[1] }:put("key", unique_value())
  sleep(200*ms)
  c:heal()
end }' >harmless.lua
gives 0 'a member broke a rule of Raft.*commit without a quorum' run harmless.lua --server driver.lua --server-args 'lines two_copies'
gives 1 '^ *commit: commit without a quorum' run harmless.lua --server raft.lua --server-args 'lines two_copies' --json report.json
has '^cause: m1, leader of term 1, committed entry 1 of term 1 with 2 of 5 copies'
is "the member" m1 "$(operand broken_by)"

test_case "gRPC's backoff excuses a silent member only for as long as it can last"
echo 'scenario "silent" { seeds = 1, run = function(c)
  c:await_leader()
  for id = 1, 3 do c[id]:crash() end
  for id = 1, 3 do c[id]:restart() end
  sleep(param("failing", 1) * s)
  c:isolate(c[1])
  sleep(100*ms)
  c:heal()
  sleep(30*s)
end }' >silent.lua
gives 1 '^cause: m1 has not heard a leader, granted a vote or asked for one since its start' \
    run silent.lua --server driver.lua --server-args 'grpc timer_not_started'
has '^rule:  campaign after a timeout'
gives 1 '^ *progress: ' run silent.lua --server driver.lua --server-args 'grpc timer_not_started' --param failing=60
lacks '^cause'

test_case "a replay has every message in Raft's words, and the page has the terms and logs"
gives 1 'm1  *receive data  *receives RequestVoteReply(term 3, granted) from m3' \
    replay scenarios.lua --server driver.lua --scenario 'long old log' --server-args 'lines longer_log_wins' --seed 1 -v
has 'm3  *shown log  *log ends at 2, committed up to 1'
has 'm2  *role  *leads term 2'

test_case "a server that is not Raft keeps its report, and is not judged as Raft"
gives 1 'receive OFFER color' run rejoin.lua --server quorum.lua --jobs 1
lacks '^cause\|^rule'
has "Raft's rules were off: .*m1 sent m2 .OFFER"
sed -i 's/version, _ = copies.get/version, _ = exchange/' quorum.py
gives 0 ' 1 held' run rejoin.lua --server quorum.lua --jobs 1
declare_raft quorum.lua
gives 3 "not judged: .*the members' messages were not recognised" run rejoin.lua --server raft.lua --jobs 1
has '^  raft  *not recognised: '

test_case "a wrong protocol is refused"
sed -i "s/'raft'/{ 'raft', 'paxos' }/" raft.lua
gives 2 'protocol.*paxos' run rejoin.lua --server raft.lua
finish
