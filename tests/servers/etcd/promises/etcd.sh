#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the core and etcd are held to the same promises. FAULTLINE_DEEP=1 tries 50 plans, from FAULTLINE_SEED on.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../server/common.sh"
bugs=$root/scenarios/servers/etcd

test_case "an operator's steps get one verdict on the core and on etcd"
first=${FAULTLINE_SEED:-15} count=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || count=50
verdicts() {
    "$faultline" run "$here/operator_steps.lua" --param "first=$first" \
        --param "last=$((first + count - 1))" --json verdicts.json "$@" >/dev/null || :
    python3 -c 'import json
for scenario in json.load(open("verdicts.json"))["scenarios"]:
    if scenario["verdict"] in ("held", "violated", "not judged"):
        print(scenario["verdict"], scenario["name"])'
    rm verdicts.json
}
verdicts >core
verdicts --server etcd --server-binary "$etcd" >server
is "the number of verdicts" "$count" "$(wc -l <core)"
diff core server || fail "the verdicts differ"

test_case "a permitted rebuild holds, also with ids that an earlier cluster had"
for plan in 129 188; do
    gives 0 ' 1 held' run "$here/operator_steps.lua" --param first=$plan --param last=$plan
done

test_case "a new bootstrap loses the acknowledged writes"
gives 1 '^durability: acknowledged write lost: cluster .* is gone' run "$here/rebuilt.lua" --seed 1
on_etcd 1 '^durability: acknowledged write lost: cluster .* is gone' run "$here/rebuilt.lua" --seed 1

test_case "the core has none of these bugs"
gives 0 ' 2 held' run "$bugs/compare-only.lua" "$bugs/current-watch.lua" --checks +client --seeds 10
gives 0 ' 1 held' run "$bugs/533-sole-voter-read.lua"

test_case "a strict run gets no new member that has exited"
gives 0 ' 2 held' run "$here/joiners.lua"
on_etcd 0 ' 2 held' run "$here/joiners.lua"

test_case "a learner that has missed its promotion votes"
set -- run "$root/scenarios/cores/libraft/findings.lua" --filter 10: --strict --seed 1
gives 0 ' 1 held' "$@"
lacks 12359
on_etcd 0 ' 1 held' "$@"
lacks 12359

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    test_case "members that start one after the other hold"
    on_etcd 0 ' 1 held' run "$bugs/joint-start.lua" --param gap=1s --seed 1

    test_case "the final write does not cure a member before it is examined"
    on_etcd 1 'no write has succeeded.*known bug #22516' run "$bugs/22516-refused-after-snapshot.lua" --param writes=0 --seeds 9 --fail-fast
fi
finish
