#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# ledger.sh PROGRAM COMPILER: no operation escapes the checkers, and an export has the verdict of its run.
set -eu
# shellcheck source=tests/check/workloads/helpers.sh
. "$(dirname "$0")/helpers.sh"

# registers LUA: the driver gets correct registers, and then this change.
registers() {
    variant "local keys = {}; d.guarantees = { 'history' }
        function d.get(m, k) was.read_set(m, 1); return keys[k] end
        function d.put(m, k, v) was.read_set(m, 1); keys[k] = v; return true end
        function d.cas(m, k, old, v) if d.get(m, k) ~= old then return false end; keys[k] = v; return true end; $1"
}
swap() { echo "c:client():txn { compare = {{ 'k', 'value', '=', '$1' }}, success = {{ 'put', 'k', '$2' }} }"; }
# exports STATUS PATTERN: of the last scenario.
exports() {
    ends "$1" replay case.lua --seed 1 --server d.lua --export h.edn
    has "$2" h.edn
    gives "$1" 'linearizable' check h.edn --model kv
}

# Correct swaps, of which one fails.
registers ''
plays 0 'operations: \([0-9]*\) recorded, \1 checked, 0 exempt$' "cli:put('k', 'a'); $(swap a b); $(swap a c)" --json r.json
exports 0 ':type :ok, .*:f :cas, :value \["k" \["a" "b"\]\]'
tr -d ' \n' <r.json >flat.json
has '"operations":{"checked":\([1-9][0-9]*\),"exempt":0,"exempt_by_reason":{},"recorded":\1}' flat.json
# A read that may be stale is exempt.
plays 0 ' 1 exempt; needs revisions: 1$' "cli:put('k', 'a'); cli:get('k', { serializable = true })"

# A swap fails although the value matches.
registers 'function d.cas(m, k) d.get(m, k); return false end'
plays 1 'found something other than "a" .* acknowledged a write of "a"' "cli:put('k', 'a'); $(swap a b); cli:get('k')"
exports 1 ':type :fail, .*:f :cas, .*:mismatch? true'

# Two swaps replace one value.
registers 'function d.cas(m, k, old, v) local found = d.get(m, k); sleep(0.1); return found == old and d.put(m, k, v) end'
plays 1 'compare-and-swap on m. also found it, and replaced it with "[bc]"' \
    "cli:put('k', 'a'); cli:get('k'); spawn(function() $(swap a b) end); $(swap a c)"
exports 1 ':f :cas'

# A write waits for a restart, is acknowledged after its timeout, and is lost.
registers 'local put = d.put; function d.put(m, k, v) if k == "k" then sleep(2); v = nil end; return put(m, k, v) end'
plays 1 'acknowledged a write of "v"' "c[1]:crash(); spawn(function() sleep(1*s); c[1]:restart() end)
    expect(not c:client { endpoints = { c[1] }, timeout = 3*s, reconnect = 1*s }:put('k', 'v')); sleep(3*s); cli:get('k')"
exports 1 ':type :ok, .*:f :write, :value \["k" "v"\]'

# Final reads get through although a member rejects some.
busy() { echo "local n = 0; function d.$1(...) n = n + 1; if n % $2 == 0 then reject('busy') end; return was.$1(...) end"; }
queues='c:workload("queues", { count = 20, clients = 1 }).await()'
variant "$(busy dequeue 6)"
plays 0 '1 held' "$queues"
variant "$(busy dequeue 6); function d.enqueue(m, k, v) return was.enqueue(m, v % 3 == 0 and 99 or k, v) end"
plays 1 'log: lost-write' "$queues"
variant "$(busy dequeue 1)"
plays 3 'm1 did not answer the final reads' "$queues"
variant "$(busy read_set 2)"
plays 0 '1 held' 'c:workload("sets", { count = 20, clients = 1 }).await()'

# Write skew, too late for the periodic check. Whatever ends checking must find it first.
skew='c:await_healthy()
    local first, second = c:client(), c:client()
    local level = { isolation = "snapshot isolation", consistency = "serializable" }
    for key = 101, 300 do first:transact({ { "append", key, 1 }, { "read", key - 1 } }, level) end
    spawn(function() first:transact({ { "read", 1, pause = 0.1 }, { "append", 2, 1 } }, level) end)
    second:transact({ { "read", 2, pause = 0.1 }, { "append", 1, 1 } }, level)
    sleep(10*s)'
down='for _, m in ipairs(c:members()) do m:crash() end'
runs 1 'isolation: G2-item' "$skew; c[1]:crash(); c[1]:restart()" 'tolerance = "lossy",'
runs 1 'isolation: G2-item' "$skew; local backup = c:backup(c[1]); $down; c:restore(backup)"
runs 1 'isolation: G2-item' "$skew; $down; c:force_new_cluster(c[1])"
# A restore could lose any transaction unnoticed.
restored="c:await_healthy(); c:client():transact { { 'append', 1, 1 } }; local backup = c:backup(c[1]); $down; c:restore(backup)"
runs 3 'cannot follow a restore' "$restored"
runs 0 '1 held' "$restored" 'checks = { isolation = false },'
# After the restart, it is exempt.
runs 0 'operations after a restart are unchecked' "c:await_healthy(); c[1]:crash(); c[1]:restart(); $skew" 'tolerance = "lossy",'

# A known crash does not hide an anomaly that came before it.
variant 'function d.read_set(m, k) local all = was.read_set(m, k); return k == 2 and { 0 } or all end
    local starts = 0; d.programs[2] = "false"
    function d.start() starts = starts + 1; return { starts > 3 and "false" or "idle" } end'
adds='for value = 1, 200 do cli:add(1, value) end'
echo 'assertion: *' >known
crash='c[1]:crash(); c[1]:restart(); sleep(5*s)'
plays 0 'known' "$adds; $crash" --known known
plays 1 'log: unexpected' "$adds; cli:read_set(2); $crash" --known known
finish
