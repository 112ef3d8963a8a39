#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# coverage.sh PROGRAM: 100 default seeds run each function of etcd's packages for leases, membership, the WAL, snapshots
# and peers, unless unreached.txt has a reason. It takes some CPU-minutes, and so needs FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
[ "${FAULTLINE_DEEP:-}" = 1 ] || skip "needs FAULTLINE_DEEP=1"
"$etcd" --version | grep -q 'Version: 3\.[45]\.' || skip "unreached.txt has the reasons for etcd 3.4 and 3.5"

# functions COUNT: those of the tracefile whose count matches, as PACKAGE.FUNCTION.
functions() {
    sed -n "s,^FNDA:$1\\,.*/etcd/.*\\b\\(\\(lease\\|leasehttp\\|membership\\|wal\\|snap\\|rafthttp\\)\\.[^/]*\\)\$,\\1,p" etcd.info
}

test_case "the campaign ends" # Its findings are the subject of other tests.
capture "$PWD/out" "$faultline" fuzz --server etcd --server-binary "$etcd" --known shipped --seeds 100 --coverage etcd.info
[ "$status" -le 1 ] || abort "status $status"

test_case "each package has run"
functions '[1-9][0-9]*' >reached
for package in lease leasehttp membership wal snap rafthttp; do has "^$package\\." reached; done
has '^wal\.(\*WAL)\.cut$' reached
has '^wal\.Repair$' reached
has '^lease\.(\*lessor)\.Checkpoint$' reached

test_case "each function that never ran has a reason"
sed -n '/^#/d; s/: ..*//p' "$here/unreached.txt" >excused
is 'lines without a reason' "$(grep -vc '^#' "$here/unreached.txt")" "$(wc -l <excused)"
is 'functions without a reason' '' "$(functions 0 | grep -Evxf excused || true)"
finish
