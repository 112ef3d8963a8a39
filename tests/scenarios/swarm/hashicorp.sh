#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# hashicorp.sh PROGRAM: Faultline's own checks find the published bugs of hashicorp/raft, and the catalogue names them.
# A second argument may be the absolute path of a build of the server.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
binary=${2:-}
folder=$root/scenarios/servers/hashicorp
if [ -z "$binary" ]; then
    [ "${FAULTLINE_DEEP:-}" = 1 ] || { echo "skipped: building the server needs FAULTLINE_DEEP=1"; exit 77; }
    GOCACHE=$root/build/go-cache sh "$root/scenarios/servers/download.sh" hashicorp "$work/server"
fi

# finds FILE FINDING BUG
finds() {
    test_case "$1"
    gives 1 "^$2.*known bug $3" run "$folder/$1.lua" --server "$folder/driver.lua" --fail-fast --jobs 1 \
        --server-binary "${binary:-server/usr/bin/raftkv}"
}

finds 695-diverging-copy 'store: members disagree' '#695'
finds 696-stuck-transfer 'progress: m. commits nothing as the leader' '#696'
finds 697-snapshot-loop 'progress: .*m. is behind' '#697'
finds 746-torn-vote 'durability: acknowledged write lost' '#746'
finds own-snapshot 'progress: .*m. is behind' own-snapshot
finish
