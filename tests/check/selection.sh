#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# selection.sh ROOT PROGRAM: --checks, and what reports say about the checkers that ran.
set -eu
root=$(realpath -e "$1")
program=$(realpath -e "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

has() {
    grep -q -e "$2" "$1" || { echo "expected '$2' in $1:" && head -c 3000 "$1" && exit 1; }
}

# expect STATUS PATTERN WORD…
expect() {
    wanted=$1 pattern=$2 status=0
    shift 2
    "$program" "$@" >out 2>&1 || status=$?
    echo "status $status of $*" >>out
    has out "^status $wanted "
    has out "$pattern"
}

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
expect 0 'unsupported by the target: adapter, permission; 1 disabled: watch$' run put.lua
expect 0 'unsupported by the target: adapter, permission$' run put.lua --checks +watch
expect 0 'disabled: watch, steady, prompt, sticky, restraint, thrift$' run put.lua --checks -timing
expect 0 'ran: history, assertion, progress, expect, catch-up;' run put.lua --checks liveness,history,-reply
expect 0 'ran black-box: history;' replay put.lua --seed 1 --checks client:history
expect 2 'found "histroy"' run put.lua --checks histroy
expect 2 'found ""' run put.lua --checks ,
expect 2 'client-side variant' run put.lua --checks client:vote
expect 2 'adapter cannot run on' run put.lua --checks adapter
expect 1 'are disabled: history' run put.lua --checks -history
expect 1 'faultline replay .*--checks client' run put.lua --checks client --param fails=true
expect 0 '^steady .*\[timing; observes ' list --checks

expect 0 held run put.lua --checks client --db a.db --json a.json --junit a.xml --html a.html
expect 0 '' report a.db -o b.xml
for report in a.xml b.xml a.html; do
    has $report 'ran black-box: monotone, store, history, durability, lease, lock, configuration; 2 unsupported'
done
has a.json '"black_box"'
expect 0 held run put.lua --db b.db
expect 2 checks merge a.db b.db -o c.db

core="exec:python3 $root/scenarios/cores/tutorial/snapshots.py"
expect 1 'arms: .*lock' run put.lua --core "$core" --param arms=lock
expect 1 'cannot run on this target: steady' run put.lua --core "$core" --param arms=steady
expect 0 'ran black-box' run put.lua --core "$core" --checks client
