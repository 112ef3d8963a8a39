#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# workloads.sh PROGRAM COMPILER: `fuzz --base-binary` compares each general operation of a driver.
set -eu
# shellcheck source=tests/check/workloads/helpers.sh
. "$(dirname "$0")/../../check/workloads/helpers.sh"
export XDG_CACHE_HOME="$work/cache"

test_case "transactions, logs, sets and queues"
variant ''
gives 0 '1 held' fuzz --server d.lua --base-binary ./idle --seeds 2 --jobs 1
python3 -c 'import json, sys
for path in sys.argv[1:]:
    for seen in json.load(open(path))["observations"]:
        print(seen["call"], isinstance(seen["outcome"], dict) and seen["outcome"].get("status"))' cache/faultline/answers/* >calls
for call in transact append read_log add read_set enqueue dequeue; do has "^$call ok\$" calls; done

finish
