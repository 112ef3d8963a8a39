#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# idle.sh PROGRAM CC: a fault that has nothing to act on, and a sequence that is skipped, are unused inputs.
# A cut of one port acts on that port alone.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
start='c:await_healthy() local m, cli = c:leader(), c:client()'

test_case "a fault of a scenario has nothing to act on"
runs 3 'fault disk_stall of "case" had nothing to act on' "$start sleep(5) m:disk { stall = 1*ms } sleep(1)"
runs 3 'fault disk_full of' "$start m:disk { full = 100*MiB } cli:put('k', 'v')"
runs 3 'fault isolate of' "$start c:isolate {}"
runs 3 'fault isolate of' "$start c:isolate(m)" 'cluster = { members = 1 },'
runs 3 'fault cut of' "$start c:cut(m, {})"
runs 3 'fault partition of' "$start c:partition(c:members(), {})"

test_case "it is enough that it acts once, or that another fault of a nemesis does"
runs 0 '1 held' "$start sleep(5) m:disk { stall = 1*ms } sleep(1) m:disk { stall = 1 } cli:put('k', 'v')"
runs 0 '1 held' "$start c:nemesis { kinds = { 'disk_stall', 'skew' }, every = 1, heal_after = 1*ms, during = 9 } sleep(9)"
runs 0 '1 held' "$start cli:put('k', 'v') sleep(5) m:power_off()"

test_case "a power loss acts on a server wherever it stores its data"
"$cc" -O0 -o store "$here/store.c"
for folder in data tmp; do
    cat >$folder.lua <<END
return { name = "store", programs = { "./store" }, ready = 7000, cluster = { members = 1 }, guarantees = { "durability" },
  start = function() return { "store", "/$folder/value" } end,
  put = function(m, key, value) return tcp(m, 7000):send(key .. " " .. value .. "\n"):read_line() == "" end,
  get = function(m, key) return tcp(m, 7000):send(key .. "\n"):read_line():match ".+" end }
END
done
write_case 'c:await_healthy() c:client():put("k", "v") c[1]:power_off()'
gives 0 '1 held' run case.lua --server data.lua
gives 0 '1 power_off' run case.lua --server tmp.lua

test_case "a crash still tests such a server, and writes that do not wait for a stalled disk are a result"
write_case 'c:await_healthy() c:client():put("k", "v") c[1]:crash()'
gives 0 '1 held' run case.lua --server tmp.lua
write_case 'c:await_healthy() c[1]:disk { stall = 1 } c:client():put("k", "v")'
gives 0 '1 held' run case.lua --server tmp.lua

test_case "a requested sequence is skipped"
plain='--seeds 1 --jobs 1 --param members=1 --param features=none --param duration=2 --param ending=none'
# shellcheck disable=SC2086
on_etcd 3 'sequence=paused_leader was skipped' fuzz $plain --param sequence=paused_leader
gives 3 'sequence=shrinking_quorum was skipped' fuzz "$root/scenarios/swarm/everything.lua" --seeds 2 --jobs 1 \
    --param profile=sequences --param members=3 --param sequence=shrinking_quorum

test_case "a cut of one port"
cat >port.lua <<'END'
scenario "port" { seeds = 1, run = function(c)
  c:await_healthy()
  local leader, m = c:leader(), c:followers()[1]
  local cli = c:client { endpoints = m, timeout = 500*ms }
  c:cut(leader, m, { port = 2379 })
  c:cut(cli, m, { port = 2380 })
  expect(cli:put("k", "1"), "neither link uses its cut port")
  c:cut(cli, m, { port = 2379 })
  expect(not cli:put("k", "2"), "the client is blocked")
  expect(c:client { endpoints = m }:put("k", "3"), "another client is not")
  c:heal()
  eventually(function() return (cli:put("k", "4")) end)
  c:cut(leader, m, { port = 2380 })
  expect(cli:get("k") == false, "the follower hears nothing from its leader")
end }
END
on_etcd 0 '1 held' run port.lua
finish
