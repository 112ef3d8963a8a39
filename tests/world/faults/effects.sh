#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# effects.sh PROGRAM: a fault on the built-in core has its stated effect, and none beside it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
first=${FAULTLINE_LAW_SEED:-1}
last=$((first + 1))
[ "${FAULTLINE_DEEP:-}" != 1 ] || last=$((first + 100))

test_case "effects, from seed $first"
gives 0 ' \?\([0-9]*\) scenarios: \1 held' run "$here/effects.lua" --seeds "$first..$last" --jobs 1

runs 0 '^faults injected: 1 bit_flip$' 'c:await_healthy() c:inject("bit_flip", { on = c[1], amount = 3 })'

test_case "wrong arguments"
runs 2 'the name of a fault' 'c:inject("nonsense", {})'
runs 2 '"lock_hold" needs arguments that only its own call takes; call m:hold_at' 'c:inject("lock_hold", {})'
runs 3 'needs server processes' 'c:inject("dns", { on = c[1] })'
runs 3 'needs TLS' 'c:nemesis { kinds = { "certificate" }, every = 1, during = 2 } sleep(2)'
runs 3 'only a Kubernetes manifest has' 'c:inject("rollout", {})'
runs 2 'a table of options' 'c:inject("hold")'
runs 2 'found "fast"' 'c:inject("slow", { on = c[1], factor = "fast" })'
runs 2 'c:inject: type' 'c:inject("drop", { type = {} })'

# degrades USUAL WORSE BETTER: of two links with these options, the diagnosis calls only the first degraded.
degrades() {
    runs 1 'from m1 to m2 is degraded' "c:await_healthy() c:link(c[1], c[2], { $2 }) c:link(c[3], c[1], { $3 })
        expect(c:leader() == nil)" "network = { $1 },"
    lacks 'from m3 to m1'
}

test_case "a link is degraded only if it is worse than usual"
degrades '' 'bandwidth = 1e6' 'loss = 0'
degrades 'bandwidth = 1e6' 'bandwidth = 999999' 'bandwidth = 1000001'
degrades 'corrupt = 0.01' 'corrupt = 0.02' 'corrupt = 0'
degrades 'queue = 100' 'queue = 99' 'queue = 101'
degrades 'window = 9000' 'window = 8999' 'window = 9001'
finish
