#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# jobs.sh PROGRAM CC: every generated CI job runs the same steps on a server, and fails if it is flawed.
set -eu
# shellcheck source=tests/gates/common.sh
. "$(dirname "$0")/common.sh"
mkdir bin
ln -s "$faultline" bin/faultline
cp "$root/tests/server/drivers/quorum_driver.lua" .
"$compiler" -o echo "$root/tests/server/drivers/echo.c"
echo 'local d = require "quorum_driver"; function d.delete() return true end; return d' >bad.lua

for project in github: gitlab: github:2 gitlab:2; do
    system=${project%:*} shards=${project#*:}
    test_case "$system, on ${shards:-1} machines"
    rm -rf jobs .github .gitlab-ci.yml ./*.db
    mkdir -p jobs faultline-report
    gives 0 '' init --ci "$system" --server bad.lua ${shards:+--shards "$shards"}
    NIGHT=7 perl "$root/tests/ci/jobs.pl" "$(find . -name '*.yml')" jobs

    # tests/ci/ci.sh runs the installation. The rest of the first job that tests the server follows here.
    cat jobs/*.step | grep -e '--server bad.lua' | awk '!seen[$0]++' >steps
    is "the steps" "run scenarios,fuzz --server,run servers/claims/modes.lua" \
        "$(grep -v '0100"' steps | sed 's/.*faultline \([a-z]* [^ ]*\).*/\1/' | paste -sd ,)"
    has 'faultline fuzz .*0100"' steps

    sed -i 's/ --shard auto//; s/faultline fuzz/& --jobs 1 --fail-fast/; s/run scenarios/& --seeds 1/' steps
    command_gives 1 '^history: \|^durability: ' env CI_NODE_INDEX=1 PATH="$work/bin:$PATH" sh -e steps
    has '^1 scenario: 1 held'
done

test_case "a server of one member has no step that needs several"
gives 0 '' server --new single
cd single
gives 0 '' init --server driver.lua
lacks modes.lua .github/workflows/faultline.yml
gives 0 '1 held' run scenarios --server driver.lua --seeds 1
cd ..

test_case "a node for Maelstrom gets a driver, and a first scenario that needs no restart"
gives 0 'maelstrom.lua  starts ./node' init node --server maelstrom
has 'faultline fuzz --server maelstrom.lua' node/.github/workflows/faultline.yml
echo 'local d = require "quorum_driver"; d.tolerates = { crash = false }; return d' >volatile.lua
gives 0 '1 held' run node/scenarios --server volatile.lua --seeds 1
finish
