#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# determinism.sh PROGRAM [OTHER…] -- PATH… [option…]: one seed, one digest. Runs the same
# campaign under one program in many environments, and under other builds of it, and
# compares the whole reports, which hold the digest of every run.
set -eu
programs=
while [ $# -gt 0 ] && [ "$1" != -- ]; do
    programs="$programs $1"
    shift
done
[ $# -gt 1 ] || { echo "usage: determinism.sh PROGRAM [OTHER…] -- PATH… [option…]" >&2; exit 2; }
shift
# shellcheck disable=SC2086
first=$(set -- $programs && echo "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0 passed=0

# try NAME COMMAND…: run the campaign through COMMAND; its report is to be as the first was.
try() {
    name=$1
    shift
    status=0
    "$@" --json "$work/now.json" >"$work/out" 2>&1 || status=$?
    if [ "$status" -gt 1 ]; then
        echo "determinism: $name: exit status $status"
        cat "$work/out"
        failed=$((failed + 1))
        return
    fi
    # Which compiler it was is the one line that may differ.
    grep -v '^ "build"' "$work/now.json" >"$work/now"
    [ -f "$work/expected" ] || cp "$work/now" "$work/expected"
    if cmp -s "$work/expected" "$work/now"; then
        passed=$((passed + 1))
    else
        echo "determinism: $name: the report differs from the first one:"
        diff "$work/expected" "$work/now" | head -n 12
        failed=$((failed + 1))
    fi
}

try "baseline" "$first" run "$@"
# Variations share a run: any one of them changing a digest fails it.
fixed_addresses=env
! setarch -R true 2>/dev/null || fixed_addresses="setarch -R"
no_cache=GLIBC_TUNABLES=glibc.malloc.tcache_count=0
# shellcheck disable=SC2086
try "one worker, empty environment, fixed addresses, memory filled with 1" \
    $fixed_addresses env -i $no_cache MALLOC_PERTURB_=1 "$first" run "$@" --jobs 1
try "five workers, every seed twice, another locale and time zone, memory filled with 254" \
    env LC_ALL=tr_TR.UTF-8 TZ=Asia/Kathmandu $no_cache MALLOC_PERTURB_=254 "$first" run "$@" --jobs 5 --verify
for program in $programs; do
    [ "$program" = "$first" ] || try "$program" "$program" run "$@"
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
