#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# unread.sh PROGRAM: new fields and unreadable messages never blame a sound server, and never let a blind run pass.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/obscure.py" .
sed 's/if replicated > self.commit:/if self.log[replicated][0] == self.term:/' \
    "$root/sim/cmd/init/replicated/raft-server.py" >raft-server.py

# obscure OPTIONS
obscure() {
    cat >driver.lua <<LUA
return { start = "./obscure.py {name} <others {name}>", env = { OBSCURE = "$1" }, protocol = "raft",
  mounts = { ["/raft-server.py"] = "./raft-server.py" },
  put = ":7000 PUT {key} {value}", get = ":7000 GET {key}", replies = { refused = "OVERWRITTEN" } }
LUA
}

cat >case.lua <<'LUA'
local function begin(c)
  local cli = c:client()
  c:await_healthy()
  expect(cli:put("first", ("x"):rep(2000)))
  for _ = 1, 30 do expect(cli:put("second", unique_value())) end
  sleep(1*s)
end

scenario "a follower restarts" { seeds = 1, run = function(c)
  begin(c)
  local follower = c:followers()[1]
  c:isolate(follower) -- It then campaigns, which shows what it has forgotten.
  follower:crash()
  follower:restart()
  sleep(2*s)
end }

scenario "random faults" { run = function(c)
  begin(c)
  c:load { rate = 10, timeout = 1*s }
  c:nemesis { kinds = { "crash", "isolate", "partition" }, every = 1*s, during = 10*s }
end }
LUA
restart() { gives "$1" "$2" run case.lua --server driver.lua --filter restarts; }

for change in digest pack=2; do
    test_case "with $change, the rules go on"
    obscure "$change forget"
    restart 1 '^persisted: .* forgotten'
    obscure "$change"
    restart 0 '1 held'
done
has 'a few messages between the members could not be read'

for percent in 50 100; do
    test_case "with $percent % of the messages unreadable, the run is not judged"
    obscure pack=$percent
    restart 3 "only [0-9]* of the members' [0-9]* messages could be read; first, m. sent m. .x"
done

test_case "an append that resembles a snapshot has entries too"
obscure digest
gives 0 '1 held' run case.lua --server driver.lua --filter random --seed 21

test_case "a vote counts if only another request of the campaign is readable"
obscure pack=30
gives 3 'messages could be read' run case.lua --server driver.lua --filter random --seed 10

seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=100
for change in digest pack=2 pack=30; do
    test_case "with $change, a sound server is never violated"
    obscure $change
    "$faultline" run case.lua --server driver.lua --filter random --seeds "${FAULTLINE_SEEDS:-$seeds}" --jobs 1 >out 2>&1 || :
    has '^1 scenario: '
    lacks 'violated\|wrong'
done
finish
