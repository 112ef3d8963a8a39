#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test strings (slow): PROGRAM CC strings
# test mistakes (slow): PROGRAM CC mistakes
# test changes (slow): PROGRAM CC changes
# test table (slow): PROGRAM CC table
# test flaws (slow): PROGRAM CC flaws
# test sound (slow): PROGRAM CC sound
# membership.sh PROGRAM COMPILER strings|mistakes|changes|table|flaws|sound: leases and membership from a driver's strings.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
CC=$2 sh "$root/tests/flaws/membership/prepare.sh"
compiler=$2
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"

# vary CODE: the code changes the driver `d`.
vary() { printf '%s\n' 'local d = require "driver"' "$1" 'return d' >d.lua; }

# plays STATUS PATTERN BODY [OPTION…]
plays() {
    status=$1 pattern=$2
    echo "scenario 'case' { seeds = 1, run = function(c) c:await_healthy(); local cli = c:client(); $3 end }" >case.lua
    shift 3
    gives "$status" "$pattern" run case.lua --server d.lua "$@"
}

revokes='local lease = cli:grant(15); cli:put("k", "v", { lease = lease }); expect(cli:get("k") == "v")
  expect(lease:revoke()); cli:get("k"); expect(not lease:keepalive())'

strings() {
    test_case "the first boot learns the replies, and the driver passes its test"
    gives 0 '^ok *leases are renewed' server driver.lua
    has '^ok *a member is added'
    # shellcheck disable=SC2016 # The report quotes with backticks.
    for row in 'granted *`LEASE {lease}`' 'ended *`GONE`' 'differs *`DIFFERS`'; do has "^  $row\$"; done

    test_case "a flaw of the server is not blamed on the driver"
    vary ''
    plays 1 '^lease: key read after its revocation' "$revokes" --server-args=--flaw=revoke-keeps-keys

    test_case "a lookup serves for leases that hold no keys"
    vary 'd.put_with_lease, d.lookup = nil, ":7000 LOOKUP {lease}"'
    plays 0 'seen gone: 2' "$revokes; cli:put('a', 'b', { lease = cli:grant(2) })" -v

    test_case "a TTL is raised to the server's smallest"
    vary 'd.min_ttl = 10'
    plays 0 '1 held' 'local lease = cli:grant(2); cli:put("k", "v", { lease = lease }); sleep(8*s); expect(cli:get("k"))'

    test_case "a key may stay in its lease only if the driver says so"
    keeps='local put = require "functions".put
      d.grant, d.renew, d.revoke, d.put_with_lease = require "functions".leases()
      local last = {}
      d.put = function(m, k, v, lease) last[k] = lease or last[k]; return put(m, k, v, last[k]) end
      d.guarantees = { "history", "lease" }'
    detaches='cli:put("k", "v", { lease = cli:grant(2) }); cli:put("k", "w"); sleep(5*s); cli:get("k")'
    vary "$keeps"
    plays 1 'add: sticky_leases = true' "$detaches"
    vary "$keeps; d.sticky_leases = true"
    plays 0 '1 held' "$detaches"
}

# refuses PATTERN CODE
refuses() {
    test_case "$2"
    vary "$2"
    plays 2 "$1" "$revokes"
}

mistakes() {
    refuses 'put_with_lease.*as well' 'd.put_with_lease = nil'
    refuses 'cannot attach a key' 'd.grant, d.renew, d.revoke, d.put_with_lease = require "functions".leases()'
    refuses 'no fourth parameter' 'd.put_with_lease = nil; local put = require "functions".put
      d.put = function(m, k, v) return put(m, k, v) end'
    refuses 'did not attach its key' 'd.put_with_lease = ":7000 PUT {key} {value} 0 {lease}"'
    refuses 'a request with {lease} or {lease_number}' 'd.renew = ":7000 RENEW 1"'
    refuses 'could not be renewed' 'd.renew = ":7000 KEEP {lease}"'
    refuses 'could not be revoked' 'd.revoke = ":7000 END {lease}"'
    refuses 'it has no id' 'd.grant = ":7000 NEW {ttl}"'
    refuses 'all strings, or all functions' 'd.renew = function() return true end'
    refuses 'did not list all 3 members' 'd.members = ":7000 WHO"'
    refuses 'could not be told from a success' 'd.cas = ":7000 PUT {key} {value} {expected}"'
}

changes() {
    replaces='sleep(5*s); expect(cli:put("k", "v")); c[1]:crash(); local fresh = assert(c:replace_member(c[1]))
      eventually(function() return c:client { endpoints = fresh }:get("k") == "v" end)'
    test_case "with join, m1 is replaced, and without a list of members"
    vary 'd.start, d.join, d.added, d.members = "./minikv {id} {id} {join}", "--ask=<others,{id}>"'
    plays 0 '1 held' "$replaces" --strict

    test_case "a member joins by starting, and a command removes one"
    "$compiler" -static -o ask "$root/tests/servers/drivers/ask.c"
    vary 'd.start, d.join, d.added, d.add_member = "./minikv {id} {id} {join}", "--ask=<others,{id}>"
      d.remove_member, d.members = "./ask REMOVE {id}", "./ask MEMBERS"'
    plays 0 '1 held' "$replaces" --strict

    test_case "an acknowledgement alone completes no change if there is a list"
    vary 'd.remove_member = ":7000 PUT ignored {id}"'
    plays 0 '1 held' 'expect(not c:remove_member(c[3], { within = 10*s }))'

    test_case "a server that has shrunk its quorum is reported as that"
    vary ''
    shrinks='local leader, silent = c:leader(), c:followers()[1]; c:isolate(silent); sleep(12*s)
      expect(c:spare() == SPARE); c:heal(); c:turn { c:followers()[2], silent }'
    plays 1 '^progress: m. stops serving after the cluster shrank its quorum' "local SPARE = 0; $shrinks" \
        --server-args=--flaw=removes-silent-voters
    has 'lists the voters m. m., although nobody removed m.'
    plays 0 '1 held' "local SPARE = 1; $shrinks"
}

table() {
    test_case "the table has the rows that the driver allows"
    gives 0 '^A dead member is replaced' run --brief --server driver.lua --seeds 1
    has '^Bootstrap: repeated'
    lacks '^not tested'

    test_case "otherwise it names the fields, and the examples skip only their leases"
    mkdir plain
    cd plain
    CC=$compiler sh "$root/tests/flaws/raft/prepare.sh"
    gives 0 '^not tested: replacing a dead member (needs add_member' run --brief --server driver.lua --seeds 1
    gives 0 'follower.lua' init --example failures --server driver.lua
    gives 0 '4 held' run follower.lua leader.lua majority.lua partition.lua bootstrap.lua --server strict.lua --seeds 1
}

flaws() {
    while read -r flaw seed change; do
        test_case "the case \"$change\" finds $flaw"
        gives 1 '^\(history\|progress\|assertion\|durability\): ' fuzz swarm/membership.lua --server driver.lua \
            --server-args="--flaw=$flaw" --param "change=$change" --seed "$seed" --fail-fast --jobs 1
    done <<'CASES'
snapshot-omits-members 1 replace the dead
removed-member-votes 10 remove the leader
two-changes-at-once 2 two additions
CASES

    test_case "the scenario for snapshots passes the members through one"
    set -- fuzz --server driver.lua --param recovery=compaction --seeds 11..11 --jobs 1 -v
    gives 0 '1 run: a member missed a new voter' "$@"
    gives 1 '^progress: ' "$@" --server-args=--flaw=snapshot-omits-members
}

sound() {
    test_case "the default campaign has the cases, and the sound server holds"
    gives 0 'held *swarm: membership of a server  (7 seeds' fuzz --server driver.lua --filter 'membership of' --seeds 7 --jobs 1
    [ "${FAULTLINE_DEEP:-}" != 1 ] || gives 0 ' held, 0 did not' fuzz --server driver.lua --seeds 10 --jobs 1
}

cat >functions.lua <<'END'
local function call(m, ...) return tcp(m, 7000):send(table.concat({ ... }, " "), "\n"):read_line() end
local function decide(reply) return reply == "OK" or reply ~= "GONE" and fail(reply) end
return {
  put = function(m, key, value, lease) return decide(call(m, "PUT", key, value, lease or 0)) or reject "lease not found" end,
  leases = function()
    return function(m, ttl) return call(m, "GRANT", ttl):match "%d+" or fail "no lease" end,
      function(m, lease) return decide(call(m, "RENEW", lease)) end,
      function(m, lease) return decide(call(m, "REVOKE", lease)) or reject "lease not found" end
  end,
}
END
"$3"
finish
