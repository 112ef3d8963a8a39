#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# promises.sh PROGRAM COMPILER: each rule that scenarios/manual/reference/checkers.md promises for a server with a driver has a flaw
# that trips it through a driver, in a scenario without assertions. The same scenario holds without the flaw.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/drivers/promising_driver.lua" "$root/tests/servers/server/drivers/memory_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# plays STATUS PATTERN DRIVER_CODE BODY: the code changes `d`, whose functions stay in `old`.
plays() {
    printf '%s\n' 'local d, old = require "promising_driver", {}' 'for name, value in pairs(d) do old[name] = value end' \
        "$3" 'return d' >d.lua
    echo "scenario 'case' { seeds = 1, run = function(c) c:await_healthy(); local cli = c:client(); $4 end }" >case.lua
    gives "$1" "$2" run case.lua --server d.lua
}

# promise FINDING FLAW BODY [DECLARATION]
promise() {
    test_case "$1, with $2"
    echo "${1%%:*}" >>tripped
    plays 1 "^$1" "${4:-} $2" "$3"
    plays 0 '1 held' "${4:-}" "$3"
}

only() { echo "d.guarantees = { '$1', 'progress' }"; }
two_puts='cli:put("k", "1"); cli:put("k", "2")'
swap='cli:put("k", "1"); cli:txn { compare = {{ "k", "value", "=", "X" }}, success = {{ "put", "k", "2" }} }'
drops_two='function d.put(m, k, v, l) return v == "2" or old.put(m, k, v, l) end'

promise 'history: not linearizable' "$drops_two" "$two_puts; cli:get('k')" "$(only history)"
promise 'history: not linearizable' 'function d.put(m, k, v) old.put(m, k, v); return v ~= "2" or reject("no") end' \
    "$two_puts; cli:get('k')"
promise 'history: not linearizable' \
    'function d.get(m, k) local v = old.get(m, k); if v == "2" then old.put(m, k, "1") end; return v end' \
    "$two_puts; cli:get('k'); cli:get('k')" "$(only history)"
promise 'history: not linearizable' 'function d.delete() return true end' 'cli:put("k", "1"); cli:delete("k"); cli:get("k")' \
    "$(only history)"
promise 'history: not linearizable' 'function d.cas() return false end' "${swap%%X*}1${swap#*X}"
promise 'history: not linearizable' 'function d.cas(m, k, _, v) return old.put(m, k, v) end' "$swap"

promise 'durability: acknowledged write lost' "$drops_two" "$two_puts" "$(only durability)"
promise 'durability: ' 'function d.delete() return true end' 'cli:put("k", "1"); cli:delete("k")' "$(only durability)"
promise 'store: members disagree' 'function d.get(m, k) local v = old.get(m, k); return m.id > 1 and v or nil end' \
    "$two_puts" "$(only store)"

# Each rule of leases holds with linearizable reads, and after the grace period with stale ones.
held='local lease = cli:grant(100); cli:put("k", "v", { lease = lease })'
short='local lease = cli:grant(3); cli:put("k", "v", { lease = lease })'
for declaration in '' "$(only lease)"; do
    promise 'lease: lease ended early' 'function d.grant(m, ttl) return old.grant(m, ttl / 2) end' "$held; sleep(110)" "$declaration"
    promise 'lease: lease ended early' 'function d.renew() return false end' "$held; lease:keepalive()" "$declaration"
    promise 'lease: lease did not expire' 'function d.grant(m, ttl) return old.grant(m, ttl + 40) end' "$short" "$declaration"
    promise 'lease: key read after its revocation' 'function d.revoke() return true end' "$held; lease:revoke(); sleep(40)" \
        "$declaration"
    promise 'lease: lease renewed after its revocation' 'function d.renew() return true end' \
        "$held; lease:revoke(); lease:keepalive()" "$declaration"
    promise 'lease: lease ' 'function d.renew() return true end' "$short; sleep(45); lease:keepalive()" "$declaration"
    promise 'lease: key deleted after it left its lease' \
        'local owners = {}; function d.put(m, k, v, l) owners[k] = l or owners[k]; return old.put(m, k, v, owners[k]) end' \
        "$short; cli:put('k', 'v'); sleep(45)" "$declaration"
done
promise 'lease: lease did not expire' 'function d.grant(m, ttl) return old.grant(m, ttl + 8) end' "$short" 'd.lease_grace = 2*s'

promise 'isolation: ' 'function d.transact(m, ops, ...) return ops[1][1] == "append" and {} or old.transact(m, ops, ...) end' \
    'cli:transact { { "append", 1, 1 } }; cli:transact { { "read", 1 } }'
promise 'log: ' 'function d.add(m, k, v) return v == 2 or old.add(m, k, v) end' 'cli:add(1, 1); cli:add(1, 2)'
promise 'progress: ' 'function d.put(m, ...) if m.incarnation > 1 then fail("no") end; return old.put(m, ...) end' \
    "$two_puts; for _, m in ipairs(c:members()) do m:crash() end"

promise 'election: two leaders' 'function d.status(m) return { leader = now() < 3 and 1 or 2, term = 1 } end' 'sleep(5)'
promise 'vote: term fell' 'function d.status(m) return { leader = 1, term = now() < 3 and 2 or 1 } end' 'sleep(5)'
promise 'monotone: ' 'function d.status(m) return { leader = 1, term = 1, commit = now() < 3 and 9 or 1 } end' 'sleep(5)'

test_case "a member exits"
plays 1 '^[a-z]*: .*exited unexpectedly' 'd.programs[2] = "sleep"; function d.start(m) return m.id == 2 and { "sleep", "1" } or { "echo" } end' 'sleep(3)'

test_case "each checker that the page promises for servers has a flaw here, or where this list says"
printf '%s\n' survival assertion expect >>tripped # Above, in server/exits, and in every failing test.
echo persisted >>tripped                          # findings/runs/servers.sh
# shellcheck disable=SC2016 # The backticks are the page's.
sed -n 's/^| `\([a-z-]*\)` |.*| [^|]*\(servers\|driver\)[^|]*|$/\1/p' "$root/scenarios/manual/reference/checkers.md" | sort -u >promised
has lease promised
is "checkers without a flaw" "" "$(sort -u tripped | comm -13 - promised)"
finish
