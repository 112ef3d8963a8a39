#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# claims.sh BUILD [CLAIM…]: every claim of scenarios/servers/claims has a row in claims.txt, and its scenarios detect that
# row's mutant with no more than a real server's checkers. With FAULTLINE_DEEP=1 all rows are tried, and otherwise those
# of the named claims.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../harness/use_bash.sh"
here=$(cd "$(dirname "$0")" && pwd)
scenarios=$here/../../scenarios/servers/claims
build=$(realpath -e "$1")
shift
chosen=${*:-partition.shapes leader.lease-kept}
set -- "$build/faultline"
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"

grep -v '^#' "$here/claims.txt" >rows
"$faultline" list "$scenarios" | sed -n 's/^ *claims: //p' | tr ' ' '\n' | sort -u >claims
cut -d ' ' -f 1 rows | sort -u | diff claims - || fail "claims without a mutant (<), or rows without a claim (>)"
[ "${FAULTLINE_DEEP:-}" != 1 ] || chosen=$(cat claims)
while read -r claim id finding; do
    grep -qsx "id: $id" "$here"/*/"$id.mutant" || fail "$claim: there is no mutant $id"
    [ -n "$finding" ] || fail "$claim: the row of $id names no finding"
done <rows

for claim in $chosen; do
    checks=client
    [ "$claim" != partition.shapes ] || checks=client,election # Its scenario demands that checker.
    set -- run "$scenarios" --claim "$claim" --checks "$checks" --jobs 1
    faultline=$build/faultline
    ends 0 "$@"
    grep "^$claim " rows | while read -r _ id finding; do
        sh "$here/build.sh" "$build" "$here"/*/"$id.mutant" mutant
        faultline=$work/mutant/faultline
        echo "$claim: $id"
        ends_saying 1 "$finding" "$@"
    done
done
finish
