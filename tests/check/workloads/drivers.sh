#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM COMPILER: a driver's general operations and their checkers; setup, roles, leaders and sockets.
set -eu
# shellcheck source=tests/check/workloads/helpers.sh
. "$(dirname "$0")/helpers.sh"

# finds PATTERN WORKLOAD LUA, and the same for a driver that is correct
finds() { variant "$3" && plays 1 "^  .scenario: .*] $1\$" "c:workload('$2', { count = 150 })"; }
accepts() { variant "$3" && plays 0 "$1" "c:workload('$2', { count = 150 })"; }

variant ''
gives 0 'nondeterminism: none' server d.lua
has '^ok  *every member performs transactions'
gives 0 '1 held' fuzz --server d.lua --seeds 4 --jobs 1 --param operations=120
plays 3 'needs put' 'cli:put("k", "v")'

finds 'isolation: G1a' transactions 'function d.transact(...) local r = was.transact(...); return random(20) > 1 and r or reject() end'
accepts '1 held' transactions 'function d.transact(...) local r = was.transact(...); return random(9) > 1 and r or fail() end'
finds 'log: lost-write' logs 'function d.append(m, k, v) return v == 100 or was.append(m, k, v) end'
finds 'log: duplicate-elements' logs 'function d.append(m, k, v) if v == 9 then was.append(m, k, v) end return was.append(m, k, v) end'
accepts '1 held' logs 'd.delivery.at_least_once = true; function d.append(m, k, v) was.append(m, k, v); return was.append(m, k, v) end'
finds 'log: unexpected' sets 'function d.read_set(...) local r = was.read_set(...); r[#r + 1] = "bad\255"; return r end'
finds 'log: lost-write' sets 'function d.add(m, k, v) return v == 100 or was.add(m, k, v) end'
finds 'log: lost-write' queues 'function d.enqueue(m, k, v) return v == 30 or was.enqueue(m, k, v) end'
late='local kept; function d.enqueue(m, k, v) if v == 9 then kept = v; return true end
    if v == 40 then was.enqueue(m, k, kept) end return was.enqueue(m, k, v) end'
finds 'log: reordered' queues "$late"
accepts '1 held' queues "d.delivery = nil; $late"
variant 'function d.enqueue(m, k, v) return v == 60 or was.enqueue(m, k, v) end'
plays 0 '1 held' 'for i = 1, 59 do expect(cli:enqueue(1, i)) end'
plays 1 'lost-write' 'for i = 1, 60 do expect(cli:enqueue(1, i)) end'

# Every replica is read. One may lag for ten election timeouts, but no longer.
lags() { echo "function d.read_set(m, ...) local r = was.read_set(m, ...); if m.id == 3 and now() < $1 then r = {} end return r end"; }
accepts '1 held' sets "$(lags 8)"
finds 'log: lost-write' sets "$(lags 20)"
has 'm3'
finds 'log: stale-read' sets "$(lags 8) table.insert(d.guarantees, 'history')"
accepts 'the replica on m3 was not read' sets 'function d.read_set(m, ...) if m.id == 3 then redirect("m1") end return was.read_set(m, ...) end'
finds 'log: lost-write' sets 'local from = 1; function d.serve_from(m) from = m.id end
    function d.read_set(m, ...) local r = was.read_set(m, ...); return from == 2 and {} or r, from end'
variant 'function d.read_set(m, k, final) return final and m.id == 2 and fail() or was.read_set(m, k) end'
plays 3 'm2 did not answer the final reads' 'c:workload("sets", { count = 20 })'
variant 'function d.transact(m, ops) if ops[1][2] > 1 then reject("busy") end return was.transact(m, ops) end'
plays 0 '1 held' 'local ok, err = cli:transact { { "read", 2 } }
    expect(not ok and err.code == "aborted" and err.reason == "busy" and not err.unknown)'

# A known class does not hide another.
variant 'function d.append(m, k, v) if v == 9 then was.append(m, k, v) end return v == 100 or was.append(m, k, v) end'
echo 'log: duplicate-elements' >known.txt
plays 1 '^log: lost-write' 'c:workload("logs", { count = 150 })' --known known.txt
gives 1 '' replay case.lua --seed 1 --server d.lua --known known.txt --export log.edn
gives 1 'lost-write' check log.edn --model kafka

variant 'd.operations = { sum = function(_, list) return { total = list[1] + list[2] } end }'
plays 0 '1 held' 'expect(select(2, cli:invoke("sum", { 1, 2 })).total == 3)'
plays 3 'needs product' 'cli:invoke("product", { 1, 2 })'

variant 'local count = 0; function d.setup() count = count + 1; sleep(1); if count < 3 then fail("not yet") end end
    d.operations = { count = function() return count end }'
plays 0 '1 held' 'local function count() return select(2, cli:invoke("count")) end
    expect(count() == 3); for i = 1, 3 do c[i]:crash(); c[i]:restart() end; c:await_healthy(); expect(count() == 3)'
variant 'function d.setup() fail("never") end'
plays 3 'no member ever became ready: setup: never' ''

variant 'd.roles, d.serves, d.cluster = { "router", "router", "storage" }, { "router" }, { members = 4 }
    function d.add(m, ...) assert(m.role == "router"); return was.add(m, ...) end
    function d.read_set(m, ...) assert(m.role == "router"); return was.read_set(m, ...) end'
plays 0 '1 held' 'expect(#c:members("storage") == 2 and c:members("router")[2] == c[2])
    expect(c:client { endpoints = c[4] }:add(2, 1)); c:workload("sets", { count = 30 })'
! grep -q 'was not read' out || fail "a storage member was expected to serve the final reads"
plays 2 "one of the driver's roles" 'c:members("nobody")'

shards='d.cluster = { members = 4 }; function d.leader(m) return m.id - (m.id + 1) % 2 end'
variant "$shards d.several_leaders = true"
plays 0 '1 held' 'expect(#c:leaders() == 2 and c[2].leader == c[1] and c[4].leader == c[3])'
plays 1 'c:await_healthy' 'c[1]:crash(); c:await_healthy { within = 3*s }'
variant "$shards"
plays 1 'one leader that all live members follow' ''

variant 'function d.ready() return unix("/tmp/idle.sock"):send("a"):read_all() .. unix("@idle"):send("b"):read(1) == "ab"
    and select(2, try(unix, "/tmp/none")):find("No such file") end'
plays 0 '1 held' 'c[1]:power_off(); c[1]:restart(); c:await_healthy()'

# mistake PATTERN LUA
mistake() { variant "$2" && plays 2 "$1" 'cli:transact { { "read", 1 } }; cli:append(1, 1); cli:read_log(1)'; }
mistake 'd.lua:2: transact: read 1: found nothing, expected a list' 'function d.transact() return {} end'
mistake 'd.lua:2: append: found false, expected an offset' 'function d.append() return false end'
mistake 'd.lua:2: read_log: found 1, expected { offset, value }' 'function d.read_log() return { 1 } end'
mistake 'read_log: found nothing, expected a function' 'd.read_log = nil'
mistake 'd.lua:2: isolation: .*a consistency model' 'd.isolation = { serializable = "perfect" }'
mistake 'isolation: found nothing' 'd.isolation = nil'
mistake 'only with get and put' 'd.guarantees = { "durability" }'
mistake 'serves: found "b"' 'd.roles, d.serves = { "a" }, { "b" }'
mistake 'clients have their own machines' 'function d.transact() unix("/tmp/idle.sock") end'
finish
