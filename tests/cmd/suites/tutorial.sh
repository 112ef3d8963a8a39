#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# tutorial.sh BUILD: the tutorial on flaky tests works from an installation, as an ordinary user.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
if [ "$(uname -m)" != x86_64 ] || ! command -v go >/dev/null; then
    echo "skipped: needs x86-64 and go"
    exit 77
fi
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
install_build

# That user may be unable to read the source tree.
page=scenarios/manual/guides/flaky-tests.md
mkdir -p source/tests/manual source/scenarios home
cp "$root/tests/manual/manual.py" source/tests/manual
cp -r "$root/scenarios/manual" source/scenarios
# The page's own test runs all of it. Here the first example and its replay show that they need no privilege.
[ "${FAULTLINE_DEEP:-}" = 1 ] || awk '/^```sh/ && ++count > 2 { exit } 1' "$root/$page" >"source/$page"
set -- env -i HOME="$work/home" PATH="$(dirname "$(command -v go)"):/usr/bin:/bin" CGO_ENABLED=0 \
    python3 source/tests/manual/manual.py "$faultline" "source/$page"
if [ "$(id -u)" = 0 ]; then
    chmod -R a+rX "$work"
    chown 65534 home
    set -- setpriv --reuid 65534 --regid 65534 --clear-groups "$@"
    setpriv --reuid 65534 true || { echo "skipped: cannot become another user" && exit 77; }
fi
"$@" >out 2>&1 || fail "an example failed"
has ' examples passed, 0 not run'
finish
