#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# inputs.sh PROGRAM: a campaign holds only if its runs used every input, whatever the scripts' text looks like.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../../../servers/compose/common.sh"

# script FILE BODY
script() { echo "scenario '$1' { seeds = 1, run = function(c) $2 end }" >"$1.lua"; }

# A parameter is used if any scenario reads it.
script mentions 'if false then param("size", 1) end'
script reads 'param(("SIZE"):lower(), 1)'
gives 2 'no script uses the parameter "size"' run mentions.lua --param size=2 --db r.db --json r.json --html r.html --junit r.xml
has '"verdict": "not judged"' r.json
has '"missing": 1' r.json
for report in r.json r.html r.xml; do has 'no script uses the parameter' $report; done
gives 2 'not judged' merge r.db -o merged.db
gives 0 '^  held  *mentions' run mentions.lua reads.lua --param size=2
gives 0 'warning: --param: no script uses' replay mentions.lua --seed 1 --param size=2
for shard in 1 2; do gives 0 '1 held' run mentions.lua reads.lua --param size=2 --shard $shard/2 --db $shard.db; done
ends 0 merge 1.db 2.db -o both.db

# Faults for applications.
set -- --program sleep --jobs 1
script field 'local settings = { app = "shop" } print(settings.app) sleep(10*s)'
script computed 'for _ = 1, 2 do c["a" .. "pp"](c, { "sleep", "1000" }) end sleep(30*s)'
gives 2 'faults: found no scenario that calls c:app' run field.lua "$@" --faults crash
gives 0 '^faults injected: [1-9]' fuzz computed.lua "$@"
gives 0 '^faults injected: [0-9]* delay' run computed.lua "$@" --faults delay
# These programs send no packet that could be lost.
gives 3 'faults loss: no such fault took effect' run computed.lua "$@" --faults crash,loss
gives 3 'faults disk_stall: no such fault took effect' run computed.lua "$@" --faults disk_stall -v
has 'a disk was stalled, but no operation had to wait'
script syncs 'c:app { "sh", "-c", "while sleep 0.5; do echo >/data/f; sync /data/f; done" } sleep(30*s)'
gives 0 '^faults injected: [0-9]* disk_stall' run syncs.lua "$@" --program sh --program sync --faults disk_stall

# The Compose file, and its faults.
image base base:1 --config '{"Cmd":["sleep","infinity"]}'
cat >compose.yaml <<'END'
services:
  one: {image: "base:1", command: 'sh -c "while sleep 0.5; do wget -q http://two; done"'}
  two: {image: "base:1"}
END
cp compose.yaml other.yaml
set -- --images images --jobs 1
script chooses 'local faults = 0 if faults > 0 then c:compose "absent.yaml" end c:compose("compose" .. ".yaml")'
script other 'c:compose "other.yaml"'
script outside 'c:compose "../compose.yaml"'
gives 0 '1 held' run chooses.lua "$@"
gives 2 'expected one Compose file' run chooses.lua other.lua "$@"
gives 2 "outside.lua:1: .* in the scenario's folder" run outside.lua "$@"
gives 2 'no run started a service' run field.lua --compose compose.yaml "$@"
gives 2 'faults: found no scenario' run chooses.lua "$@" --faults crash
gives 0 '^faults injected: .* delay.* loss' fuzz compose.yaml "$@" --faults loss,delay --seeds 4
test_case 'the Compose fuzzer has the same faults when it is named by its path'
gives 0 '^faults injected' fuzz compose.yaml "$@" --seeds 2
gives 0 "^$(grep '^faults injected' out)\$" fuzz "$root/scenarios/compose/fuzzer/fuzz.lua" --compose compose.yaml "$@" --seeds 2
test_case 'the Compose fuzzer refuses a fault of servers'
gives 2 'this fuzzer has no fault defrag' fuzz compose.yaml "$@" --faults defrag --seeds 1
finish
