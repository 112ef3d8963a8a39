#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# turns.sh PROGRAM: the scenarios of `fuzz` take turns, and it notices a core that is not deterministic.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cat >two.lua <<'LUA'
local function failing_at(name)
  local seed = param(name, 0)
  return function(c) c:await_leader():crash(); expect(c:seed() ~= seed) end
end
scenario "long" { seeds = 5, run = failing_at "long" }
scenario "short" { seeds = 40, tags = { "short" }, run = failing_at "short" }
LUA
set -- fuzz two.lua --jobs 1

test_case "a short scenario comes first, and has more seeds in later rounds"
gives 1 '(1 run)' "$@" --fail-fast --param short=1
gives 1 '(2 runs)' "$@" --fail-fast --param long=1
gives 1 '(19 runs)' "$@" --fail-fast --param long=2
gives 1 '(19 runs)' "$@" --fail-fast --param long=2 --time 1h

test_case "shards run each seed once, and a resumed one runs only those that it lacks"
for shard in 1 2 3; do gives 0 '(15 runs)' "$@" --shard $shard/3 --db $shard.db; done
sqlite3 2.db 'DELETE FROM run WHERE seed % 2 = 0'
gives 0 '(15 runs)' fuzz --resume --db 2.db
"$faultline" merge 1.db 2.db 3.db -o all.db
is 'the runs' 45 "$(sqlite3 all.db 'SELECT count(*) FROM run')"

test_case "a core whose timers come from the host"
echo 'import os, random, runpy, sys
seed = random.Random.seed
random.Random.seed = lambda self, *_: seed(self, os.urandom(8))
random.seed = lambda *_: None
runpy.run_path(sys.argv[1], run_name="__main__")' >unseeded.py
core=$root/scenarios/cores/tutorial/snapshots.py
gives 0 '1 held' "$@" --filter long --seeds 1 --core "exec:python3 $core"
gives 3 'not deterministic' "$@" --filter long --seeds 1 --core "exec:python3 unseeded.py $core"

test_case "the campaign's CPU time includes that of its adapters"
echo 'import runpy, sys, time
while time.process_time() < 0.3: pass
open("starts", "a").write(".")
runpy.run_path(sys.argv[1], run_name="__main__")' >busy.py
python3 -c 'import os, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
sys.exit(sum(os.times()[2:4]) < 0.29 * os.path.getsize("starts"))' "$faultline" run two.lua --filter long --seeds 1 \
    --core "exec:python3 busy.py $core" >out || fail "some of it is missing"
finish
