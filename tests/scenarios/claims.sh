#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT PROGRAM
# claims.sh ROOT PROGRAM: every promise of the documentation is carried by a scenario,
# and for every mechanism without which it falls there is a planted bug that takes it
# out. That the bug is caught by the scenarios of that promise is tests/mutants/run.sh's
# to show.
set -eu
root=$1 program=$2
cd "$root"
status=0

"$program" list scenarios | sed -n 's/^ *claims: //p' | tr ' ' '\n' | sort -u >"${TMPDIR:-/tmp}/claims.$$"
trap 'rm -f "${TMPDIR:-/tmp}/claims.$$"' EXIT

# is_planted CLAIM MECHANISM: does a planted bug take it out?
is_planted() {
    for mutant in $(grep -l '^claims: ' tests/mutants/*/*.mutant); do
        case " $(sed -n 's/^claims: //p' "$mutant") " in *" $1 "*) ;; *) continue ;; esac
        case ", $(sed -n 's/^without: //p' "$mutant"), " in *", $2, "*) return 0 ;; esac
    done
    return 1
}

claim=
while read -r first rest; do
    if [ "$first $(echo "$rest" | cut -d: -f1)" != "depends on" ]; then
        claim=$first
        grep -qx "$claim" "${TMPDIR:-/tmp}/claims.$$" || {
            echo "claims: $claim: no scenario tests this claim"
            status=1
        }
        continue
    fi
    mechanisms=$(echo "$rest" | cut -d: -f2 | sed -e 's/^ //' -e 's/, /,/g')
    while [ -n "$mechanisms" ]; do
        mechanism=${mechanisms%%,*}
        is_planted "$claim" "$mechanism" || {
            echo "claims: $claim: no mutant removes this mechanism: $mechanism"
            status=1
        }
        case $mechanisms in *,*) mechanisms=${mechanisms#*,} ;; *) mechanisms= ;; esac
    done
done <<LIST
$("$program" list --claims)
LIST

# A planted bug names claims that there are.
for claim in $(sed -n 's/^claims: //p' tests/mutants/*/*.mutant | tr ' ' '\n' | sort -u); do
    "$program" list --claims | grep -q "^$claim " || {
        echo "claims: found $claim in a mutant, expected one of faultline list --claims"
        status=1
    }
done
exit $status
