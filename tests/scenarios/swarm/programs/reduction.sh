#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# reduction.sh PROGRAM COMPILER: `explain` and `shrink` take a turn as one fault.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
script 'c:turn({ a, b }, { steps = 1, step = "send" })
local leader = c:turn { b, pivot }
if leader then c:client { endpoints = leader }:put("key", "the-new-value") end
c:client { endpoints = a, redirects = false, timeout = E }:get("key")'
flaw='stream read_without_quorum'

test_case "explain names the turn that the failure needs"
on "$flaw" 1 '^1 of the run.s 2 faults' explain case.lua --seed 1 --jobs 1
has 'the turn of m. m. at .*(fault 2)'

test_case "shrink keeps that turn, and its test holds on the sound server"
on "$flaw" 1 'actions →' shrink case.lua --seed 1 --jobs 1 --time 10min -o small.lua
is turns 1 "$(grep -c 'c:turn' small.lua)"
on "$flaw" 1 'not linearizable' run small.lua --seeds 11..13 --jobs 1
on stream 0 '1 held' run small.lua --seeds 11..13 --jobs 1
finish
