#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# fuzzers.sh PROGRAM CC: the fuzzers of real programs have the faults that the table gives them, and keep the rules of
# c:tolerates.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
# shellcheck source=tests/world/faults/fixed.sh
. "$here/fixed.sh"
cp "$here/pods.yaml" .

# accepts USERS COMMAND…: USERS is a pattern for the last column of the table. The verdict does not matter.
accepts() {
    kinds=$("$faultline" list --fault-table |
        sed -nE "s/^\| .([a-z_]+)[^|]*\|[^|]*\|[a-z, ]* (all|$1)[a-z, ]*\|\$/\1/p" | grep -vx "membership\|compact" | paste -sd ,)
    case $kinds in crash,*) ;; *) fail "found no kinds for $1" ;; esac
    shift
    status=0
    "$faultline" fuzz "$@" --faults "$kinds" --seeds 1 --jobs 1 --param duration=1 >out 2>&1 || status=$?
    case $status in 0 | 1 | 3) ;; *) fail "fuzz $* refuses one of $kinds" ;; esac
}

test_case "each fuzzer accepts the kinds of the table"
accepts 'servers|drivers' --server driver.lua --param members=3
accepts 'servers|deployments' compose.yaml --images fixed.tar --server driver.lua
accepts 'servers|pods' pods.yaml --images fixed.tar --server driver.lua
accepts compose compose.yaml --images fixed.tar
accepts manifests pods.yaml --images fixed.tar

test_case "a manifest without a server can be redeployed, and have slow links"
gives 0 '^faults injected: .* late' fuzz pods.yaml --images fixed.tar --faults redeploy,late --seeds 3 --jobs 1 -v

test_case "only one pod loses its volumes"
set -- --images fixed.tar --faults volume_loss --seed 1 --param duration=100
gives 0 '^faults injected: .* volume_loss' fuzz pods.yaml "$@" -v
! grep -q '^faults injected:.* wipe' out || fail "the wipe is part of the volume loss"
"$faultline" replay "$root/scenarios/compose/fuzzer/fuzz.lua" --deployment pods.yaml "$@" -v | grep 'claims deleted' >losses
[ "$(wc -l <losses)" -ge 4 ] || fail "expected several losses"
is "victims" 1 "$(grep -oE ' (a[0-9]|fixed-[0-9]) ' losses | sort -u | wc -l)"

# killed_bootstraps DRIVER: how many of the seeds end a pod during its first start.
killed_bootstraps() {
    for seed in 1 2 3 4 5 6 7 8 9; do
        "$faultline" replay "$root/scenarios/swarm/drivers.lua" --deployment pods.yaml --images fixed.tar --server "$1" \
            --seed $seed --param duration=0 --param outage=none --param operation=none --param ending=none -v >out 2>&1 || true
        grep -m 1 -E '^ *[0-9.]+s .* (crash|power.*|pod deleted)$' out || true
    done | wc -l
}

test_case "pods are killed in their first start only if the driver tolerates that"
sed 's/ready = 80,/& tolerates = { interrupted_bootstrap = false },/' driver.lua >fragile.lua
[ "$(killed_bootstraps driver.lua)" -gt 0 ] || fail "expected a seed that interrupts the bootstrap"
is "interrupted bootstraps" 0 "$(killed_bootstraps fragile.lua)"
finish
