#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# boot_elections.sh PROGRAM COMPILER: a needless election at any step of the first boot changes nothing that it learns.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"

# learns_as_usual OPTIONS
learns_as_usual() {
    on "$1" 0 '^  leader  *the member that accepts reads' run case.lua --jobs 1
    is "the replies with $1" "$usual" "$(grep '^  \(stored\|found\|absent\|deleted\|refused\) ' out)"
    has '^  election  *writes resumed \(0\.[2-9]\|1\.\)'
    lacks 'suspect\|^  reads\|^  peers\|^  state'
}

driver=deleting.lua
echo 'scenario "case" { seeds = 1, run = function(c) c:await_healthy() c:audit { steps = { "serve" } } end }' >case.lua
on stream 0 '^  deleted' run case.lua --jobs 1
usual=$(grep '^  \(stored\|found\|absent\|deleted\|refused\) ' out)

# The first leader gets about 70 requests, and logs about 20 entries.
stride=16
[ "${FAULTLINE_DEEP:-}" != 1 ] || stride=1
first=$((${FAULTLINE_LAW_SEED:-1} % stride + 1))

test_case "each leader steps down before one of its requests"
for count in $(seq $first $stride 72); do learns_as_usual "stream yields=$count"; done

test_case "the first leader steps down before one of its entries"
for index in $(seq $first $stride 24); do learns_as_usual "rpc resigns=$index"; done

test_case "a leader that waits for a follower does not pass for an election"
cat >any_member_driver.lua <<'END'
local driver = { name = "raftkv", programs = { "./raftkv" }, ready = 7000,
  guarantees = { "history", "progress", "failover" } }
function driver.start(m) return { "raftkv", m.id, #m.members } end

local function ask(m, request)
  for _, peer in ipairs(m.members) do
    local is_answered, reply = try(function() return tcp(peer, 7000, { timeout = 0.4 }):send(request, "\n"):read_line() end)
    if is_answered and not reply:find "LEADER" then return reply end
  end
  fail("no leader")
end
function driver.put(m, key, value) return ask(m, ("PUT %s %s"):format(key, value)) == "OK" end
function driver.get(m, key) return ask(m, "GET " .. key):match "^VALUE (.*)" end
return driver
END
driver=any_member_driver.lua
on 'stream waits resigns=3' 0 '^  election  *writes resumed 0\.[4-9]' run case.lua --jobs 1

test_case "the fuzzer then holds"
driver=
for index in 3 6; do on "stream resigns=$index" 0 '1 held' fuzz --seeds 1 --jobs 1; done

test_case "the search for the largest value follows the leader too"
echo 'local size = largest_value(1000000)
scenario "case" { seeds = 1, run = function() expect(size == 250000) end }' >case.lua
on 'stream resigns=4' 0 '1 held' run case.lua --jobs 1

test_case "a program that dies with a stack trace is a finding, with its message"
on 'stream check_fails' 1 '^assertion: .*F0101 .* Check failed: no backlog' fuzz --seed 1 --fail-fast --jobs 1
finish
