#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM DATA/histories/transactions
# published.sh PROGRAM FOLDER: faultline check against the verdicts of Elle, elle-cli and Jepsen in
# FOLDER/EXPECTED.tsv. The manual explains each of the differences below.
#
# After a header, the columns are: file; workload; Elle's levels; Elle's options; valid, invalid or unknown, or
# for Kafka whether the class is present or absent; anomaly classes. An empty column is -.
set -eu
if [ ! -f "$2/EXPECTED.tsv" ]; then
    echo "skipped: $2/EXPECTED.tsv is missing"
    exit 77
fi
data=$(realpath -e "$2")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# Our verdict, where it is not the source's.
difference() {
    case $1 in
    jepsen/counter-01.edn | jepsen/queue-0[12].edn | jepsen/total-queue-01.edn) echo unknown ;;
    elle-cli/counter.*) echo unknown ;;
    jepsen/queue-03.edn) echo refused ;;
    jepsen/kafka-2[01].edn) echo present ;;
    esac
}

# The pattern for a class of theirs; empty if it describes Elle's search and not the history.
class() {
    case $1 in
    empty-transaction-graph | cycle-search-timeout | *-cycle-exists) ;;
    *nonmonotonic-send) echo reordered ;;
    G2-item*) echo "$1" ;;
    *) echo "$1" | sed 's/-item//; s/^int-//' ;;
    esac
}

finds() { grep -Eq "\"class\":\"($1)\"" out; }

run() {
    status=0
    "$faultline" check "$data/$file" --json "$@" >out 2>&1 || status=$?
    case $status in
    0) found=valid ;; 1) found=invalid ;; 2) found=refused ;; 3) found=unknown ;; *) found="status $status" ;;
    esac
}

# Elle was asked for some classes only, and calls a history without dependencies unknown.
run_for_classes() {
    case $options in
    *G0*) asked=G0 ;;
    *G1*) asked='G0|G1a|G1b|G1c' ;;
    *G2*) asked='G-single|G-nonadjacent|G2-item' ;;
    *) asked=$(echo "$options" | sed 's/.*\[:\(.*\)\].*/\1/') ;;
    esac
    run --model list-append --consistency serializable
    [ "$found" != refused ] || return 0
    if finds "$asked"; then found=invalid; else found=valid; fi
    [ "$verdict" != unknown ] || verdict=valid
}

agreed=0 differing=0 others=0
tail -n +2 "$data/EXPECTED.tsv" >rows
while IFS=$(printf '\t') read -r file workload levels options verdict anomalies _; do
    run --model kv
    [ "$found" = refused ] || fail "$file is taken for registers"
    case $workload:$levels:$anomalies in
    rw-register:* | long-fork:*)
        run --model list-append --consistency serializable
        is "$file as list-append" refused "$found"
        others=$((others + 1))
        continue
        ;;
    kafka:*:G0 | kafka:*:G1c | kafka:*:int-send-skip)
        run --model kafka
        [ "$found" != refused ] || fail "$file is not read"
        others=$((others + 1))
        continue
        ;;
    list-append:-:*) run_for_classes ;;
    list-append:*)
        # With several levels, the source's verdict is that of the first.
        run --model list-append --consistency "${levels%% *}"
        ;;
    *) run --model "$workload" ;;
    esac
    if [ "$verdict" = present ] || [ "$verdict" = absent ]; then
        if finds "$(class "$anomalies")"; then found=present; elif [ "$found" != refused ]; then found=absent; fi
    else
        for name in $anomalies; do
            ours=$(class "$name")
            [ "$name" = - ] || [ -z "$ours" ] || finds "$ours" || fail "$file at $levels: no $ours"
        done
    fi
    ours=$(difference "$file")
    is "$file at $levels $options" "${ours:-$verdict}" "$found"
    if [ -n "$ours" ]; then differing=$((differing + 1)); else agreed=$((agreed + 1)); fi
done <rows
echo "$agreed rows agree, $differing differ as documented, $others concern rules that are not checked"
[ "$agreed" -gt 0 ] || fail "no rows"
finish
