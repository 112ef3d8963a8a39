#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized):
# catalogue.sh: every mutant applies, is distinct and is filed under its module, and the scores
# and the recorded detections agree with them. Compiles nothing.
set -eu
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

find . -name '*.mutant' -exec perl apply.pl --check ../.. {} +
python3 -B - <<'END'
import collections, csv, re
from core_copy import ROOT
from core_sites import AREAS, PER_AREA, draw

page = open('SCORES.md').read()
stated = {result: int(count) for result, count in re.findall(r"^\| ([a-z 0-9]+) \| (\d+) \|", page, re.M)}
measured = collections.Counter(row["result"] for row in csv.DictReader(open("scores.csv")))
assert stated == measured, "SCORES.md differs from scores.csv"

first, other = draw(ROOT, "a"), draw(ROOT, "b")
assert len(first) == len(AREAS) * sum(PER_AREA.values()) and len(set(first) & set(other)) < len(first) / 2, "a key draws its own mutants"
END
while read -r id _; do
    grep -qsx "id: $id" ./*/"$id.mutant" && ! grep -q '^misses: ' ./*/"$id.mutant" && continue
    echo "detections.txt: $id is no mutant, or a known miss"
    exit 1
done <detections.txt

# rejected MESSAGE SED-SCRIPT: the check refuses an edited copy of a mutant.
rejected() {
    sed -e 's/^id: .*/id: copy/' -e '/^merged:/d' -e "$2" kv/N278.mutant >"$work/kv/copy.mutant"
    if perl apply.pl --check ../.. kv/N278.mutant "$work/kv/copy.mutant" >"$work/out" 2>&1 ||
        ! grep -q "$1" "$work/out"; then
        echo "a mutant edited with $2 was not rejected with \"$1\""
        exit 1
    fi
}
mkdir "$work/kv"
rejected 'same edit as' 's|from) : 0;|from)  :  0; /* A comment. */|'
rejected 'occurs 0 times' 's/from - 1/from - 2/'
rejected 'changes nothing' 's/from) :/from - 1) :/'
rejected 'expected the path' 's/^id: .*/id: other/'
