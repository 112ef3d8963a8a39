#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM short
# test long (slow, unsanitized): PROGRAM long
# bugs.sh PROGRAM short|long: each reproduction fails or holds, and is named by the catalogue, as failing_seeds.txt says for
# this version of etcd. Rare failures, and all seeds on a fixed version, need FAULTLINE_DEEP=1.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

# These reproductions take a third of the time of all.
long='19296-proxy-watch 558-torn-commit checkpoint-forgotten joint-start renewal-behind-checkpoint snapshot-term'
part=$2

version=$("$etcd" --version | sed -n 's/^etcd Version: //p')
awk -v version="$version" '
    $1 == "Scenario" { for (i = 1; i <= NF; i++) if ($i == version) column = i }
    column && $1 ~ /\.lua/ { sub("/", " ", $column); print $1, $NF, $column }
' "$here/failing_seeds.txt" >rows
if [ ! -s rows ]; then
    echo "skipped: failing_seeds.txt has no column for etcd $version"
    exit 77
fi
for file in "$root"/scenarios/servers/etcd/*-*.lua; do
    has "^${file##*/} " rows
    has "^${file##*/} " "$here/symptoms.txt"
done

test_case "every reproduction was run on the two newest versions; see record_bugs.py"
is "the reproductions without a result" "" \
    "$(awk '$1 ~ /\.lua/ && ($(NF - 1) == "-" || $(NF - 2) == "-") { print $1 }' "$here/failing_seeds.txt")"

test_case "the reproductions"
# Only a new finding has its scope before its signature.
symptom() { sed -n "s/^$1 /"'^  *\\(\\[scenario: .*] \\)*/p' "$here/symptoms.txt"; }

# is_named NAMES: the catalogue gives the failure in `out` one of them, and no other.
is_named() {
    name=$(sed -n 's/.*; note: known bug \([^:]*\):.*/\1/p' out | head -n 1)
    case "${name:--}:,${1%\?},:$1" in
    *",${name:--},"* | -:*\?) ;;
    *) fail "$file: found the name \"$name\", expected $1" ;;
    esac
}

# catalogued_sentence SIGNATURE: the sentence as a catalogue reads it. The console replaces its numbers by names.
catalogued_sentence() {
    python3 -c 'import json, sys
found = next(f for f in json.load(open("report.json"))["findings"] if f["signature"] == sys.argv[1])
print(found["signature"].split(":")[0] + ": " + found["sentence"])' "$1"
}

# is_worded_as_released: the failure in `out` has the sentence and signature of sentences.txt, if that lists it.
is_worded_as_released() {
    sed -n "s/^$file //p" "$here/sentences.txt" >released
    if [ "$version" != 3.4.23 ] || [ ! -s released ]; then
        return
    fi
    if sed 's/^ *\(\[scenario: [^]]*] \)*//' out | grep -qxF "$(tail -n 1 released)"; then
        is "the sentence of $file" "$(head -n 1 released)" "$(catalogued_sentence "$(tail -n 1 released)" |
            sed -E 's/; note: (known bug|resembles) .*//; s/\b(0x)?[0-9a-f]*[0-9][0-9a-f]*\b/N/g; s/[0-9]+/N/g')"
    elif ! symptom "$file" | grep -qF '\|'; then # Otherwise this build of etcd shows the other symptom.
        fail "$file: expected the signature $(tail -n 1 released)"
    fi
}

while read -r file names failed seeds; do
    case " $long " in *" ${file%.lua} "*) length=long ;; *) length=short ;; esac
    if [ "$failed" = - ] || [ $length != "$part" ]; then continue; fi
    set -- run "$root/scenarios/servers/etcd/$file" --jobs 1
    if [ "$failed" = 0 ]; then
        [ "${FAULTLINE_DEEP:-}" = 1 ] || seeds=1
        on_etcd 0 ' 1 held' "$@" --seeds "$seeds"
    elif [ $((2 * failed)) -ge "$seeds" ] || [ "${FAULTLINE_DEEP:-}" = 1 ]; then
        # Failing seeds differ between builds of etcd.
        on_etcd 1 "$(symptom "$file")" "$@" --seeds $((20 * seeds / failed)) --fail-fast --json report.json
        is_named "$names"
        case $file in 22516-*) has 'also broke a rule: progress: a healthy cluster keeps failing a request' ;; esac
        is_worded_as_released
        if grep -q '"witness": *\[$' report.json; then
            python3 "$here/../../check/finding/recheck.py" report.json || fail "$file: the timeline lacks part of its witness"
        fi
    fi
done <rows

# Without its fault, a reproduction does not give its symptom.
sed '/m:disk/d' "$root/scenarios/servers/etcd/18810-defrag-panic.lua" >case.lua
on_etcd 1 '^expect: ' run case.lua --seeds 1
! grep -q "$(symptom 18810-defrag-panic.lua)" out || fail "#18810 shows without a full disk"

# No packaged version has #14370, so a disk that ignores syncs stands in for the missing one.
sed 's/local client = c:client()/c:await_healthy() sleep(1*s) c[1]:disk { lie = true } &/' \
    "$root/scenarios/servers/etcd/14370-lost-write.lua" >case.lua
on_etcd 1 "$(symptom 14370-lost-write.lua)" run case.lua --seed 1
finish
