#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test subject (slow): PROGRAM CC subject
# test etcd (slow, unsanitized): PROGRAM CC etcd
# test redis (slow, unsanitized): PROGRAM CC redis
# test postgres (unsanitized): PROGRAM CC postgres
# test zookeeper (unsanitized): PROGRAM CC zookeeper
# walks.sh PROGRAM CC SERVER: random breakpoints, steps and reversals leave a run as it is (walk.py).
# FAULTLINE_DEEP=1 takes 20 seeds. PostgreSQL and ZooKeeper, whose starts are slow, run only then.
set -eu
# shellcheck source=tests/servers/debug/common.sh
. "$(dirname "$0")/common.sh"
server=$3
seeds=2 actions=12
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=20
case $server in
subject) set -- puts.lua --server ./driver.lua ;;
etcd) set -- restart.lua --server etcd --server-binary "$etcd" ;;
*)
    [ "$server" = redis ] || [ "$seeds" = 20 ] || { echo "skipped: $server needs FAULTLINE_DEEP=1"; exit 77; }
    [ "$server" = redis ] || actions=6
    flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" "$server"
    ln -s "$root/scenarios" "$root/build" .
    set -- restart.lua --server "$server"
    ;;
esac

for seed in $(seq "${FIRST_SEED:-1}" "${LAST_SEED:-$seeds}"); do
    python3 "$here/walk.py" "$faultline" "$seed" "$actions" "$@" >>walks || fail "seed $seed"
done
cat walks
for kind in steps hits reversals; do
    has " [1-9][0-9]* $kind" walks
done
finish
