#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# example.sh PROGRAM COMPILER: the example `replicated` has the bug of figure 8, and no other. The benchmark finds a flaw.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"

test_case "the benchmark prints a time for a flaw, and fails on a miss"
set -- python3 "$root/sim/cmd/bench/fuzz_yield.py" 60
command_gives 0 '^follower_reads,[0-9.]*,[0-9]*,history.*,read by a follower,yes$' \
    "$@" "$root/tests/flaws/raft/flaws.csv:follower_reads" "$faultline"
command_gives 1 '^minority_wins,missed' "$@" "$root/tests/flaws/raft/flaws.csv:minority_wins" "$faultline" --seeds 1

test_case "the job for pull requests has long seeds"
gives 0 . init project --server etcd
has 'job-script)" --without fuzz --server etcd$' project/.github/workflows/faultline.yml

test_case "the default fuzzer finds the example's bug, and draws it"
gives 0 'fuzz --server driver.lua --fail-fast' init example --example replicated
cd example
gives 1 'world  *turn: only' fuzz --server driver.lua --seed 4 --fail-fast --jobs 1
seed=$(sed -n 's/^scenario "swarm: server with a driver", seed \([0-9]*\).*/\1/p' out)
gives 1 . replay swarm/drivers.lua --server driver.lua --seed "$seed" --html run.html
has 'turn: only m' run.html

test_case "the paper's rule corrects it"
[ "${FAULTLINE_DEEP:-}" != 1 ] || seed=200
sed -i 's/if replicated > self.commit:/if self.log[replicated][0] == self.term:/' raft-server.py
gives 0 ' held, 0 did not' fuzz --server driver.lua --seeds "$seed" --jobs 1
finish
