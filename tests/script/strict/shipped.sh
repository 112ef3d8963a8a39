#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# shipped.sh PROGRAM: the shipped scenarios get no warning, neither when they are read nor when they run.
set -eu
root=$(realpath "$(dirname "$0")/../../..")
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp -r "$root/scenarios" .

# is_quiet ARGUMENT…: some scenario runs, with any verdict, and none gets a warning.
is_quiet() {
    "$faultline" "$@" --jobs 1 -q >out 2>&1 || true
    has ' scenarios\?: .*([1-9][0-9]* runs\?)'
    ! grep ': warning: ' out || fail "a shipped scenario got a warning"
}

test_case "the text of every scenario, of which one small shard runs"
is_quiet run scenarios --seeds 1 --shard 1/1000

test_case "one seed of each"
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    is_quiet run scenarios --seeds 1
else
    is_quiet run scenarios/examples scenarios/cores --seeds 1
fi

test_case "the fuzzer"
is_quiet fuzz --seeds 2

test_case "a sequence whose read finds the key that an earlier one has written"
sed -i 's/^  cli:get("habit")$/  cli:put("habit", "earlier")/' scenarios/swarm/sequences/idle.lua
has '"earlier"' scenarios/swarm/sequences/idle.lua
is_quiet run scenarios/swarm/everything.lua --param sequence=backoff_reset --seeds 3
finish
