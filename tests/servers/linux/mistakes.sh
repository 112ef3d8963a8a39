#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# mistakes.sh PROGRAM COMPILER: the default fuzzer catches a server that assumes more than Linux guarantees,
# and the same seed holds once the server is corrected.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/linux/careless/driver.lua" .
ln -s "$root/scenarios" scenarios
"$2" -pthread -o careless "$root/tests/servers/linux/careless/careless.c"

# caught MISTAKE FINDING FAULTS [OPTION…]
caught() {
    mistake=$1 finding=$2 faults=$3
    shift 3
    set -- fuzz --server driver.lua --jobs 1 --param "faults=$faults" --param workloads=registers,inserts "$@"
    gives 1 "$finding" "$@" --server-args "$mistake" --seeds 60 --fail-fast
    seed=$(sed -n 's/.* replay .*--seed \([0-9]*\) .*/\1/p' out | head -n 1)
    gives 0 '1 held' "$@" --seed "${seed:-1}"
}

lost='^durability: \|^history: '
caught rename "$lost" power_off
caught fsync "$lost" sync_error
caught listing "$lost" crash
caught split "malformed request\|$lost" slow
caught short_write '^progress: \|^expect: .*await_healthy' slow
caught eintr 'epoll_wait: Interrupted' pause
caught unreachable 'connect: No route to host' power_off
caught monotonic '^progress: ' power_off
[ "${FAULTLINE_DEEP:-}" != 1 ] || gives 0 '1 held' fuzz --server driver.lua --seeds 300
finish
