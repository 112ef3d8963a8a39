#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# trials.sh PROGRAM COMPILER: `fuzz` begins with trials of --exhaust, and so finds the crash bugs that random times miss.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
"$2" -o counter "$root/tests/scenarios/swarm/counter.c"
cat >counter.lua <<'LUA'
scenario "numbers" { run = function(c)
  local last, is_spared = 0, param("spared", false)
  local app = c:app { "counter", param("mode", "ok"), "/data", fuzz = not is_spared }
  app:on("^issued (%d+)", function(_, number)
    expect(tonumber(number) > last, "each number is new")
    last = tonumber(number)
  end)
  if is_spared then c:app { "counter", "ok", "/data" } end
  sleep(20*s)
  expect(last > 0)
end }
LUA
compiler=$2
set -- fuzz counter.lua --program ./counter --jobs 1

modes='in-place journal-short journal-marker journal-marker-apart two-files no-sync no-folder-sync'
[ "${FAULTLINE_DEEP:-}" != 1 ] || modes="$modes unlink-first sync-after-rename reply-first"
for mode in $modes; do
    test_case "the mode $mode"
    gives 1 '^expect: \|^assertion: ' "$@" --param "mode=$mode" --fail-fast
done

test_case "a sound program holds, with trials in proportion to the seeds"
gives 0 'held  *numbers, with a crash at a step  (30 of [0-9]* crash runs)' "$@" --param mode=ok-journal --seeds 10
test_case "an application with fuzz = false is spared"
gives 0 '^2 scenarios: 2 held' "$@" --param mode=reply-first --param spared=true --seeds 10
test_case "the user's faults replace the trials"
gives 0 '^1 scenario: 1 held' "$@" --param mode=reply-first --faults pause --seeds 10

test_case "shards divide the trials, and the replay line of a stored one works"
for shard in 1 2; do gives 1 '(20 runs)' "$@" --param mode=reply-first --seeds 10 --shard $shard/2 --db $shard.db; done
gives 1 '(40 runs)' merge 1.db 2.db -o all.db
eval "gives 1 'each number is new' $(grep -m 1 -o 'replay counter.lua.*--exhaust.*' out)"

test_case "a server's first start"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
"$compiler" -o echo "$root/tests/servers/server/drivers/echo.c"
echo 'local d = require "quorum_driver"; local start = d.start
d.programs[2], d.cluster = "sh", { members = 1 }
function d.start(m) if not read_file("/data/id") then exec { "sh", "-c", "echo 1 >/data/id" } end; return start(m) end
function d.ready(m) return read_file("/data/id") ~= "" and tcp(m, 80) end
return d' >d.lua
gives 1 'violated  *a cluster starts, with a crash at a step' fuzz --server d.lua --seeds 10 --jobs 1

test_case "a few crash runs are spread over a long first start"
cat >d.lua <<'LUA'
local d = require "quorum_driver"; local start = d.start
d.programs[2], d.cluster = "sh", { members = 1 }
function d.start(m)
  m.is_spoilt = read_file("/data/o") and not read_file("/data/u")
  exec { "sh", "-c", "for n in g h i j k l m n o p q r s t u v; do echo >/data/$n; done" }
  return start(m)
end
function d.ready(m) return not m.is_spoilt and tcp(m, 80) end
return d
LUA
gives 1 'violated  *a cluster starts, with a crash at a step' fuzz --server d.lua --seeds 10 --jobs 1 --filter 'with a crash'
finish
