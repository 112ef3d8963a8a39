#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test replies (slow): PROGRAM replies
# test founders (slow): PROGRAM founders
# test leases (slow): PROGRAM leases
# test table (slow): PROGRAM table
# cases.sh PROGRAM replies|founders|leases|table: a sound server is not blamed for the habits that real ones have.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"
cp "$here/store.py" "$here/store.lua" .
unset FAULTLINE_BOOT_CACHE
export XDG_CACHE_HOME="$work/cache"

# vary CODE: the code changes the driver `d`, on line 2.
vary() { printf '%s\n' "local d = require 'store'; d.cluster.members = $members" "$1" 'return d' >d.lua; }
members=3

# plays STATUS PATTERN BODY OPTION: the option is the server's.
plays() {
    echo "scenario 'case' { seeds = 1, run = function(c) $3 end }" >case.lua
    gives "$1" "$2" run case.lua --jobs 1 --server d.lua --server-args="${4:-}"
}

leased='c:await_healthy(); local cli = c:client {}; local lease = cli:grant(20)
  expect(cli:put("owner", "a", { lease = lease }) and cli:put("plain", "b")); expect(lease:keepalive())'
twice="$leased; expect(lease:keepalive())"
reads='expect(cli:get("owner") == "a")'
failover='c:await_healthy(); local old = c:await_leader(); old:crash(); c:await_leader { other_than = old }'

replies() {
    members=1
    test_case "the first boot learns the field that a renewal adds"
    vary ''
    gives 0 '^ok *leases are renewed' server d.lua --server-args=--renewal-field
    lacks warning
    plays 0 '1 held' "$leased; $reads" --renewal-field
    lacks unlearned

    test_case "a learned reply still matches after it gains a field"
    plays 0 'lookup got the unlearned reply.*else list it as ended or refused' "$twice; $reads" --renewal-field=2

    test_case "a declaration matches a part"
    vary "d.replies.held = '\"held\":true'"
    plays 0 '1 held' "$leased; $reads" --renewal-field
    plays 0 '1 held' "$twice; $reads" --renewal-field=2
    lacks unlearned

    test_case "an expectation that depends on an unreadable reply is not judged"
    vary ''
    plays 3 'not judged: .*a reply that the driver cannot read' "$twice; $reads" --odd-lookup
    has 'likely cause: .*lookup got the unlearned reply .{"state":"alive","words":"many .* last"}.\. '
    has 'add: replies = { held = .{"state".* last"}. }, and likewise for ended'
    warned=$(sed -n 's/.*add: replies = { held = \(.\{1,100\}\) }, and likewise for ended.*/\1/p' out | head -n 1)
    is "the warning's declaration" "'{\"state\":\"alive\"}'" "$warned"
    plays 3 'cannot read' "$twice; eventually(function() return cli:get('owner') end, { every = 1, within = 3.5 })" --odd-lookup
    plays 3 'cannot read' "$twice; sleep(19); $reads" --odd-lookup
    gives 3 'not judged: .*cannot read' server d.lua --server-args=--odd-lookup
    has 'lookup got the unlearned reply .* last"}'
    lacks 'hint:\|request:\|redirected'

    test_case "an expectation about another key, or a much later one, is judged"
    plays 1 'likely cause: .*unlearned' "$twice; cli:get('owner'); expect(cli:get('plain') == 'c')" --odd-lookup
    plays 1 'expect' "$twice; cli:get('owner'); sleep(15); expect(false)" --odd-lookup
    lacks 'likely cause'

    test_case "so is a lack of progress, unless its last reply cannot be read"
    plays 1 '^progress: ' 'c:await_healthy(); c:client {}:put("reply", "unavailable")' --odd-lookup
    plays 3 'cannot read: .*put got the unlearned reply' 'c:await_healthy(); c:client {}:put("reply", "new")' --odd-lookup

    test_case "a follower that refuses is not blamed for its leader's unreadable reply"
    members=3
    vary 'd.leader = nil'
    for follower in 1 2; do
        plays 3 'cannot read: .*get got the unlearned reply' "c:await_healthy(); local leader = c:await_leader()
          local m = c:followers()[$follower]; assert(c:client {}:put('form', 'x'))
          c:turn({ m, leader }, { read = 'form' })" --redirect
    done
    members=1

    test_case "the warning's line declares the reply, and one that never matches gets a warning"
    vary "d.replies.held, d.replies.refused = $warned, 'BUSY'"
    gives 0 "^warning: d.lua:.*replies: refused = 'BUSY' never matched a reply" server d.lua --server-args=--odd-lookup
    lacks 'held = .* never matched\|voter = '

    test_case "two declarations that match one reply are ambiguous"
    vary "d.replies.held, d.replies.ended = 'alive', 'many'"
    plays 3 "the driver is ambiguous: held = 'alive' and ended = 'many' match" "$twice; $reads" --odd-lookup
}

founders() {
    test_case "a cluster is healthy once its founders vote"
    vary ''
    plays 0 '1 held' "$failover" --promote-after=8
    gives 0 '^ok *members restart' server d.lua --server-args=--promote-after=8
    plays 1 'members. to list every founder within 5s; m2 is not listed' 'c:await_healthy { within = 5 }' --promote-after=8
    plays 0 '1 held' "$failover" --promote-after=50

    test_case "a founder that is down is not awaited"
    plays 0 '1 held' 'c[3]:crash(); c:await_healthy(); expect(now() > 8)' --promote-after=8

    test_case "a function that never lists a founder delays no run"
    vary 'd.members, d.replies = function() return { 1, 2 } end, nil'
    plays 0 'no list had every founder' 'c:await_healthy(); expect(now() < 8)'

    test_case "a driver may have membership and no keys"
    cat >d.lua <<'END'
return {
  start = "./store.py {name} <others {name}>", ready = 7000, leader = "became leader", guarantees = { "progress" },
  operations = { list = function(m) return tcp(m, 7000):send("MEMBERS\n"):read_line() end },
  add_member = ":7000 ADD {name}", remove_member = ":7000 REMOVE {name}",
}
END
    plays 0 '1 held' "$failover"
    vary 'for _, name in ipairs { "put", "get", "grant", "renew", "revoke", "lookup" } do d[name] = nil end'
    plays 0 '1 held' "$failover" --promote-after=8

    test_case "an interrupted bootstrap that fails names its field"
    vary ''
    plays 1 'm2 was ended during its bootstrap.*tolerates.interrupted_bootstrap' \
        'sleep(0.4); c[2]:crash(); c[2]:restart(); c:await_healthy()' --fragile
    plays 1 'expect' 'sleep(0.7); c[2]:crash(); c[2]:restart(); c:await_healthy(); expect(false)' --fragile
    lacks interrupted_bootstrap
}

leases() {
    test_case "a grant without a TTL lasts min_ttl, whether more or less was asked"
    vary 'd.grant, d.min_ttl = ":7000 GRANT {lease_number}", 10'
    for asked in 5 600; do
        plays 0 '1 held' "c:await_healthy(); local cli = c:client {}; local lease = cli:grant($asked)
          expect(cli:put('k', 'v', { lease = lease })); expect(lease:keepalive() == 10)
          sleep(9); expect(cli:get('k') == 'v'); sleep(2); expect(cli:get('k') == nil)" --fixed-ttl=10
    done

    test_case "a lease that ends before min_ttl is a finding"
    plays 1 '^ *lease: ' "$leased; sleep(6); cli:get('owner')" --fixed-ttl=4

    test_case "the checks and the table take the server's TTL"
    vary 'd.grant, d.min_ttl = ":7000 GRANT {lease_number}", 4'
    gives 0 '^ok *leases are renewed' server d.lua --server-args=--fixed-ttl=4
    gives 0 '^A follower crashes' run --brief --filter 'a follower crashes' --seeds 1 --jobs 1 --server d.lua \
        --server-args=--fixed-ttl=4
    lacks 'ended a lease early'

    test_case "without min_ttl, the TTL is unknown"
    sed 's/GRANT {lease_number} {ttl}/GRANT {lease_number}/' store.lua >d.lua
    plays 2 'd.lua:5: grant: .*{ttl} or {ttl_ms}, or else the field min_ttl' ''
}

table() {
    row() { gives 0 "$1" run --brief --filter 'the leader crashes' --seeds 1 --jobs 1 --server store.lua ${2:+--server-args="$2"}; }

    test_case "a sound server gets no doubts"
    row '^The leader crashes  *[0-9.]* s  *[0-9]* %'
    lacks 'before the fault\|election time'

    test_case "requests that fail before the fault are not its effect"
    row '^The leader crashes  *[0-9.]* s  *unknown' --flaky
    has 'In 1 row, up to [0-9]* % of the requests already failed before the fault'

    test_case "a slow failover has a note, whose command replays it"
    row 'In 1 of 1 run, the failover took up to [5-9] times the election time' --slow
    replay=$(sed -n 's/^  [^ ]*faultline \(replay .*\)/\1/p' out)
    eval "gives 0 'writes resume after [0-9]* s' $replay"
}

"$2"
finish
