#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# test etcd (slow, unsanitized): PROGRAM etcd
# waiting.sh PROGRAM [etcd]: a failure says what is still open, and a timeline what the cluster did by itself.
set -eu
cases=$(cd "$(dirname "$0")/newcomer" && pwd)
target=${2:-}
if [ -n "$target" ]; then
    # shellcheck source=tests/servers/server/common.sh
    . "$(dirname "$0")/../../servers/server/common.sh"
    set -- --server etcd --server-binary "$etcd"
else
    # shellcheck source=tests/helpers.sh
    . "$(dirname "$0")/../../helpers.sh"
    set --
fi
cp "$cases"/*.lua .

while read -r name pattern; do
    test_case "$name"
    gives 1 "$pattern" run "$name.lua" --seed 1 "$@"
done <<'ROWS'
load 300 requests until .* ok, [0-9]* waiting
load ^why: a load's put .* has had no reply from m1 since then$
async ^why: put "k" = "v" has had no reply from m[123] since
silent-watch ^why: watch "config" has had no event from m1 since
restored-watch for revision 13, but \(m[123] is at\|the cluster's last reply had revision\) 3$
step-down follower in term [0-9]*, after MsgAppResp from m1 with that term
old-revision compacts the history up to revision 3$
quota m3 raises the alarm NOSPACE
quota m3 raised the alarm NOSPACE at .*, and it lasts until it is disarmed
slow-disk m[123] has waited [0-9.]* s for its disk, as the leader
ROWS

if [ -n "$target" ]; then
    test_case "a long reason keeps its end"
    "$faultline" replay refusal.lua --seed 1 "$@" >out 2>&1 || :
    has 'm1 stopped: bootstrap: .*….*member count is unequal'

    test_case "members that have reconnected have no row for an old connection"
    gives 1 "term 2[0-9]" run old-connection.lua --seed 1 "$@"
    lacks 'has not resumed'

    test_case "the CPU budget names an endless task"
    gives 3 'run has returned, but the task of line 7' run renewer.lua --seed 1 --seed-time 1s "$@"
    finish
    exit
fi

while read -r name pattern; do
    test_case "$name"
    gives 1 "$pattern" run "$name.lua" --seed 1
done <<'ROWS'
async follower in term 2; it last heard from m1 at 2.2.*, from m3 at 2.2
backoff was never sent: client cli had no connection to m1$
backoff it had last tried to connect at [0-9.]*s
lock-prefix the key "path/1", put at line 4, is older and has the lock's prefix
missed-events m1 receives a snapshot from m2
restarted-ttl restarts the TTL of 1 lease
nil-leader ^why: m1 began an election for term 3
ROWS

test_case "the member that pauses has the client's stream of renewals"
gives 1 'no renewal was answered in time by m1' run renewal.lua --seed 4

test_case "an unanswered renewal is open"
runs 1 'the renewal of lease [0-9a-f]* at .* has had no reply from m1' 'c:await_healthy()
    c:client { endpoints = c[1] }:grant(9*s):auto(true) c[1]:pause() sleep(5*s) expect(false)'

test_case "a reply's row has a raised TTL; the diagnosis has a request that was never sent, and a detached key"
runs 1 'lease [0-9a-f]*, but for 2 s' 'c:await_healthy() local cli = c:client { endpoints = c[1], timeout = 1*s }
    cli:put("k", "1", { lease = cli:grant(1*s) }) cli:put("k", "2") c[1]:crash() sleep(1) expect(cli:get("k"))'
has '^why: get "k" was never sent'
runs 1 'but the put "k" = "2" of line 2 detached it' 'c:await_healthy() local cli = c:client()
    cli:put("k", "1", { lease = cli:grant(1*s) }) cli:put("k", "2") sleep(9) expect(cli:get("k") == nil)'

test_case "nothing is open after answered requests, and a requested compaction has one row"
runs 1 'compact' 'c:await_healthy() local cli = c:client()
    cli:grant(9*s):auto(true) cli:compact(cli:put("k", "v")) sleep(4*s) expect(false)'
lacks 'no reply\|compacts the history'
finish
