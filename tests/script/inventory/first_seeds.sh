#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test membership (slow, unsanitized): PROGRAM CC membership
# test leases (slow, unsanitized): PROGRAM CC leases
# test core (slow, unsanitized): PROGRAM CC core
# first_seeds.sh PROGRAM COMPILER membership|leases|core: by the runs' own counts, a short default campaign exercises every
# entry of the inventory that applies. Its closing line names all others.
set -eu
# shellcheck source=tests/script/inventory/common.sh
. "$(dirname "$0")/common.sh"

# remedy NAME: prints how the JSON report says to enable it.
remedy() {
    python3 -c 'import json, sys
print(*(one["remedy"] for one in json.load(open("report.json"))["not_tried"] if one["name"] == sys.argv[1]))' "$1"
}

list_of() { python3 -c 'import json, sys; print(sorted(map(str, json.load(open(sys.argv[1]))["not_tried"])))' "$1"; }

covers() {
    gives 0 '^not tried: ' fuzz "$@" --jobs 1 --json report.json
    lacks 'run more seeds'
    is "lines of what was not tried" 1 "$(grep -c '^not tried: ' out)"
    lacks 'not audited\|that no seed ran\|never reached\|^warning: .* not tested'
}

case $3 in
membership)
    build membership
    if [ "${FAULTLINE_DEEP:-}" = 1 ]; then # Ten seeds cost three times as much on this server as on that of the leases.
        vary 'd.compact = ":7000 COMPACT"'
        covers --server d.lua --seeds 10
        is "the remedy for an operation that ran" "" "$(remedy compact)"
    fi

    test_case "one seed names what more seeds would add, and the fields that the driver lacks"
    vary 'd.tolerates = { disk_errors = false }'
    gives 0 '^not tried: .*(run more seeds' fuzz --server d.lua --seeds 1 --filter 'with a driver' --json report.json
    is "the remedy" "needs compact" "$(remedy compact)"
    is "the remedy" "needs tolerates.disk_errors" "$(remedy disk_full)"
    is "the remedy for a missing field" "needs move_leader" "$(remedy move_leader)"
    is "the remedy for a fault that no fuzzer has" "write a scenario" "$(remedy disk_lie)"
    ;;
leases)
    build leases
    covers --server driver.lua --seeds 10 --db results.db
    is "the remedy for a fault that ran" "" "$(remedy disk_full)"
    has 'not audited: commit indexes' report.json
    is "the remedy" "needs add_member and remove_member" "$(remedy membership)"

    test_case "a results file gives the same list"
    "$faultline" report results.db -o stored.json
    is "the list" "$(list_of report.json)" "$(list_of stored.json)"
    ;;
core)
    covers --seeds 100
    gives 0 '^  disk_lie is left out, because ' fuzz --seeds 1 -v

    test_case "a scenario that is no fuzzer has no such line"
    runs 0 '1 held' 'c:await_healthy(); c:client():put("k", "v")'
    lacks 'not tried'
    ;;
esac
finish
