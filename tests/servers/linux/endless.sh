#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# endless.sh PROGRAM COMPILER: a server that computes for ever gets both marks, and then leaves the run without a verdict.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
[ "${FAULTLINE_DEEP:-}" = 1 ] || export FAULTLINE_COMPUTE_MS=500

echo 'int main(int argc, char **argv) { for (volatile long i = 0; argc > 2; i++) {} }' | "$2" -x c -o counter -
write_case 'c:await_leader { within = 1 }'
gives 3 'm1: .*\(spin\|loop\)' run case.lua --server etcd --server-binary ./counter
finish
