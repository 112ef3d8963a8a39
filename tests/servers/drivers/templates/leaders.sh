#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# leaders.sh PROGRAM COMPILER: a leader comes from evidence, or is not shown.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

test_case "the member that does not redirect leads"
gives 0 '^The leader crashes  *[12]\.[0-9] s' run --brief --filter 'leader crashes' --seeds 1 --server plain_driver.lua

test_case "if every member accepts requests, the log shows the leader"
echo 'local d = require "plain_driver"
for _, name in ipairs { "get", "put" } do
  local ask = d[name]
  d[name] = function(m, ...)
    for _, peer in ipairs(m.members) do
      local ok, result = try(function(...) return ask(tcp(peer, 7000, { timeout = 0.5 }), ...) end, ...)
      if ok then return result elseif result:find "timed out" then fail(result) end
    end
    fail("no leader")
  end
end
d.connect = nil
return d' >d.lua
failover='expect(c:leader() == c[3]); c[3]:crash(); c:await_leader { other_than = c[3] }; expect(cli:put("k", "v"))'
plays 0 'last printed .elected in' "$failover"

test_case "the driver may name the words"
echo 'local d = require "plain_driver"; d.leads = "elected in term"; return d' >d.lua
plays 0 '1 held' "$failover"

test_case "without evidence, no role is printed, and a scenario that asks for one gets a note"
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"
cp "$root/tests/servers/server/drivers/memory_driver.lua" d.lua
plays 0 'an arbitrary member stood in' 'expect(cli:put("k", "v")); c:await_leader():crash()'
plays 1 'found m1 ready, m2 ready, m3 ready' 'c:await_leader { other_than = c:leader(), within = 1 }'
gives 1 '' replay last -v
lacks 'm[0-9]  *\(leads\|follows\)\|is follower'

test_case "the table then fails each member in turn"
gives 0 '^m3 crashes  *0 s' run --brief --seeds 1 --jobs 1 --server d.lua
has '^m1 is cut off'
lacks '^The leader\|^A follower\|another kind'

test_case "the command for the built-in core gives a server its own scenarios, with any election timeout"
cp d.lua base.lua
echo 'local d = require "base"; d.cluster = { members = 4, election = 250*ms }; return d' >d.lua
gives 0 '^m4 crashes' run failures --param quick=true --claims --brief --filter crashes --seeds 1 --jobs 1 --server d.lua
gives 0 'bootstrap' list failures --server d.lua
gives 0 '^The leader is cut off' run --brief --seeds 1 --jobs 1
finish
