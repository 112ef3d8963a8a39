#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# messages.sh PROGRAM CC: faults of single messages, on the built-in core and on external ones.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/../../world/guest/common.sh"
start='c:await_converged() local leader, follower = c:leader(), c:followers()[1]'

test_case "each fault does what it says"
gives 0 '7 held' run "$here/messages.lua" --seeds 5 --jobs 1
build -DREPORTED "$root/tests/world/guest/thesis_raft.c"
core 0 '7 held' "$here/messages.lua" --seeds 2

test_case "the counterexamples reach their situations"
gives 0 '3 held' run "$root/scenarios/research/counterexamples" --seeds 100 --jobs 1

test_case "nothing is ignored silently"
gives 2 'returned "drop", but its result is ignored; c:inject' run "$here/drop.lua" --seeds 1
runs 3 'case.lua:1: .*matched no message' "$start c:inject('drop', { type = 'MsgSnap' }) sleep(1)"
runs 3 'case.lua:1: .*matched no message' "$start c:inject('campaign', { on = follower }) sleep(1)"
runs 2 'case.lua:1: .*MsgAppend.*MsgApp' "$start c:inject('drop', { type = 'MsgAppend' })"
runs 2 'cannot duplicate MsgProp' "$start c:inject('duplicate', { type = 'MsgProp' })"
runs 2 'did you mean c:inject("campaign"' "$start follower:campaign()"
runs 2 'cannot block' "$start c:inject('drop', { where = function() sleep(1) end }) sleep(1)"
runs 0 '1 held' "$start c:inject('hold', { on = leader, where = function(m) return m.term > 0 end }) sleep(1)"
core 3 'needs the field term of a message' case.lua --seeds 1
build -I"$root/tests/world/guest/contract1" "$root/tests/world/guest/fixed_leader.c"
core 3 'lacks FL_UNORDERED; the nearest fault is c:hold' case.lua --seeds 1

test_case "timelines and explain tell the cause from a bystander"
cat >behind.lua <<'END'
scenario "behind" { run = function(c)
  c:await_converged()
  local followers = c:followers()
  c:inject("duplicate", { type = "MsgHeartbeat" })
  c:inject("drop", { to = followers[1], where = function(message) return message.entries > 0 end })
  c:client { endpoints = c:leader() }:put("k", "v")
  eventually(function() return followers[1].revision == 2 end, { within = 2*s })
end }
END
gives 1 'drop of some messages to m' replay behind.lua --seed 1
gives 1 'drop of some messages to m.*(line 5): 0 of' explain behind.lua --seed 1 --jobs 1

test_case "a checker's finding shrinks although a predicate reads a variable"
cat >stale.lua <<'END'
scenario "stale" { cluster = { read = "lease" }, run = function(c)
  c:await_converged()
  local old = c:leader()
  local term = old.term
  old:stall { timer = 8*s }
  c:inject("drop", { to = old, where = function(message) return message.term >= term end })
  c:client { endpoints = c:await_leader { other_than = old } }:put("k", "v")
  c:client { endpoints = old }:get("k")
end }
END
gives 1 'A plain run has' shrink stale.lua --seed 1 --jobs 1 --time 10min -o small.lua
has 'term >= term' small.lua
lacks '^regression' small.lua
finish
