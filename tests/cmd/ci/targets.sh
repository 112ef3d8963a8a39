#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# targets.sh PROGRAM CC: the job runs the right campaigns on each kind of target, and remembers their runs.
set -eu
[ "$(uname -m)" = x86_64 ] || { echo "skipped: programs need x86-64"; exit 77; }
compiler=$2
# shellcheck source=tests/cmd/ci/common.sh
. "$(dirname "$0")/common.sh"
cp "$root/tests/servers/server/drivers/quorum_driver.lua" .
"$compiler" -o echo "$root/tests/servers/server/drivers/echo.c"
echo 'local d = require "quorum_driver"; function d.delete() return true end; return d' >bad.lua
export FAULTLINE_SEEDS=4 FAULTLINE_SHRINK_TIME=1s

for project in github: gitlab: github:2 gitlab:2; do
    system=${project%:*} shards=${project#*:}
    test_case "$system, on ${shards:-1} machines, gives the script its server"
    rm -rf jobs .github .gitlab-ci.yml
    mkdir jobs
    gives 0 '' init --ci "$system" --server bad.lua ${shards:+--shards "$shards"}
    perl "$root/tests/cmd/ci/jobs.pl" "$(find . -name '*.yml')" jobs
    cat jobs/*.step >steps
    has 'job-script)".* --server bad.lua$' steps
done

test_case "a flawed server fails the job in either spelling, and the campaigns after that one still run"
echo 'scenario "first" { seeds = 1, run = function(c) c:await_healthy() end }' >scenarios/first.lua
echo 'echo prepared' >faultline-prepare.sh
job 1 '^fuzz: failed with status 1' --server=bad.lua --jobs 1 --fail-fast --seeds 1
has '^prepared'
has '^scenarios: passed'
has '^== failures'
gives 0 'campaign fuzz fuzz' list --job -- --server=bad.lua
mv out joined
gives 0 'campaign fuzz fuzz' list --job -- --server bad.lua
cmp -s joined out || fail "the two spellings have other campaigns"

test_case "a misspelt name of a campaign is refused"
gives 2 '--without: found "fuz"' list --job -- --without fuz,failures --server bad.lua

test_case "a push fuzzes enough seeds for the added scenarios, but only if a night has remembered a run"
mkdir -p remembered/faultline-night
cd remembered
echo 'faultline memory 1' >faultline-night/nightly-fuzz.memory
gives 0 'campaign fuzz fuzz .*--seeds 4 ' list --job -- --server ../bad.lua
printf '7\t-\tsnapshots.lua\tswarm: snapshots of a server\n' >>faultline-night/nightly-fuzz.memory
gives 0 'campaign fuzz fuzz .*--seeds 10 ' list --job -- --server ../bad.lua
cp faultline-night/nightly-fuzz.memory faultline-night/nightly.memory
gives 0 'campaign fuzz fuzz .*--seeds 10 ' list --job -- fuzz --seeds 4 --server ../bad.lua
cd ..

test_case "a crash run is remembered with its fault, whether --exhaust or the fuzzer has chosen it"
mkdir trials
cd trials
"$compiler" -o store "$root/tests/campaign/exhaust/store.c"
cp "$root/tests/campaign/exhaust/store_driver.lua" driver.lua
for command in 'run procedures/first-start.lua --exhaust crash' 'fuzz --filter starts'; do
    rm -f steps.memory
    # shellcheck disable=SC2086 # They are separate words.
    set -- $command --server driver.lua --jobs 1
    [ "$1" = run ] && seeds=7..7 || seeds=7..46
    gives 1 'found id without peers' "$@" --server-args refuses --seeds "$seeds" --memory steps.memory
    has '^7.crash@' steps.memory

    gives 1 '", seed 7$' "$@" --server-args refuses --seeds 8..8 --retry steps.memory --shard 1/1 --db steps.db
    gives 1 'found id without peers' merge steps.db -o merged.db --memory steps.memory
    has '^7.crash@' steps.memory
    gives 0 held "$@" --seeds 9..9 --memory steps.memory
    is "the memory" 'faultline memory 1' "$(cat steps.memory)"
done
cd ..

test_case "a core's job shrinks its finding to a test"
mkdir -p core/faultline
cd core
cp "$root/sim/world/guest/core.h" faultline
"$compiler" -O1 -fPIC -shared -I. -o core.so "$root/tests/world/guest/small_raft.c"
gives 0 "scenarios --core './core.so'" init --core ./core.so
has "job-script)\" --core './core.so'$" .github/workflows/faultline.yml
FAULTLINE_SEEDS=8 FAULTLINE_SHRINK_TIME=20s
job 0 '^fuzz: passed' --core ./core.so
lacks '^cluster'
job 1 '^fuzz: move shrunk-fuzz.lua' --core ./core.so --core-options long-log --fail-fast
mkdir regressions
mv faultline-report/shrunk-fuzz.lua regressions
job 1 '^regressions: failed' --without fuzz --core ./core.so --core-options long-log
job 0 '^regressions: passed' --without fuzz --core ./core.so

test_case "shards split the fuzzer too, and their merge has every seed"
sharded 2 0 '^fuzz: passed' --without scenarios,regressions --core ./core.so
is "the seeds" 8 "$(sqlite3 faultline-report/fuzz.db 'SELECT count(DISTINCT seed) FROM run')"
has 'classname="fuzz: ' faultline-report/fuzz.xml
rm faultline-parts/fuzz.2.db
job 3 '^fuzz: failed with status 3' --merge
rm faultline-parts/*
job 2 'found no campaign' --merge
cd ..

test_case "the job of one command has a night too, whose options precede those of a test program"
project command
night 3 0 '^nightly: passed' test --jobs 1 -- /bin/true --seeds 1
is "the seeds" '30001|30100' "$(sqlite3 faultline-report/nightly.db 'SELECT min(seed), max(seed) FROM run')"
job 1 '^  \[scenario: ' test --seeds 1 -- /bin/false
cd ..

test_case "an edited description is measured"
gives 0 cluster.lua init described
cd described
sed -i 's/write_gap = 6\*s/write_gap = 600*ms/; s/rate = 20/rate = 2/' cluster.lua
job 1 '^cluster: failed with status 1' --without scenarios
cd ..

test_case "a server of one member has no step that needs several"
gives 0 '' server --new single
cd single
gives 0 '' init --server driver.lua
has ' --without failures ' .github/workflows/faultline.yml
gives 0 '1 held' run scenarios --server driver.lua --seeds 1
cd ..

test_case "a node for Maelstrom gets a driver, and a first scenario that needs no restart"
gives 0 'maelstrom.lua  starts ./node' init node --server maelstrom
has 'job-script)" --server maelstrom.lua' node/.github/workflows/faultline.yml
echo 'local d = require "quorum_driver"; d.tolerates = { crash = false }; return d' >volatile.lua
gives 0 '1 held' run node/scenarios --server volatile.lua --seeds 1
finish
