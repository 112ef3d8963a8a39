#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# raft_defects.sh PROGRAM: each classic defect of Raft violates a claim, with the claim's default seeds.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# claims STATUS ARGUMENT…
claims() {
    claims_status=$1
    shift
    ends "$claims_status" run "$root/scenarios/servers/claims" --server "$root/tests/servers/server/drivers/raft_driver.lua" \
        --jobs 1 --fail-fast --json report.json "$@"
}

# violates DEFECT CLAIM SCENARIO SIGNATURE: the last two are parts of the scenario's name and of the finding's signature.
violates() {
    claims 1 --server-args "$1" --claim "$2" --filter "$3"
    python3 - "$2" "$4" <<'END' || fail "expected $2 to be violated, with \"$4\""
import json, sys
report = json.load(open("report.json"))
verdicts = {claim["claim"]: claim["verdict"] for claim in report["claims"]}
assert verdicts[sys.argv[1]] == "violated", verdicts
assert sys.argv[2] in report["findings"][0]["signature"], report["findings"][0]["signature"]
END
}

test_case "the log is never synced"
violates nosync several.at-once "all members lose power under" "term fell across a restart"
test_case "a member votes twice in a term"
violates twovotes partition.shapes "same voter" "two leaders"
test_case "a voter ignores the candidate's log"
violates anylog leader.uncommitted "committed ones are kept" "not linearizable"
test_case "a candidate leads without votes"
violates selfelect leader.uncommitted "committed ones are kept" "not linearizable"
test_case "only one member campaigns"
violates static leader.elected "a failed leader is replaced" "another member becomes the leader"
test_case "the leader never sends older entries"
violates nocatchup partition.heal "the leader is on the majority side" "the member catches up"
test_case "the leader acknowledges before it commits"
violates earlyack majority.no-writes "a failed majority stops" "no write succeeds without a quorum"
test_case "the leader never steps down"
violates nostepdown partition.minority-side "the leader is on the minority side" "the leader steps down"
test_case "the leader reads without confirming its role"
violates localread partition.minority-side "paused leader" "not linearizable"
test_case "a follower reads its own store"
violates followerread partition.minority-side "the leader is on the minority side" "not linearizable"

test_case "without a defect, the claims hold"
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    claims 0
else
    for name in "paused leader" "same voter" "committed ones are kept"; do claims 0 --filter "$name" --seeds 1; done
fi
finish
