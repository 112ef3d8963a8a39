#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core (slow, unsanitized): PROGRAM CC core
# test programs (slow, unsanitized): PROGRAM CC programs
# ended_faults.sh PROGRAM COMPILER core|programs: a fault that has ended hides no later bug.
set -eu
cc=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
rows=$here/ended_faults.lua
seed=${FAULTLINE_LAW_SEED:-1}

rows_of() { "$faultline" list "$rows" --tag "$1" | sed -n 's/^  \([a-z_ ]*\)  (.*/\1/p'; }

# detects KIND COUNT ARGUMENT…: --plant puts that failure after each of so many rows, and the checkers find all.
detects() {
    kind=$1 count=$2
    shift 2
    gives 0 "^$kind: $count planted, $count detected" run "$rows" --seed "$seed" --jobs 1 --plant "$kind" "$@"
}

on_core() {
    test_case "each row of the table has a scenario, but for the kubelet's own reactions"
    sed -n 's/^FAULT([A-Z_]*, "\([a-z_]*\)".*/\1/p' "$root/sim/world/faults/faults.def" | sort >table
    for tag in core etcd compose pods; do rows_of $tag; done | sort >covered
    is "rows without one" "back_off probe_kill" "$(comm -23 table covered | paste -sd ' ')"

    count=$(rows_of core | wc -l)
    test_case "without a bug, all hold"
    gives 0 "$count held" run "$rows" --tag core --seed "$seed" --jobs 1

    for kind in lost-write stale-read lost-event early-expiry; do
        test_case "the client-side checkers find a planted $kind"
        detects $kind "$count" --tag core --checks +client
    done

    for pair in lease:lease read:history log:persisted; do
        test_case "the core's checker ${pair#*:} finds its flaw"
        gives 1 ' 0 held' run "$rows" --tag core --seed "$seed" --jobs 1 --param "flaw=${pair%:*}" --db flaws.db
        is "findings" "$count" "$(sqlite3 flaws.db "SELECT count(*) FROM runs WHERE judge = '${pair#*:}'")"
    done
}

# CI takes one kind for each row of etcd, which the seed chooses.
on_programs() {
    for row in $(rows_of etcd); do
        set -- early-expiry lost-write stale-read lost-event
        seed=$((seed + 1))
        if [ "${FAULTLINE_DEEP:-}" != 1 ]; then
            shift $((seed % 4))
            set -- "$1"
        fi
        for kind; do
            test_case "$kind after $row, on etcd"
            detects "$kind" 1 --scenario "$row" --server etcd --server-binary "$etcd"
        done
    done

    # shellcheck source=tests/world/faults/fixed.sh
    . "$here/../../world/faults/fixed.sh"
    cat >driver.lua <<'END'
local store = {}
return { name = "fixed", programs = { "./fixed" }, guarantees = { "history", "durability" }, ready = 80,
  start = function() return { "fixed" } end,
  get = function(_, key) return store[key] end, put = function(_, key, value) store[key] = value return true end }
END
    for pair in compose:compose.yaml "pods:$here/../../world/faults/pods.yaml"; do
        test_case "a stale read after each fault of ${pair%%:*}"
        detects stale-read "$(rows_of "${pair%%:*}" | wc -l)" --tag "${pair%%:*}" --param flaw=registers \
            --deployment "${pair#*:}" --images fixed.tar --server driver.lua
    done
}

"on_$3"
finish
