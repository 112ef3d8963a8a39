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

# caught MISTAKE FINDING FAULTS [SEED]
caught() {
    mistake=$1 finding=$2
    set -- fuzz --server driver.lua --jobs 1 --param "faults=$3" --param workloads=registers,inserts --seed "${4:-1}"
    gives 1 "$finding" "$@" --server-args "$mistake" --fail-fast
    gives 0 '1 held' "$@"
}

lost='^durability: \|^history: '
caught rename "$lost" power_off
caught fsync "$lost" sync_error
caught listing "$lost" crash
caught split "malformed request\|$lost" slow 9
caught short_write '^progress: \|^expect: .*await_healthy' slow
caught eintr 'epoll_wait: Interrupted' pause
caught unreachable 'connect: No route to host' power_off 2
caught monotonic '^progress: ' power_off
[ "${FAULTLINE_DEEP:-}" != 1 ] || gives 0 '2 held, 0 did not' fuzz --server driver.lua --seeds 300
finish
