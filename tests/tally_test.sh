#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# tally_test.sh: the test runner counts neither a skipped nor a missing test as passed.
set -eu
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT
# shellcheck source=tests/tally.sh
. "$(dirname "$0")/tally.sh"

cat >"$logs/CTestTestfile.cmake" <<'END'
add_test(good true)
add_test(bad false)
add_test(missing ./no-such-program)
add_test(optional sh -c "echo 'skipped: no data' && exit 77")
set_tests_properties(optional PROPERTIES SKIP_RETURN_CODE 77)
END
{
    check suite run_ctest "$logs" || true
    check plain true
    check skip sh -c 'exit 77'
    check crash sh -c 'echo "5 passed, 0 failed"; exit 3' || true
    relay sh -c 'echo relayed; echo "10 passed, 1 failed, 1 skipped"; exit 1'
    relay sh -c 'echo "ended early"; exit 2'
    finish || echo unsuccessful
} >"$logs/out"
cat "$logs/out"
grep -q 'skipped: optional: no data' "$logs/out"
grep -qx '17 passed, 5 failed, 3 skipped' "$logs/out"
grep -qx relayed "$logs/out"
[ "$(grep -c '^10 passed' "$logs/out")" = 0 ]
grep -qx unsuccessful "$logs/out"
