#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# installed.sh BUILD CC: every installed header, including forwarding headers, compiles on its own.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$1" --prefix "$work" >/dev/null
cd "$work/include/faultline"
find . -name '*.h' | sort >"$work/headers"
count=$(wc -l <"$work/headers")
if [ "$count" -lt 100 ]; then
    echo "installed: found $count headers, expected more than a hundred"
    exit 1
fi
lua=$(pkg-config --cflags lua5.4)
status=0
while read -r header; do
    # The flags are separate words.
    # shellcheck disable=SC2086
    echo "#include \"${header#./}\"" | "$2" -std=c17 -fsyntax-only -I. $lua -x c - || status=1
done <"$work/headers"
exit "$status"
