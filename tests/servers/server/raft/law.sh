#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# law.sh PROGRAM COMPILER: one server gets one verdict, however it is packaged.
set -eu
root=$(cd "$(dirname "$0")/../../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
# shellcheck source=tests/servers/server/raft/common.sh
. "$root/tests/servers/server/raft/common.sh"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
build_raft "$2"

test_case "a sound server holds in every packaging, and a flawed one in none"
first=${FAULTLINE_LAW_SEED:-4} count=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || count=200
command_gives 0 '^0 exceptions' python3 "$root/tests/servers/server/raft/law.py" "$faultline" "$first" $((first + count - 1))
command_gives 0 '^0 exceptions' python3 "$root/tests/servers/server/raft/law.py" "$faultline" $((first + count)) $((first + count + count / 100)) grpc

test_case "in this seed, a deposed leader acknowledges the final write"
command_gives 0 '^0 exceptions' python3 "$root/tests/servers/server/raft/law.py" "$faultline" 37002394 37002394

test_case "in this seed, a late message between Maelstrom nodes stops writes while a follower is down"
command_gives 0 '^0 exceptions' python3 "$root/tests/servers/server/raft/law.py" "$faultline" 133778163 133778163

test_case "strings supply the leader, each member's copy and deletions to the audit"
echo 'return require "packaging" { driver = "all-strings", followers = "forward" }' >all.lua
echo 'scenario "audit" { seeds = 1, run = function(c)
  local named
  for _, m in ipairs(c:members()) do m:on("^serving", function() named = m end) end
  expect(c:await_leader() == named)
  expect(c:client():put("k", "v"))
  expect(c:audit { steps = { "catch_up", "serve", "idle" } })
end }' >audit.lua
gives 0 'deleted  *.200 OK' run audit.lua --server all.lua --jobs 1
has 'last printed .^serving in term %d+'

test_case "members that never met are told to check their peers"
echo 'local d = require "packaging" {}; d.start, d.stale_reads = "./raft", true; return d' >apart.lua
echo 'scenario "apart" { seeds = 1, run = function(c)
  c:await_healthy(); c:client():put("k", "v"); c[1]:crash()
end }' >case.lua
gives 1 'likely cause: .*check the list of peers' run case.lua --server apart.lua --jobs 1
lacks 'crash = false\|lost when all'

test_case "if refusals and absent keys share a reply, a stale member is found, and a sound one gets an exemption"
echo 'scenario "deposed" { seeds = 1, run = function(c)
  local old = c:await_leader()
  expect(c:client():put("old", "v")); c:isolate(old)
  expect(c:client { endpoints = c:await_leader { other_than = old } }:put("k", "v"))
  c:client { endpoints = old }:get("k")
end }' >case.lua
gives 1 'found no value' run case.lua --server driver.lua --server-args 'words=vague flaw=local-reads'
gives 0 "could not fully check linearizability: stale reads.*also refuses with '500 ERR'" run case.lua --server driver.lua --server-args words=vague
lacks 'absent = '

test_case "a follower that redirects to a former leader does not serve"
echo 'return require "packaging" { followers = "redirect" }' >redirect.lua
echo 'scenario "failover" { seeds = 1, run = function(c)
  local old = c:await_leader()
  sleep(E); old:crash(); c:await_leader { other_than = old }; sleep(E)
  for _, m in ipairs(c:members()) do
    if m ~= old then expect(c:client { endpoints = m }:put("k", "v"), "each member serves") end
  end
end }' >case.lua
gives 0 '1 held' run case.lua --server redirect.lua --jobs 1
gives 1 'each member serves' run case.lua --server redirect.lua --jobs 1 --server-args flaw=first-hint

test_case "a write is not sent again after a 303, and redirects that lead nowhere get a warning"
lacks 'lead nowhere'
echo 'scenario "follower" { seeds = 1, run = function(c)
  c:await_healthy(); expect(c:client { endpoints = c:followers()[1] }:put("k", "v"))
end }' >case.lua
gives 0 'redirects lead nowhere: .*307, to http://localhost' run case.lua --server driver.lua --server-args followers=nowhere
gives 0 'redirects lead nowhere: .*303, to http://m' run case.lua --server driver.lua --server-args followers=see-other
gives 0 'PUT /kv/.*303, to .*, then 404 ABSENT' \
    replay servers/first-boot.lua --seed 1 -v --server driver.lua --server-args followers=see-other

test_case "the first boot learns a refusal beside the redirect, even if a leader precedes its first request"
echo 'return require "packaging" { followers = "redirect", words = "code", election = 112, members = 4 }' >early.lua
gives 0 'refused .*307.*{"r":50[34]}' run failures.lua --server early.lua --param election=112 --param only=leader --jobs 1
finish
