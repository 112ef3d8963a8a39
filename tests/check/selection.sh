#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): ROOT PROGRAM
# selection.sh ROOT PROGRAM: --checks, and what reports say about the checkers that ran.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../harness/use_bash.sh"
root=$(realpath -e "$1")
shift
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

cat >put.lua <<'END'
local arms, fails = param("arms", "history"), param("fails", false)
scenario "put" {
  seeds = 2, arms = { arms }, checks = { watch = false },
  run = function(c)
    c:await_leader()
    expect(c:client():put("a", "1") and not fails, "the put succeeds")
  end,
}
END
gives 0 '2 not applicable; 1 disabled: watch$' run put.lua
gives 3 'not applicable: adapter, permission$' run put.lua -v --checks +watch
gives 0 'disabled: watch, steady, prompt, sticky, restraint, thrift$' run put.lua --checks -timing
gives 0 'ran: history, assertion, progress, expect, catch-up;' run put.lua --checks liveness,history,-reply
gives 0 'ran black-box: history;' replay put.lua --seed 1 --checks client:history
gives 2 'found "histroy"' run put.lua --checks histroy
gives 2 'found ""' run put.lua --checks ,
gives 2 'client-side variant' run put.lua --checks client:vote
gives 2 'adapter cannot run on' run put.lua --checks adapter
gives 1 'are disabled: history' run put.lua --checks -history
CI=true gives 1 'faultline replay .*--checks client' run put.lua --checks client --param fails=true
gives 0 '^steady .*\[timing; observes ' list --checks

gives 0 held run put.lua --checks client --db a.db --json a.json --junit a.xml --html a.html
ends 0 report a.db -o b.xml
for report in a.xml b.xml a.html; do
    has 'ran black-box: monotone, store, history, durability, lease, lock, configuration; 2 not applicable' $report
done
has '"black_box"' a.json
gives 0 held run put.lua --db b.db
gives 2 checks merge a.db b.db -o c.db

core="exec:python3 $root/scenarios/cores/tutorial/snapshots.py"
gives 1 'arms: .*lock' run put.lua --core "$core" --param arms=lock
gives 1 'cannot run on this target: steady' run put.lua --core "$core" --param arms=steady
gives 0 'ran black-box' run put.lua --core "$core" --checks client
finish
