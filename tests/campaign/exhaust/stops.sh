#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# stops.sh PROGRAM CC: --exhaust stop sends SIGTERM at each step, and a second fault can interrupt the shutdown.
set -eu
# shellcheck source=tests/campaign/exhaust/common.sh
. "$(dirname "$0")/common.sh"
write_scenario 'c:await_healthy() c:explore() c:client():put("first1", "v") sleep(1)' 'cluster = { members = 1 },'

test_case "a server that the signal ends survives, as does one that ignores it"
for flaw in sound ignores-stop; do
    explores 0 $flaw stop
    shows "each step of $flaw is tried" 's["total"] == s["tried"] == s["survived"] > 3'
done
has 'faults injected: .* crash'

test_case "a write that a shutdown abandons is found only by stop, at its step"
explores 0 abandons-write crash,power_off
explores 1 abandons-write stop
shows "the window" '[(x["fault"], x["steps"], x["to"]["call"]) for x in w] == [("stop", 1, "openat")]'
gives 1 'stop at step' replay case.lua --server driver.lua --server-args abandons-write --seed 1 --exhaust "$(steps 'w[0]["trial"]')"

test_case "a shutdown that must not be interrupted needs a second fault"
explores 0 rewrites-at-stop stop,crash
explores 1 rewrites-at-stop stop,crash,twice
shows "the crash follows the stop" 'w and all(x["trial"].startswith("stop@") and x["fault"] == "crash" for x in w)'
finish
