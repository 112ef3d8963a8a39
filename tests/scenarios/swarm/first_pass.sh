#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# first_pass.sh PROGRAM: what etcd's first pass plans, what a campaign does with it, and the paths on the built-in core.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# In this copy of etcd's fuzzer, a seed only reports its plan, so the built-in core can run whole campaigns. A state that
# is never reached is a part that the plan lacks.
cp -RL "$root/scenarios/swarm" .
sed -i 's/^local VERSION = .*/local VERSION = 3005030/' swarm/etcd/features.lua
sed -i '/^if not (offers("processes")/d; /^  cluster = world.cluster/,$d; s/has_known_bug(bug)/param("has_bugs", true)/' \
    swarm/servers.lua
cat >>swarm/servers.lua <<'LUA'
  cluster = { members = 1 },
  run = function(c)
    c:end_boot()
    local seed = is_planned and first_pass.draw_seed(boot) or {}
    local function plan(kind, all, planned_names)
      for name in pairs(all) do reached(kind .. " " .. name, false) end
      for name in (planned_names or ""):gmatch "[^,]+" do reached(kind .. " " .. name) end
    end
    plan("path", require("paths.paths").all, seed.path)
    plan("sequence", sequences.all, seed.sequence)
    plan("ending", endings.all, is_planned and planned_ending(seed) or nil)
    plan("feature", {}, seed.features)
    plan("size", {}, is_planned and tostring(world.cluster.members) or nil)
    for _, name in ipairs(is_planned and {} or ENDINGS) do reached("drawn " .. name) end
    reached(is_plain and "plain" or has_paths and "combined paths" or "other")
  end,
}
LUA
set -- run swarm/servers.lua -v --jobs 1

for first in 1 70001; do
    test_case "from seed $first, three seeds take the three paths that find most"
    gives 0 ' 1 run: path restart_from_log$' "$@" --seeds "$first..$((first + 2))"
    has ' 1 run: path restart_from_snapshot$'
    has ' 1 run: path catch_up_by_snapshot$'

    test_case "from seed $first, 40 seeds have each path, sequence and ending once, and each feature and size"
    gives 0 ' 40 runs: plain$' "$@" --seeds "$first..$((first + 39))"
    lacks 'never: '
    lacks ' runs: \(path\|sequence\|ending [^n]\)'
    is sizes 5 "$(grep -c ': size ' out)"
    is 'features but lease_checkpoints, whose work a path does' \
        "$(($(grep -c 'options = function' swarm/etcd/features.lua) - 1))" "$(grep -c ': feature ' out)"
done

test_case "later seeds combine paths"
gives 0 ' 12 runs: combined paths$' "$@" --seeds 41..100
gives 0 ' 32 runs: combined paths$' "$@" --seeds 101..200
lacks ': plain$'

test_case "an ending for a catalogued bug runs once"
gives 0 ' 1 run: ending hasty_growth$' "$@" --seeds 300
lacks 'drawn hasty_growth'
test_case "without that bug, it is drawn like any other"
gives 0 ' 3 runs: ending hasty_growth$' "$@" --seeds 300 --param has_bugs=false
has 'drawn hasty_growth'

# Seed FAILING of the scenario `other` fails, so the count of runs shows how many came before it.
cat >order.lua <<'LUA'
for _, name in ipairs { "passing", "other" } do
  scenario(name) {
    tags = { "swarm", name == "passing" and param("tag", "first-pass:40/100") or nil }, seeds_per_boot = 4,
    run = function(c)
      c:end_boot()
      c[1]:crash()
      expect(name == "passing" or c:seed() ~= param("failing", 0))
    end,
  }
end
LUA
set -- fuzz order.lua --jobs 1 --fail-fast
test_case "each scenario has a boot before the rest of the pass"
gives 1 '(5 runs)' "$@" --seeds 100 --param failing=1
test_case "the pass then precedes the other scenarios"
gives 1 '(45 runs)' "$@" --seeds 100 --param failing=5
gives 1 '(45 runs)' "$@" --seeds 901..1000 --param failing=905
gives 1 '(13 runs)' "$@" --seeds 100 --param failing=5 --param tag=none
test_case "a range that lacks the pass gets as many of its seeds, and runs those first"
gives 0 '(12 runs)' "$@" --seeds 777..780 --db added.db
is 'added seeds' '801 802 803 804' "$(sqlite3 added.db "SELECT group_concat(seed, ' ') FROM (SELECT seed FROM run WHERE seed > 780 ORDER BY 1)")"
gives 1 '(9 runs)' "$@" --seeds 777..780 --param failing=777
gives 0 '(2 runs)' "$@" --seed 777
test_case "shards run each seed once"
for shard in 1 2 3; do gives 0 ' held' "$@" --seeds 90 --shard $shard/3 --db $shard.db; done
capture "$PWD/out" "$faultline" merge 1.db 2.db 3.db -o all.db
is runs 180 "$(sqlite3 all.db 'SELECT count(*) FROM run')"

test_case "the seeds of a boot can differ in their tolerance"
cat >declare.lua <<'LUA'
scenario "two members lose their disks" { seeds = 2, seeds_per_boot = 2, run = function(c)
  expect(c:client():put("k", "v"))
  c:end_boot()
  if choose_in_turn { true, false } then c:declare { tolerance = "lossy", intends = { "several_clusters" } } end
  for _, m in ipairs(c:members()) do
    m:crash()
    m:wipe()
  end
  c:bootstrap { token = "second" }
  c:await_healthy()
end }
LUA
gives 1 '2 seeds, 1 violated' run declare.lua
has 'seed 2$'
test_case "no failure is planted in a run that widens its tolerance"
cat >plant.lua <<'LUA'
scenario "a put and a get" { seeds = 1, run = function(c)
  local cli = c:client()
  expect(cli:put("k", "v"))
  cli:get("k")
  if param("widens", false) then c:declare { tolerance = "lossy" } end
end }
LUA
gives 0 'lost-write: 1 planted' run plant.lua --checks +client --plant lost-write
gives 3 'lost-write: 0 planted' run plant.lua --checks +client --plant lost-write --param widens=true

test_case "an unknown tolerance is refused"
runs 2 'tolerance: found "some"' 'c:declare { tolerance = "some" }'

test_case "the built-in core takes every path that needs no gateway, under every condition"
gives 0 '1 held' fuzz "$root/scenarios/swarm/walk.lua" --param episode=paths --seeds 200 --jobs 1 -v
has ' runs\?: a restored cluster took over'
has ' runs\?: a member returned to a leader that it had never known'
has ' runs: a lease fell due while its leader dropped proposals'

test_case "a forced cluster deletes a key that it has inherited, and then puts another"
runs 0 '1 held' 'local cli = c:client() cli:put("a", "1") c:await_converged() sleep(1*s)
  for _, m in ipairs(c:members()) do m:crash() end
  c[2]:wipe() c[3]:wipe() c:force_new_cluster(c[1]) c:await_leader()
  expect(c:client { endpoints = c[1] }:txn { success = { { "delete", "a" }, { "put", "b", "2" } } })'

# blind OLD NEW: a copy whose kinds have one line changed, and so disagree with the server.
blind() {
    cp "$root"/scenarios/swarm/paths/*.lua swarm/paths
    sed -i "s/$1/$2/" swarm/paths/kinds.lua swarm/paths/members.lua
}
set -- fuzz swarm/walk.lua --param path=restart_from_log --param members=3 --seeds 12 --jobs 1
test_case "a member that lacks a compaction, an alarm or a removal fails"
blind '^      compact(on, keys.compacted)$' ''
gives 1 'refuses a \(read of\|watch from\) a compacted revision' "$@"
blind 'if alarms.raised then raise(on, alarms.raised, on.via) end' ''
gives 1 'a member recovers the alarms' "$@"
blind '^    on:must("a removal", on.c, "remove_member", m)$' ''
gives 1 'a member lists the acknowledged changes' "$@"
finish
