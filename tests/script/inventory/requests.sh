#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test compact (slow, unsanitized): PROGRAM CC compact
# test members (slow, unsanitized): PROGRAM CC members
# requests.sh PROGRAM COMPILER compact|members: a driver's `compact` and `leave`, and what a new member must do.
set -eu
# shellcheck source=tests/script/inventory/common.sh
. "$(dirname "$0")/common.sh"
build membership
rare=--server-args=--compact-every=3600

# shellcheck disable=SC2016 # The script expands these itself.
printf '%s\n' '#!/bin/bash' 'exec 3<>/dev/tcp/127.0.0.1/7000; echo "$@" >&3; read -r reply <&3; echo "$reply"' >ask
chmod +x ask

compact() {
    compacts='expect(c:client():put("k", "v")); sleep(E)
      local renames = {}
      at("after:rename", function(m) renames[m.name] = true end)
      expect(c[2]:compact())
      expect(renames.m2 and not renames.m1 and not renames.m3)'
    for form in '":7000 COMPACT"' '"./ask COMPACT"' \
        'function(_, m) return tcp(m, 7000):send("COMPACT\n"):read_line() == "OK" end'; do
        test_case "only the member that is asked compacts, with $form"
        vary "d.compact = $form"
        plays 0 '1 held' "$compacts" "$rare" --strict -v
    done

    test_case "the coverage counts the request"
    has 'never requested: .*txn; grant'

    test_case "a member that is down cannot compact, and a driver without the field is told so"
    plays 0 '1 held' 'c[2]:crash(); expect(not c[2]:compact())'
    vary ''
    plays 3 "the driver lacks compact" 'c[2]:compact()'

    test_case "the cases for snapshots use the request, and find a flaw of snapshots"
    plain='d.grant, d.renew, d.revoke, d.put_with_lease, d.cas = nil'
    vary "$plain; d.compact = ':7000 COMPACT'"
    set -- fuzz --server d.lua --jobs 1 --fail-fast
    gives 1 '^\(history\|durability\): ' "$@" --filter 'snapshots of' --seed 1 "$rare --flaw=snapshot-skips-a-key"
    gives 0 '1 held' "$@" --filter 'snapshots of' --seeds 1 "$rare"
    lacks 'not tested'

    test_case "compactions fall among the faults of the other fuzzers"
    gives 1 '^\(history\|durability\): ' "$@" --filter 'with a driver' --seed 1 "$rare --flaw=snapshot-skips-a-key"
    [ "${FAULTLINE_DEEP:-}" != 1 ] ||
        gives 1 '^progress: ' "$@" --filter 'membership of' --seed 1 "$rare --flaw=snapshot-omits-members"

    test_case "without the field, the advice names it"
    vary "$plain"
    gives 0 "no compaction in 3000 writes.*compact" "$@" --filter 'snapshots of' --seed 1 "$rare"
}

members() {
    test_case "a member whose addition succeeded must serve"
    gives 1 '^progress: .*did not return to service' run newcomer.lua --server driver.lua --server-args=--flaw=join-not-resumed
    gives 0 '1 held' run newcomer.lua --server driver.lua

    test_case "a member leaves through itself, and through another if it is down"
    vary 'd.leave = "./ask REMOVE {id}"'
    plays 0 '1 held' 'expect(c:remove_member(c[2])); expect(c:add_member {}); c[3]:crash(); expect(c:remove_member(c[3]))'
    gives 0 'driver: leave of m2' replay case.lua --server d.lua --seed 1 -v
    lacks 'driver: leave of m3'

    test_case "a call that containers deny does not hide a crash in the first boot"
    gives 1 '^assertion: ' fuzz --server driver.lua --seeds 1 --server-args='--counters --flaw=leader-aborts'
    lacks 'unsupported'

    test_case "a driver may still list such a call as optional"
    vary 'd.optional_calls = { "perf_event_open", "userfaultfd" }'
    plays 0 '1 held' 'expect(c:client():put("k", "v"))' --server-args=--counters
}

"$3"
finish
