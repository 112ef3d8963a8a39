#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM BUILD/tests/checkpoints CC
# checkpoints.sh PROGRAM CHECKPOINTS COMPILER: checkpoints change no result, and leave no process behind.
set -eu
checkpoints=$(realpath -e "$2")
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/drivers/memory_driver.lua" .
"$3" -o echo "$here/drivers/echo.c"
"$3" -o sharer "$here/applications/sharer.c"

# continues COPIES SERVER BINARY BRANCH_MS: case.lua has the same digests either way.
continues() {
    python3 "$here/orphans.py" "$checkpoints" "$2" "$3" ./sharer case.lua "$4" >out 2>&1 || fail "found an orphan"
    has '^status 0'
    has "^$1 copies"
}
with_sharer() { write_case "c:app { 'sharer', '$1' } c:load { rate = 20 } sleep(1*s) $2"; }

for mode in file anonymous; do
    with_sharer $mode ''
    continues 2 memory_driver.lua ./echo 500
done
# Memory that a fork would clear rules a checkpoint out.
with_sharer wipe ''
continues 0 memory_driver.lua ./echo 500

write_case 'c:await_healthy() c:load { rate = 20 } sleep(2*s) local m = c:leader() m:crash() m:restart()'
continues 2 etcd "$etcd" 1500
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    cp "$here/faults.lua" case.lua
    for time in 5 100 2500 4000; do
        continues 2 etcd "$etcd" $time
    done
fi

write_case 'local a = c:app { "sharer", "file" } sleep(200*ms) a:pause() sleep(100*ms) a:resume()
  expect(tonumber(a:await("^(%d+)")) % 2 == 0 and tonumber(a:await("^(%d+)")) % 2 == 0)'
# explains NAME ARGUMENT…
explains() {
    name=$1 && shift
    gives 1 'inevitable' explain case.lua --seed 1 --runs 3 --server memory_driver.lua --program ./sharer \
        --json "$name.json" "$@"
}
explains plain --jobs 1 --no-checkpoints
explains shared --jobs 2
cmp plain.json shared.json >out || fail "checkpoints changed an explanation"
finish
