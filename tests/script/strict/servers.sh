#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# servers.sh PROGRAM: deadlines, configuration files and known bugs on real servers.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp -r "$here/cases/." .

one_seed() { ends_saying "$@" --server etcd --server-binary "$etcd" --seeds 1; }

test_case "the deadlines of programs"
for call in c:exec a:await m:await; do
    one_seed 1 "$call" run "$here/deadlines.lua" --scenario "$call" --program sh --program sleep
    one_seed 0 held run "$here/deadlines.lua" --scenario "$call" --program sh --program sleep --param within=60
done
one_seed 1 timeout run silent-deadline.lua

test_case "a known bug excuses only what concerns its lease, and says so"
one_seed 1 'expected c:http' run known-then-http.lua --known shipped
one_seed 1 'expected load.ok' run known-then-load.lua --known shipped
one_seed 1 'lock: two holders' run known-then-two-holders.lua --known shipped
one_seed 0 'excused this failure' run known-then-key.lua --known shipped -q

test_case "so does a finding that a signature accepts"
echo 'lease: *' >leases.txt
one_seed 1 'expected load.ok' run known-then-load.lua --known leases.txt
one_seed 1 'lock: two holders' run known-then-two-holders.lua --known leases.txt
one_seed 0 'excused this failure' run known-then-key.lua --known leases.txt -q

# after_known STATUS PATTERN STATEMENT: the statement replaces the last expectation.
after_known() {
    sed "s/expect(client:get(.k.) == .v.)/$3/" known-then-key.lua >later.lua
    one_seed "$1" "$2" run later.lua --known shipped --program sleep
}

test_case "an awaited request concerns its own keys"
after_known 0 'excused this failure' 'local h = client:async("range", "k", "l") sleep(1)\n expect(#h:await() == 1)'
after_known 1 'expected #h:await' 'local h = client:async("range", "x", "y") sleep(1)\n expect(#h:await() == 1)'

test_case "a check without a key is not excused"
after_known 1 'expected #c == 5' 'expect(#c == 5)'
after_known 1 'c:await_leader' 'client:get("k") c:leader():crash() c:await_leader { within = 10*ms }'

test_case "a script error is excused only if it concerns the key"
after_known 2 'gett' 'client:get("k")\n client:gett("other")'
after_known 0 'excused this failure: later.lua:17: attempt' 'expect(#client:get("k") == 1)'
! grep 'checking stopped' said || fail "the final checks did not follow the error"

test_case "a key that has left the lease is not excused"
after_known 1 'expected client:get' 'client:put("k", "new") expect(client:get("k") == "v")'

test_case "an application that never used the lease is not excused"
after_known 1 'a:await' 'c:app { "sleep", "100" }:await("ready", { within = 1*s })'

test_case "the size of the user's cluster"
one_seed 3 'describes one' run holds.lua --server-config one-member.yaml
one_seed 0 held run holds.lua --server-config one-member.yaml --param members=3
one_seed 3 'no run had that many' run holds.lua --server-config one-member.yaml --param members=5

test_case "units"
one_seed 0 'applied election-timeout (line 2), heartbeat-interval' run holds.lua --server-config shell.service
sed 's/ etcd/ true; etcd/' shell.service >script.service
one_seed 2 'one simple command' run holds.lua --server-config script.service
echo ETCD_ELECTION_TIMEOUT=2000 >settings
chmod 755 settings
one_seed 0 'applied election-timeout' run holds.lua --server-config optional.service

test_case "a refusal names the setting that causes it"
one_seed 2 'comma.yml:1: name' run holds.lua --server-config comma.yml

test_case "the current folder does not replace the shipped catalogue"
if [ -d "$(dirname "$faultline")/../scenarios" ]; then
    mkdir -p scenarios/servers/etcd
    echo 'error "another release"' >scenarios/servers/etcd/known_bugs.lua
    one_seed 0 held run holds.lua
fi

test_case "data outside /data has steps too"
cd outside-data
ends 0 run put.lua --server base.lua --server-args "elsewhere pidfile" --exhaust power_off
gives 1 'acknowledged write lost' run put.lua --server base.lua --server-args "elsewhere unsynced pidfile" --exhaust power_off \
    --fail-fast
ends 0 run put.lua --server base.lua --server-args pidfile --exhaust power_off
finish
