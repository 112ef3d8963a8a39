#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM COMPILER: other clients and the final reads of each replica, with a driver in Lua.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
"$2" -O0 -pthread -o replica "$here/replica.c"
cp "$here/replica_driver.lua" .

# on_replicas STATUS PATTERN BODY [ARGUMENT…]: the body follows a write of "k".
on_replicas() {
    echo "scenario 'case' { seeds = 1, run = function(c)
        c:await_healthy(); if param('drop', false) then c[2]:crash(); c[2]:restart { args = '--drop-k' }; c:await_healthy() end
        expect(c:client():put('k', 'v')); $3 end }" >case.lua
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run case.lua --server replica_driver.lua --jobs 1 --program sh --program sleep "$@"
}

strict() {
    on_replicas 0 '1 held' "$@"
    lacks 'could not fully check'
}

strict 'c:app { "sleep", "100" }; c:exec({ "sh", "-c", "echo >/tmp/note" }, { on = c[1] }); c:http("POST", "http://m1:80/")'
on_replicas 0 'any key, lease or member: replica sent a member requests' 'c:exec { "replica", "tcp" }'
on_replicas 0 'replica sent a datagram to a member' 'c:exec { "replica", "udp" }'
on_replicas 0 "replica used a member's Unix socket" 'c:exec({ "replica", "unix" }, { on = c[1] })'
on_replicas 0 'the keys under "k": replica sent' 'c:app { "replica", "tcp", keys = "k", may_exit = true }; sleep(2*s)'
on_replicas 0 "sh changed a member's files" 'c:exec({ "sh", "-c", "echo >/data/note" }, { on = c[1] })'
# An application that stays away from the members hides nothing.
on_replicas 1 '^store: members disagree' 'c:app { "sleep", "1000" }' --param drop=true

strict '' --server-args=--any
on_replicas 1 '^store: members disagree: key "k" has no value on m2, but "v" on m' '' --server-args=--any --param drop=true
on_replicas 0 'could not fully check equal replicas: the final reads may have missed the copy on m2, m3' '' --server-args=--first --param drop=true

test_case "--exhaust counts steps apart after which a copy was not read"
on_replicas 0 '0 of [1-9][0-9]* steps survived, [1-9][0-9]* ended with a copy unread' 'c:explore(c[3]); c:client():put("j", "v")' \
    --server-args=--first --exhaust stop --json r.json
has '"unread_copy": *[1-9]' r.json

test_case "get_own reads the copy of a member that passes every read on"
sed -i 's/^return driver/function driver.get_own(m, key) return call(m, "LOAD " .. key):match("^VALUE (.*)") end\n&/' replica_driver.lua
strict '' --server-args=--first
on_replicas 1 '^store: members disagree: key "k" has no value on m2' '' --server-args=--first --param drop=true

test_case "a copy may lag behind a write that commits during the final reads, but not behind an earlier one"
cp replica_driver.lua plain.lua
cat >replica_driver.lua <<'LUA'
local driver, landed_at, probed = require "plain", math.huge, nil
local put, get, get_own = driver.put, driver.get, driver.get_own
table.insert(driver.guarantees, "history")
function driver.put(m, key, value)
  if key:find "probe" then probed = value end
  return value == "late" and get(m, key) and fail("lost") or put(m, key, value)
end
function driver.get(m, key)
  local value = get(m, key)
  if key ~= "k" then return key:find "probe" and probed or value end -- The server rewrites its files in place.
  return now() >= landed_at and "late" or value
end
function driver.get_own(m, key)
  local value = get_own(m, key)
  if key ~= "k" then return key:find "probe" and probed or value end
  landed_at = math.min(landed_at, now())
  return m.id == 3 and now() < landed_at + 2 and "v" or "late"
end
return driver
LUA
on_replicas 0 '1 held' 'c:client():put("k", "late")' --server-args=--first
on_replicas 1 'not linearizable' 'c:client():put("k", "w"); c:client():put("k", "late")' --server-args=--first
mv plain.lua replica_driver.lua

test_case "a get_own that fails blames no other member"
sed -i 's/^function driver.get_own(m, key)/& if m.id == 3 then fail("broken") end/' replica_driver.lua
on_replicas 3 'm3 did not answer the final reads' 'c[2]:pause(); c[2]:resume()' --server-args=--first
finish
