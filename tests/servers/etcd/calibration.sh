#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD/tests/calibrate
# calibration.sh CALIBRATE: elections and leases of simulated etcd take as long as they did natively.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

set -- 'election, n=3' 'lease, leader'
seeds=16
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    set -- election lease
    seeds=30
fi
for filter; do
    "$faultline" "$root/tests/world/calibration/etcd-3.4.23" --server-binary "$etcd" --seeds $seeds --filter "$filter"
done
finish
