#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# cpython.sh PROGRAM [MODULE…]: CPython's tests of the operating system, simulated. cpython/failures.txt
# must explain each failure by a request that the run reports as unsupported, or by a limit in the manual.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# This part always runs, so that an edit of the manual cannot break a deep run unnoticed.
cat "$root/scenarios/manual/reference/limits.md" "$root/scenarios/manual/reference/system-calls.md" | tr '\n' ' ' | tr -s ' ' >manual
sed -n 's/^[^ #]*  *limit  *//p' "$root/tests/servers/linux/cpython/failures.txt" | while read -r words; do
    grep -qF "$words" manual || fail "failures.txt cites \"$words\", which the manual does not say"
done
finish
[ "${FAULTLINE_DEEP:-}" = 1 ] || { echo "skipped: CPython's suite needs FAULTLINE_DEEP=1"; exit 77; }
[ -d /usr/lib/python3.11 ] || { echo "skipped: the expected failures are those of Python 3.11"; exit 77; }
shift
[ $# -gt 0 ] || set -- os posix socket select poll epoll selectors signal threading subprocess mmap fcntl time shutil \
    asyncio.test_events asyncio.test_sendfile asyncio.test_server asyncio.test_sock_lowlevel asyncio.test_streams \
    asyncio.test_subprocess asyncio.test_unix_events
cp "$root"/tests/servers/linux/cpython/* .
apt-get -qq download libpython3.11-testsuite 2>out || { echo "skipped: cannot download libpython3.11-testsuite"; exit 77; }
dpkg-deb -x ./*.deb root

# is_explained TEST: a line of failures.txt is "PATTERN unsupported NAME" or "PATTERN limit WORDS OF THE MANUAL".
is_explained() {
    while read -r pattern kind words; do
        # shellcheck disable=SC2254 # It is a pattern.
        case $1:$kind in
        $pattern:unsupported) grep -qF "$words" out && return ;;
        $pattern:limit) grep -qF "$words" manual && return ;;
        esac
    done <failures.txt
    return 1
}

for module; do
    rm -rf disks
    "$faultline" replay module.lua --server driver.lua --seed 1 --param "module=test_$module" --seed-time 10min \
        --disks disks >out 2>&1 || true
    grep -qx 'done' disks/m1/results || fail "test_$module did not finish"
    sed -n 's/^failed //p' disks/m1/results | while read -r test; do
        is_explained "$test" || fail "$test: $(grep -F "$test " disks/m1/results | head -n 1)"
    done
    cat disks/m1/results >>all
done
for outcome in passed skipped failed; do echo "$outcome: $(grep -c "^$outcome " all)"; done
finish
