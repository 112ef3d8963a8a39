#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM BUILD
# installed.sh PROGRAM BUILD: an installed Faultline runs its own scenarios on the etcd in PATH.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

cmake --install "$2" --prefix "$work/usr" >/dev/null
faultline=$work/usr/bin/faultline
PATH=${etcd%/*}:$PATH
gives 0 ' 1 held' run servers/claims --filter "follower's disk" --seeds 1 --server etcd
gives 0 'swarm: server processes' list swarm --server etcd
grep '^faultline init src' "$here/../../../scenarios/manual/guides/application.md" | PATH=$work/usr/bin:$PATH sh -e >out
[ -f src/worker.py ] || fail "the manual's command did not copy the installed tutorial"
if [ -x /usr/bin/python3 ]; then
    FAULTLINE=$faultline sh "$work/usr/share/faultline/scenarios/applications/run.sh" tutorial --seed 1 \
        --scenario 'paused holder' --param lock=fenced >out 2>&1 || fail "expected the installed tutorial to hold"
fi
finish
