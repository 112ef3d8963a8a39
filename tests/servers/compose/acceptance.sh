#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test orders (slow, unsanitized): PROGRAM orders
# test rules (slow, unsanitized): PROGRAM rules
# test postgres (unsanitized): PROGRAM postgres
# acceptance.sh PROGRAM orders|rules|postgres: three whole projects. FAULTLINE_DEEP=1 runs all their seeds.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
sdk=$root/scenarios/compose/sdk

# fuzz STATUS PATTERN SEEDS DEEP_SEEDS [OPTION…]; 0 seeds leave the row to a deep run.
# That also checks that a failure replays from its printed line, and that the first two seeds repeat.
fuzz() {
    row_status=$1 row_pattern=$2 seeds=$3
    [ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=$4
    shift 4
    [ "$seeds" != 0 ] || return 0
    gives "$row_status" "$row_pattern" fuzz "$file" --images images --seeds "$seeds" "$@"
    [ "${FAULTLINE_DEEP:-}" = 1 ] || return 0
    if grep -q ' violated: ' out; then # The campaign has failed, but none of its runs.
        replays 0 '^held: '
    elif [ "$row_status" != 0 ]; then
        replays "$row_status" "$row_pattern"
    fi
    "$faultline" fuzz "$file" --images images --seeds 2 --verify "$@" >out 2>&1 || [ "$row_status" != 0 ] ||
        fail "$* --verify"
    has '^1 scenario: '
    ! grep -i 'diverge' out || fail "$* does not repeat"
}

case $2 in
orders)
    file=$root/scenarios/compose/orders/compose.yaml
    flock "$DEBS" sh "$root/scenarios/compose/orders/images.sh" images
    fuzz 1 'expected client to keep its assertion: no order counts twice' 1 20 --env RETRY=blind
    fuzz 0 'too few runs to tell: sometimes "an order was sent twice"' 0 5 --env RETRY=blind --faults none
    fuzz 0 '1 held' 0 20
    fuzz 0 '1 held' 1 20 --faults crash
    ;;
rules)
    file=$here/rules/compose.yaml
    image base rules/base:1
    image left rules/left:1 --add "$sdk" --add "$here/rules/both" --add "$here/rules/left" --config '{"Cmd":["/start.sh"]}'
    image right rules/right:1 --add "$sdk" --add "$here/rules/both" --add "$here/rules/right" \
        --config '{"Cmd":["sleep","infinity"]}'
    fuzz 0 '1 held' 1 100
    fuzz 1 'main/serial_driver_alone in right exited with status 3' 1 10 --env BREAK=exit --param template=main
    fuzz 1 '"this never happens": true in 0 of 100' 0 100 --env BREAK=never
    fuzz 3 'no program has called setup_complete' 1 1 --env BREAK=setup
    ;;
postgres)
    [ "${FAULTLINE_DEEP:-}" = 1 ] || { echo "skipped: it needs FAULTLINE_DEEP=1"; exit 77; }
    apt-cache show postgresql-15 2>/dev/null | grep -q '^Package' ||
        { echo "skipped: the image needs Debian 12's postgresql-15"; exit 77; }
    file=$here/postgres/compose.yaml
    image postgres pair/postgres:1 --packages postgresql-15,gosu,busybox --add "$here/postgres/root" \
        --without libllvm14,libz3-4,postgresql-common,postgresql-client-common --own /var/lib/postgresql/data=999:999:777 \
        --config '{"Entrypoint":["docker-entrypoint.sh"],"Cmd":["postgres"],"StopSignal":"SIGINT",
            "Volumes":{"/var/lib/postgresql/data":{}},
            "Env":["PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin","PGDATA=/var/lib/postgresql/data"]}'
    fuzz 0 'only exits and health checks were checked' 0 10
    fuzz 0 '1 held' 0 10 --faults power_off
    fuzz 0 '1 held' 0 10 --env COMMIT=off
    fuzz 1 'writer exited unexpectedly: exit status 1 after: an acknowledged row is lost' 0 20 --env COMMIT=off \
        --faults power_off
    ;;
esac
finish
