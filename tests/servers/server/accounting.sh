#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# accounting.sh PROGRAM: Faultline reaps every server process, because `time` counts only those.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

# reaps ARGUMENT…: what Faultline does not reap falls to orphans.py.
reaps() {
    python3 "$here/orphans.py" "$faultline" "$@" --server etcd --server-binary "$etcd" >out 2>&1 ||
        fail "faultline $*: processes were left behind"
}

write_case 'c:await_healthy()'
reaps run case.lua --jobs 1
has '1 held'
reaps replay case.lua --seed 1
has 'held'
write_case 'c:await_healthy() c:load { clients = 2, rate = 200 } sleep(3000*s)'
reaps run case.lua --jobs 1 --seed-time 500ms
has 'exceeded'
# The second worker is still busy when the campaign ends.
echo "scenario 'fails' { seeds = 1, run = function(c) c:await_healthy() sleep(5*s) expect(false) end }" >first.lua
cat first.lua case.lua >both.lua
reaps run both.lua --jobs 2 --fail-fast
has '^status 1'
finish
