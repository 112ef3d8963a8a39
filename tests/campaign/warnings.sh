#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# warnings.sh PROGRAM: a command warns of the inputs that it ignores, and guesses no direction of a metric.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
export XDG_CACHE_HOME="$work/cache"
cp -r "$here/skipped" .
experiment='^warning: skipped/experiment.lua: the experiment "failover by size" was ignored; use faultline sweep$'
undeclared='^warning: skipped/undeclared.lua was ignored'

test_case "a file that only returns a scenario's options is an error"
gives 2 'undeclared.lua: found neither a scenario nor a module' run skipped
echo 'return { limit = 1 }' >skipped/undeclared.lua

test_case "a folder's experiment, and its module that nothing requires"
for volume in '' -q -v --brief; do
    gives 0 "$experiment" run skipped $volume
    has "$undeclared"
done

test_case "a named experiment"
gives 2 'found only experiments; use faultline sweep' run skipped/write.lua skipped/experiment.lua

test_case "a scenario of a sweep"
sed -i 's/max = 3\*s/max = 30*s/' skipped/experiment.lua
gives 0 '^warning: skipped/write.lua: the scenario "a write" was ignored; use faultline run$' sweep skipped --tables -o tables

test_case "a filter leaves an experiment out on purpose"
gives 0 '' run skipped --filter write
lacks experiment.lua

test_case "merged shards have each warning once, as the whole campaign has"
gives 0 '' run skipped --json whole.json
for shard in 1 2; do gives 0 '' run skipped --shard $shard/2 --db $shard.db; done
gives 0 "$undeclared" merge 1.db 2.db -o all.db --json merged.json
is "the warnings" 2 "$(grep -c ignored out)"
cmp whole.json merged.json || fail "the reports differ"

test_case "a violation does not hide them"
echo 'scenario "wrong" { seeds = 1, run = function() expect(now() < 0) end }' >skipped/wrong.lua
gives 1 "$undeclared" run skipped

test_case "modules, the files of options and an editor's definitions are used"
mkdir -p project/lib
echo 'return {}' | tee project/early.lua project/lib/late.lua project/cluster.lua >project/faultline.d.lua
echo '---@meta' >project/types.lua
echo 'local _ = require "early"
scenario "a" { seeds = 1, run = function(c) local _ = require "lib.late" c:await_healthy() end }' >project/a.lua
gives 0 held run ./project/ --cluster project/cluster.lua
lacks ignored

test_case "a collapse of throughput is not judged without a direction"
cp "$here/bounds/throughput.lua" .
gate='--against base.db --max-regression 20'
gives 0 '' run throughput.lua --db base.db
# shellcheck disable=SC2086 # The gate is several words.
{
    gives 3 'puts of "throughput" went from [12][0-9.]* to [0-9.]*; say which way' \
        run throughput.lua --param sync=10ms --db slow.db $gate
    gives 3 'puts .* went from' report slow.db -o slow.json $gate

    test_case "a move within the limit needs none"
    gives 0 '' run throughput.lua --seeds 9..16 $gate
    lacks '^warning'

    test_case "a declared direction decides"
    sed -i 's/load.ok)/load.ok, { better = param("better", "higher") })/' throughput.lua
    gives 1 regressed run throughput.lua --param sync=10ms $gate
    gives 0 '' run throughput.lua --param sync=10ms --param better=lower $gate
    lacks '^warning'

    test_case "a rise needs one too, but not a load's latency or the simulated time"
    echo 'scenario "case" { seeds = 8, disk = { sync = param("sync", 10*ms) }, run = function(c)
      c:await_healthy() c:load { rate = 20, mix = { put = 1 }, record = "wait" } sleep(param("sync", 10*ms) * 200)
      record("served", 1 / param("sync", 10*ms)) end }' >case.lua
    gives 0 '' run case.lua --db base.db
    gives 3 'served of "case" went from 100 to 500' run case.lua --param sync=2ms $gate
    is "the metrics without a direction" 1 "$(grep -c '^  no direction' out)"
}
finish
