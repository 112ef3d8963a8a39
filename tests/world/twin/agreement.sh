#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test stored (slow, unsanitized): PROGRAM stored
# test fresh (slow, unsanitized): PROGRAM fresh
# agreement.sh PROGRAM stored|fresh: with default settings, clients see the same on the built-in core as on etcd 3.5.
# `stored` uses etcd's figures in etcd.json. `fresh` measures etcd on 100 cases that the seed of the laws chooses.
# With REWRITE=1, `fresh` renews etcd.json instead, which a change to the client calls for.
set -eu
twin=$(cd "$(dirname "$0")" && pwd)
stored_cases=1..50

if [ "$2" = stored ]; then
    # shellcheck source=tests/helpers.sh
    . "$twin/../../helpers.sh"
    gives 0 '0 did not' run "$twin/twin.lua" --param case=$stored_cases --seeds 6 --db core.db
    command_gives 0 '^other: .* of 50 cases' python3 -B "$twin/compare.py" "$twin/etcd.json" core.db
    test_case "only the confirmation of renewals by a slow quorum sets a case apart"
    has '^apart:\( 22\)\?\( 28\)\?\( 29\)\?$'
    finish
    exit
fi

# shellcheck source=tests/servers/server/common.sh
. "$twin/../../servers/server/common.sh"
prefer_etcd_3_5 || skip "needs etcd 3.5"
first=$((${FAULTLINE_LAW_SEED:-1} + 1000))
cases=$first..$((first + 99))
[ "${REWRITE:-}" != 1 ] || cases=$stored_cases

# A bug of etcd may end a run, and compare.py then leaves its case out.
capture "$PWD/out" "${faultline:?}" run "$twin/twin.lua" --param case="$cases" --seeds 4 --db etcd.db --checks safety \
    --known shipped --server etcd --server-binary "$etcd"
if [ "${REWRITE:-}" = 1 ]; then
    python3 -B "$twin/compare.py" etcd.db --store "$twin/etcd.json"
else
    gives 0 '0 did not' run "$twin/twin.lua" --param case="$cases" --seeds 10 --db core.db
    command_gives 0 '^other: ' python3 -B "$twin/compare.py" etcd.db core.db
    cat out
fi
finish
