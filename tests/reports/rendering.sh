#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# rendering.sh PROGRAM: a researcher's tools read what Faultline exports. Each kind of SVG file has the same pixels in
# librsvg as in Chromium, and pandas loads each table without options.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
requires gnuplot

# Debian's modules are only for Debian's interpreter, which need not be first on PATH.
python=python3
$python -c 'import PIL, pandas' 2>/dev/null || python=/usr/bin/python3
if ! $python -c 'import PIL, pandas' || ! command -v rsvg-convert >/dev/null || ! chromium --version >/dev/null; then
    echo "skipped: needs chromium, librsvg2-bin, python3-pandas and python3-pil"
    exit 77
fi

cp "$root"/tests/campaign/series.lua "$root"/tests/campaign/curves.* .
ends 0 sweep series.lua curves.lua -o figures --jobs 1
ends 0 replay "$root/scenarios/failures/modes.lua" --scenario 'the leader loses power for 8 s' --seed 1 --export figures/run.svg

set --
[ "${FAULTLINE_DEEP:-}" != 1 ] || set -- "$root"/scenarios/manual/*/*.svg "$root"/scenarios/research/*.svg
$python "$here/rendering.py" figures "$@" || fail "see above"
finish
