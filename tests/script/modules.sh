#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# modules.sh PROGRAM: released module names of scenarios/swarm still load, and running a folder
# tolerates modules in subfolders without hiding broken files.
set -eu
program=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$(dirname "$0")/../../scenarios/swarm" "$work"

cat >"$work/swarm/released.lua" <<'LUA'
local released = {
  ages = "long", alarms = "odd", ambush = "lay", astray = "run", clients = "employ", drills = "play",
  elections = "unheard", errands = "pester", faults = "strike", founding = "run", habits = "tidy", leases = "vain",
  mistakes = "make", outage = "run", pieces = "straggle", queues = "futile", requests = "make", rescue = "run",
  returns = "revenant", seats = "halved", service = "slips", slow = "hang", staging = "calm", stories = "choose",
  upkeep = "run", world = "draw",
}
scenario "released names" { run = function()
  for module, field in pairs(released) do expect(require(module)[field], module) end
end }
LUA
cat >"$work/parent.lua" <<'LUA'
scenario "released names from the parent folder" { run = function() expect(require("swarm.staging").fell) end }
LUA
"$program" run "$work" --filter released --seeds 1 --jobs 1 | grep '2 held'

echo 'require "absent"' >"$work/swarm/sequences/unused.lua"
status=0
"$program" list "$work" >"$work/output" 2>&1 || status=$?
[ "$status" = 2 ]
grep 'unused.lua:1.*absent' "$work/output"
