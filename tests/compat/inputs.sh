#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# inputs.sh PROGRAM: what release 0.11.0 wrote for its users keeps its status. That release passes this test too.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
cp "$here"/d355a759/* .

test_case "the generated project, and the example of the five failures"
gives 0 '6 held' run first.lua follower.lua leader.lua majority.lua partition.lua bootstrap.lua --seeds 1 --jobs 1
gives 0 'leader' run --cluster cluster.lua --filter 'leader crashes' --seeds 1 --jobs 1

test_case "shrunk tests fail with their flaws, and hold without"
for name in finding assertion; do
    gives 1 violated run shrunk-$name.lua --jobs 1
    sed 's/, read = "lease"//; s/endpoints = old }:get("color", { serializable = true })/endpoints = c:leader() }:get("color")/' \
        shrunk-$name.lua >sound.lua
    gives 0 '1 held' run sound.lua --jobs 1
done

test_case "known findings match new runs and stored ones"
gives 0 'known findings' run stale.lua shrunk-finding.lua --known known.txt --jobs 1
gzip -d results.db.gz
gives 1 '3 scenarios: 1 held, 2 did not (3 runs)' report results.db -o results.html
gives 0 'known findings' merge results.db -o merged.db --known known.txt

test_case "the example of a server, with its driver"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
gives 1 violated fuzz --server driver.lua --server-args=--no-sync --fail-fast --jobs 1
gives 0 held fuzz --server driver.lua --seeds 1 --jobs 1
finish
