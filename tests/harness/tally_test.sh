#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized):
# tally_test.sh: the test runner counts neither a skipped nor a missing test as passed, and shows its progress.
set -eu
cd "$(dirname "$0")/../.."
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT
# shellcheck source=tests/harness/tally.sh
. tests/harness/tally.sh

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
[ "$(grep -c '^  repeat it: ctest ' "$logs/out")" = 2 ]

# In CI, only a listed test may be skipped.
for listed in optional optional_too; do
    echo "$listed needs data" >"$logs/skips.txt"
    FAULTLINE_ALLOWED_SKIPS=$logs/skips.txt run_ctest "$logs" -R optional >"$logs/$listed"
done
grep -qx '0 passed, 0 failed, 1 skipped' "$logs/optional"
grep -qx '0 passed, 1 failed, 0 skipped' "$logs/optional_too"

# The second test ends only when the failure of the first, and a count, have been shown.
cat >"$logs/CTestTestfile.cmake" <<END
add_test(early sh -c "echo the reason && false")
add_test(late sh -c "until grep -q 'suite: 1 of 2 tests, 1 failed' $logs/out; do sleep 0.05; done")
set_tests_properties(late PROPERTIES TIMEOUT 600 DEPENDS early)
END
export FAULTLINE_PROGRESS_S=0.1
check suite run_ctest "$logs" >"$logs/out" 2>&1 || true
cat "$logs/out"
grep -q 'suite: 1 passed, 1 failed' "$logs/out"
grep -qx '    the reason' "$logs/out"
if eval "$(sed -n 's/^  repeat it: //p' "$logs/out")" >"$logs/repeated" 2>&1; then
    exit 1
fi
grep -q '1 tests failed out of 1' "$logs/repeated"

# A terminal gets the count without new lines.
python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \
    sh -c "true | python3 tests/harness/progress.py suite $logs/suite.log" </dev/null >"$logs/terminal"
grep -q "$(printf '\r').*suite: 2 of 2 tests, 1 failed" "$logs/terminal"
